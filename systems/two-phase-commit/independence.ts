/**
 * Scenarios that test from outside whether transactions are independent of each other: one that is
 * blocked or slow must hold up only those that need its accounts.
 */
import { z } from 'zod';
import {
  accounts,
  addTransactionClient,
  awaitCrash,
  type ClientPlan,
  countReturned,
  drawInterruption,
  expectOtherShardsServe,
  fleet,
  planLostShard,
  recordedTransact,
  repeatingClient,
  shardingHint,
  type Tester,
  transfer,
} from '../../framework/authoring/index.ts';
import {
  type ClusterParams,
  type CommitScenario,
  connect,
  coordinatorGroups,
  DOWN_MS,
  TIMEOUTS,
  workerOf,
} from './cluster.ts';

export const STARVATION_CHECK = 'no transaction starves';

/** Adds a client of the coordinator with this index. */
function addClient(t: Tester<ClusterParams, unknown>, plan: ClientPlan, coordinator: number): void {
  addTransactionClient(t, plan, (env) => connect(env, t.params, coordinator));
}

const lostWorker: CommitScenario = {
  name: '2pc/lost-worker',
  description: "one worker stays down or cut off, and the other workers' accounts must stay usable",
  defaults: { keys: 6, operations: 8, convergeMs: 30_000 },
  plan: (stream, params, turn) =>
    planLostShard(stream, params, (key) => [workerOf(key, params)], turn),
  async run(t, cluster) {
    await expectOtherShardsServe(t);
    await cluster.healAndFinish(t.now());
  },
};

/** The transactions that a crash interrupts. They write both accounts, or only read one of them. */
const INTERRUPTED = [
  transfer('k1', 'k2'),
  { op: 'withdraw', steps: [{ key: 'k1' }, { key: 'k2', add: -1 }] },
  { op: 'withdraw', steps: [{ key: 'k1', add: -1 }, { key: 'k2' }] },
];

/** The number of transfers between unrelated accounts that must finish during an interruption. */
const UNRELATED = 5;

/**
 * Returns a scenario in which a node crashes at any step of a transaction, and stays down for
 * longer than every timeout. Meanwhile, the other coordinator runs transactions on other
 * accounts, which must finish, and then on the same accounts, which may block.
 * @param victimsOf returns the nodes that may crash, given the transaction's coordinator
 */
function interrupting(
  role: string,
  victimsOf: (coordinator: string, params: ClusterParams) => string[],
): CommitScenario {
  return {
    name: `2pc/interrupted-${role}`,
    description: `a ${role} crashes at any step, and stays down while other transactions run`,
    params: {
      workers: z.int().min(3).max(20).default(3).describe('number of nodes that store accounts'),
      coordinators: z.int().min(2).max(2).default(2).describe('number of coordinators'),
    },
    defaults: { keys: 6 },
    atLeast: { crashes: 1 },
    plan(stream, params, turn) {
      const random = stream('interruption');
      const own = random.below(2);
      const victim = random.pick(victimsOf(coordinatorGroups(params)[own]![0]!, params));
      const intent = { ...random.pick(INTERRUPTED), thinkMs: 0 };
      return {
        disk: 'lossy',
        // A client's index selects its coordinator, so the other client is only a placeholder.
        clients: [0, 1].map((i) => repeatingClient(`c${i}`, intent, i === own ? 15 : 0)),
        faults: [drawInterruption(random, victim, { turn, downMs: DOWN_MS })],
      };
    },
    async run(t, cluster) {
      if (await awaitCrash(t)) await runWhileDown(t);
      await cluster.healAndFinish(t.now());
    },
  };
}

