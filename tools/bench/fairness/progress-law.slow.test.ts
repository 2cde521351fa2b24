/**
 * The law of progress: adding a fault that is harmless, or within the service's tolerance, never
 * turns a stall into a pass, unless the clients are then really served.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  replicatedClerkPorts,
  replicatedClerkRules,
  replicatedKvClerk,
} from '../../../kvsrv/index.ts';
import { makeRaft, raftOf, raftPorts } from '../../../raft/index.ts';
import { runExperiment } from '../../../scenarios/testing/run-experiment.ts';
import { Streams, type FaultAction } from '../../../sim/index.ts';
import { checkedKinds, drawCheckedFault } from './checked-faults.ts';

const TIME_MS = 3000;
const STALL = 'the service keeps working while tolerated faults last';

/** Code that stalls under a fault. The fault leaves room for the loss of `spare`. */
interface Stall {
  readonly name: string;
  readonly options: Parameters<typeof runExperiment>[1];
  readonly spare: string;
  /** True if the service covers one-way cuts. */
  readonly coversAll?: true;
}

const onlyS0Campaigns = raftOf({
  rules: makeRaft.rules,
  ports: { ...raftPorts, electionTimeoutMs: ({ id }) => (id === 's0' ? 400 : 1e7) },
});

const staysWithSilentServer = replicatedKvClerk(
  {
    ...replicatedClerkRules,
    nextServer: (asked, servers, reply) => (reply === undefined ? asked : (asked + 1) % servers),
  },
  replicatedClerkPorts,
);

const STALLS: readonly Stall[] = [
  { name: 'raft', options: { layers: { makeRaft: onlyS0Campaigns }, crash: 's0@2s' }, spare: 's4' },
  { name: 'raft', options: { bug: 'R69', clock: 'all=-1h@2s', crash: 'leader@2s' }, spare: 's2' },
  {
    name: 'kvraft',
    options: { layers: { makeReplicatedKvClerk: staysWithSilentServer }, crash: 'leader@2s' },
    spare: 's1',
  },
  {
    name: 'raft-beyond',
    options: { bug: 'RB7', params: { replicas: 5 }, cut: 'all:leader@2s' },
    spare: 's4',
    coversAll: true,
  },
];

const run = ({ name, options }: Stall, faults: readonly FaultAction[]) =>
  runExperiment(name, { ...options, time: TIME_MS, clients: 2, rate: 6, faults });

test.for(STALLS)('$name stalls without an added fault', async (stall) => {
  expect((await run(stall, [])).result.checkTitle).toBe(STALL);
});

test.for(checkedKinds)('an added %s hides no stall', async (kind) => {
  const pairs = fc.tuple(fc.constantFrom(...STALLS), fc.nat());
  const law = fc.property(pairs, async ([stall, seed]) => {
    const fault = drawCheckedFault(kind, stall.spare, TIME_MS, new Streams(`${seed}`).stream(kind));
    fc.pre(stall.coversAll === true || !('from' in fault || 'to' in fault));
    const { result, history } = await run(stall, [fault]);
    if (result.checkTitle === STALL) return;
    expect(result.verdict).toBe('pass');

    // The added fault may have moved the leader or a client away from the bug.
    const outcomes = result.availability!.periods.map(({ outcome }) => outcome);
    const isServed = ({ invokedUs, completedUs = Infinity }: (typeof history)[number]): boolean =>
      invokedUs > 2_000_000 && completedUs < 1000 * TIME_MS + 10_000_000;
    expect(outcomes).toContain('served');
    expect(outcomes.filter((one) => one === 'excused' || one === 'waived')).toEqual([]);
    expect(history.some(isServed)).toBe(true);
  });

  const numRuns = process.env['FAULTLAB_DEEP'] === '1' ? 60 : 3;
  await fc.assert(law, { seed: checkedKinds.indexOf(kind), numRuns, endOnFailure: true });
});
