/**
 * The most playback time that one frame can advance, in seconds. Without a limit, playback would
 * jump ahead when a hidden browser tab becomes visible again.
 */
const LONGEST = 0.1;

/**
 * Calls `go` on each animation frame until it returns false. Its argument is the time since the
 * previous frame, in seconds.
 */
export function everyFrame(go: (seconds: number) => boolean): void {
  let before: number | undefined;
  const frame = (now: number): void => {
    const seconds = before === undefined ? 0 : Math.min(LONGEST, (now - before) / 1000);
    before = now;
    if (go(seconds)) requestAnimationFrame(frame);
  };
  requestAnimationFrame(frame);
}
