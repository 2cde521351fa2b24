import type { VNode } from 'preact';
import { hasSource } from '../model/recorded-code.ts';
import { failureTitle } from '../../../framework/report/failed-check.ts';
import { useStore, useValues } from '../app/hooks.ts';
import type { Cause } from '../model/failure.ts';
import { roundNumbers } from '../model/operations.ts';
import { clockText } from '../time/clock-text.ts';
import { isAtFailure } from './emphasis.ts';
import type { Player } from './player.ts';

/**
 * Shows a sentence that describes the latest event. When playback reaches the run's failure, it
 * shows an explanation of the failure instead, unless `hasSummary` says that the page already has a
 * {@link RunSummaryBox}.
 */
export function NarrationBox(props: {
  readonly player: Player;
  readonly hasSummary: boolean;
}): VNode {
  const { player, hasSummary } = props;
  const { isPlaying, emphasis } = useStore(
    player.store,
    'revision',
    'names',
    'isPlaying',
    'emphasis',
  );
  useValues(player.store, () => [player.record, player.isAtEnd]);
  if (emphasis?.violation !== undefined) {
    return (
      <section class="narration failure is-told" aria-label="Failure">
        <p role="status">
          <b>✗ Violation.</b> {emphasis.violation}
        </p>
      </section>
    );
  }
  const hasFailed = isAtFailure(player);
  if (hasFailed && !hasSummary) return <FailureBox player={player} place="narration" />;
  // When a lesson step has ended, the latest event would distract from the lesson's explanation.
  if (emphasis !== undefined) {
    return (
      <section class="narration is-hint" aria-label="Hint">
        <p class="fine-print">Click a message to read its fields, or a node to crash it.</p>
      </section>
    );
  }
  const { scene, record, isAtEnd } = player;
  const past = scene.notes.filter((note) => note.record <= record);
  const ending = hasFailed ? 'The run has failed.' : 'The run has ended, and all checks passed.';
  const isOver = isAtEnd || hasFailed;
  const note = isOver ? undefined : past.pop();
  const latest = note?.text ?? (isOver ? ending : 'The nodes have just started.');
  // The box also shows the sentence before the latest one. If the latest sentence says that an
  // operation finished, skip the one that says it started, because that would be redundant.
  const earlier = past.findLast(
    ({ isMinor, text, operation = -1 }) =>
      !isMinor && text !== latest && operation !== note?.operation,
  );
  return (
    <section class="narration" aria-label="What just happened">
      {/* During playback the sentences change faster than a screen reader can speak them. */}
      <p aria-live={isPlaying ? 'off' : 'polite'}>{player.named(latest)}</p>
      {earlier !== undefined && <p class="earlier">Before that: {player.named(earlier.text)}</p>}
    </section>
  );
}

type Listed = Pick<Cause, 'kind' | 'timeUs' | 'text'>;

/** Returns the list entries for a failure's causes. Faults that started together share an entry. */
function rowsOf(causes: readonly Listed[]): Listed[] {
  const groups = Map.groupBy(causes, (cause) => (cause.kind === 'fault' ? cause.timeUs : cause));
  return [...groups.values()].map((same) => {
    const texts = same.map(({ text }) => text);
    return { ...same[0]!, text: texts.join('; ') };
  });
}

/** Makes the JSON in a failure's message easier to read. */
function reasonText(reason: string): string {
  return roundNumbers(reason)
    .replaceAll(/\{"value":([^{}]*)\}/g, '$1')
    .replaceAll(/(?<=[\d\]]),(?=["[])/g, ', ');
}

/** Shows the failure and the faults of a finished run, wherever the cursor is. */
export function RunSummaryBox({ player }: { readonly player: Player }): VNode {
  useStore(player.store, 'revision', 'names');
  const { data, faults } = player.scene.model;
  if (data.about.result.verdict !== 'pass') return <FailureBox player={player} place="summary" />;
  const causes = faults.map(({ fromUs: timeUs, text }) => ({
    kind: 'fault' as const,
    timeUs,
    text,
  }));
  return (
    <section class="summary" aria-label="Faults">
      <h2>Faults</h2>
      <Causes player={player} causes={causes} />
    </section>
  );
}

function Causes(props: { readonly player: Player; readonly causes: readonly Listed[] }): VNode {
  return (
    <ol class="causes">
      {rowsOf(props.causes).map(({ kind, timeUs, text }, i) => (
        <li key={i}>
          <span class="dim">{clockText(timeUs)}</span>
          <span class={`badge is-${kind === 'fault' ? 'warn' : 'bad'}`}>{kind}</span>
          <span>{props.player.named(text)}</span>
        </li>
      ))}
    </ol>
  );
}

interface FailureProps {
  readonly player: Player;
  readonly place: 'narration' | 'summary';
}

function FailureBox({ player, place }: FailureProps): VNode {
  const { data, failure } = player.scene.model;
  const { result, shrinking } = data.about;
  const { verdict, reason = '' } = result;
  const heading = verdict === 'violation' ? 'Violation' : `Result: ${verdict}`;
  const title = failureTitle(result);
  const { omittedFaults = 0 } = failure ?? {};
  return (
    <section class={`${place} failure`} tabIndex={0} aria-label="Failure">
      <h2>
        ✗ {heading}{' '}
        {hasSource(data) && (
          <button type="button" class="link show-code" onClick={() => player.showExplanation()}>
            Show the code
          </button>
        )}
      </h2>
      <p role="status">
        {player.named(reasonText(reason))} {title !== verdict && <span class="dim">({title})</span>}
      </p>
      {shrinking !== undefined && <p class="dim">{shrinking}</p>}
      {result.note !== undefined && <p>{player.named(result.note)}</p>}
      <Causes player={player} causes={failure?.causes ?? []} />
      {omittedFaults > 0 && (
        <p class="earlier">The run has {omittedFaults} earlier faults, which the timeline shows.</p>
      )}
    </section>
  );
}
