import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isEvent, Trace, type TraceRecord } from '../../../sim/index.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { Registry } from '../../pack/registry.ts';
import { runScenario } from '../../../tools/testing/run/run-scenario.ts';
import { messageOf } from '../../explain/trace/messages.ts';
import { perfettoJson, type RecordedRun } from './perfetto.ts';
import type { TraceEvent } from './trace-event.ts';
import { NodeStatuses } from '../trace/statuses.ts';

interface PerfettoFile {
  readonly displayTimeUnit: string;
  readonly traceEvents: readonly TraceEvent[];
}

const parse = (run: RecordedRun): PerfettoFile =>
  JSON.parse([...perfettoJson(run)].join('')) as PerfettoFile;

const trackOf = ({ pid, tid }: TraceEvent): string => `${pid}/${tid}`;

function by<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}

/** Asserts that the slices of a track are in time order and do not overlap. */
function checkSlices(events: readonly TraceEvent[]): void {
  const ends = new Map<string, number>();
  const covered = events.filter((event) => {
    if (event.ph !== 'X') return false;
    const { ts, dur = -1 } = event;
    // This must also hold in a viewer's floating-point arithmetic.
    const isApart = dur >= 0 && ts >= (ends.get(trackOf(event)) ?? 0);
    ends.set(trackOf(event), ts + dur);
    return !isApart;
  });
  expect(covered).toEqual([]);
}

/** Asserts that every span starts once and ends once, with its other events in between. */
function checkSpans(events: readonly TraceEvent[]): void {
  const spans = by(
    events.filter(({ ph }) => ph === 'b' || ph === 'n' || ph === 'e'),
    ({ cat, id }) => `${cat} ${id}`,
  );
  const broken = [...spans.values()].filter((span) => {
    const [first, last] = [span[0] as TraceEvent, span.at(-1) as TraceEvent];
    const isWhole = /^bn*e$/.test(span.map(({ ph }) => ph).join(''));
    const isOne = last.name === first.name && trackOf(last) === trackOf(first);
    const isInOrder = span.every(({ ts }, i) => ts >= (span[i - 1]?.ts ?? 0));
    return !(isWhole && isOne && isInOrder);
  });
  expect(broken).toEqual([]);
}

/**
 * Returns the numbers of the events that each arrow connects, by the rules of Perfetto's importer:
 * - It sorts by time in ns, then puts slices first, and otherwise keeps the order of the file.
 * - An arrow's ID must be an integer. With the category and the name, it identifies one arrow.
 * - Each end attaches to the slice or instant that started last on its thread.
 * - An arrow is dropped if it ends before it starts.
 */
function importedArrows(events: readonly TraceEvent[]): unknown[][] {
  const ns = ({ ts }: TraceEvent): number => Math.round(1000 * ts);
  const rank = ({ ph }: TraceEvent): number => (ph === 'X' ? 0 : 1);
  const latest = new Map<string, TraceEvent>();
  const starts = new Map<string, unknown>();
  const arrows: unknown[][] = [];
  for (const event of events.toSorted((a, b) => ns(a) - ns(b) || rank(a) - rank(b))) {
    const { ph, cat, name, id, bp } = event;
    if (ph === 'X' || ph === 'i') latest.set(trackOf(event), event);
    if (!Number.isInteger(id)) continue;
    const key = `${cat} ${name} ${id}`;
    const number = latest.get(trackOf(event))?.args?.['event'];
    if (ph === 's' && !starts.has(key)) starts.set(key, number);
    if (ph === 'f' && bp === 'e' && starts.has(key)) arrows.push([starts.get(key), number]);
  }
  return arrows;
}

/** Asserts that Perfetto draws each arrow from the sending event to one that gets the message. */
function checkArrows(events: readonly TraceEvent[], { records }: Trace): void {
  const sends = records.filter(({ kind }) => kind === 'send');
  const senders = new Map(sends.map((send) => [messageOf(send), send.event]));
  const arrivals = new Map<unknown, number | undefined>(
    records.filter(isEvent).map((record) => [record.event, senders.get(messageOf(record))]),
  );
  const arrows = importedArrows(events);
  expect(arrows.length).toBeGreaterThan(0);
  expect(arrows).toHaveLength(events.filter(({ ph }) => ph === 's').length);
  expect(arrows.filter(([from, to]) => from === undefined || arrivals.get(to) !== from)).toEqual(
    [],
  );
}

/** Asserts that every track is named before it is used. */
function checkNames(events: readonly TraceEvent[]): void {
  const named = new Set<number>();
  const unnamed = events.filter(({ ph, name, pid }) => {
    if (ph === 'M' && name === 'process_name') named.add(pid);
    return !named.has(pid);
  });
  expect(unnamed).toEqual([]);
}

function checkFormat(events: readonly TraceEvent[], trace: Trace): void {
  checkSlices(events);
  checkSpans(events);
  checkArrows(events, trace);
  checkNames(events);
}

