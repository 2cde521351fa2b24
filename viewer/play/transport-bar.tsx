import type { ComponentChildren, VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { clockText } from '../cluster/drawing.ts';
import type { Player } from '../cluster/player.ts';

interface TransportProps {
  readonly player: Player;
  /** The buttons with which the user injects faults and sends requests. */
  readonly children: ComponentChildren;
}

/** The maximum number of faults that are marked on the slider. */
const MAX_MARKS = 40;

/** The playback controls of the cluster view. */
export function TransportBar({ player, children }: TransportProps): VNode {
  const { isPlaying, position } = useStore(player.store, 'isPlaying', 'position', 'revision');
  const { pacing, model } = player.scene;
  const time = clockText(player.cursorUs);
  const leftOf = (at: number): { left: string } => ({ left: `${(100 * at) / pacing.length}%` });
  return (
    <footer class="play-bar">
      <button
        type="button"
        class="primary play-button"
        title="Play or pause (Space)"
        onClick={() => player.toggle()}
      >
        <svg viewBox="0 0 12 12" aria-hidden="true">
          <path d={isPlaying ? 'M2 1h3v10H2zM7 1h3v10H7z' : 'M2 1l9 5-9 5z'} />
        </svg>
        {isPlaying ? 'Pause' : player.isAtEnd ? 'Replay' : 'Play'}
      </button>
      <button
        type="button"
        title="Next event (→). The ← key steps back."
        onClick={() => player.step(1)}
      >
        Step
      </button>
      <div class="slider">
        <input
          type="range"
          aria-label="Position in the run"
          aria-valuetext={time}
          min={0}
          max={1000}
          value={Math.round((1000 * position) / pacing.length)}
          onInput={({ currentTarget }) => {
            const share = currentTarget.valueAsNumber / 1000;
            player.pause();
            player.seek(share * pacing.length);
          }}
        />
        <div class="slider-marks" aria-hidden="true">
          {model.faults.slice(0, MAX_MARKS).map(({ fromUs }, i) => (
            <i key={i} style={leftOf(pacing.positionAt(fromUs))} />
          ))}
        </div>
      </div>
      <span class="clock">{time}</span>
      {children}
    </footer>
  );
}
