import { isInBundle } from '../../user-code/user-code.ts';
import { inOwnSources } from '../node-own-sources.ts';

/** The fields of Node's diagnostic report that are used here. */
interface WorkerReport {
  readonly header?: { readonly threadId?: number };
  readonly javascriptStack?: { readonly stack?: readonly string[] };
}

/**
 * The maximum number of stack samples to take. Many are needed, because code that loops on `await`
 * appears in only about one sample in six.
 */
const MAX_SAMPLES = 100;

/** Matches a frame of a lab or a system, which the user of a clone may have edited. */
const PROTOCOL_FRAME = /<faultlab>\/(raft|kvsrv|mapreduce|shardkv|systems)\//;

/**
 * Samples the current stack of a worker through Node's diagnostic report, which works even if the
 * worker hangs. Returns a sample with a frame of the user's files, or else one with a frame of a
 * built-in protocol. Returns undefined if there is neither.
 */
export function stackOf(threadId: number): string | undefined {
  const others: string[] = [];
  for (let sample = 0; sample < MAX_SAMPLES; sample++) {
    const frames = framesOf(threadId);
    const stack = frames.join('\n');
    if (isInBundle(stack)) return stack;
    // A loop in WebAssembly gives the same frames in every sample, and each takes 50 ms.
    if (frames[0]?.includes('wasm://') === true) return undefined;
    others.push(stack);
  }
  return others.find((stack) => PROTOCOL_FRAME.test(inOwnSources(stack)));
}

/** Returns some samples of a worker's stack, whichever code it runs. */
export function sampleStacks(threadId: number, count: number): string[] {
  return Array.from({ length: count }, () => framesOf(threadId).join('\n'));
}

function framesOf(threadId: number): string[] {
  return (reportOf(threadId)?.javascriptStack?.stack ?? []).map((frame) => `    ${frame}`);
}

function reportOf(threadId: number): WorkerReport | undefined {
  const { workers = [] } = process.report.getReport() as { workers?: readonly WorkerReport[] };
  return workers.find(({ header }) => header?.threadId === threadId);
}
