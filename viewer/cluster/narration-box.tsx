import type { VNode } from 'preact';
import { failureTitle } from '../../report/failed-check.ts';
import { groupBy } from '../../report/lists.ts';
import { useStore, useValues } from '../app/hooks.ts';
import type { Cause } from '../model/failure.ts';
import { roundNumbers } from '../model/operations.ts';
import { clockText } from './drawing.ts';
import { isAtFailure } from './emphasis.ts';
import { faultText } from './fault-text.ts';
import type { Player } from './player.ts';

/** The sentence about the latest event, or the explanation of the failure once it is reached. */
export function NarrationBox({ player }: { readonly player: Player }): VNode {
  const { isPlaying, emphasis } = useStore(
    player.store,
    'revision',
    'names',
    'isPlaying',
    'emphasis',
  );
  useValues(player.store, () => [player.record, player.isAtEnd]);
  if (isAtFailure(player)) return <FailureBox player={player} />;
  const { scene, record, isAtEnd } = player;
  // At the end of a lesson step, a sentence about a single message would distract from the outcome.
  const isOutcome = emphasis !== undefined;
  const past = scene.notes.filter((note) => note.record <= record && !(isOutcome && note.isMinor));
  const ending = 'The run has ended, and all checks passed.';
  const note = isAtEnd && !isOutcome ? undefined : past.pop();
  const latest = note?.text ?? (isAtEnd ? ending : 'The nodes have just started.');
  // Find the previous sentence to show. Skip the start of the operation whose end the latest
  // sentence reports, because it would add nothing.
  const earlier = past.findLast(
    ({ isMinor, text, operation = -1 }) =>
      !isMinor && text !== latest && operation !== note?.operation,
  );
  return (
    <section class="narration">
      <h2 class="eyebrow">What just happened</h2>
      {/* During playback the sentences change faster than a screen reader can speak them. */}
      <p aria-live={isPlaying ? 'off' : 'polite'}>{player.named(latest)}</p>
      {earlier !== undefined && <p class="earlier">Before that: {player.named(earlier.text)}</p>}
    </section>
  );
}

/** Returns one row per operation, and one row for all faults that started at the same time. */
function rowsOf(causes: readonly Cause[]): Cause[] {
  const groups = groupBy(causes, (cause) => (cause.kind === 'fault' ? cause.timeUs : cause));
  return [...groups.values()].map((same) => {
    const texts = same.map(({ kind, text }) => (kind === 'fault' ? faultText(text) : text));
    return { ...same[0]!, text: texts.join('; ') };
  });
}

/** Makes the JSON in a failure's message easier to read. */
function reasonText(reason: string): string {
  return roundNumbers(reason)
    .replaceAll(/\{"value":([^{}]*)\}/g, '$1')
    .replaceAll(/(?<=[\d\]]),(?=["[])/g, ', ');
}

function FailureBox({ player }: { readonly player: Player }): VNode {
  const { data, failure } = player.scene.model;
  const { result } = data.about;
  const { verdict, reason = '' } = result;
  const heading = verdict === 'violation' ? 'Violation' : `Result: ${verdict}`;
  const { omittedFaults = 0 } = failure ?? {};
  const causes = rowsOf(failure?.causes ?? []);
  return (
    <section class="narration failure" tabIndex={0} aria-label="Failure">
      <h2>✗ {heading}</h2>
      <p role="status">
        {player.named(reasonText(reason))} <span class="dim">({failureTitle(result)})</span>
      </p>
      <ol>
        {causes.map(({ kind, timeUs, text }, i) => (
          <li key={i}>
            <span class="dim">{clockText(timeUs)}</span>
            <span class={`badge is-${kind === 'fault' ? 'warn' : 'bad'}`}>{kind}</span>
            <span>{player.named(text)}</span>
          </li>
        ))}
      </ol>
      {omittedFaults > 0 && (
        <p class="earlier">
          The run has {omittedFaults} earlier faults. <code>faultlab shrink</code> finds those that
          matter.
        </p>
      )}
    </section>
  );
}
