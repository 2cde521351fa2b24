/** Simulates `performance` and `node:perf_hooks` on the node's monotonic clock. */
import host from 'node:perf_hooks';
import { inspect } from 'node:util';
import { currentProcess, perProcess } from '../runtime/current.ts';
import { addHostHook } from '../runtime/host-hooks.ts';
import { addStandIns } from '../runtime/stand-ins.ts';
import { refuseMissing, rejectUse, simulateModule } from '../runtime/unsupported.ts';
import { EPOCH_MS, uptimeMs } from '../runtime/date.ts';

interface Entry {
  readonly name: string;
  readonly entryType: string;
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

interface MarkOptions {
  readonly startTime?: number;
  readonly detail?: unknown;
}

interface MeasureOptions {
  readonly start?: unknown;
  readonly end?: unknown;
  readonly duration?: number;
  readonly detail?: unknown;
}

const recorded = perProcess(() => ({ entries: [] as Entry[] }));

function record(
  name: string,
  entryType: string,
  [startTime, end]: readonly [number, number],
  detail: unknown = null,
): Entry {
  const entry = { name, entryType, startTime, duration: end - startTime, detail };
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

/** Returns the start and the end of a measure, of which a duration can replace either. */
function spanOf({ start, end, duration }: MeasureOptions): [number, number] {
  const [from, to] = [timeOf(start), timeOf(end)];
  if (duration === undefined) return [from ?? 0, to ?? uptimeMs()];
  return to === undefined ? [from ?? 0, (from ?? 0) + duration] : [to - duration, to];
}

/** Simulated code takes no time, so the event loop is always idle. */
const eventLoopUtilization = (): object => ({ idle: uptimeMs(), active: 0, utilization: 0 });

const timeOrigin = (): number => EPOCH_MS + currentProcess().startedMs;

function nodeTiming(): object {
  return {
    ...{ name: 'node', entryType: 'node', startTime: 0, duration: uptimeMs() },
    ...{ nodeStart: 0, v8Start: 0, environment: 0, bootstrapComplete: 0, loopStart: 0 },
    ...{ loopExit: -1, idleTime: uptimeMs() },
  };
}

export const performance: object = {
  now: uptimeMs,
  get timeOrigin() {
    return timeOrigin();
  },
  get nodeTiming() {
    return nodeTiming();
  },
  toJSON: () => ({
    nodeTiming: nodeTiming(),
    timeOrigin: timeOrigin(),
    eventLoopUtilization: eventLoopUtilization(),
  }),
  mark(name: string, options?: MarkOptions | null) {
    const time = options?.startTime ?? uptimeMs();
    return record(name, 'mark', [time, time], options?.detail);
  },
  measure(name: string, from?: string | MeasureOptions, to?: string) {
    const options = typeof from === 'object' ? from : { start: from, end: to };
    return record(name, 'measure', spanOf(options), options.detail);
  },
  getEntries: () => [...recorded().entries],
  getEntriesByName: (name: string) => recorded().entries.filter((entry) => entry.name === name),
  getEntriesByType: (type: string) => recorded().entries.filter((e) => e.entryType === type),
  clearMarks: (name?: string) => clear('mark', name),
  clearMeasures: (name?: string) => clear('measure', name),
  // No resource timing is recorded, so the only event, which reports a full buffer, never occurs.
  markResourceTiming() {},
  clearResourceTimings() {},
  setResourceTimingBufferSize() {},
  addEventListener() {},
  removeEventListener() {},
  onresourcetimingbufferfull: null,
  eventLoopUtilization,
};
refuseMissing('performance', host.Performance.prototype, performance);

/** The times of events. The host's `Event` records the host's clock, so the first read counts. */
const eventTimes = new WeakMap<object, number>();
addStandIns(Event.prototype, {
  timeStamp(this: object) {
    return eventTimes.getOrInsertComputed(this, uptimeMs);
  },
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

  takeRecords(): Entry[] {
    return [];
  }
}

export const perfHooks: object = simulateModule(
  'perf_hooks',
  host,
  { performance, eventLoopUtilization, monitorEventLoopDelay, PerformanceObserver },
  ['createHistogram'],
);
