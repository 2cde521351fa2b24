/**
 * Building blocks for scenarios in which one part of a transaction system stays down. They work
 * with any implementation, because they rely neither on its crash points nor on its events.
 */
import type { FaultAction, NodeTarget, Random } from '../../../sim/index.ts';
import type { Hint } from '../../pack/pack.ts';
import type { Phases } from '../../definitions/define/phases.ts';
import type { ClientPlan, Decisions, Intent } from '../../definitions/define/plan.ts';
import type { DrawStream } from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { drawBankClients } from './bank-workload.ts';
import { accounts, transactionsAreSerializable } from './transactions.ts';
import type { ClientLoad } from './workload.ts';

const SHARDING_CHECK = 'a failed node blocks only the transactions that need it';

/** The hint for the check that a transaction needs only the nodes that store its accounts. */
export const shardingHint: Hint = {
  checks: [SHARDING_CHECK],
  isEssential: true,
  guarantee: 'each account is stored and locked at its own shard, independently of the others',
  source: "the system's handout",
  tests: [],
  questions: [
    'Does one fixed node store all accounts, or put all transactions in order?',
    'Does a transaction contact a shard that stores none of its accounts?',
    'While a transaction waits for a failed node, do other transactions wait behind it, although ' +
      'they use different accounts?',
  ],
};

/**
 * Returns the hint for transactions that are not serializable in a scenario without faults.
 * @param checks the system's own checks that can detect this first
 */
export function isolationHint(faultless: string, ...checks: readonly string[]): Hint {
  return {
    checks: [transactionsAreSerializable.name, ...checks],
    when: ({ scenario }) => scenario === faultless,
    isEssential: true,
    guarantee: 'concurrent transactions take effect as a whole, and one after another',
    source: "the system's handout",
    tests: [],
    questions: [
      'What keeps an account from changing between the read and the commit of a transaction?',
      'Can one shard apply or reveal its part before all shards have agreed to commit?',
    ],
  };
}

/** Returns a client that performs the same transaction `count` times. */
export function repeatingClient(id: string, intent: Intent, count: number = 1): ClientPlan {
  return { id, settings: {}, intents: Array.from({ length: count }, () => intent) };
}

/** Returns how many operations of a client have returned. */
export function countReturned(t: Pick<Tester<unknown, unknown>, 'history'>, id: string): number {
  return t.history.lines.filter(({ client, status }) => client === id && status === 'ok').length;
}

/**
 * Plans a run in which all nodes of one shard are lost, and the clients use only the accounts of
 * the other shards. Consecutive turns lose each shard, first by a crash and then by a partition.
 * @param nodesOf returns the nodes that store an account
 */
export function planLostShard(
  stream: DrawStream,
  load: ClientLoad,
  nodesOf: (key: string) => readonly string[],
  turn: number = 0,
): Partial<Decisions> {
  const all = accounts(load.keys);
  const byFirstNode = new Map(all.map((key) => [nodesOf(key)[0]!, nodesOf(key)]));
  const shards = [...byFirstNode.keys()].toSorted().map((node) => byFirstNode.get(node)!);
  const lost = shards[turn % shards.length]!;
  const keys = all.filter((key) => !lost.includes(nodesOf(key)[0]!));
  if (keys.length === 0) return {};
  const move = (step: { key: string }) => ({ ...step, key: keys[all.indexOf(step.key)]! });
  const clients = drawBankClients(stream, { ...load, keys: keys.length }).map((client) => ({
    ...client,
    intents: client.intents.map((intent) => {
      return { ...intent, steps: (intent['steps'] as { key: string }[]).map(move) };
    }),
  }));
  const fault = { id: 'lost shard', atMs: stream('lost shard').between(1, 100) };
  const isCrash = Math.floor(turn / shards.length) % 2 === 0;
  return {
    clients,
    faults: [
      isCrash
        ? { ...fault, kind: 'crash', node: lost }
        : { ...fault, kind: 'cut', between: [lost] },
    ],
  };
}

/** Asserts that the clients of {@link planLostShard} finish while the shard is still lost. */
export function expectOtherShardsServe(t: Tester<Phases, unknown>): Promise<void> {
  const { convergeMs } = t.params;
  return t.expectDone(SHARDING_CHECK, convergeMs, t.clientsDone(), () => ({
    message:
      `the clients did not finish in ${convergeMs} ms while one shard was lost, although they ` +
      'use none of its accounts',
    kind: 'an operation is still pending',
  }));
}

/** The number of consecutive `env` calls that consecutive turns go through. */
const CALLS = 40;

/**
 * Draws a crash at one of a node's early `env` calls. If the node performs one transaction after
 * another from the start, a sweep interrupts a transaction between any two of its steps.
 */
export function drawInterruption(
  random: Random,
  node: NodeTarget,
  { turn = 0, downMs }: { readonly turn: number | undefined; readonly downMs: number },
): FaultAction {
  const call = 10 + CALLS * random.below(3) + (turn % CALLS);
  const when = random.pick(['before', 'after'] as const);
  return { id: 'interruption', kind: 'crash-point', node, atMs: 0, call, when, downMs };
}

/** Waits for the first crash of the run. Returns false if there is none within ten seconds. */
export async function awaitCrash(
  t: Pick<Tester<unknown, unknown>, 'world' | 'sleep'>,
): Promise<boolean> {
  while (t.world.crashes === 0 && t.world.now() < 10_000) await t.sleep(5);
  return t.world.crashes > 0;
}
