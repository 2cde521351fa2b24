/** The maximum duration of a frame in seconds, so that a hidden page resumes where it was. */
const LONGEST = 0.1;

/** Calls `go` before each frame with the seconds since the previous one, until it returns false. */
export function everyFrame(go: (seconds: number) => boolean): void {
  let before: number | undefined;
  const frame = (now: number): void => {
    const seconds = before === undefined ? 0 : Math.min(LONGEST, (now - before) / 1000);
    before = now;
    if (go(seconds)) requestAnimationFrame(frame);
  };
  requestAnimationFrame(frame);
}
