/**
 * The timeline of a page that can run simulations. The build makes this module a script of its own,
 * which the site loads only when the user opens the timeline.
 */
import type { VNode } from 'preact';
import { Page } from '../app/page.tsx';
import { livePage } from '../live/live-page.tsx';
import type { Session } from './session.ts';

export { showRun } from './show-run.tsx';

export function timelineOf(session: Session): VNode {
  return <Page app={session.player.app} parts={livePage(session)} />;
}
