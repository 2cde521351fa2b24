/** The fields of Node's diagnostic report that are used here. */
interface WorkerReport {
  readonly header?: { readonly threadId?: number };
  readonly javascriptStack?: { readonly stack?: readonly string[] };
  readonly javascriptHeap?: { readonly usedMemory: number; readonly externalMemory?: number };
}

/**
 * The maximum number of stack samples to take. Many are needed, because code that loops on `await`
 * appears in only about one sample in six.
 */
const MAX_SAMPLES = 100;

/**
 * Samples the current stack of a worker through Node's diagnostic report, which works even if the
 * worker hangs. Returns undefined if no sample has a relevant frame.
 * @param isRelevant returns true for a frame of the code under test
 */
export function stackOf(
  threadId: number,
  isRelevant: (frame: string) => boolean,
): string | undefined {
  for (let sample = 0; sample < MAX_SAMPLES; sample++) {
    const frames = reportOf(threadId)?.javascriptStack?.stack ?? [];
    if (frames.some(isRelevant)) return frames.map((frame) => `    ${frame}`).join('\n');
    // A loop in WebAssembly gives the same frames in every sample, and each takes 50 ms.
    if (frames[0]?.includes('wasm://') === true) break;
  }
  return undefined;
}

/** Returns a worker's current heap plus external memory, in MB. */
export function memoryMbOf(threadId: number): number {
  const { usedMemory = 0, externalMemory = 0 } = reportOf(threadId)?.javascriptHeap ?? {};
  return Math.round((usedMemory + externalMemory) / 2 ** 20);
}

function reportOf(threadId: number): WorkerReport | undefined {
  const { workers = [] } = process.report.getReport() as { workers?: readonly WorkerReport[] };
  return workers.find(({ header }) => header?.threadId === threadId);
}
