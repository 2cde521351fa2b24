import type { ComponentChildren, VNode } from 'preact';
import { SPEEDS } from '../time/speeds.ts';

/** The state and the actions of whatever a {@link PlaybackBar} plays. */
export interface Playback {
  readonly isPlaying: boolean;
  readonly isAtEnd: boolean;
  /** The position of the cursor, from 0 (the start) to 1 (the end). */
  readonly share: number;
  /** The position of the cursor as text, such as `2185.0 ms`. */
  readonly clock: string;
  /** The positions at which faults start, from 0 to 1. */
  readonly marks: readonly number[];
  /** One of {@link SPEEDS}. */
  readonly speed: number;
  toggle(): void;
  /** Pauses, and moves to the next or the previous event. */
  step(direction: 1 | -1): void;
  /** Pauses, and moves to a position from 0 to 1. */
  seek(share: number): void;
  setSpeed(speed: number): void;
}

interface Props {
  readonly playback: Playback;
  /** Further buttons, which follow the playback controls. */
  readonly children?: ComponentChildren;
}

/** The maximum number of faults that are marked on the slider. */
export const MAX_MARKS = 40;

const SLIDER_STEPS = 1000;

/** The playback controls of the cluster view, the timeline and the page of a history. */
export function PlaybackBar({ playback, children }: Props): VNode {
  const { isPlaying, isAtEnd, clock, speed } = playback;
  return (
    <footer class="play-bar">
      <button
        type="button"
        class="primary play-button"
        title="Play or pause (Space)"
        onClick={() => playback.toggle()}
      >
        <Icon path={isPlaying ? 'M2 1h3v10H2zM7 1h3v10H7z' : 'M2 1l9 5-9 5z'} />
        {isPlaying ? 'Pause' : isAtEnd ? 'Replay' : 'Play'}
      </button>
      <div class="step-pair">
        <button
          type="button"
          aria-label="Step back"
          title="Step back (←)"
          onClick={() => playback.step(-1)}
        >
          <Icon path="M1 1.5h2v9H1zM11 1.5v9L4 6z" />
        </button>
        <button type="button" aria-label="Step" title="Step (→)" onClick={() => playback.step(1)}>
          <Icon path="M9 1.5h2v9H9zM1 1.5v9L8 6z" />
        </button>
      </div>
      <Slider playback={playback} />
      <span class="clock">{clock}</span>
      <select
        class="speed"
        aria-label="Speed"
        title="Playback speed"
        value={speed}
        onChange={({ currentTarget }) => {
          playback.setSpeed(Number(currentTarget.value));
        }}
      >
        {SPEEDS.map((each) => (
          <option key={each} value={each}>
            {each}×
          </option>
        ))}
      </select>
      {children}
    </footer>
  );
}

function Icon({ path }: { readonly path: string }): VNode {
  return (
    <svg viewBox="0 0 12 12" aria-hidden="true">
      <path d={path} />
    </svg>
  );
}

function Slider({ playback }: Props): VNode {
  return (
    <div class="slider">
      <input
        type="range"
        aria-label="Position in the run"
        aria-valuetext={playback.clock}
        min={0}
        max={SLIDER_STEPS}
        value={Math.round(SLIDER_STEPS * playback.share)}
        onInput={({ currentTarget }) => playback.seek(currentTarget.valueAsNumber / SLIDER_STEPS)}
      />
      <div class="slider-marks" aria-hidden="true">
        {playback.marks.map((share, i) => (
          <i key={i} style={{ left: `${100 * share}%` }} />
        ))}
      </div>
    </div>
  );
}
