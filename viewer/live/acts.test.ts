import { beforeAll, describe, expect, test } from 'vitest';
import type { FaultAction } from '../../sim/index.ts';
import { Registry } from '../../harness/define/registry.ts';
import { executeSpec, type SpecOutcome } from '../../harness/live/execute-spec.ts';
import type { RunSpec } from '../../harness/live/run-spec.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { PageFile } from '../../report/page/page-file.ts';
import { runPage } from '../../report/page/run-page.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { Flights } from '../model/flights.ts';
import { nodeLanes } from '../model/nodes.ts';
import { RunData } from '../model/run-data.ts';
import { NODE_ACTS, struck, withFault, withMessage, withoutFault, withSeed } from './acts.ts';
import { sameUntil } from './same-until.ts';

const registry = new Registry(packs);
const platform = { host: nodeHost(), clockMs: () => 0 };

interface Seen extends SpecOutcome {
  readonly data: RunData;
}

async function seen(wish: RunSpec): Promise<Seen> {
  const run = await executeSpec(registry, wish, 'picture', platform);
  return { ...run, data: new RunData(new PageFile(runPage(run.report, []))) };
}

/** Moments at which something of a kind is noted, in µs. */
function times(data: RunData, kind: string, isMeant: (i: number) => boolean): number[] {
  return Array.from(data.timeUs).filter((_us, i) => data.kindAt(i) === kind && isMeant(i));
}

describe.each([
  ['mapreduce/chaos-shared'],
  ['kv/chaos'],
  ['raft/chaos-3'],
  ['kvraft/one-partition'],
  ['shardkv/old-owner'],
  ['chain/chaos'],
])('in %s', (scenario) => {
  const wish: RunSpec = { scenario, seed: '1' };
  let base: Seen;
  beforeAll(async () => {
    base = await seen(wish);
  });

  test.each(NODE_ACTS)('a node can be hit by: %s', async (act) => {
    const { data } = base;
    const node = nodeLanes(data)[0]!.id;
    // Early enough that faults have not ended.
    const atMs = 200;
    const changed = struck(wish, { act, node, atMs, untilMs: atMs + 300 });
    const { data: after, remarks } = await seen(changed);
    expect(remarks).toEqual([]);
    const isMine = (i: number): boolean => after.string(after.label[i]!) === 'mine-1';
    expect(times(after, 'fault', isMine)).toEqual([atMs * 1000]);
    expect(sameUntil(data, after)).toBe(atMs * 1000);
  });

  test.each([
    ['lost', 'drop'],
    ['late', { delayUs: 77_777 }],
  ] as const)('a message can be %s', async (_name, fate) => {
    const { data } = base;
    const flights = new Flights(data);
    const middle = Array.from(flights.fate.keys()).find(
      (i) => flights.fateOf(i) === 'delivered' && flights.fromUs[i]! > data.endUs / 3,
    )!;
    const sent = flights.sent[middle]!;
    const { from = '', to = '', label: type, n = 0 } = data.record(sent);
    const changed = withMessage(wish, { link: `${from}>${to}`, type, n, fate });
    const { data: after, remarks } = await seen(changed);
    expect(remarks).toEqual([]);
    expect(sameUntil(data, after)).toBeGreaterThanOrEqual(flights.fromUs[middle]!);
    const now = new Flights(after);
    const flight = now.begunBy(sent)[0]!;
    expect(now.fromUs[flight]).toBe(flights.fromUs[middle]);
    if (fate === 'drop') expect(now.fateOf(flight)).toBe('lost');
    else expect(now.untilUs[flight]! - now.fromUs[flight]!).toBe(fate.delayUs);
  });

  test('what is undone leaves the run as it was', async () => {
    const { report } = base;
    const fault: FaultAction = { id: 'mine-1', kind: 'loss', ppm: 1000, atMs: 100, untilMs: 200 };
    const again = withoutFault(withFault(wish, fault), fault.id);
    expect(again).toEqual(wish);
    expect((await seen(again)).report.result.digest).toBe(report.result.digest);
  });
});

test('a fault of the plan can be moved, and taken out; another seed has its own', async () => {
  const wish: RunSpec = { scenario: 'raft/chaos-3', seed: '1' };
  const { drawn } = await seen(wish);
  const [first, ...others] = drawn.faults;
  const later = withFault(wish, { ...first!, untilMs: first!.untilMs! + 50 });
  expect((await seen(later)).drawn.faults[0]).toEqual({ ...first, untilMs: first!.untilMs! + 50 });
  expect((await seen(withoutFault(later, first!.id))).drawn.faults).toEqual(others);
  expect(withSeed(later, '2')).toEqual({ ...wish, seed: '2' });
});
