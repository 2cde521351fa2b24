import { z } from 'zod';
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
 * ErrMaybe is read strictly: the put was carried out or refused before its clerk returned, however
 * late requests arrive. A clerk that does not give up has been told of a refusal, so the key had
 * another version; clients put at versions that the key has or had, so it was a later one, at which
 * no other attempt can write any more.
 *
 * Two cases say nothing of whether the put was carried out: a clerk that gave up, and a network
 * that delivers requests twice, where the refusal of the copy may come before the answer to the
 * put.
 */
export const chaosIsLinearizable: Check = linearizable(versionedKvModel, {
  name: 'linearizable',
  description: 'all answers are those of one versioned map, each at one instant of its call',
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

/** One hot key, a few, or many. */
const KEYS = [1, 3, 30];

/** Free chaos on a key/value service of so many servers. */
export function kvRaftChaos(servers: number): Scenario {
  return defineScenario({
    name: `kvraft/chaos-${servers}`,
    isChaos: true,
    description: `gets and puts on ${servers} servers, all faults; then all must end, and agree`,
    params: z.object({
      servers: z.int().min(1).max(9).default(servers).describe('number of servers'),
      clients: z.int().min(1).max(50).default(5).describe('number of clients'),
      keys: z.int().min(0).default(0).describe('number of keys; 0 = drawn: 1, 3 or 30'),
      operations: z.int().min(1).max(10_000).default(600).describe('most operations of a client'),
      thinkMs: settableMs(0, 20, 'longest pause between two operations'),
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
      const replicas = addServers(t);
      addKvClients(t, replicas);
      return replicas;
    },
    run: (t, replicas) => finishAndAgree(t, replicas),
  });
}
