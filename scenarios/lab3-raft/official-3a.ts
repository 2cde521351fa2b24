import { ELECTION_MS, type OfficialTest } from './official.ts';

/** Part 3A: leader election. */
export const tests3A: readonly OfficialTest[] = [
  {
    name: 'raft/initial-election',
    test: 'TestInitialElection3A',
    description: 'a leader is elected and remains leader while nothing fails',
    servers: 3,
    async script(official, _cluster, t) {
      await official.checkOneLeader();
      await t.sleep(50);
      const term = await official.checkTerms();
      t.expect("the first leader's term is at least 1", term >= 1, () => ({
        kind: `the term is ${term}`,
        subject: { term },
        message:
          `a leader was elected in term ${term}, but the first election must start term 1 or ` +
          'higher',
      }));
      await t.sleep(2 * ELECTION_MS);
      const later = await official.checkTerms();
      // The course's test only warns here, but a leader should not change when nothing fails.
      official.presume(
        'the leader and the term do not change while nothing fails',
        later === term,
        () => ({
          kind: `the term changed from ${term} to ${later}`,
          message: `the term changed from ${term} to ${later}, although all servers were connected`,
        }),
      );
      await official.checkOneLeader();
    },
  },
  {
    name: 'raft/re-election',
    test: 'TestReElection3A',
    description:
      'a failed leader is replaced, but only while a majority of the servers is connected',
    servers: 3,
    async script(official, cluster, t) {
      const first = await official.checkOneLeader();
      cluster.disconnect(first);
      await official.checkOneLeader();
      cluster.connect(first);
      const second = await official.checkOneLeader();
      const other = (second + 1) % cluster.size;
      cluster.disconnect(second);
      cluster.disconnect(other);
      await t.sleep(2 * ELECTION_MS);
      await official.checkNoLeader();
      cluster.connect(other);
      await official.checkOneLeader();
      cluster.connect(second);
      await official.checkOneLeader();
    },
  },
  {
    name: 'raft/many-elections',
    test: 'TestManyElections3A',
    description:
      'a leader is elected while up to three of seven servers are disconnected, nine times over',
    servers: 7,
    async script(official, cluster) {
      await official.checkOneLeader();
      for (let round = 0; round < 9; round++) {
        // The same server may be picked more than once.
        const cut = [0, 1, 2].map(() => official.random.below(cluster.size));
        if (cluster.t.skips(`round ${round + 1}`)) continue;
        for (const i of cut) cluster.disconnect(i);
        await official.checkOneLeader();
        for (const i of cut) cluster.connect(i);
      }
      await official.checkOneLeader();
    },
  },
];
