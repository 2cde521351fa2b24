import { z } from 'zod';
import { lockRules, type ClerkOptions, type KvClerk } from '../../../kvsrv/index.ts';
import type { Env } from '../../../sim/index.ts';
import { settableMs } from '../../../framework/definitions/define/phases.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import {
  busyAround,
  drawIsSteady,
  loadField,
  momentsOf,
} from '../../../framework/definitions/define/follow-faults.ts';
import { countedClerk } from '../../../framework/authoring/workload/versioned-kv.ts';
import { oneRunIn } from '../../../framework/definitions/judge/probes.ts';
import { lockIsExclusive } from '../../lab2-kv/checks.ts';
import { addHolders, drawHolderPauses, drawHolds } from '../../lab2-kv/hold-in-turn.ts';
import { holder } from '../../lab2-kv/recorded-lock.ts';
import { drawReplicatedChaos } from './chaos-plan.ts';
import {
  addServers,
  chaosFields,
  chaosProbes,
  finishAndAgree,
  isOver,
  leader,
  EXPERIMENT_RAFT_STATE,
} from './chaos-run.ts';
import { addClerk, replicatedKvLayers } from '../cluster.ts';
import {
  labWorld,
  MAX_CLIENTS,
  MAX_OPERATIONS,
  MAX_SERVERS,
} from '../../../framework/definitions/define/experiment-support.ts';
import { kvRaftCluster } from '../declaration.ts';
import { brokenTiming } from '../../lab3-raft/timing.ts';
import { withLocks } from '../../clusters.ts';
import { duplicatedLockPuts } from '../../lab2-kv/assumptions.ts';

/** Runs the locks of lab 2 on the replicated service, with leader changes while locks are held. */
export const replicatedLockChaos: Scenario = defineScenario({
  name: 'kvraft/lock-chaos',
  isChaos: true,
  description:
    'clients take nested locks that are stored in the replicated service, under all kinds of ' +
    'fault and with clerks that may give up on a request',
  params: z.object({
    servers: z.int().min(1).max(MAX_SERVERS).default(5).describe('number of servers'),
    clients: z.int().min(1).max(MAX_CLIENTS).default(6).describe('number of clients'),
    locks: z.int().min(1).max(MAX_OPERATIONS).default(2).describe('number of distinct locks'),
    rounds: z
      .int()
      .min(1)
      .max(MAX_OPERATIONS)
      .default(100)
      .describe('maximum number of times that each client acquires and releases locks'),
    holdMs: settableMs(0, 20, 'maximum time in the critical section'),
    load: loadField,
    ...chaosFields,
    convergeMs: settableMs(1, 60_000, 'time allowed to finish after the faults end'),
  }),
  layers: replicatedKvLayers,
  brokenAssumptions: (plan, run) => [...duplicatedLockPuts(plan), ...brokenTiming(plan, run)],
  checks: [lockIsExclusive],
  atLeast: { operations: 80, 'under faults': 40, crashes: 2, leaders: 3, acquired: 40 },
  probes: [
    ...chaosProbes,
    { name: 'a lock was acquired', within: 1 },
    { name: 'a put answered ErrMaybe', within: oneRunIn(3) },
  ],
  cluster: withLocks(kvRaftCluster),
  experiment: {
    startsOnTime: true,
    operationsParam: 'rounds',
    rate: 20,
    world: labWorld,
    paramsFor: () => ({ maxRaftState: EXPERIMENT_RAFT_STATE }),
  },
  sizes: ['servers'],
  selectors: { leader, holder },
  plan(stream, params) {
    const drawn = drawReplicatedChaos(stream, params, (random) => drawHolds(random, params));
    const faults = [...drawn.faults!, ...drawHolderPauses(stream, params)];
    if (drawIsSteady(stream, params)) return { ...drawn, faults };
    return {
      ...drawn,
      faults,
      clients: busyAround(stream, params, drawn.clients!, momentsOf(faults)),
    };
  },
  setup(t) {
    const replicas = addServers(t);
    const makeClerk = (env: Env, settings: ClerkOptions): KvClerk =>
      countedClerk(t, addClerk(t, env, replicas.ids, settings));
    addHolders(t, makeClerk, isOver(t));
    return replicas;
  },
  async run(t, replicas) {
    const locks = Array.from({ length: t.params.locks }, (_, i) => lockRules.keyOf(`l${i}`));
    await finishAndAgree(t, replicas, { keys: () => locks, addClerk });
  },
});
