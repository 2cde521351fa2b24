import { z } from 'zod';
import type { ReplicatedKvLayers } from '../../../kvsrv/index.ts';
import type { Env } from '../../../sim/index.ts';
import type { ClientPlan } from '../../../framework/definitions/define/plan.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import {
  viewField,
  hasCourseRules,
  rulesField,
} from '../../../framework/definitions/define/params.ts';
import { kvIsLinearizable } from '../../lab2-kv/checks.ts';
import { putAndGet } from '../../lab2-kv/put-and-get.ts';
import { addKvServers, addRecordedClerk, type KvReplicas, replicatedKvLayers } from '../cluster.ts';
import { checkSizes } from './size-check.ts';
import { type Stage, throughTroubles, troublesAtTheEnd } from '../fault-round.ts';
import { checkVersions } from './version-check.ts';
import { stricter } from '../../stricter.ts';
import { raftFields } from '../../lab3-raft/settings.ts';
import { brokenFixedTiming } from '../../lab3-raft/timing.ts';

/**
 * The settings of one test from lab parts 4B and 4C that calls the course's `GenericTest` helper.
 */
export interface GenericTest {
  /** The scenario name, such as `kvraft/persist-concurrent`. */
  readonly name: string;
  readonly test: string;
  readonly description: string;
  readonly clients: number;
  readonly servers: number;
  readonly isUnreliable?: boolean;
  /** If true, all servers crash and restart in each round. */
  readonly crashes?: boolean;
  /** If true, the servers are repeatedly partitioned at random in each round. */
  readonly partitions?: boolean;
  readonly maxRaftState: number;
  /** Number of keys from which clients pick at random. Default: 1. */
  readonly keys?: number;
}

const ROUNDS = 3;

/** With `rules=course`, how long the clients keep starting new operations in each round, in ms. */
const CLIENTS_MS = 1000;

/**
 * Maximum pause between a client's puts, in ms. It is multiplied by the number of clients, so that
 * the total load stays at around a hundred operations per second.
 */
const THINK_MS = 30;

/**
 * The schema of a client's workload in a plan: repeatedly put and then get a key until the round
 * ends. Each key is chosen at random from `keys` keys.
 */
const intent: z.ZodType<{ op: 'put-then-get'; keys: number; thinkMs: number }> = z.strictObject({
  op: z.literal('put-then-get'),
  keys: z.int().min(1),
  thinkMs: z.int().min(0).default(0),
});

type KvTester = Tester<unknown, ReplicatedKvLayers>;

/**
 * Builds a scenario that ports the course's `GenericTest` helper. In each of three rounds, clients
 * put and get while servers are partitioned and crashed. With `rules=course`, the clients stop
 * starting new operations before the faults begin.
 */
export function genericScenario(row: GenericTest): Scenario {
  const { name, test, description, clients, isUnreliable = false, keys = 1 } = row;
  return defineScenario({
    name,
    test,
    stricter,
    description,
    params: z.object({ rules: rulesField, view: viewField, ...raftFields }),
    brokenAssumptions: brokenFixedTiming,
    layers: replicatedKvLayers,
    checks: [kvIsLinearizable],
    plan: () => ({
      profile: isUnreliable ? 'lab-unreliable' : 'lab-reliable',
      endsAtStall: true,
      clients: Array.from({ length: clients }, (_, i) => ({
        id: `c${i}`,
        settings: {},
        intents: [{ op: 'put-then-get', keys, thinkMs: THINK_MS * clients }],
      })),
    }),
    setup: (t) => addKvServers(t, { ...row, view: t.params.view && !hasCourseRules(t.params) }),
    async run(t, replicas) {
      for (let round = 0; round < ROUNDS; round++) await goRound(t, replicas, row, round);
    },
  });
}

async function goRound(
  t: KvTester,
  replicas: KvReplicas,
  row: GenericTest,
  round: number,
): Promise<void> {
  const { maxRaftState, isUnreliable = false, crashes = false, partitions = false } = row;
  const stage: Stage = { isOver: false };
  for (const client of t.clients) addWorker(t, replicas, client, round, stage);
  const done = t.clientsDone();
  const isQuiet = !isUnreliable && !crashes && !partitions;
  const readVersions = (): Promise<void> => checkVersions(t, replicas, { round, isQuiet });
  if (hasCourseRules(t.params)) {
    await t.sleep(CLIENTS_MS);
    stage.isOver = true;
    // The course reads the version before the partitions end, and only if there is a single key.
    const checked = row.keys === undefined ? done.then(readVersions) : done;
    await troublesAtTheEnd(t, replicas, { crashes, partitions }, checked);
    return checkSizes(t, replicas, maxRaftState);
  }
  await throughTroubles(t, replicas, { crashes, partitions }, () => {
    checkSizes(t, replicas, maxRaftState);
  });
  stage.isOver = true;
  await done;
  checkSizes(t, replicas, maxRaftState);
  await readVersions();
}

/** Adds a client for one round, with its own clerk. */
function addWorker(
  t: KvTester,
  { ids }: KvReplicas,
  client: ClientPlan,
  round: number,
  stage: Stage,
): void {
  const intents = t.intentsOf(client, intent);
  t.addClient(`${client.id}.${round}`, async (env) => {
    const step = putAndGet(t, env.id, addRecordedClerk(t, env, ids));
    for (const { keys, thinkMs } of intents) {
      while (!stage.isOver) {
        await step(someKey(env, keys));
        await env.sleep(env.random.below(thinkMs + 1));
      }
    }
  });
}

function someKey(env: Env, keys: number): string {
  return keys === 1 ? 'k' : `k${env.random.below(keys)}`;
}
