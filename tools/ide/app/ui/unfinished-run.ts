/**
 * Tells the student if the browser has ended the tab during a test. Nothing can run at that moment,
 * so the page stores what it is running, with its output and position, and holds a lock that shows
 * other tabs that it is alive.
 */
import type { UnfinishedOutput } from '../reports.ts';
import type { Ide } from './ide.ts';

const KEY = 'running';
const OUTPUT_KEY = 'output';
const LOCK = 'faultlab.ide.running';

export async function reportUnfinishedRuns(ide: Ide): Promise<void> {
  const { work, store } = ide;
  // Only a secure context has locks.
  const locks = navigator.locks as LockManager | undefined;
  const [last, lastOutput] = [work.read(KEY), work.read(OUTPUT_KEY)];
  let storedOutput: UnfinishedOutput | undefined;
  let stored: string | undefined;
  let release: (() => void) | undefined;
  const set = (text: string | undefined): void => {
    const output = text === undefined ? undefined : ide.state.unfinished?.output;
    if (output !== storedOutput) work.write(OUTPUT_KEY, JSON.stringify((storedOutput = output)));
    if (text === stored) return;
    if (stored === undefined) {
      const released = new Promise<void>((resolve) => (release = resolve));
      void locks?.request(LOCK, { mode: 'shared' }, () => released);
    }
    work.write(KEY, (stored = text));
    if (text === undefined) release!();
  };
  store.listen(() => {
    const { status, single } = ide.state;
    set(single && single.outcome === undefined ? `Running ${single.inputs.test}` : status);
  });
  addEventListener('pagehide', () => set(undefined));
  if (last === undefined) return;
  const { held = [] } = (await locks?.query()) ?? {};
  if (held.some(({ name }) => name === LOCK)) return;
  for (const key of [KEY, OUTPUT_KEY]) work.write(key, undefined);
  if (lastOutput !== undefined) {
    const output = JSON.parse(lastOutput) as UnfinishedOutput;
    const unfinished = { unit: ide.state.unit.id, files: undefined, output };
    store.set({ unfinished, hasConsole: true });
  }
  ide.notify(
    `Last time, this page ended unexpectedly while it showed “${last}”. A browser ends a tab ` +
      'that runs out of memory. If it happens again, look for an array, a string or a map that ' +
      'your code lets grow without limit.',
  );
}
