/** Tests what a user needs in order to trust a lease: the clocks of nodes, and fresh views. */
import { expect, test } from 'vitest';
import { makeRaft, raftInvariant, type MakeRaft } from '../../raft/index.ts';
import { withCluster, type ClusterOptions } from '../../tools/testing/labs.ts';

/** A Raft whose view says whether its own clock has not reached 1 s yet. */
const withTimedView: MakeRaft = (env, ...rest) => {
  const raft = makeRaft(env, ...rest);
  const get = (): boolean => env.monotonic() < 1000;
  Object.defineProperty(raft.view!(), 'isEarly', { enumerable: true, get });
  return raft;
};

/** Runs three servers for 2 s. `s0` has a slow clock, and handles no event after 0.9 s. */
function run(invariant: NonNullable<ClusterOptions['invariants']>[number]): Promise<void> {
  const faults: ClusterOptions['faults'] = [
    { kind: 'clock', node: 's0', driftPpm: -100_000, atMs: 0 },
    { kind: 'pause', node: 's0', atMs: 900 },
  ];
  const options = { faults, layers: { makeRaft: withTimedView }, invariants: [invariant] };
  return withCluster('raft', options, (cluster) => cluster.sleep(2000));
}

const VIEW = { view: ['isEarly'] } as const;

test('the view of every node agrees with its clock in every call', async () => {
  const agrees = raftInvariant<{ isEarly: boolean }>(
    'the view is fresh',
    ({ nodes, clockOf }) => nodes.every((node) => node.view.isEarly === clockOf(node) < 1000),
    VIEW,
  );

  await expect(run(agrees)).resolves.toBeUndefined();
});

test("clockOf shows a node's own clock, also while the node handles no event", async () => {
  const early = raftInvariant(
    'the clock of s0 stays below 1.35 s',
    ({ node, clockOf }) => node.id !== 's0' || clockOf(node) < 1350,
  );

  await expect(run(early)).rejects.toHaveProperty('message', expect.stringContaining('1.500'));
});

test('a field that only the clock has changed is a change of its node', async () => {
  const stays = raftInvariant<{ isEarly: boolean }>(
    'the field of s0 never changes',
    ({ node, before, timeMs }) =>
      node.id !== 's0' || timeMs < 900 || before?.view.isEarly === node.view.isEarly,
    VIEW,
  );

  await expect(run(stays)).rejects.toHaveProperty('message', expect.stringContaining('1.120'));
});
