import { expect, test } from 'vitest';
import { raftOf, raftPorts, raftRules } from '../../raft/index.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { raftChaos } from './chaos/chaos.ts';

test('a snapshot stored with the wrong term for its last entry is detected', async () => {
  // This Raft saves its current term as the snapshot's last included term. After a restart, its log
  // would look more up to date in elections than it is.
  const makeRaft = raftOf({
    rules: raftRules,
    ports: {
      ...raftPorts,
      persist(_env, storage, changes, whole, done) {
        const wrong = (): ReturnType<typeof whole> => {
          const durable = whole();
          return { ...durable, snapshotTerm: durable.currentTerm };
        };
        storage.persist(changes, wrong, done);
      },
    },
  });
  let found: string | undefined;
  for (let seed = 1; seed <= 20 && found === undefined; seed++) {
    const { result } = await runScenario(raftChaos(5), seed, { layers: { makeRaft } });
    if (
      result.checkTitle === 'logs that share an entry are identical up to that entry (Log Matching)'
    )
      found = result.reason;
  }

  expect(found).toMatch(
    /^the snapshot of s\d ends at index \d+ with term \d+, but that entry is from term \d+$/,
  );
});
