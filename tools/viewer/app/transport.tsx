import type { VNode } from 'preact';
import { MAX_MARKS, PlaybackBar, type Playback } from '../parts/playback-bar.tsx';
import { clamp, toUs, toX } from '../time/time-window.ts';
import type { App } from './app.ts';
import { useValues } from './hooks.ts';

/** Connects the playback bar to a timeline page. */
export function Transport({ app }: { readonly app: App }): VNode {
  useValues(app.store, () => {
    const { state } = app;
    return [state.isPlaying, state.speed, app.cursorUs, app.cursorText(), app.axis, app.isAtEnd];
  });
  const { bounds } = app.axis;
  const shareOf = (us: number): number => clamp(toX(us, bounds, 1) || 0, 0, 1);
  const playback: Playback = {
    isPlaying: app.state.isPlaying,
    isAtEnd: app.isAtEnd,
    share: app.isAtEnd ? 1 : shareOf(app.cursorUs),
    clock: app.cursorText(),
    marks: app.shades.slice(0, MAX_MARKS).map(({ fromUs }) => shareOf(fromUs)),
    speed: app.state.speed,
    toggle: () => app.play(),
    step(direction) {
      app.play(false);
      app.stepBy(direction);
    },
    seek(share) {
      app.play(false);
      app.clearSelection();
      app.showMoment(toUs(share, bounds, 1));
    },
    setSpeed: (speed) => app.store.set({ speed }),
  };
  return <PlaybackBar playback={playback} />;
}
