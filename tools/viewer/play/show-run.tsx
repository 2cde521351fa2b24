import type { VNode } from 'preact';
import type { PageFile } from '../../../framework/report/page/page-file.ts';
import { useStore } from '../app/hooks.ts';
import { Page } from '../app/page.tsx';
import { Store } from '../app/store.ts';
import { Player } from '../cluster/player.ts';
import { aimingPage } from '../live/aiming-page.ts';
import { RunData } from '../model/run-data.ts';
import { runModel } from '../model/run-model.ts';
import { Notice } from '../parts/notice.tsx';
import { ClusterPage } from './cluster-page.tsx';
import { showShell } from './shell.tsx';
import { TopBar } from './top-bar.tsx';

/** Shows a recorded run that cannot be changed, and says why if the user tries to. */
export function showRun(root: Element, file: PageFile): void {
  const player = new Player(runModel(new RunData(file)), 'timeline');
  const { whyReadOnly = 'The page does not contain the simulator.' } = player.app.model.data.about;
  const notice = new Store({ text: '' });
  const explain = (): void =>
    notice.set({ text: `This run cannot be changed here. ${whyReadOnly}` });
  const parts = aimingPage((aim, byKey) => {
    // A click on an event selects it, which needs no explanation.
    const isSelection = !byKey && aim?.fault === undefined && player.app.state.selected >= 0;
    if (aim !== undefined && !isSelection) explain();
  });
  showShell(root, {
    player,
    bar: (
      <TopBar player={player} live={undefined}>
        <Explanation store={notice} />
      </TopBar>
    ),
    cluster: <ClusterPage player={player} session={undefined} onPick={explain} />,
    timeline: <Page app={player.app} parts={parts} />,
  });
}

function Explanation({ store }: { readonly store: Store<{ text: string }> }): VNode {
  const { text } = useStore(store, 'text');
  return (
    <div class="notices" aria-live="polite">
      {text !== '' && <Notice text={text} dismiss={() => store.set({ text: '' })} />}
    </div>
  );
}
