import { z } from 'zod';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import {
  finishAfterHealing,
  phaseFields,
  settableMs,
} from '../../framework/definitions/define/phases.ts';
import { BUDGET, drawKvChaos, drawWithoutCrashes } from './chaos-plan.ts';
import type { Probe } from '../../framework/definitions/define/check.ts';
import { chaosProbes, networkProbes } from './chaos-probes.ts';
import { lockIsExclusive } from './checks.ts';
import { addClerk, addServer, kvLayers, SERVER } from './cluster.ts';
import { addHolders, drawHolderPauses, drawHolds } from './hold-in-turn.ts';
import { holder } from './recorded-lock.ts';
import {
  labWorld,
  MAX_CLIENTS,
  MAX_OPERATIONS,
} from '../../framework/definitions/define/experiment-support.ts';
import { kvCluster } from './declaration.ts';
import { withLocks } from '../clusters.ts';
import { duplicatedLockPuts } from './assumptions.ts';

const params = z.object({
  clients: z.int().min(1).max(MAX_CLIENTS).default(6).describe('number of clients'),
  locks: z.int().min(1).max(MAX_OPERATIONS).default(2).describe('number of different locks'),
  rounds: z.int().min(1).default(6).describe('number of times that each client takes locks'),
  holdMs: settableMs(0, 20, 'maximum time in the critical section'),
  ...phaseFields,
  convergeMs: settableMs(1, 60_000, 'time allowed for clients to finish after the faults end'),
});

const acquired: Probe = { name: 'a lock was acquired', within: 1 };

type Own = Pick<Scenario, 'name' | 'description' | 'isChaos' | 'probes' | 'atLeast'> & {
  readonly draw: typeof drawKvChaos;
};

function lockScenario({ draw, ...own }: Own): Scenario {
  return defineScenario({
    ...own,
    isCrashFree: draw === drawWithoutCrashes,
    params,
    layers: kvLayers,
    budget: ({ safetyOnly }) => (safetyOnly ? undefined : BUDGET),
    brokenAssumptions: duplicatedLockPuts,
    cluster: {
      ...withLocks(kvCluster),
      cannotRestart: draw === drawWithoutCrashes ? [SERVER] : [],
    },
    experiment: {
      world: labWorld,
      startsOnTime: true,
      operationsParam: 'rounds',
    },
    checks: [lockIsExclusive],
    selectors: { holder },
    plan(stream, drawn) {
      const { faults = [], ...rest } = draw(stream, drawn, (random) => drawHolds(random, drawn));
      return { ...rest, faults: [...faults, ...drawHolderPauses(stream, drawn)] };
    },
    setup(t) {
      addServer(t);
      addHolders(t, (env, settings) => addClerk(t, env, settings));
    },
    run: (t) => finishAfterHealing(t),
  });
}

export const lockChaos: Scenario = lockScenario({
  name: 'lock/chaos',
  isChaos: true,
  description:
    'clients take nested locks despite server crashes, partitions and clerks that stop retrying',
  atLeast: { operations: 50, 'under faults': 5, crashes: 1 },
  probes: [...chaosProbes, acquired],
  draw: drawKvChaos,
});

export const lockInMemory: Scenario = lockScenario({
  name: 'lock/in-memory',
  description:
    'like lock/chaos, but without server crashes, for a server that stores its data in memory',
  atLeast: { operations: 50, 'under faults': 5 },
  probes: [...networkProbes, acquired],
  draw: drawWithoutCrashes,
});
