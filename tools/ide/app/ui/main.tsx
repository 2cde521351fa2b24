/** The entry point of the page. */
import { render } from 'preact';
import { DATA_ID, type Assets, type PageData } from '../../page-data.ts';
import { Remote } from '../rpc.ts';
import { Ide } from './ide.ts';
import { keepFocus, listenForShortcuts } from './keyboard.ts';
import { Page } from './page.tsx';
import type { Platform } from './platform.ts';
import { readFailure } from './transfer.ts';
import { reportUnfinishedRuns } from './unfinished-run.ts';

const { assets: names, ...data } = JSON.parse(
  document.getElementById(DATA_ID)!.textContent,
) as PageData & { assets: Record<keyof Assets, string> };
const urls = Object.entries(names).map(([key, name]) => [key, new URL(name, location.href).href]);
const assets = Object.fromEntries(urls) as Assets;

const platform: Platform = {
  storage: () => localStorage,
  connectGrader: (onEvent) => new Remote(assets.grader, onEvent),
  connectTypes: () => new Remote(assets.types),
  isTyping: () => Boolean(document.activeElement?.closest('.editor')),
  confirm: (question) => confirm(question),
};

/** The student's own work. */
const own = new Ide(data, assets, platform);
/** The work on the screen. A received failure has its own files, workers and storage. */
let shown = own;

function show(ide: Ide): void {
  if (shown !== own) shown.close();
  shown = ide;
  const followPart = (): void => {
    const hash = `#${ide.state.part}`;
    if (shown === ide && location.hash !== hash) history.replaceState(null, '', hash);
  };
  followPart();
  ide.store.listen(followPart);
  render(null, document.body);
  render(<Page ide={ide} onOpenFailure={openFailure} onClose={() => show(own)} />, document.body);
}

function openFailure(file: File): void {
  void readFailure(shown, file).then((failure) => {
    if (failure === undefined) return;
    const items = new Map<string, string>();
    const storage = {
      getItem: (key: string) => items.get(key) ?? null,
      setItem: (key: string, value: string) => void items.set(key, value),
      removeItem: (key: string) => void items.delete(key),
    } as Storage;
    const ide = new Ide(data, assets, { ...platform, storage: () => storage });
    ide.receive(file.name, failure);
    own.runs.stop();
    show(ide);
  });
}

own.openAddress(location.hash);
addEventListener('hashchange', ({ newURL }) => {
  shown.openAddress(new URL(newURL).hash);
  shown.store.set({ pane: 'handout' });
});
addEventListener('storage', ({ key }) => own.work.onStorage(key));
addEventListener('beforeunload', (event) => {
  if (own.state.saveProblem !== undefined) event.preventDefault();
});
listenForShortcuts(() => shown, window);
keepFocus(() => shown);
document.querySelector('.loading')!.remove();
show(own);
void reportUnfinishedRuns(own);

// Load the rest behind the page. A test reports any error again.
own.runs
  .start()
  .then(() => navigator.serviceWorker.register('service-worker.js'))
  .then(() => navigator.serviceWorker.register('../course-redirect.js', { scope: '../course' }))
  .catch(() => {});
