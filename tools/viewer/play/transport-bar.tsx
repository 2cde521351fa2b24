import type { ComponentChildren, VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import type { Player } from '../cluster/player.ts';
import { MAX_MARKS, PlaybackBar, type Playback } from '../parts/playback-bar.tsx';
import { clockText } from '../time/clock-text.ts';

interface TransportProps {
  readonly player: Player;
  /** The buttons with which the user injects faults and sends requests. */
  readonly children: ComponentChildren;
}

/** Connects the playback bar to the cluster view. */
export function TransportBar({ player, children }: TransportProps): VNode {
  const state = useStore(player.store, 'isPlaying', 'position', 'speed', 'revision');
  const { pacing, model } = player.scene;
  const faults = model.faults.slice(0, MAX_MARKS);
  const playback: Playback = {
    isPlaying: state.isPlaying,
    isAtEnd: player.isAtEnd,
    share: state.position / pacing.length,
    clock: clockText(player.cursorUs),
    marks: faults.map(({ fromUs }) => pacing.positionAt(fromUs) / pacing.length),
    speed: state.speed,
    toggle: () => player.toggle(),
    step: (direction) => player.step(direction),
    seek(share) {
      player.pause();
      player.seek(share * pacing.length);
    },
    setSpeed: (speed) => player.store.set({ speed }),
  };
  return <PlaybackBar playback={playback}>{children}</PlaybackBar>;
}
