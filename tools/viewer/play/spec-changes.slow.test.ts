import { beforeAll, describe, expect, test } from 'vitest';
import { Registry } from '../../../framework/pack/registry.ts';
import { executeSpec, type SpecOutcome } from '../../../framework/loader/live/execute-spec.ts';
import type { Move } from '../../../framework/pack/moves.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { PageFile } from '../../../framework/report/page/page-file.ts';
import { runPage } from '../../../framework/report/page/run-page.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { Flights } from '../model/flights.ts';
import { nodeLanes } from '../model/nodes.ts';
import { RunData } from '../model/run-data.ts';
import { sameUntil } from '../live/same-until.ts';
import { FREE_PLAY } from './activity.ts';
import { withFaultTimes } from './reschedule.ts';
import { withMessagesAsMoves, withMove, withoutMoves, withSeed } from './spec-changes.ts';

const registry = new Registry(packs);
const platform = { host: nodeHost(), clockMs: () => 0 };

interface Recorded extends SpecOutcome {
  readonly data: RunData;
}

async function record(spec: RunSpec): Promise<Recorded> {
  const run = await executeSpec(registry, spec, 'picture', platform);
  return { ...run, data: new RunData(new PageFile(runPage(run.report, []))) };
}

/** Returns the times of the matching records of one kind, in µs. */
function times(data: RunData, kind: string, matches: (i: number) => boolean): number[] {
  return Array.from(data.timeUs).filter((_us, i) => data.kindAt(i) === kind && matches(i));
}

describe.each([
  ['mapreduce/chaos-shared'],
  ['kv/chaos'],
  ['raft/chaos-3'],
  ['kvraft/one-partition'],
  ['shardkv/old-owner'],
  ['chain/chaos'],
])('in %s', (scenario) => {
  const spec: RunSpec = { scenario, seed: '1' };
  let base: Recorded;
  beforeAll(async () => {
    base = await record(spec);
  });

  test.each(['crash', 'pause', 'partition', 'timeout'] as const)(
    'a node fault starts at its time: %s',
    async (kind) => {
      const { data } = base;
      const node = nodeLanes(data)[0]!.id;
      // Every scenario still allows faults at this time.
      const atMs = 200;
      const others = data.cluster.nodes.map(({ id }) => id).filter((id) => id !== node);
      const target =
        kind === 'partition' ? { do: kind, sides: [[node], others] as const } : { do: kind, node };
      const end = { do: 'reschedule', fault: 'move-1', atMs, untilMs: atMs + 300 } as const;
      const changed = withMove(withMove(spec, { ...target, atMs }), end);
      const { data: after, remarks } = await record(changed);
      expect(remarks).toEqual([]);
      const isMine = (i: number): boolean => after.string(after.label[i]!) === 'move-1';
      expect(times(after, 'fault', isMine)).toEqual([atMs * 1000]);
      expect(sameUntil(data, after)).toBe(atMs * 1000);
    },
  );

  test.each(['drop', 'delay'] as const)('a move can %s a message', async (fate) => {
    const { data } = base;
    const flights = new Flights(data);
    const middle = Array.from(flights.fate.keys()).find(
      (i) => flights.fateOf(i) === 'delivered' && flights.fromUs[i]! > data.endUs / 3,
    )!;
    const sent = flights.sent[middle]!;
    const { from = '', to = '', label: type, n = 0 } = data.record(sent);
    const changed = withMove(spec, { do: fate, from, to, type, n, delayMs: 77.777 });
    const { data: after, remarks } = await record(changed);
    expect(remarks).toEqual([]);
    expect(sameUntil(data, after)).toBeGreaterThanOrEqual(flights.fromUs[middle]!);
    const now = new Flights(after);
    const flight = now.begunBy(sent)[0]!;
    expect(now.fromUs[flight]).toBe(flights.fromUs[middle]);
    if (fate === 'drop') expect(now.fateOf(flight)).toBe('lost');
    else expect(now.untilUs[flight]! - now.fromUs[flight]!).toBe(77_777);
  });

  test('removing an added fault restores the run', async () => {
    const { report } = base;
    const crashed = withMove(spec, { do: 'crash', node: nodeLanes(base.data)[0]!.id, atMs: 100 });
    const again = withMove(crashed, { do: 'remove', fault: 'move-1', atMs: 100 });
    expect((await record(again)).report.result.digest).toBe(report.result.digest);
  });
});

test('a planned fault can be moved or removed, and another seed discards such moves', async () => {
  const spec: RunSpec = { scenario: 'raft/chaos-3', seed: '1' };
  const { drawn } = await record(spec);
  const [first, ...others] = drawn.faults;
  const target = { fault: first!.id, atMs: first!.atMs };
  const later = withMove(spec, { do: 'reschedule', ...target, untilMs: first!.untilMs! + 50 });
  expect((await record(later)).drawn.faults[0]).toEqual({
    ...first,
    untilMs: first!.untilMs! + 50,
  });
  expect((await record(withMove(later, { do: 'remove', ...target }))).drawn.faults).toEqual(others);
  expect(withSeed(later, '2')).toEqual({ ...spec, seed: '2' });
});

