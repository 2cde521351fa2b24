/** Compares a lone client's call times in the replicated systems with their protocols' steps. */
import { expect, test } from 'vitest';
import type { JsonObject } from '../framework/definitions/define/plan.ts';
import { runExperiment } from '../scenarios/testing/run-experiment.ts';

/** The experiments add 1 ms to the 0.5 ms of each message. A heartbeat takes 50 or 100 ms. */
const ROUND_TRIP_MS = 3;

/** By this time the groups have leaders, and the client has found them and caught up. */
const WARM_UP_MS = 2500;

/** The longest fsync of the experiments' disks. */
const FSYNC_MS = 2;

interface Row {
  readonly system: string;
  readonly params?: JsonObject;
  /** The fewest and the most round trips of each operation, and its longest other waits. */
  readonly calls: Readonly<Record<string, readonly [min: number, max: number, waitMs?: number]>>;
}

const rows: readonly Row[] = [
  // A read takes 1 round trip, after a sync of 1 at the leader or 2 at a follower. An append then
  // writes, which takes 1 to the server, 1 from there to the leader, and 1 to a majority (§4).
  { system: 'zookeeper', calls: { get: [2, 3], append: [4, 6] } },
  // A follower asks its leader to log a timestamp before it serves a read (§4.2.4). A transfer
  // reads 2 keys, and its commit adds a prepare record, half a trip for the vote, and a commit
  // record (§4.2.1). Either may queue behind the previous transaction's outcome record.
  { system: 'spanner', calls: { audit: [1, 4], transfer: [4, 7] } },
  // A read needs a lease or a round of heartbeats (§6.4). A write is synced by the leader, and
  // then by a follower.
  {
    system: 'raft-beyond',
    params: { changes: 0 },
    calls: { get: [1, 2], append: [2, 2, 2 * FSYNC_MS] },
  },
  // A snapshot reads the epoch, polls until that epoch of 10 ms has ended, and reads its key. A
  // transfer has a dry run, takes its locks, prepares through the log, and records its decision.
  { system: 'chardonnay', calls: { read: [3, 4, 10], transfer: [5, 8] } },
  // Each request to a partition or the ledger takes 2 round trips. A read transaction makes 2 in a
  // row (§3.4), and a write transaction 4: begin, prepare, decide and commit (§3.3).
  {
    system: 'dynamodb',
    params: { replicas: 3 },
    calls: { read: [2, 2], audit: [5, 5], transfer: [9, 9] },
  },
  // The request, 2 steps, PREPARE with its forced record, and the replicated decision.
  {
    system: 'two-phase-commit',
    params: { replicas: 3 },
    calls: { transfer: [5, 5, 2 * FSYNC_MS] },
  },
  // The client's request, and phase 2 (§3). Without a leader, phase 1 comes first.
  { system: 'paxos', params: { stableLeader: true }, calls: { get: [2, 2], append: [2, 2] } },
  // The replicated master is not on the path of a call. An update takes 4 messages in a row.
  {
    system: 'chain-replication',
    params: { masters: 3, servers: 3 },
    calls: { get: [1, 1], append: [2, 2] },
  },
];

test.for(rows)('a call to $system takes only its round trips and waits', async (row) => {
  const { system, params = {}, calls } = row;
  const settings = { latency: '1ms', clocks: 'perfect', clients: 1, rate: 20, time: '5s', params };
  // With this seed, ZooKeeper's client connects to a follower.
  const { history } = await runExperiment(system, settings, 2);
  const measured = history.filter(
    ({ invokedUs, completedUs }) => invokedUs > 1000 * WARM_UP_MS && completedUs! < 5e6,
  );

  for (const [op, [min, max, waitMs = 0]] of Object.entries(calls)) {
    const timesMs = measured
      .filter(({ input }) => (input as { op: string }).op === op)
      .map(({ invokedUs, completedUs }) => (completedUs! - invokedUs) / 1000);

    expect(timesMs.length, `calls of ${op}`).toBeGreaterThan(1);
    expect(Math.min(...timesMs), `fastest ${op}`).toBeGreaterThanOrEqual(min * ROUND_TRIP_MS);
    expect(Math.max(...timesMs), `slowest ${op}`).toBeLessThanOrEqual(max * ROUND_TRIP_MS + waitMs);
  }
});
