/**
 * Lists which scenarios catch each known bug of the labs, and provides a helper that verifies it.
 */
import { expect } from 'vitest';
import { packs } from '../catalogue.ts';
import type { JsonObject } from '../../harness/define/plan.ts';
import { Registry } from '../../harness/define/registry.ts';
import type { KnownBug } from '../../harness/define/known-bug.ts';
import { findDiscrepancies } from '../../testing/broken-code.ts';
import { userModules } from '../node-catalogue.ts';
import { Target } from '../../harness/run/node-target.ts';
import { loadBug } from './node-changed-example.ts';
import { RAFT_CHECKS } from '../../raft/check-names.ts';

export const registry: Registry = new Registry(packs);
/** The known bugs of the labs. Other systems test their known bugs in their own folders. */
export const bugs: readonly KnownBug[] = registry.bugs.filter(({ lab }) => lab !== undefined);

/**
 * How a scenario catches a bug: it fails for `seed`, which is tried first, or for one of the seeds
 * 1 to `within`. The name of the failing check matches `check`.
 */
type Caught = readonly [within: number, check: RegExp, seed?: number];

/** Returns a pattern that matches exactly the given check names. */
function oneOf(...checks: readonly string[]): RegExp {
  return new RegExp(`^(${checks.map((name) => name.replaceAll(/[()]/g, '\\$&')).join('|')})$`);
}

