/** Names every number that a run records, for `--measure` and `--csv`. */
import type { RunMeasurements } from '../../definitions/judge/result.ts';
import type { Measurements, Percentiles } from '../../definitions/measure/measurements.ts';
import { quantitiesOf, quantity, timeOf, type Quantity } from './quantities.ts';

/** The keys and labels of the counters whose stored names are terse. */
const COUNTERS: ReadonlyMap<string, readonly [key: string, label: string]> = new Map([
  ['lost', ['lostMessages', 'lost messages']],
  ['late', ['lateRequests', 'late requests']],
  ['crashes', ['totalCrashes', 'crashes']],
  ['leaders', ['elections', 'elections won']],
  ['under faults', ['operationsUnderFaults', 'operations during faults']],
]);

/** The key of a run's longest wait. `longestWaitMs` is the one that ends at `--time`. */
export const WAIT_KEY = 'overallWaitMs';

/** Lists a run's usual quantities, its other percentiles, totals, counters and longest wait. */
export function numbersOf(result: RunMeasurements): Quantity[] {
  const { measured, activity, counts = {}, longestWait } = result;
  const fixed = [
    ...(measured === undefined ? [] : [...quantitiesOf(measured), ...detailsOf(measured)]),
    quantity('totalOperations', 'operations', result.operations),
    quantity('totalMessages', 'messages', result.sent),
    quantity('bytesSent', 'bytes sent', result.bytes),
    quantity('bytesSaved', 'bytes written', result.bytesSaved),
  ];
  const numbers = new Map(fixed.map((one) => [one.key, one]));
  for (const [name, value] of [...Object.entries(activity), ...Object.entries(counts)]) {
    const [wanted, label] = COUNTERS.get(name) ?? [camelCase(name), name];
    let key = wanted;
    while (numbers.has(key)) key += 'Count';
    numbers.set(key, { key, label, unit: '', value, isAtLeast: false, isCounter: true });
  }
  if (longestWait === undefined) return [...numbers.values()];
  return [...numbers.values(), quantity(WAIT_KEY, 'longest wait', longestWait.ms)];
}

function detailsOf(measured: Measurements): Quantity[] {
  const { unit, callTime, callTimeByOperation, latency, unsuccessful, requestedRate } = measured;
  if (unit === 'task') return percentilesOf('task', 'task', callTime);
  return [
    ...percentilesOf('call', 'call', callTime),
    ...percentilesOf('latency', 'latency', latency),
    ...Object.entries(callTimeByOperation).flatMap(([name, times]) =>
      percentilesOf(`${name}.call`, name, times),
    ),
    quantity('failedOperations', 'failed operations', unsuccessful),
    quantity('requestedRate', 'requested operations/s', requestedRate),
  ];
}

function percentilesOf(key: string, label: string, times: Percentiles | undefined): Quantity[] {
  if (times === undefined) return [];
  return (['p50', 'p90', 'p99', 'max'] as const).map((name) =>
    quantity(
      `${key}${camelCase(` ${name}`)}Ms`,
      `${label} ${name}`,
      timeOf(times, name),
      times.atLeast?.includes(name),
    ),
  );
}

function camelCase(words: string): string {
  return words.replaceAll(/[\s,]+(.)/gu, (_, first: string) => first.toUpperCase());
}
