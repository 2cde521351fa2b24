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

/** The fields of their schema. */
export const chaosFields: typeof phaseFields & { maxRaftState: z.ZodDefault<z.ZodInt> } = {
  ...phaseFields,
  warmUpMs: settableMs(0, 800, 'time before the first fault'),
  chaosMs: settableMs(1, 6000, 'length of the faulty phase'),
  maxRaftState: z
    .int()
    .min(-1)
    .default(0)
    .describe('bytes of Raft state at which a snapshot is due; -1 = never, 0 = drawn'),
};

/** A snapshot every few requests, or every few dozen; or none at all. */
const MAX_RAFT_STATE = [-1, 500, 500, 1000, 2000, 8000];

/** The size at which snapshots are due in a run: as the params say, or drawn. */
export function maxRaftStateOf({
  params,
  world,
}: Tester<Pick<RunParams, 'maxRaftState'>, unknown>): number {
  const drawn = world.streams.stream('max raft state').pick(MAX_RAFT_STATE);
  return params.maxRaftState === 0 ? drawn : params.maxRaftState;
}

/** What a sweep of a chaos scenario must have seen. */
export const chaosProbes: readonly Probe[] = [
  { name: 'a server crashed', within: 10, when: withFault('crash'), seen: seen.crash },
  { name: 'an entry was overwritten', within: 20 },
  { name: 'a snapshot was installed', within: 20 },
];

/** Add the servers of a run. @param more what else they are to be like */
export function addServers(
  t: Run,
  more: Partial<Parameters<typeof addKvServers>[1]> = {},
): KvReplicas {
  return addKvServers(t, { ...more, servers: t.params.servers, maxRaftState: maxRaftStateOf(t) });
}

/** Add the clients of the plan: they get and put until {@link isOver}. */
export function addKvClients(t: Run, { ids }: KvReplicas): void {
  for (const client of t.clients) {
    addKvClient(t, client, (env, own) => addRecordedClerk(t, env, ids, own), isOver(t));
  }
}

/** How long clients go on after the world has healed, in ms. */
const AFTERWARDS_MS = 1000;

/** Tells clients when to stop: their plans are long enough for the fastest network. */
export function isOver({ params, world }: Tester<RunParams, unknown>): () => boolean {
  const { warmUpMs, chaosMs } = params;
  return () => world.now() >= warmUpMs + chaosMs + AFTERWARDS_MS;
}

/** For faults that aim at the leader. */
export const leader: Selector<KvReplicas> = (_t, replicas) => replicas.knownLeader();

/** How often to look whether all servers are in the same state, in ms; and before reading again. */
const LOOK_MS = 50;
const LOOKS = 20;

/** What has to hold in the end, where it is not what is usual. */
interface End {
  /** The keys that there may be, once the clients are done. Default: those of the history. */
  readonly keys?: () => readonly string[];
  /** Makes the clerk that reads them once more. Default: one whose operations are recorded. */
  readonly addClerk?: typeof addRecordedClerk;
  /** Ids of the servers that must agree. Default: all. */
  readonly remaining?: () => readonly string[];
}

/**
 * Chaos first: only safety counts. Then the world heals, all clients must come to their end, and
 * all servers to the same request and state.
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
  t.expectInTime('all servers agree once the world has healed', isDone, () => {
    return `${t.params.convergeMs} ms after healing ${stage.difference}`;
  });
}