export const CAUGHT: Readonly<Record<string, Readonly<Record<string, Caught>>>> = {
  MR1: {
    'mapreduce/chaos-shared': [1, /^outputs are written once$/],
    'mapreduce/chaos-local': [1, /^outputs are written once$/],
  },
  MR3: { 'mapreduce/chaos-shared': [4, /^the output equals the output of a sequential run$/] },
  MR5: {
    'mapreduce/early-exit': [1, /^no process exits before the job has finished$/],
    'mapreduce/chaos-shared': [1, /^no process exits before the job has finished$/],
    'mapreduce/chaos-local': [1, /^no process exits before the job has finished$/],
  },
  MR7: { 'mapreduce/long-job': [1, /^the job finishes in time$/] },
  MR9: {
    'mapreduce/job-count': [1, /^each map task is run once$/],
    'mapreduce/long-job': [1, /^each map task is run once$/],
  },
  MR11: {
    'mapreduce/job-count': [1, /^each map task is run once$/],
    'mapreduce/long-job': [1, /^each map task is run once$/],
  },
  MR13: {
    'mapreduce/chaos-shared': [4, /^the job finishes after the faults have ended$/],
    'mapreduce/chaos-local': [4, /^the job finishes after the faults have ended$/],
  },
  KV1: {
    'kv/unreliable-net': [1, /^each put is applied exactly once$/],
    'kv/chaos': [20, /^the history is linearizable$/, 3],
  },
  KV3: {
    'kv/unreliable-net': [1, /^each put is applied exactly once$/],
    'kv/chaos': [20, /^the history is linearizable$/, 3],
  },
  KV5: {
    'kv/reliable-put': [1, /^get returns the result that the contract specifies$/],
    'kv/put-concurrent-reliable': [1, /^the version counts the successful puts$/],
    'kv/chaos': [2, /^the history is linearizable$/],
  },
  KV7: {
    'kv/put-concurrent-reliable': [1, /^the version counts the successful puts$/],
    'kv/chaos': [10, /^the history is linearizable$/, 2],
  },
  KV9: {
    'kv/chaos': [20, /^a clerk pauses between retries$/, 2],
    'lock/chaos': [30, /^a clerk pauses between retries$/, 4],
  },
  LK1: {
    'lock/many-clients-unreliable': [
      3,
      /^(the holder can write|only the lock holder is in the critical section|mutual exclusion)/,
    ],
    'lock/chaos': [20, /^at most one client holds a lock at a time$/, 3],
  },
  LK3: { 'lock/chaos': [60, /^all clients finish after the faults have ended$/, 48] },
  LK5: {
    'lock/many-clients-reliable': [1, /^(the holder can write|nobody else is inside)/],
    'lock/chaos': [2, /^at most one client holds a lock at a time$/],
  },
  LK7: {
    'lock/nested': [1, /^every client finishes$/],
    'lock/chaos': [3, /^all clients finish after the faults have ended$/],
  },
  R1: { 'raft/stale-candidates': [4, /^a leader is elected within 5 s$/, 2] },
  R3: { 'raft/chaos-5': [6, /^all servers apply the same log after the faults have ended$/, 3] },
  R5: {
    'raft/deaf-leader': [1, /^a server adopts any higher term that it receives$/],
    'raft/chaos-5': [2, /^a server adopts any higher term that it receives$/],
  },
  R6: {
    'raft/chaos-5': [
      10,
      /^a leader's log contains all committed entries \(Leader Completeness\)$/,
      8,
    ],
  },
  R7: {
    'raft/chaos-5': [
      2,
      /^a server's term and indices never decrease, and it never changes its vote within a term$/,
    ],
    'raft/hunt-5': [
      2,
      /^a server's term and indices never decrease, and it never changes its vote within a term$/,
    ],
  },
  R9: { 'raft/late-votes': [2, /^at most one leader is elected per term \(Election Safety\)$/] },
  R11: {
    'raft/chaos-5': [2, /^a leader's log contains all committed entries \(Leader Completeness\)$/],
  },
  R14: {
    'raft/chaos-5': [
      2,
      /^a server's term and indices never decrease, and it never changes its vote within a term$/,
    ],
  },
  R69: { 'raft/wrong-clocks': [1, /^all servers apply the same log after the faults have ended$/] },
  R18: { 'raft/chaos-5': [2, /^a leader has the votes of a majority$/] },
  R51: {
    'raft/chaos-5': [
      2,
      /^a leader commits only an entry of its own term that a majority has stored$/,
    ],
  },
  R10: {
    'raft/late-replies': [1, /^a leader's matchIndex covers only entries that the follower has$/],
  },
  R8: { 'raft/chaos-5': [2, /^a leader's matchIndex covers only entries that the follower has$/] },
  R13: {
    'raft/figure-8-by-hand': [
      1,
      /^a leader commits only an entry of its own term that a majority has stored$/,
    ],
    'raft/chaos-5': [
      4,
      /^a leader commits only an entry of its own term that a majority has stored$/,
      2,
    ],
    'raft/hunt-5': [
      2,
      /^a leader commits only an entry of its own term that a majority has stored$/,
    ],
  },
  R15: {
    'raft/chaos-5': [
      2,
      /^a server's term and indices never decrease, and it never changes its vote within a term$/,
    ],
  },
  R17: { 'raft/chaos-5': [2, /^a leader's matchIndex covers only entries that the follower has$/] },
  R19: { 'raft/chaos-5': [2, /^a leader's matchIndex covers only entries that the follower has$/] },
  R21: { 'raft/chaos-5': [2, /^a leader's matchIndex covers only entries that the follower has$/] },
  R20: {
    'raft/concurrent-starts': [
      1,
      /^a leader never overwrites or deletes its entries \(Leader Append-Only\)$/,
    ],
    'raft/chaos-5': [
      1,
      /^a leader never overwrites or deletes its entries \(Leader Append-Only\)$/,
    ],
  },
  R25: { 'raft/backup-unreliable': [1, /^a command is committed within 10 s$/] },
  R31: { 'raft/chaos-5': [2, /^entries are applied in index order, without gaps$/] },
  R47: { 'raft/chaos-5': [2, /^all servers apply the same log after the faults have ended$/] },
  R43: {
    'raft/fail-agree': [1, /^a command is committed within 10 s$/],
    'raft/chaos-5': [2, /^all servers apply the same log after the faults have ended$/],
  },
  R45: { 'raft/rpc-bytes': [1, /^replication does not send too many bytes$/] },
  R2: {
    'raft/forgetful-voter': [
      1,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
    ],
    'raft/chaos-5': [
      4,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
      2,
    ],
    'raft/hunt-5': [
      2,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
    ],
  },
  R4: {
    'raft/chaos-5': [
      4,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
      2,
    ],
  },
  R27: {
    'raft/forgotten-term': [
      1,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
    ],
    'raft/chaos-5': [
      12,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
      6,
    ],
    'raft/hunt-5': [
      2,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
    ],
  },
  R29: { 'raft/chaos-5': [4, /^a server can read its saved state after a restart$/, 2] },
  R12: {
    'raft/chaos-5': [
      6,
      /^a server's term and indices never decrease, and it never changes its vote within a term$/,
      6,
    ],
  },
  R37: {
    'raft/snapshot-overtaken': [
      1,
      /^a leader's matchIndex covers only entries that the follower has$/,
    ],
    'raft/chaos-5': [2, /^a leader's matchIndex covers only entries that the follower has$/],
  },
  R33: { 'raft/chaos-5': [6, /^entries are applied in index order, without gaps$/, 3] },
  R35: { 'raft/chaos-5': [4, /^a server can read its saved state after a restart$/, 2] },
  R39: {
    'raft/chaos-5': [
      10,
      /^logs that share an entry are identical up to that entry \(Log Matching\)$/,
      5,
    ],
  },
  R41: {
    'raft/slow-service': [
      1,
      /^a server's term and indices never decrease, and it never changes its vote within a term$/,
    ],
  },
  R61: {
    'raft/chaos-disk-5': [
      2,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
    ],
  },
  R63: { 'raft/chaos-disk-5': [14, /^a server can read its saved state after a restart$/, 14] },
  R65: {
    'raft/chaos-disk-5': [
      2,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
    ],
  },
  R67: { 'raft/chaos-disk-5': [18, /^a server can read its saved state after a restart$/, 17] },
  R71: {
    'raft/everything-5': [40, oneOf(RAFT_CHECKS.durablePromises, RAFT_CHECKS.logMatching), 10],
  },
  R73: {
    'raft/everything-5': [
      24,
      oneOf(RAFT_CHECKS.durablePromises, 'a server can read its saved state after a restart'),
      15,
    ],
  },
  R75: {
    'raft/everything-5': [
      40,
      /^the term, vote and log entries that a server has acknowledged survive a crash$/,
      17,
    ],
  },
  R77: {
    'raft/stale-disk': [10, oneOf(RAFT_CHECKS.matchIndex, RAFT_CHECKS.durablePromises), 2],
  },
  K1: {
    'rsm/leader-partition': [1, /^a request returns the result of its own log entry$/],
    'kvraft/chaos-5': [3, /^a request returns the result of its own log entry$/, 30],
  },
  K3: {
    'rsm/deposed-under-way': [1, /^a request that was reported as rejected is never applied$/],
    'kvraft/chaos-3': [30, /^the history is linearizable$/],
  },
  K27: {
    'rsm/overtaken-by-snapshot': [2, /^a request that was reported as rejected is never applied$/],
  },
  K7: { 'rsm/basic': [1, /^a request is applied within 10 s$/] },
  K29: {
    'rsm/leader-partition': [1, /^a deposed leader returns from all pending requests within 1 s$/],
    'rsm/deposed-under-way': [12, /^a deposed leader returns from its pending requests$/, 3],
  },
  K11: {
    'kvraft/first-after-restart': [1, /^a get returns the value that was put$/],
    'kvraft/chaos-3': [10, /^the history is linearizable$/, 2],
  },
  K31: {
    'kvraft/first-after-restart': [1, /^a put with the current version is accepted$/],
    'kvraft/chaos-3': [30, /^the history is linearizable$/, 67],
  },
  K33: {
    'kvraft/basic': [1, /^the version counts the puts$/],
    'kvraft/chaos-3': [1, /^the history is linearizable$/],
  },
  K13: {
    'kvraft/snapshot-recover': [
      1,
      /^(all replicas compute the same result for each request|the history is linearizable)$/,
    ],
    'kvraft/chaos-3': [6, /^all replicas compute the same result for each request$/],
  },
  K35: {
    'rsm/snapshot': [1, /^all replicas compute the same result for each request$/],
    'kvraft/chaos-3': [10, /^all replicas compute the same result for each request$/],
  },
  K21: {
    'kvraft/one-partition': [
      1,
      oneOf(
        'a get returns the value that was put',
        'all replicas compute the same result for each request',
      ),
    ],
    'kvraft/chaos-3': [4, /^all replicas compute the same result for each request$/, 2],
  },
  K43: {
    'kvraft/snapshot-unreliable-recover-partition': [
      1,
      /^all replicas compute the same result for each request$/,
    ],
    'kvraft/chaos-5': [10, /^all replicas compute the same result for each request$/],
  },
  K23: {
    'kvraft/basic': [1, /^a request that has been applied returns its result$/],
    'kvraft/chaos-3': [1, /^a request that has been applied returns its result$/],
  },
  K17: {
    'kvraft/snapshot-speed': [1, /^snapshots are taken when they are due$/],
    'kvraft/chaos-3': [4, /^snapshots are taken when they are due$/],
  },
  K37: {
    'kvraft/snapshot-recover': [
      1,
      /^(all replicas compute the same result for each request|the history is linearizable)$/,
    ],
    'kvraft/chaos-3': [6, /^all replicas compute the same result for each request$/],
  },
  K19: {
    'kvraft/first-after-restart': [1, /^a clerk pauses between retries$/],
    'kvraft/chaos-3': [10, /^a clerk pauses between retries$/],
  },
  K39: {
    'kvraft/unreliable': [1, /^(the history is linearizable|the version counts the puts)$/],
    'kvraft/chaos-3': [8, /^the history is linearizable$/, 2],
  },
  K41: {
    'kvraft/many-partitions-many-clients': [
      8,
      /^(the history is linearizable|the version counts the puts)$/,
      7,
    ],
    'kvraft/chaos-3': [30, /^the history is linearizable$/],
  },
  K5: { 'kvraft/chaos-3': [8, /^(clients finish|all servers agree) once the world has healed$/] },
  K8: { 'kvraft/chaos-3': [4, /^all clients finish after the faults have ended$/] },
  K9: { 'kvraft/chaos-3': [1, /^all clients finish after the faults have ended$/] },
  S1: { 'shardkv/chaos-3': [4, /^acknowledged writes are not lost$/] },
  S3: {
    'shardkv/late-requests': [1, /^a shard's configuration number never decreases$/],
    'shardkv/repeated-requests': [1, /^delayed requests from an old change have no effect$/],
    'shardkv/chaos-3': [8, /^acknowledged writes are not lost$/],
  },
  S5: {
    'shardkv/join-basic': [1, /^a shard's configuration number never decreases$/],
    'shardkv/chaos-3': [2, /^a shard's configuration number never decreases$/],
  },
  S7: {
    'shardkv/join-basic': [1, /^a shard is deleted only after another group has installed it$/],
    'shardkv/chaos-3': [2, /^a shard is deleted only after another group has installed it$/],
  },
  S15: { 'shardkv/chaos-3': [4, /^acknowledged writes are not lost$/, 11] },
  S17: {
    'shardkv/join-leave-basic': [
      1,
      oneOf(
        "a shard's configuration number never decreases",
        'all replicas compute the same result for each request',
      ),
    ],
    'shardkv/chaos-3': [
      4,
      oneOf(
        "a shard's configuration number never decreases",
        'all replicas compute the same result for each request',
      ),
    ],
  },
  S23: { 'shardkv/chaos-3': [2, /^acknowledged writes are not lost$/] },
  S29: {
    'shardkv/join-basic': [1, /^acknowledged writes are not lost$/],
    'shardkv/chaos-3': [2, /^acknowledged writes are not lost$/],
  },
  S9: {
    'shardkv/recover-ctrler': [1, /^the configuration has the groups that the change requested$/],
    'shardkv/chaos-3': [4, /^(at most one group serves a shard at a time|uncaught error)$/, 16],
  },
  S11: {
    'shardkv/late-ctrler': [1, /^an old controller does not restore an earlier configuration$/],
  },
  S13: {
    'shardkv/lost-reply': [1, /^a put that was applied is not reported as rejected$/],
    'shardkv/chaos-3': [16, /^the history is linearizable$/, 2],
  },
  S19: {
    'shardkv/dead-destination': [1, /^a group that is down blocks only its own shards$/],
  },
  S25: {
    'shardkv/join-basic': [1, /^a shard is deleted only after another group has installed it$/],
    'shardkv/chaos-3': [2, /^a shard is deleted only after another group has installed it$/],
  },
};

export const open = (scenario: string, bug?: string, params: JsonObject = {}): Promise<Target> =>
  Target.open(registry, { scenario, bug, overrides: { params } }, userModules);

/** A known bug and a scenario that catches it. */
export interface Row {
  readonly id: string;
  readonly bug: KnownBug;
  readonly scenario: string;
}

export const rows: readonly Row[] = bugs.flatMap((bug) =>
  bug.scenarios.map((scenario) => ({ bug, scenario, id: bug.id })),
);

/**
 * Asserts that the bug is caught as listed in {@link CAUGHT}, and that the reference implementation
 * passes the same plan.
 */
export async function expectCaught({ id, bug, scenario }: Row): Promise<void> {
  const [within, check, known = 1] = CAUGHT[id]![scenario]!;
  const implementation = await loadBug(bug);
  // A change to the plan generator can invalidate the recorded seed, so try the other seeds too.
  const others = Array.from({ length: within }, (_, i) => i + 1).filter((seed) => seed !== known);
  const discrepancies = await findDiscrepancies(registry.scenario(scenario), {
    broken: id,
    scenario,
    implementation,
    seeds: [known, ...others],
    check,
    class: bug.class,
    hasSubject: bug.class === 'safety',
  });
  expect(discrepancies).toEqual([]);
}
