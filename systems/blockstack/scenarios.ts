/** Blockstack's scenarios, in addition to the standard ones that `defineSystem` generates. */
import type { ClientPlan, Intent, SystemScenario } from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { CONSENSUS_BLOCKS } from './contract.ts';
import type { BlockstackObserver } from './observer.ts';
import type { BlockstackLayers } from './reference.ts';
import { LEVEL_LIES } from './relay.ts';
import type { BlockstackParams } from './workload.ts';

export type BlockstackScenario = SystemScenario<
  BlockstackParams,
  BlockstackLayers,
  BlockstackObserver
>;

const user = (id: string, ...intents: Intent[]): ClientPlan => ({ id, settings: {}, intents });

const finish: BlockstackScenario['run'] = (_, cluster) => cluster.healAndFinish();

/**
 * Ends a scenario in which users submit invalid operations and do not wait for the result. It first
 * waits until the name nodes have had time to process those operations.
 */
const finishAfterAttempts: BlockstackScenario['run'] = async (t, cluster) => {
  const height = (): number => cluster.observer.nodes.get('n0')!.height();
  await t.inTime(t.params.convergeMs, t.clientsDone());
  // Wait until the last transaction has expired or has ten confirmations.
  const [settled, untilMs] = [height() + CONSENSUS_BLOCKS + 10, t.now() + t.params.convergeMs];
  while (height() < settled && t.now() < untilMs) await t.sleep(t.params.blockMs);
  await cluster.healAndFinish(t.now());
};

/**
 * Returns a fault that partitions m0 from the other miners. Users and name nodes still reach every
 * miner.
 */
const splitMiners = (atMs: number, untilMs?: number): FaultAction => {
  return {
    id: `partition ${atMs}`,
    kind: 'partition',
    groups: [['m0'], ['m1', 'm2']],
    atMs,
    untilMs,
  };
};

/** A scenario in which each side of a partition confirms a different owner for the same name. */
const deepFork: BlockstackScenario = {
  name: 'blockstack/deep-fork',
  description: 'the miners are partitioned for more than ten blocks, so a name node must stop',
  plan: () => ({
    profile: 'steady',
    clients: [0, 1].map((i) =>
      user(`c${i}`, { op: 'register', name: 'shared.id', node: `n${i}`, via: `m${i}` }),
    ),
    faults: [splitMiners(0)],
  }),
  async run(t, { observer }) {
    const limitMs = 600 * t.params.blockMs;
    await t.expectDone(
      'registrations complete on both sides of a partition',
      limitMs,
      t.clientsDone(),
      () => {
        return `a registration is still pending after ${limitMs} ms`;
      },
    );
    t.heal();
    const untilMs = t.now() + limitMs;
    while (observer.stopped.size === 0 && t.now() < untilMs) await t.sleep(t.params.blockMs);
    t.expectInTime(
      'a name node reports when a confirmed block is replaced',
      observer.stopped.size > 0,
      () => {
        return (
          'the miners on one side of the partition have abandoned confirmed blocks, but no name ' +
          'node has reported that its blocks were replaced'
        );
      },
    );
    observer.expectAgreement(true);
  },
};

const lookups: BlockstackScenario = {
  name: 'blockstack/lookups',
  description:
    'a user looks up a name while its owner changes it, and one peer returns false zone files',
  part: 'lookup',
  atLeast: { 'zone files found': 2 },
  plan(stream) {
    const random = stream('lookups');
    const lookup = { op: 'lookup', name: 'c0.id', node: 'n1' };
    const own = { op: 'lookup' };
    const changes = ['register', 'update', 'update', random.pick(['revoke', 'transfer'])];
    const atMs = random.between(2000, 6000);
    return {
      clients: [
        user('c0', ...changes.flatMap((op) => [{ op }, own, own])),
        user(
          'c1',
          ...Array.from({ length: 25 }, () => ({ ...lookup, thinkMs: random.below(600) })),
        ),
      ],
      faults: [{ id: 'loss', kind: 'loss', to: 'c1', ppm: 500_000, atMs, untilMs: atMs + 1000 }],
    };
  },
  run: (_, cluster) => cluster.healAndFinish(7000),
};

export const scenarios: readonly BlockstackScenario[] = [
  { name: 'blockstack/chaos', atLeast: { 'under faults': 1 } },
  // Each operation takes many blocks, so a user performs only a few. The next two scenarios use
  // more users, so that enough operations are in progress when the faults occur.
  { name: 'blockstack/near-timeouts', defaults: { clients: 12, operations: 4 } },
  { name: 'blockstack/delay-then-cut', defaults: { clients: 12, operations: 4 } },
  { name: 'blockstack/outage', atLeast: { operations: 3, 'under faults': 1 } },
  {
    name: 'blockstack/quiet',
    description: 'a user registers a name through the relay, without any faults',
    plan: () => ({
      profile: 'steady',
      clients: [user('c0', { op: 'register', name: 'alice.id', via: 'x0' })],
    }),
    run: finish,
  },
  {
    name: 'blockstack/front-runner',
    description: "a dishonest relay copies a user's registration, and submits the copy first",
    plan: () => ({
      profile: 'steady',
      clients: [user('c0', { op: 'copy' }, { op: 'register', via: 'x0' })],
    }),
    run: finish,
  },
  {
    name: 'blockstack/outrun',
    description:
      'a dishonest relay holds a registration back, and preorders and registers the name itself',
    expect: 'violation',
    plan: () => ({
      profile: 'steady',
      clients: [user('c0', { op: 'outrun' }, { op: 'register', via: 'x0' })],
    }),
    run: finish,
  },
  lookups,
  {
    name: 'blockstack/held-update',
    description: "a dishonest relay delays a user's update, and submits it after a newer update",
    plan: () => ({
      clients: [user('c0', { op: 'register' }, { op: 'held-update' }, { op: 'update' })],
    }),
    run: finishAfterAttempts,
  },
  {
    name: 'blockstack/invalid-operations',
    description:
      'users submit a forged transfer, a registration of a taken name, and an update of a ' +
      'revoked name, none of which may take effect',
    plan: () => ({
      profile: 'steady',
      clients: [
        user('c0', { op: 'register' }, { op: 'forged-transfer' }),
        user('c1', { op: 'register' }, { op: 'transfer' }, { op: 'register-taken' }),
        user('c2', { op: 'register' }, { op: 'revoke' }, { op: 'update-revoked' }),
      ],
    }),
    run: finishAfterAttempts,
  },
  {
    name: 'blockstack/lying-node',
    description: 'a thin client verifies an old block through a node that returns forged data',
    atLeast: { 'detected lies': 3 },
    plan: () => ({
      clients: [
        user('c0', { op: 'register' }, ...LEVEL_LIES.map((lie) => ({ op: 'verify', lie }))),
      ],
    }),
    run: finish,
  },
  {
    name: 'blockstack/shallow-forks',
    description:
      'the miners are repeatedly partitioned for a few blocks, and the short forks must not ' +
      'affect the name records',
    atLeast: { 'abandoned blocks': 1 },
    plan: () => ({ faults: [0, 1, 2].map((i) => splitMiners(1000 * i, 1000 * i + 600)) }),
    run: (_, cluster) => cluster.healAndFinish(3000),
  },
  deepFork,
  {
    name: 'blockstack/two-owners',
    basedOn: deepFork.name,
    description: 'during a fork of more than ten blocks, a name has a different owner on each side',
    expect: 'violation',
    async run(t, cluster) {
      await deepFork.run!(t, cluster);
      cluster.observer.expectAgreement(false);
    },
  },
];
