import { z } from 'zod';
import type { ReplicatedKvLayers } from '../../../kvsrv/index.ts';
import type { Probe } from '../../../harness/judge/check.ts';
import { seen, withFault } from '../../../harness/judge/probes.ts';
import {
  expectClientsDone,
  phaseFields,
  settableMs,
  throughPhases,
} from '../../../harness/define/phases.ts';
import type { Selector } from '../../../harness/define/scenario.ts';
import type { Tester } from '../../../harness/define/tester.ts';
import { keysOf, readBack } from '../../../harness/workload/keyed.ts';
import { addKvClient } from '../../../harness/workload/versioned-kv.ts';
import { addKvServers, addRecordedClerk, type KvReplicas } from '../cluster.ts';
import type { ChaosParams } from './chaos-plan.ts';

/** Settings that the chaos scenarios share. */
export interface RunParams extends ChaosParams {
  readonly maxRaftState: number;
}

type Run = Tester<RunParams, ReplicatedKvLayers>;

/** The schema fields for the parameters that the chaos scenarios share. */
export const chaosFields: typeof phaseFields & { maxRaftState: z.ZodDefault<z.ZodInt> } = {
  ...phaseFields,
  warmUpMs: settableMs(0, 800, 'time before the first fault'),
  chaosMs: settableMs(1, 6000, 'duration of the fault phase'),
  maxRaftState: z
    .int()
    .min(-1)
    .default(0)
    .describe(
      'Raft state size in bytes that triggers a snapshot; -1 for never, 0 for a random size',
    ),
};

/** Snapshot thresholds to draw from: never, every few requests, or every few dozen requests. */
const MAX_RAFT_STATE = [-1, 500, 500, 1000, 2000, 8000];

/** Returns a run's snapshot threshold in bytes, chosen at random if the parameter is 0. */
export function maxRaftStateOf({
  params,
  world,
}: Tester<Pick<RunParams, 'maxRaftState'>, unknown>): number {
  const drawn = world.streams.stream('max raft state').pick(MAX_RAFT_STATE);
  return params.maxRaftState === 0 ? drawn : params.maxRaftState;
}

/** Events that must occur during a sweep of a chaos scenario. */
export const chaosProbes: readonly Probe[] = [
  { name: 'a server crashed', within: 10, when: withFault('crash'), seen: seen.crash },
  { name: 'an entry was overwritten', within: 20 },
  { name: 'a snapshot was installed', within: 20 },
];

/**
 * Adds the servers of a run.
 * @param more additional server options
 */
export function addServers(
  t: Run,
  more: Partial<Parameters<typeof addKvServers>[1]> = {},
): KvReplicas {
  return addKvServers(t, { ...more, servers: t.params.servers, maxRaftState: maxRaftStateOf(t) });
}

/** Adds the plan's clients, which issue gets and puts until {@link isOver}. */
export function addKvClients(t: Run, { ids }: KvReplicas): void {
  for (const client of t.clients) {
    addKvClient(t, client, (env, own) => addRecordedClerk(t, env, ids, own), isOver(t));
  }
}

/** How long clients continue after the faults end, in ms. */
const AFTERWARDS_MS = 1000;

/**
 * Returns a function that tells the clients when to stop. They stop at a fixed time, because their
 * plans have enough operations to last even on the fastest network.
 */
export function isOver({ params, world }: Tester<RunParams, unknown>): () => boolean {
  const { warmUpMs, chaosMs } = params;
  return () => world.now() >= warmUpMs + chaosMs + AFTERWARDS_MS;
}

/** Selects the current leader as the target of a fault. */
export const leader: Selector<KvReplicas> = (_t, replicas) => replicas.knownLeader();

/**
 * Interval between comparisons of the servers' states, in ms. If the states still differ after
 * `LOOKS` comparisons, the keys are read again.
 */
const LOOK_MS = 50;
const LOOKS = 20;

/** Overrides for the final checks of a run. */
interface End {
  /** Returns the keys to read after the clients finish. Default: the keys in the history. */
  readonly keys?: () => readonly string[];
  /** Creates the clerk for those final reads. Default: a clerk whose operations are recorded. */
  readonly addClerk?: typeof addRecordedClerk;
  /** Ids of the servers that must agree. Default: all. */
  readonly remaining?: () => readonly string[];
}

/**
 * Runs the fault phase, in which only safety is checked. After the faults end, all clients must
 * finish, and all servers must apply every request and reach the same state.
 */
export async function finishAndAgree(
  t: Run,
  replicas: KvReplicas,
  { keys = () => keysOf(t.history.lines), addClerk = addRecordedClerk, remaining }: End = {},
): Promise<void> {
  const stage: { areClientsDone: boolean; difference?: string | undefined } = {
    areClientsDone: false,
    difference: 'not all keys have been read',
  };
  const isDone = await throughPhases(t, async () => {
    await t.clientsDone();
    stage.areClientsDone = true;
    for (let round = 0; ; round++) {
      await readBack(t, keys(), (env) => addClerk(t, env, replicas.ids), `reader${round}`);
      for (let look = 0; look < LOOKS; look++) {
        stage.difference = await replicas.difference(remaining?.());
        if (stage.difference === undefined) return;
        await t.sleep(LOOK_MS);
      }
    }
  });
  expectClientsDone(t, isDone || stage.areClientsDone);
  t.expectInTime('all servers agree once the world has healed', isDone, () => ({
    kind: `${t.params.convergeMs} ms after healing ${stage.difference}`,
    message:
      `the servers had not converged ${t.params.convergeMs} ms after all faults ` +
      `ended: ${stage.difference}`,
  }));
}