test("another seed keeps the change to an option's fault, unless it is random", async () => {
  const settings = { partition: ['leader@1s..2s'], crash: ['random'], time: ['3s'] };
  const experiment = { name: 'raft', settings, params: {}, world: {} };
  const spec: RunSpec = { scenario: 'raft/chaos-3', seed: '1', experiment };
  const { faults } = (await record(spec)).drawn;
  const moves = faults.map(({ id, atMs }): Move => ({ do: 'remove', fault: id, atMs }));

  expect(faults.map(({ kind }) => kind)).toContain('crash');
  expect(withSeed({ ...spec, moves }, '2').moves).toEqual([
    { do: 'remove', fault: 'partition leader@1s..2s', atMs: 1000 },
  ]);
});

describe('a fault that was added and then rescheduled', () => {
  const moves: Move[] = [
    { do: 'drop', from: 's0', to: 's1', type: 'RequestVote', n: 0 },
    { do: 'crash', node: 's0', atMs: 500 },
    { do: 'restart', node: 's0', atMs: 800 },
    { do: 'reschedule', fault: 'move-2', atMs: 300, untilMs: 900 },
  ];
  const spec: RunSpec = { scenario: 'raft/quiet', seed: '1', moves };
  const timesOf = async (changed: RunSpec): Promise<unknown[]> =>
    (await record(changed)).drawn.faults.map(({ atMs, untilMs }) => [atMs, untilMs]);

  test('has its new times, also with another seed', async () => {
    expect(await timesOf(spec)).toEqual([[300, 900]]);
    expect(await timesOf(withSeed(spec, '2'))).toEqual([[300, 900]]);
  });

  test('can be ended by a later move', async () => {
    expect(await timesOf(withMove(spec, { do: 'restart', node: 's0', atMs: 400 }))).toEqual([
      [300, 400],
    ]);
  });

  test('is taken back together with its new times', () => {
    expect(withoutMoves(spec, (move) => move.do === 'crash').moves).toEqual([moves[0], moves[2]]);
  });
});

test('a fault in a link of version 0.4.0 can be rescheduled, and survives a new seed', async () => {
  const fault = { id: 'mine-1', kind: 'cut', between: ['s0'], atMs: 100, untilMs: 200 } as const;
  const old: RunSpec = { scenario: 'raft/quiet', seed: '1', edits: { faults: [fault] } };
  const moved = withMove(old, { do: 'reschedule', fault: 'mine-1', atMs: 100, untilMs: 700 });
  expect((await record(withSeed(moved, '2'))).drawn.faults).toEqual([{ ...fault, untilMs: 700 }]);
});

const quiet = (...moves: Move[]): RunSpec => ({ scenario: 'raft/quiet', seed: '1', moves });
const crash = (atMs: number): Move => ({ do: 'crash', node: 's0', atMs });
const restart = (atMs: number): Move => ({ do: 'restart', node: 's0', atMs });
const isolate = (atMs: number): Move => ({ do: 'partition', sides: [['s0'], ['s1', 's2']], atMs });
const moved = (atMs: number, untilMs: number): Move => ({
  do: 'reschedule',
  fault: 'move-1',
  atMs,
  untilMs,
});

test.each<[name: string, before: Move[], times: [number, number?], after: Move[]]>([
  ['moves its start and end', [crash(500), restart(800)], [900, 1200], [crash(900), restart(1200)]],
  ['adds an end', [crash(500)], [500, 700], [crash(500), restart(700)]],
  ['removes its end', [crash(500), restart(800)], [500], [crash(500)]],
  [
    'leaves other faults alone',
    [isolate(500), isolate(800), moved(600, 900)],
    [700, 1000],
    [isolate(500), isolate(800), moved(700, 1000)],
  ],
])("dragging a user's fault %s", async (_name, before, [atMs, untilMs], after) => {
  const spec = quiet(...before);
  const run = { spec, faults: (await record(spec)).drawn.faults, activity: FREE_PLAY };
  expect(withFaultTimes(run, 'move-1', { atMs, untilMs }).moves).toEqual(after);
});

test('a move that ends a fault changes the run only from that end on', async () => {
  const { data } = await record(quiet(crash(500)));
  expect(sameUntil(data, (await record(quiet(crash(500), restart(800)))).data)).toBe(800_000);
});

test('the changed messages of a link of version 0.4.0 become moves of the same run', async () => {
  const fates = ['drop', 'duplicate', { delayUs: 12_345 }] as const;
  const messages = ['s0>s1', 's1>s2', 's2>s0'].flatMap((link) =>
    fates.map((fate, n) => ({ link, type: 'AppendEntries', n, fate })),
  );
  const old = { ...quiet(), edits: { messages } };
  const spec = withMessagesAsMoves(old);
  expect([spec.edits, spec.moves!.length]).toEqual([{}, 9]);
  expect((await record(spec)).report.result.digest).toBe((await record(old)).report.result.digest);
  const damaged = { ...old, edits: { messages: [null as never] } };
  expect(withMessagesAsMoves(damaged)).toBe(damaged);
});