async function runWhileDown(t: Tester<ClusterParams, unknown>): Promise<void> {
  const { params, world } = t;
  const isUp = (node: string): boolean => world.machine(node).currentIncarnation !== undefined;
  const restartMs = world.now() + DOWN_MS;
  // Use the idle coordinator, unless a shrunk or edited plan has crashed that one.
  const idle = t.clients[0]?.intents.length === 0 ? 0 : 1;
  const other = isUp(coordinatorGroups(params)[idle]![0]!) ? idle : 1 - idle;
  const [from, to] = ['k0', 'k3', 'k4', 'k5'].filter((key) => isUp(workerOf(key, params)));
  const unrelated = { ...transfer(from!, to!), thinkMs: 0 };
  addClient(t, repeatingClient('unrelated', unrelated, UNRELATED), other);
  while (countReturned(t, 'unrelated') < UNRELATED && world.now() < restartMs - 200)
    await t.sleep(100);
  const done = countReturned(t, 'unrelated');
  t.expectInTime(shardingHint.checks[0]!, done === UNRELATED, () => ({
    message:
      `only ${done} of ${UNRELATED} transfers from ${from} to ${to} finished while a node was ` +
      'down, although they need neither that node nor the accounts of its transaction',
    kind: 'an operation is still pending',
  }));
  // Make the workers miss the outcome, if the interrupted transaction's coordinator decides now.
  const between = [coordinatorGroups(params)[1 - other]!, fleet('w', params.workers)] as const;
  t.inject({ id: 'lost outcome', kind: 'cut', between });
  for (const key of ['k1', 'k2']) {
    const deposit = { op: 'write', steps: [{ key, add: 10 }], thinkMs: 0 };
    addClient(t, repeatingClient(`rival ${key}`, deposit), other);
  }
  await t.sleep(restartMs - world.now());
}

const turns: CommitScenario = {
  name: '2pc/turns',
  description: 'one long transaction updates all accounts, and short ones must not starve it',
  defaults: { keys: 8 },
  // This scenario tests only progress. A starved run has too many concurrent operations to check.
  checks: [],
  plan: () => ({ clients: [], network: { latencyUs: [2000, 6000] } }),
  async run(t) {
    const keys = accounts(t.params.keys);
    let isOver = false;
    for (const [i, key] of keys.entries()) {
      t.addClient(`short ${key}`, async (env) => {
        const transact = recordedTransact(t, env, connect(env, t.params, i));
        for (;;) {
          await transact({ op: 'write', steps: [{ key, add: 1 }] });
          if (isOver) return;
        }
      });
    }
    await t.sleep(50);
    t.addClient('long', async (env) => {
      const steps = keys.map((key) => ({ key, add: 1 }));
      await recordedTransact(t, env, connect(env, t.params, 0))({ op: 'write', steps });
      isOver = true;
    });
    await t.expectDone(STARVATION_CHECK, TIMEOUTS.giveUpMs, t.clientsDone(), () => ({
      message:
        `a transaction on ${keys.length} accounts did not finish in ${TIMEOUTS.giveUpMs} ms, ` +
        'while other clients kept updating one account each',
      kind: 'the long transaction is still pending',
    }));
  },
};

/**
 * Compares two-phase locking with simple locking (§9.5.2), in which a transaction acquires all of
 * its locks before it uses any account. A first step that adds 0 acquires such a lock.
 */
const simpleLocking: CommitScenario = {
  name: '2pc/simple-locking',
  description: 'a slow transaction locks a busy account at its start, or only when it needs it',
  isGraded: false,
  once: true,
  plan: (_, params) => ({
    profile: 'steady',
    clients: [],
    faults: [{ id: 'far', kind: 'delay', atMs: 0, to: workerOf('k1', params), extraMs: [20, 20] }],
  }),
  async run(t, cluster) {
    const steps = [...Array.from({ length: 10 }, () => ({ key: 'k1' })), { key: 'k2', add: 1 }];
    const disciplines = { 'two-phase': steps, simple: [{ key: 'k2', add: 0 }, ...steps] };
    for (const [locking, slow] of Object.entries(disciplines)) {
      addClient(t, repeatingClient(`slow ${locking}`, { op: 'write', steps: slow, thinkMs: 0 }), 0);
      await t.sleep(5);
      const deposit = { op: 'write', steps: [{ key: 'k2', add: 1 }], thinkMs: 5 };
      addClient(t, repeatingClient(`fast ${locking}`, deposit, 20), 1);
      await t.sleep(190);
      t.row({ locking, 'deposits into k2 in 190 ms': String(countReturned(t, `fast ${locking}`)) });
      await t.clientsDone();
    }
    await cluster.audit();
  },
};

export const independenceScenarios: readonly CommitScenario[] = [
  lostWorker,
  interrupting('coordinator', (coordinator) => [coordinator]),
  interrupting('worker', (_, params) => [workerOf('k1', params), workerOf('k2', params)]),
  turns,
  simpleLocking,
];
