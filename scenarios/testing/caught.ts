/**
 * Lists which scenarios catch each known bug of the labs, and provides a helper that verifies it.
 */
import { expect } from 'vitest';
import { packageFile } from '../../harness/files/node-package-file.ts';
import { loadUserCode } from '../../harness/user-code/node-user-code.ts';
import { withSpecimen } from '../../harness/define/implementation.ts';
import { packs } from '../catalogue.ts';
import type { JsonObject } from '../../harness/define/plan.ts';
import { Registry } from '../../harness/define/registry.ts';
import type { Specimen } from '../../harness/define/specimen.ts';
import { findDiscrepancies } from '../../testing/broken-code.ts';
import { userModules } from '../node-catalogue.ts';
import { Target } from '../../harness/run/node-target.ts';

export const registry: Registry = new Registry(packs);
/** The known bugs of the labs. Other systems test their known bugs in their own folders. */
export const specimens: readonly Specimen[] = registry.specimens.filter(
  ({ lab }) => lab !== undefined,
);

/**
 * How a scenario catches a bug: it fails for one of the seeds 1 to `within`, and the name of the
 * failing check matches `check`. `seed` is known to fail, so it is tried first.
 */
type Caught = readonly [within: number, check: RegExp, seed?: number];

export const CAUGHT: Readonly<Record<string, Readonly<Record<string, Caught>>>> = {
  MR1: {
    'mapreduce/chaos-shared': [1, /^outputs are written once$/],
    'mapreduce/chaos-local': [1, /^outputs are written once$/],
  },
  MR3: { 'mapreduce/chaos-shared': [4, /^the output is that of the sequential run$/] },
  MR5: {
    'mapreduce/early-exit': [1, /^nobody leaves before the job is done$/],
    'mapreduce/chaos-shared': [1, /^nobody leaves before the job is done$/],
    'mapreduce/chaos-local': [1, /^nobody leaves before the job is done$/],
  },
  MR7: { 'mapreduce/long-job': [1, /^the job is done in time$/] },
  MR9: {
    'mapreduce/job-count': [1, /^each map task is run once$/],
    'mapreduce/long-job': [1, /^each map task is run once$/],
  },
  MR11: {
    'mapreduce/job-count': [1, /^each map task is run once$/],
    'mapreduce/long-job': [1, /^each map task is run once$/],
  },
  MR13: {
    'mapreduce/chaos-shared': [4, /^the job is done once the world has healed$/],
    'mapreduce/chaos-local': [4, /^the job is done once the world has healed$/],
  },
  KV1: {
    'kv/unreliable-net': [1, /^a put happens once$/],
    'kv/chaos': [20, /^linearizable$/, 3],
  },
  KV3: {
    'kv/unreliable-net': [1, /^a put happens once$/],
    'kv/chaos': [20, /^linearizable$/, 3],
  },
  KV5: {
    'kv/reliable-put': [1, /^get answers as the contract says$/],
    'kv/put-concurrent-reliable': [1, /^the version counts the successful puts$/],
    'kv/chaos': [2, /^linearizable$/],
  },
  KV7: {
    'kv/put-concurrent-reliable': [1, /^the version counts the successful puts$/],
    'kv/chaos': [10, /^linearizable$/, 2],
  },
  KV9: {
    'kv/chaos': [20, /^no request storm$/, 2],
    'lock/chaos': [30, /^no request storm$/, 4],
  },
  LK1: {
    'lock/many-clients-unreliable': [
      3,
      /^(the holder can write|nobody else is inside|mutual exclusion)/,
    ],
    'lock/chaos': [20, /^mutual exclusion$/, 3],
  },
  LK3: { 'lock/chaos': [60, /^clients finish once the world has healed$/, 48] },
  LK5: {
    'lock/many-clients-reliable': [1, /^(the holder can write|nobody else is inside)/],
    'lock/chaos': [2, /^mutual exclusion$/],
  },
  LK7: {
    'lock/nested': [1, /^every client comes to its end$/],
    'lock/chaos': [3, /^clients finish once the world has healed$/],
  },
  R1: { 'raft/stale-candidates': [4, /^a leader within 5 s$/, 2] },
  R3: { 'raft/chaos-5': [6, /^all servers agree once the world has healed$/, 3] },
  R5: {
    'raft/deaf-leader': [1, /^Term Adoption$/],
    'raft/chaos-5': [2, /^Term Adoption$/],
  },
  R6: { 'raft/chaos-5': [10, /^Leader Completeness$/, 8] },
  R7: {
    'raft/chaos-5': [2, /^Monotone State$/],
    'raft/hunt-5': [2, /^Monotone State$/],
  },
  R9: { 'raft/late-votes': [2, /^Election Safety$/] },
  R11: { 'raft/chaos-5': [2, /^Leader Completeness$/] },
  R14: { 'raft/chaos-5': [2, /^Monotone State$/] },
  R69: { 'raft/wrong-clocks': [1, /^all servers agree once the world has healed$/] },
  R18: { 'raft/chaos-5': [2, /^Elected by a Majority$/] },
  R51: { 'raft/chaos-5': [2, /^Commit Rule$/] },
  R10: { 'raft/late-replies': [1, /^Match Index$/] },
  R8: { 'raft/chaos-5': [2, /^Match Index$/] },
  R13: {
    'raft/figure-8-by-hand': [1, /^Commit Rule$/],
    'raft/chaos-5': [4, /^Commit Rule$/, 2],
    'raft/hunt-5': [2, /^Commit Rule$/],
  },
  R15: { 'raft/chaos-5': [2, /^Monotone State$/] },
  R17: { 'raft/chaos-5': [2, /^Match Index$/] },
  R19: { 'raft/chaos-5': [2, /^Match Index$/] },
  R21: { 'raft/chaos-5': [2, /^Match Index$/] },
  R20: {
    'raft/concurrent-starts': [1, /^Leader Append-Only$/],
    'raft/chaos-5': [1, /^Leader Append-Only$/],
  },
  R25: { 'raft/backup-unreliable': [1, /^agreement within 10 s$/] },
  R31: { 'raft/chaos-5': [2, /^apply order$/] },
  R47: { 'raft/chaos-5': [2, /^all servers agree once the world has healed$/] },
  R43: {
    'raft/fail-agree': [1, /^agreement within 10 s$/],
    'raft/chaos-5': [2, /^all servers agree once the world has healed$/],
  },
  R45: { 'raft/rpc-bytes': [1, /^bytes sent$/] },
  R2: {
    'raft/forgetful-voter': [1, /^Durable Promises$/],
    'raft/chaos-5': [4, /^Durable Promises$/, 2],
    'raft/hunt-5': [2, /^Durable Promises$/],
  },
  R4: { 'raft/chaos-5': [4, /^Durable Promises$/, 2] },
  R27: {
    'raft/forgotten-term': [1, /^Durable Promises$/],
    'raft/chaos-5': [12, /^Durable Promises$/, 6],
    'raft/hunt-5': [2, /^Durable Promises$/],
  },
  R29: { 'raft/chaos-5': [4, /^a server finds its state undamaged$/, 2] },
  R12: { 'raft/chaos-5': [4, /^Monotone State$/, 4] },
  R37: {
    'raft/snapshot-overtaken': [1, /^Match Index$/],
    'raft/chaos-5': [2, /^Match Index$/],
  },
  R33: { 'raft/chaos-5': [6, /^apply order$/, 3] },
  R35: { 'raft/chaos-5': [4, /^a server finds its state undamaged$/, 2] },
  R39: { 'raft/chaos-5': [10, /^Log Matching$/, 5] },
  R41: { 'raft/slow-service': [1, /^Monotone State$/] },
  R61: { 'raft/chaos-disk-5': [2, /^Durable Promises$/] },
  R63: { 'raft/chaos-disk-5': [14, /^a server finds its state undamaged$/, 14] },
  R65: { 'raft/chaos-disk-5': [2, /^Durable Promises$/] },
  R67: { 'raft/chaos-disk-5': [18, /^a server finds its state undamaged$/, 17] },
  R71: { 'raft/everything-5': [40, /^(Durable Promises|Log Matching)$/, 10] },
  R73: { 'raft/everything-5': [24, /^(Durable Promises|a server finds its state undamaged)$/, 15] },
  R75: { 'raft/everything-5': [40, /^Durable Promises$/, 17] },
  R77: { 'raft/stale-disk': [10, /^(Match Index|Durable Promises)$/, 2] },
  K1: {
    'rsm/leader-partition': [1, /^a request is answered when it is carried out$/],
    'kvraft/chaos-5': [3, /^a request is answered when it is carried out$/, 3],
  },
  K3: {
    'rsm/deposed-under-way': [1, /^what is said not to happen does not happen$/],
    'kvraft/chaos-3': [30, /^linearizable$/],
  },
  K27: { 'rsm/overtaken-by-snapshot': [2, /^what is said not to happen does not happen$/] },
  K7: { 'rsm/basic': [1, /^a request is carried out within 10 s$/] },
  K29: {
    'rsm/leader-partition': [1, /^a deposed leader answers all requests within 1 s$/],
    'rsm/deposed-under-way': [12, /^a deposed leader answers$/, 3],
  },
  K11: {
    'kvraft/first-after-restart': [1, /^a get answers what was put$/],
    'kvraft/chaos-3': [10, /^linearizable$/, 2],
  },
  K31: {
    'kvraft/first-after-restart': [1, /^a put at the present version is not refused$/],
    'kvraft/chaos-3': [30, /^linearizable$/, 2],
  },
  K33: {
    'kvraft/basic': [1, /^the version counts the puts$/],
    'kvraft/chaos-3': [1, /^linearizable$/],
  },
  K13: {
    'kvraft/snapshot-recover': [1, /^(replicas answer alike|linearizable)$/],
    'kvraft/chaos-3': [6, /^replicas answer alike$/],
  },
  K35: {
    'rsm/snapshot': [1, /^replicas answer alike$/],
    'kvraft/chaos-3': [10, /^replicas answer alike$/],
  },
  K21: {
    'kvraft/one-partition': [1, /^(a get answers what was put|replicas answer alike)$/],
    'kvraft/chaos-3': [4, /^replicas answer alike$/, 2],
  },
  K43: {
    'kvraft/snapshot-unreliable-recover-partition': [1, /^replicas answer alike$/],
    'kvraft/chaos-5': [10, /^replicas answer alike$/],
  },
  K23: {
    'kvraft/basic': [1, /^a request that is carried out is answered$/],
    'kvraft/chaos-3': [1, /^a request that is carried out is answered$/],
  },
  K17: {
    'kvraft/snapshot-speed': [1, /^snapshots are taken when they are due$/],
    'kvraft/chaos-3': [4, /^snapshots are taken when they are due$/],
  },
  K37: {
    'kvraft/snapshot-recover': [1, /^(replicas answer alike|linearizable)$/],
    'kvraft/chaos-3': [6, /^replicas answer alike$/],
  },
  K19: {
    'kvraft/first-after-restart': [1, /^no request storm$/],
    'kvraft/chaos-3': [10, /^no request storm$/],
  },
  K39: {
    'kvraft/unreliable': [1, /^(linearizable|the version counts the puts)$/],
    'kvraft/chaos-3': [8, /^linearizable$/, 2],
  },
  K41: {
    'kvraft/many-partitions-many-clients': [8, /^(linearizable|the version counts the puts)$/, 7],
    'kvraft/chaos-3': [30, /^linearizable$/],
  },
  K5: { 'kvraft/chaos-3': [8, /^(clients finish|all servers agree) once the world has healed$/] },
  K8: { 'kvraft/chaos-3': [4, /^clients finish once the world has healed$/] },
  K9: { 'kvraft/chaos-3': [1, /^clients finish once the world has healed$/] },
  S1: { 'shardkv/chaos-3': [4, /^what is acknowledged is kept$/] },
  S3: {
    'shardkv/late-requests': [1, /^numbers never go back$/],
    'shardkv/repeated-requests': [1, /^late requests change nothing$/],
    'shardkv/chaos-3': [8, /^what is acknowledged is kept$/],
  },
  S5: {
    'shardkv/join-basic': [1, /^numbers never go back$/],
    'shardkv/chaos-3': [2, /^numbers never go back$/],
  },
  S7: {
    'shardkv/join-basic': [1, /^what is deleted is elsewhere$/],
    'shardkv/chaos-3': [2, /^what is deleted is elsewhere$/],
  },
  S15: { 'shardkv/chaos-3': [4, /^what is acknowledged is kept$/] },
  S17: {
    'shardkv/join-leave-basic': [1, /^(numbers never go back|replicas answer alike)$/],
    'shardkv/chaos-3': [4, /^(numbers never go back|replicas answer alike)$/],
  },
  S23: { 'shardkv/chaos-3': [2, /^what is acknowledged is kept$/] },
  S29: {
    'shardkv/join-basic': [1, /^what is acknowledged is kept$/],
    'shardkv/chaos-3': [2, /^what is acknowledged is kept$/],
  },
  S9: {
    'shardkv/recover-ctrler': [1, /^members are those that the change asked for$/],
    'shardkv/chaos-3': [4, /^(one group serves a shard|uncaught error)$/],
  },
  S11: { 'shardkv/late-ctrler': [1, /^nobody goes back$/] },
  S13: {
    'shardkv/lost-reply': [1, /^what was carried out is not refused$/],
    'shardkv/chaos-3': [16, /^linearizable$/, 2],
  },
  S19: {
    'shardkv/dead-destination': [1, /^a dead group holds up nobody but its own shards$/],
  },
  S25: {
    'shardkv/join-basic': [1, /^what is deleted is elsewhere$/],
    'shardkv/chaos-3': [2, /^what is deleted is elsewhere$/],
  },
};

