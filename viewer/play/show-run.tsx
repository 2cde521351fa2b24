import type { PageFile } from '../../report/page/page-file.ts';
import { Page } from '../app/page.tsx';
import { Player } from '../cluster/player.ts';
import { RunData } from '../model/run-data.ts';
import { runModel } from '../model/run-model.ts';
import { RUN_PAGE } from '../run/run-page.tsx';
import { ClusterPage } from './cluster-page.tsx';
import { showShell } from './shell.tsx';
import { TopBar } from './top-bar.tsx';

/** Shows a recorded run that cannot be changed. */
export function showRun(root: Element, file: PageFile): void {
  const player = new Player(runModel(new RunData(file)), 'timeline');
  showShell(root, {
    player,
    bar: <TopBar player={player} live={undefined} />,
    cluster: <ClusterPage player={player} session={undefined} />,
    timeline: <Page app={player.app} parts={RUN_PAGE} />,
  });
}
