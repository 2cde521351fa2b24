/** The neighbours of a test in the key/value labs, which get and put, or take locks. */
import type { ClerkOptions, KvClerk, KvLab } from '../../kvsrv/index.ts';
import type { Env, Random } from '../../sim/index.ts';
import { drawClients, patienceSettings } from '../../framework/definitions/define/clients.ts';
import type { ClientPlan, Decisions } from '../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { TestLocks } from '../driven/locks.ts';
import {
  asNeighbours,
  isNeighbour,
  isOver,
  NEIGHBOUR_PREFIX,
  PHASES,
  RECIPE_MS,
  type ClusterRecipe,
  type RecoveryOptions,
} from '../driven/neighbours.ts';
import { drawKvChaos } from './chaos-plan.ts';
import { drawHolds, holdInTurn, holdIntent } from './hold-in-turn.ts';
import { addKvClient, drawKvOperations } from './workload.ts';

/** The number of neighbours that only get and put. Any further ones have a lab's other work. */
export const PLAIN_NEIGHBOURS = 3;

/** Returns a function that draws one of `count` keys, which no test uses. */
export function neighbourKeys(count: number): (random: Random) => string {
  return (random) => `${NEIGHBOUR_PREFIX}k${random.below(count)}`;
}

/**
 * Replaces the work of the neighbours after the plain ones with taking locks.
 * @param rounds the number of times that each of them takes locks
 */
export function withLockHolders(
  stream: DrawStream,
  { faults, clients }: Pick<Decisions, 'faults' | 'clients'>,
  rounds: number,
): Pick<Decisions, 'faults' | 'clients'> {
  const holders = drawClients(
    stream,
    clients.length,
    (random) =>
      drawHolds(random, { rounds, locks: 2, holdMs: 20 }).map((intent, i) => ({
        ...intent,
        atMs: Math.floor(PHASES.warmUpMs + (i * PHASES.chaosMs) / rounds),
      })),
    { prefix: 'holder' },
  );
  const withWork = (client: ClientPlan, i: number): ClientPlan =>
    i < PLAIN_NEIGHBOURS ? client : { ...client, intents: holders[i]!.intents };
  return { faults, clients: clients.map(withWork) };
}

const NEIGHBOURS = PLAIN_NEIGHBOURS + 3;

export const kvRecipe: ClusterRecipe = {
  choices: { neighbours: [NEIGHBOURS], recoverAtMs: [RECIPE_MS] },
  draw(stream, { neighbours = 0 }) {
    const work = { operations: 40, keys: neighbourKeys(3), thinkMs: 200 };
    const clients = Math.max(neighbours, NEIGHBOURS);
    const plan = drawKvChaos(stream, { ...PHASES, clients }, (random) =>
      drawKvOperations('kv', random, work),
    );
    return withLockHolders(stream, asNeighbours(plan), 12);
  },
};

/**
 * Adds the neighbours that the plan lists.
 * @param makeClerk creates a clerk whose operations are recorded
 * @param locks undefined if the lab has no locks
 */
export function addNeighbours(
  t: Tester<RecoveryOptions, unknown>,
  lab: KvLab,
  makeClerk: (env: Env, settings: ClerkOptions) => KvClerk,
  locks?: TestLocks,
): void {
  for (const client of t.plan.clients.filter(({ id }) => isNeighbour(id))) {
    if (locks === undefined || client.intents[0]?.op !== 'hold') {
      addKvClient(t, lab, client, makeClerk, isOver(t));
      continue;
    }
    const intents = t.intentsOf(client, holdIntent);
    const settings = t.settingsOf(client, patienceSettings);
    t.addClient(client.id, (env) => {
      const clerk = makeClerk(env, settings);
      const lockOf = (name: string) => locks.checkedLock({ env, clerk }, NEIGHBOUR_PREFIX + name);
      return holdInTurn(env, lockOf, intents, isOver(t));
    });
  }
}
