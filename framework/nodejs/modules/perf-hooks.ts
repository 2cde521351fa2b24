/** Simulates `performance` and `node:perf_hooks` on the node's monotonic clock. */
import host from 'node:perf_hooks';
import { inspect } from 'node:util';
import { currentProcess, perProcess } from '../runtime/current.ts';
import { addHostHook } from '../runtime/host-hooks.ts';
import { rejectUse, simulateModule } from '../runtime/unsupported.ts';
import { EPOCH_MS, uptimeMs } from '../runtime/date.ts';

interface Entry {
  readonly name: string;
  readonly entryType: string;
  readonly startTime: number;
  readonly duration: number;
}

const recorded = perProcess(() => ({ entries: [] as Entry[] }));

function record(name: string, entryType: string, startTime: number, end = startTime): Entry {
  const entry = { name, entryType, startTime, duration: end - startTime };
  recorded().entries.push(entry);
  return entry;
}

function clear(type: string, name: string | undefined): void {
  const state = recorded();
  state.entries = state.entries.filter(
    (entry) => entry.entryType !== type || (name !== undefined && entry.name !== name),
  );
}

/** Returns the time of a mark, which is given as a name or as a time. */
function timeOf(mark: unknown): number | undefined {
  if (typeof mark === 'number') return mark;
  return recorded().entries.findLast((entry) => entry.name === mark)?.startTime;
}

export const performance: object = {
  now: uptimeMs,
  get timeOrigin() {
    return EPOCH_MS + currentProcess().startedMs;
  },
  mark: (name: string) => record(name, 'mark', uptimeMs()),
  measure(name: string, from?: string | { start?: unknown; end?: unknown }, to?: string) {
    const { start, end } = typeof from === 'object' ? from : { start: from, end: to };
    return record(name, 'measure', timeOf(start) ?? 0, timeOf(end) ?? uptimeMs());
  },
  getEntries: () => [...recorded().entries],
  getEntriesByName: (name: string) => recorded().entries.filter((entry) => entry.name === name),
  getEntriesByType: (type: string) => recorded().entries.filter((e) => e.entryType === type),
  clearMarks: (name?: string) => clear('mark', name),
  clearMeasures: (name?: string) => clear('measure', name),
  markResourceTiming() {},
  // Simulated code takes no time, so the event loop is always idle.
  eventLoopUtilization: () => ({ idle: uptimeMs(), active: 0, utilization: 0 }),
};

/** The times of events. The host's `Event` records the host's clock, so the first read counts. */
const eventTimes = new WeakMap<object, number>();
addHostHook(Event.prototype, 'timeStamp', function (this: object) {
  if (!eventTimes.has(this)) eventTimes.set(this, uptimeMs());
  return eventTimes.get(this);
});
// The host prints its own timestamp without calling the getter.
addHostHook(
  Event.prototype,
  inspect.custom,
  function (this: Event, depth: number, options: object) {
    const { constructor, type, defaultPrevented, cancelable, timeStamp } = this;
    const fields = inspect({ type, defaultPrevented, cancelable, timeStamp }, options);
    return depth < 0 ? constructor.name : `${constructor.name} ${fields}`;
  },
);

/** Returns a histogram that stays at zero, because simulated code never delays the event loop. */
function monitorEventLoopDelay(): object {
  return {
    ...{ count: 0, min: 0, max: 0, mean: 0, stddev: 0, exceeds: 0, percentiles: new Map() },
    ...{ enable: () => true, disable: () => true, reset() {}, percentile: () => 0 },
  };
}

/** An observer of garbage collections, which never happen. Other entry types are not supported. */
export class PerformanceObserver {
  static readonly supportedEntryTypes: readonly string[] = ['gc'];

  observe({ type, entryTypes = [type] }: { type?: string; entryTypes?: unknown[] }): void {
    const other = entryTypes.find((name) => name !== 'gc');
    if (other !== undefined) rejectUse(`a PerformanceObserver for "${String(other)}"`);
  }

  disconnect(): void {}
}

export const perfHooks: object = simulateModule(
  'perf_hooks',
  host,
  { performance, monitorEventLoopDelay, PerformanceObserver },
  ['createHistogram'],
);
