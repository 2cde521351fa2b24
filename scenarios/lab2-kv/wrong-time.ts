/** Explains a result that would be right if one timer had fired at another time. */
import { describeKvCall, type CallArgs } from './operations.ts';
import { nextStore } from './store-model.ts';
import type { Times } from './timed-input.ts';
import { isDue, isOverdue, TimedStore, type Timer } from './timed-store.ts';

/**
 * Returns undefined if no single timer explains the result.
 * @param times those of the operation whose result none of the stores allows
 * @param isLegal returns true if a store allows that result
 */
export function describeWrongTime(
  stores: readonly TimedStore[],
  times: Times,
  isLegal: (store: TimedStore) => boolean,
): string | undefined {
  for (const store of stores) {
    const others = (timer: Timer): Timer[] => store.timers.filter((one) => one !== timer);
    for (const timer of store.timers) {
      if (!isDue(timer, times) && isLegal(store.fire(timer).next)) return early(timer, times);
      if (isOverdue(timer, times) && isLegal(new TimedStore(store.entries, others(timer))))
        return late(timer, times);
    }
    for (const { timer, replaced } of store.expired) {
      if (!isOverdue(timer, times)) continue;
      const restored = new Map(store.entries);
      for (const [key, entry] of replaced) {
        if (entry === undefined) restored.delete(key);
        else restored.set(key, entry);
      }
      if (isLegal(store.with(nextStore(timer.by.op, store.entries, restored))))
        return late(timer, times);
    }
  }
  return undefined;
}

function early(timer: Timer, times: Times): string {
  const ms = Math.ceil(times.returnMs! - timer.by.times.callMs);
  const rule = `must last ${timer.earliestMs} ms${clockText(times)}`;
  return `${keyOf(timer)} had expired within ${ms} ms of ${callOf(timer)}, but ${rule}`;
}

function late(timer: Timer, times: Times): string {
  const ms = Math.floor(times.callMs - timer.by.times.returnMs!);
  const rule = `may last only ${timer.latestMs} ms${clockText(times)}`;
  return `${keyOf(timer)} had not expired ${ms} ms after ${callOf(timer)}, but ${rule}`;
}

function keyOf({ key }: Timer): string {
  return JSON.stringify(key);
}

function callOf({ by }: Timer): string {
  return describeKvCall(by.op, (by as unknown as CallArgs).args!);
}

function clockText({ errorMs = 0 }: Times): string {
  return errorMs < 1 ? '' : `, and wrong clocks explain at most ${Math.ceil(errorMs)} ms`;
}
