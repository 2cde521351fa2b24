import { expect, test } from 'vitest';
import { makeRaft, type MakeRaft, type Raft } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { packs } from '../catalogue.ts';

const registry = new Registry(packs);

/**
 * Returns the reference Raft, which calls `then` when a server restarts from a snapshot. `then`
 * gets the index of the snapshot, and a function that delivers the snapshot to the service with any
 * index.
 */
function whenUp(then: (index: number, give: (index: number) => void, env: Env) => void): MakeRaft {
  const make: MakeRaft = (env, peers, me, persister, apply) => {
    const raft: Raft = makeRaft(env, peers, me, persister, apply);
    const { snapshotIndex, snapshotTerm } = raft.view!().log;
    const snapshot = persister.readSnapshot();
    if (snapshot !== undefined) {
      const give = (index: number): void =>
        void apply({ kind: 'snapshot', index, term: snapshotTerm, snapshot });
      env.setTimer(0, () => then(snapshotIndex, give, env));
    }
    const { view: _hidden, ...rest } = raft;
    return rest;
  };
  return Object.assign(make, { isSynchronous: true });
}

const SCENARIOS = ['raft/snapshot-all-crash', 'kvraft/snapshot-recover'];

// The course's tests and real services accept a snapshot that they have already restored, because
// it does not change their state.
test.each(SCENARIOS)('a server may deliver its own snapshot once more: %s', async (name) => {
  const layers = { makeRaft: whenUp((index, give) => (give(index), give(index))) };
  const { result } = await runScenario(registry.scenario(name), 1, { layers });

  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
  expect(result.activity['snapshots installed']).toBeGreaterThan(3);
});

test.each(SCENARIOS)('delivering an older snapshot is a violation: %s', async (name) => {
  const layers = { makeRaft: whenUp((index, give) => give(index - 1)) };
  const { result } = await runScenario(registry.scenario(name), 1, { layers });

  expect(result.verdict).toBe('violation');
});
