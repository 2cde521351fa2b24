import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { TIMELINE_SCRIPT } from '../../../framework/report/page/playground-config.ts';
import { runScript } from '../live/scripts.ts';
import type { Session } from './session.ts';

/** Returns the session's timeline. On the site, its script is downloaded first. */
export async function loadTimeline(session: Session): Promise<VNode> {
  const url = session.config.scripts?.[TIMELINE_SCRIPT];
  if (url !== undefined) await runScript(url);
  return (await import('./timeline-view.tsx')).timelineOf(session);
}

/** Shows the timeline once its script has loaded, or returns to the cluster view if that fails. */
export function LazyTimeline({ session }: { readonly session: Session }): VNode {
  const [timeline, setTimeline] = useState(<main aria-busy="true" />);
  useEffect(() => {
    loadTimeline(session).then(setTimeline, (error: Error) => {
      session.player.setView('cluster');
      session.notify(`The timeline could not be loaded: ${error.message}.`);
    });
  }, [session]);
  return timeline;
}