export const open = (
  scenario: string,
  specimen?: string,
  params: JsonObject = {},
): Promise<Target> =>
  Target.open(registry, { scenario, specimen, overrides: { params } }, userModules);

/** A known bug and a scenario that catches it. */
export interface Row {
  readonly id: string;
  readonly specimen: Specimen;
  readonly scenario: string;
}

export const rows: readonly Row[] = specimens.flatMap((specimen) =>
  specimen.scenarios.map((scenario) => ({ specimen, scenario, id: specimen.id })),
);

/**
 * Asserts that the bug is caught as listed in {@link CAUGHT}, and that the reference implementation
 * passes the same plan.
 */
export async function expectCaught({ id, specimen, scenario }: Row): Promise<void> {
  const [within, check, known = 1] = CAUGHT[id]![scenario]!;
  const { edit } = specimen;
  const implementation =
    edit === undefined
      ? withSpecimen(specimen)
      : await loadUserCode(packageFile(edit.file), userModules, edit);
  // A change to the plan generator can invalidate the recorded seed, so try the other seeds too.
  const others = Array.from({ length: within }, (_, i) => i + 1).filter((seed) => seed !== known);
  const discrepancies = await findDiscrepancies(registry.scenario(scenario), {
    broken: id,
    scenario,
    implementation,
    seeds: [known, ...others],
    check,
    class: specimen.class,
  });
  expect(discrepancies).toEqual([]);
}
