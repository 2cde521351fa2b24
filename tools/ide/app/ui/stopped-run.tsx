/** Shows where the code was in a run that was stopped. */
import type { VNode } from 'preact';
import { timeText } from '../../../../framework/explain/timeline/fact.ts';
import { useStore } from '../../../viewer/app/hooks.ts';
import type { Ide } from './ide.ts';
import { QuotedPlace } from './run-card.tsx';
import { unfinishedOf } from './state.ts';

export function StoppedRun({ ide }: { readonly ide: Ide }): VNode | null {
  const state = useStore(ide.store, 'unfinished', 'status', 'single');
  const { status, single } = state;
  const unfinished = unfinishedOf(state);
  const isRunning = status !== undefined || (single !== undefined && single.outcome === undefined);
  if (unfinished?.lastSeen === undefined || isRunning) return null;
  const { at, node, timeUs } = unfinished.lastSeen;
  // After the browser has ended the tab, only the history has the tested files.
  const files = state.unfinished!.files ?? (ide.work.history()[0] ?? state).files;
  return (
    <div class="card odd">
      <h2>
        {unfinished.scenario} was stopped <span class="dim">seed {unfinished.seed}</span>
      </h2>
      <p>
        Your code was last seen on {node} at {timeText(timeUs)} s, at{' '}
        <QuotedPlace ide={ide} place={at} files={files} />
      </p>
      {unfinished.lines.length > 0 && <p>The console has the last lines that it printed.</p>}
    </div>
  );
}
