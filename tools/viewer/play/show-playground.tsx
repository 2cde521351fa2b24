import { PageError, type PageFile } from '../../../framework/report/page/page-file.ts';
import type { PlaygroundConfig } from '../../../framework/report/page/playground-config.ts';
import { RunData } from '../model/run-data.ts';
import { runModel } from '../model/run-model.ts';
import { ClusterPage } from './cluster-page.tsx';
import { followEdits, nextVersion } from './code-edits.ts';
import { CodeStatus } from './code-status.tsx';
import { extendFreePlay } from './endless.ts';
import { LazyTimeline, loadTimeline } from './lazy-timeline.tsx';
import { Notices } from './notices.tsx';
import { Router } from './router.ts';
import { Session } from './session.ts';
import { showShell } from './shell.tsx';
import { TopBar } from './top-bar.tsx';

/**
 * Shows the run that the URL names, or else the page's recorded run or its first system.
 * @throws PageError if no run can be shown
 */
export async function showPlayground(
  root: Element,
  config: PlaygroundConfig,
  recording: PageFile | undefined,
): Promise<void> {
  const session = new Session(config, recording && runModel(new RunData(recording)));
  const router = new Router(session);
  if (location.hash !== '' || recording === undefined) await router.open(location.hash);
  const { local } = config;
  if (!session.hasRun) {
    const { notices, codeError } = session.state;
    if (local !== undefined)
      nextVersion(local.version).then(
        () => location.reload(),
        () => {},
      );
    const advice = 'This page tries again when you save your code.';
    throw new PageError(codeError === undefined ? notices.join(' ') : `${codeError}\n\n${advice}`);
  }
  const { player } = session;
  router.listen();
  extendFreePlay(session);
  if (local !== undefined) void followEdits(session, local);
  showShell(root, {
    player,
    bar: (
      <>
        <TopBar player={player} live={{ session, router }}>
          <Notices session={session} />
        </TopBar>
        <CodeStatus session={session} />
      </>
    ),
    cluster: <ClusterPage player={player} session={session} />,
    timeline:
      config.scripts === undefined ? (
        await loadTimeline(session)
      ) : (
        <LazyTimeline session={session} />
      ),
  });
  // A run that is embedded in the page is shown without the simulator. Load the simulator now,
  // unless it is already loaded.
  if (session.state.system !== undefined) return;
  const system = await session.loadSystemOf(session.state.spec.scenario);
  if (system !== undefined) session.store.set({ system });
}
