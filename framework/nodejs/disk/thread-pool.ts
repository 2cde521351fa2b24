/** Runs asynchronous file operations, which Node.js hands to a pool of threads. */
import { perProcess } from '../runtime/current.ts';
import { withCaller } from './faulted-calls.ts';

/** The duration of an operation that is alone, and the range for one that is not, in µs. */
const ALONE_US = 50;
const CONCURRENT_US = [10, 90] as const;

const pool = perProcess((owner) => ({ owner, random: owner.randomStream('files'), pending: 0 }));

/** Calls `work` in a later event. Operations that overlap may finish in any order. */
export function inThreadPool(work: () => void): void {
  const own = pool();
  const isAlone = own.pending++ === 0;
  const us = isAlone ? ALONE_US : own.random.between(...CONCURRENT_US);
  const run = withCaller(work);
  own.owner.loop.operation(() => {
    own.pending--;
    run();
  }, us / 1000);
}
