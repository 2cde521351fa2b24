import { z } from 'zod';
import { makeProductionRaft } from '../../../systems/raft-beyond/lab-adapter.ts';
import {
  openMaybe,
  versionedKvModel,
  type VersionedKvOperation,
} from '../../../porcupine-ts/index.ts';
import { profileByName } from '../../../sim/index.ts';
import { linearizable } from '../../../harness/judge/linearizable.ts';
import type { Check } from '../../../harness/judge/check.ts';
import { settableMs } from '../../../harness/define/phases.ts';
import { defineScenario, type Scenario } from '../../../harness/define/scenario.ts';
import { canGiveUp } from '../../../harness/workload/clients.ts';
import { drawGetsAndPuts } from '../../../harness/workload/versioned-kv.ts';
import { drawReplicatedChaos } from './chaos-plan.ts';
import {
  addKvClients,
  addServers,
  chaosFields,
  chaosProbes,
  finishAndAgree,
  leader,
} from './chaos-run.ts';
import { replicatedKvLayers } from '../cluster.ts';

/**
 * The linearizability check for chaos runs. It interprets ErrMaybe strictly: the put was applied or
 * rejected before the clerk returned, however late its requests arrive. This is sound because a
 * clerk that does not give up returns ErrMaybe only after a rejection. Clients only use current or
 * past versions, so the key had a later version, and no other attempt can still succeed.
 *
 * The outcome of the put is left open in two cases: when the clerk can give up, and when the
 * network duplicates requests, so that the copy's rejection may overtake the original's reply.
 */
export const chaosIsLinearizable: Check = linearizable(versionedKvModel, {
  name: 'linearizable',
  description: 'the history of gets and puts is linearizable for a versioned key/value store',
  reading({ plan }) {
    const open = new Set(plan.clients.filter(canGiveUp).map(({ id }) => id));
    const isRepeating = profileByName(plan.profile).duplicatePpm > 0;
    return (operation) => {
      const read = isRepeating ? withoutRefusal(operation) : operation;
      const isOpen = isRepeating || open.has(String(operation.clientId));
      return isOpen ? (openMaybe([read])[0] ?? read) : read;
    };
  },
});

function withoutRefusal(operation: VersionedKvOperation): VersionedKvOperation {
  const { input, output } = operation;
  if (input.op !== 'put' || output?.err !== 'ErrVersion') return operation;
  return { ...operation, output: { ...output, err: 'ErrMaybe' } };
}

/** Key counts to draw from: one hot key, a few keys, or many. */
const KEYS = [1, 3, 30];

/** Defines a scenario with random faults on a key/value service of `servers` servers. */
export function kvRaftChaos(servers: number): Scenario {
  return defineScenario({
    name: `kvraft/chaos-${servers}`,
    isChaos: true,
    description:
      `gets and puts on ${servers} servers under all kinds of fault; afterwards, clients must ` +
      'finish and servers agree',
    params: z.object({
      servers: z.int().min(1).max(9).default(servers).describe('number of servers'),
      clients: z.int().min(1).max(50).default(5).describe('number of clients'),
      keys: z
        .int()
        .min(0)
        .default(0)
        .describe('number of keys, or 0 to choose 1, 3 or 30 at random'),
      operations: z
        .int()
        .min(1)
        .max(10_000)
        .default(600)
        .describe('maximum number of operations per client'),
      thinkMs: settableMs(0, 20, 'maximum pause between operations'),
      raft: z
        .enum(['lab', 'production'])
        .default('lab')
        .describe('"production" runs the service on the Raft of raft-beyond'),
      ...chaosFields,
    }),
    layers: replicatedKvLayers,
    checks: [chaosIsLinearizable],
    atLeast: {
      operations: 300,
      'under faults': 150,
      leaders: 3,
      crashes: 2,
      'snapshots taken': 20,
      'snapshots installed': 1,
      ErrMaybe: 3,
    },
    probes: [...chaosProbes, { name: 'a put answered ErrMaybe', within: 10 }],
    sizes: ['servers'],
    selectors: { leader },
    plan(stream, params) {
      const drawn = stream('keys').pick(KEYS);
      const work = { ...params, keys: params.keys === 0 ? drawn : params.keys };
      return drawReplicatedChaos(stream, params, (random) => drawGetsAndPuts(random, work));
    },
    setup(t) {
      const makeRaft = t.params.raft === 'production' ? makeProductionRaft : undefined;
      const replicas = addServers(t, { makeRaft });
      addKvClients(t, replicas);
      return replicas;
    },
    run: (t, replicas) => finishAndAgree(t, replicas),
  });
}
