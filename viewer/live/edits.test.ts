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
import {
  NODE_FAULTS,
  withNodeFault,
  withFault,
  withMessage,
  withoutFault,
  withSeed,
} from './edits.ts';
import { sameUntil } from './same-until.ts';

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

  test.each(NODE_FAULTS)('a node fault starts at its time: %s', async (kind) => {
    const { data } = base;
    const node = nodeLanes(data)[0]!.id;
    // Every scenario still allows faults at this time.
    const atMs = 200;
    const changed = withNodeFault(spec, { kind, node, atMs, untilMs: atMs + 300 });
    const { data: after, remarks } = await record(changed);
    expect(remarks).toEqual([]);
    const id = kind === 'cut off' ? 'mine-1' : 'move-1';
    const isMine = (i: number): boolean => after.string(after.label[i]!) === id;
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
    const changed = withMessage(spec, { link: `${from}>${to}`, type, n, fate });
    const { data: after, remarks } = await record(changed);
    expect(remarks).toEqual([]);
    expect(sameUntil(data, after)).toBeGreaterThanOrEqual(flights.fromUs[middle]!);
    const now = new Flights(after);
    const flight = now.begunBy(sent)[0]!;
    expect(now.fromUs[flight]).toBe(flights.fromUs[middle]);
    if (fate === 'drop') expect(now.fateOf(flight)).toBe('lost');
    else expect(now.untilUs[flight]! - now.fromUs[flight]!).toBe(fate.delayUs);
  });

  test('removing an added fault restores the run', async () => {
    const { report } = base;
    const fault: FaultAction = { id: 'mine-1', kind: 'loss', ppm: 1000, atMs: 100, untilMs: 200 };
    const again = withoutFault(withFault(spec, fault), fault.id);
    expect(again).toEqual(spec);
    expect((await record(again)).report.result.digest).toBe(report.result.digest);
  });
});

test('a planned fault can be moved or removed, and another seed discards such edits', async () => {
  const spec: RunSpec = { scenario: 'raft/chaos-3', seed: '1' };
  const { drawn } = await record(spec);
  const [first, ...others] = drawn.faults;
  const later = withFault(spec, { ...first!, untilMs: first!.untilMs! + 50 });
  expect((await record(later)).drawn.faults[0]).toEqual({
    ...first,
    untilMs: first!.untilMs! + 50,
  });
  expect((await record(withoutFault(later, first!.id))).drawn.faults).toEqual(others);
  expect(withSeed(later, '2')).toEqual({ ...spec, seed: '2' });
});
