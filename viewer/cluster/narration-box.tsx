import type { VNode } from 'preact';
import { failureTitle } from '../../report/failed-check.ts';
import { useStore, useValues } from '../app/hooks.ts';
import { clockText } from './drawing.ts';
import { isAtFailure } from './emphasis.ts';
import type { Player } from './player.ts';

/** The sentence about the latest event, or the explanation of the failure once it is reached. */
export function NarrationBox({ player }: { readonly player: Player }): VNode {
  const { isPlaying } = useStore(player.store, 'revision', 'names', 'isPlaying');
  useValues(player.store, () => [player.record, player.isAtEnd]);
  if (isAtFailure(player)) return <FailureBox player={player} />;
  const { scene, record, isAtEnd } = player;
  const past = scene.notes.slice(0, scene.notes.findLastIndex((note) => note.record <= record) + 1);
  const ending = 'The run has ended, and all checks passed.';
  const latest = isAtEnd ? ending : (past.pop()?.text ?? 'The nodes have just started.');
  const earlier = past.findLast(({ isMinor, text }) => !isMinor && text !== latest);
  return (
    <section class="narration">
      <h2 class="eyebrow">What just happened</h2>
      {/* During playback the sentences change faster than a screen reader can speak them. */}
      <p aria-live={isPlaying ? 'off' : 'polite'}>{player.named(latest)}</p>
      {earlier !== undefined && <p class="earlier">Before that: {player.named(earlier.text)}</p>}
    </section>
  );
}

function FailureBox({ player }: { readonly player: Player }): VNode {
  const { data, failure } = player.scene.model;
  const { result } = data.about;
  const { verdict, reason = '' } = result;
  const heading = verdict === 'violation' ? 'Violation' : `Result: ${verdict}`;
  const { causes = [], omittedFaults = 0 } = failure ?? {};
  return (
    <section class="narration failure" tabIndex={0} aria-label="Failure">
      <h2>✗ {heading}</h2>
      <p role="status">
        {player.named(reason)} <span class="dim">({failureTitle(result)})</span>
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
