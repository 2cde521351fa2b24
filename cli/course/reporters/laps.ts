/**
 * Returns a function that measures the wall time since its previous call, in ms. Tests may run in
 * parallel, so a test's duration is the time since the previous result. The sum is then the total.
 */
export function startLaps(): () => number {
  let lastMs = performance.now();
  return () => {
    const beforeMs = lastMs;
    lastMs = performance.now();
    return lastMs - beforeMs;
  };
}