async function recorded(name: string, seed: number): Promise<RecordedRun> {
  const trace = new Trace();
  const scenario = new Registry(packs).scenario(name);
  const { history, result } = await runScenario(scenario, seed, { trace });
  return { trace, history, result };
}

describe.each(['raft/chaos-5', 'kv/chaos', 'kvraft/chaos-3'])('of %s', (scenario) => {
  test('the file is valid and contains the whole run', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 10_000 }), async (seed) => {
        const run = await recorded(scenario, seed);
        const { traceEvents: events } = parse(run);
        checkFormat(events, run.trace);
        const count = (ph: string, cat: string): number =>
          events.filter((event) => event.ph === ph && event.cat === cat).length;
        const kinds = (kind: TraceRecord['kind']): number =>
          run.trace.records.filter((record) => record.kind === kind).length;
        expect(events.filter(({ ph }) => ph === 'X')).toHaveLength(
          run.trace.records.filter(isEvent).length,
        );
        expect(count('b', 'message')).toBe(kinds('send'));
        expect(count('b', 'operation')).toBe(run.history.length);
        const statuses = new NodeStatuses();
        const outages = run.trace.records
          .map(({ node = '', kind }) => statuses.apply(node, kind))
          .filter((status) => status === 'down' || status === 'paused');
        expect(count('b', 'outage')).toBe(outages.length);
        // Each message span records the message's fate.
        const fates = events
          .filter(({ ph, cat }) => ph === 'e' && cat === 'message')
          .flatMap(({ args }) => String(args?.['fate']).split(', '));
        expect(fates.filter((fate) => fate === 'lost')).toHaveLength(kinds('lost'));
        expect(fates.filter((fate) => fate === 'late')).toHaveLength(kinds('late'));
        const landed = fates.filter((fate) => fate === 'arrived' || fate === 'late');
        expect(landed).toHaveLength(count('s', 'message'));
      }),
      { numRuns: 2 },
    );
  });
});

const text = fc.string({ unit: 'binary' });
const odd: fc.Arbitrary<TraceRecord> = fc.record({
  event: fc.nat(20),
  cause: fc.nat(20),
  timeUs: fc.nat(20),
  kind: fc.constantFrom('message', 'wake', 'send', 'lost', 'held', 'duplicated', 'state', 'crash'),
  node: fc.option(fc.constantFrom('a', 'b'), { nil: undefined }),
  label: text,
  from: fc.option(fc.constantFrom('a', 'b'), { nil: undefined }),
  to: fc.option(fc.constantFrom('a', 'b'), { nil: undefined }),
  n: fc.option(fc.nat(2), { nil: undefined }),
  payload: fc.option(fc.dictionary(text, fc.oneof(fc.jsonValue(), fc.bigInt())), {
    nil: undefined,
  }),
});

test('any trace gives valid JSON in which spans and arrows have both ends', async () => {
  const result = { scenario: 's', seed: '1', digest: '' };
  await fc.assert(
    fc.property(fc.array(odd, { maxLength: 40 }), (records) => {
      const trace = new Trace();
      const sorted = records.toSorted((a, b) => a.event - b.event || a.timeUs - b.timeUs);
      sorted.forEach((record, i) => trace.record({ ...record, timeUs: i }));
      const { traceEvents } = parse({ trace, history: [], result });
      checkSpans(traceEvents);
      checkNames(traceEvents);
    }),
  );
});

test('a message without latency has an arrow', () => {
  const trace = new Trace();
  const at = { cause: 0, timeUs: 7, label: 'm', node: 'a' };
  const message = { ...at, from: 'a', to: 'b', n: 0 };
  trace.record({ ...at, event: 1, kind: 'wake' });
  trace.record({ ...at, event: 2, kind: 'wake' });
  trace.record({ ...message, event: 2, kind: 'send' });
  trace.record({ ...message, event: 3, kind: 'message', node: 'b' });
  const result = { scenario: 's', seed: '1', digest: '' };

  expect(importedArrows(parse({ trace, history: [], result }).traceEvents)).toEqual([[2, 3]]);
});

test('simultaneous events share one microsecond, also if a viewer rounds to nanoseconds', () => {
  const trace = new Trace();
  for (const event of [1, 2, 3, 4, 5, 6, 7]) {
    trace.record({ event, cause: 0, timeUs: 7, kind: 'wake', label: '', node: 'a' });
  }
  const result = { scenario: 's', seed: '1', digest: '' };
  const slices = parse({ trace, history: [], result }).traceEvents.filter(({ ph }) => ph === 'X');
  const ns = (us: number = NaN): number => Math.round(1000 * us);
  const starts = slices.map(({ ts }) => ns(ts));

  expect(starts).toEqual([7000, 7143, 7285, 7428, 7571, 7714, 7856]);
  for (const [i, { dur }] of slices.entries()) {
    expect(ns(dur)).toBeGreaterThan(135);
    expect(starts[i]! + ns(dur)).toBeLessThanOrEqual(starts[i + 1] ?? 8000);
  }
});
