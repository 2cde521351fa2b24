/** The Frangipani-specific scenarios. `defineSystem` adds the standard ones. */
import {
  chaosProbes,
  type ClientLoad,
  type ClientPlan,
  expectClientsDone,
  expectPrompt,
  seen,
  type SystemParams,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import { makeInvalidCalls } from './invalid-calls.ts';
import { type FrangipaniObserver, fsckIsClean } from './invariants.ts';
import { LOCKS } from './lock-service.ts';
import { makeClient, RETRY_MS } from './machine.ts';
import { type FrangipaniEvent, PETAL, Petal } from './petal.ts';
import type { FrangipaniLayers } from './reference.ts';

type FrangipaniParams = SystemParams<
  { readonly servers: number; readonly leaseMs: number; readonly logInMemory: boolean },
  ClientLoad
>;
export type FrangipaniScenario = SystemScenario<
  FrangipaniParams,
  FrangipaniLayers,
  FrangipaniObserver,
  FrangipaniEvent
>;

/** Petal as the paper implemented it, which accepts writes under expired leases (§6). */
class UnfencedPetal extends Petal {
  protected override rejects(): boolean {
    return false;
  }
}

/**
 * Returns a plan for a single client that makes the given calls in order, with pauses of 100 ms.
 * `server` is the index of the file server that receives the call.
 */
function script(...calls: (readonly [server: number, op: string, path: string])[]): ClientPlan[] {
  return [
    {
      id: 'c0',
      settings: {},
      intents: calls.map(([server, op, path]) => ({ server, op, path, thinkMs: 100 })),
    },
  ];
}

export const scenarios: readonly FrangipaniScenario[] = [
  {
    name: 'frangipani/chaos',
    atLeast: { 'under faults': 5, recoveries: 1 },
    probes: [
      ...chaosProbes,
      { name: 'a crash point was reached', within: oneRunIn(8), seen: seen.crashPoint },
    ],
  },
  {
    name: 'frangipani/quiet',
    description: 'clients use the file system without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'frangipani/contention',
    description: 'clients on all servers operate on the same few file names without pauses',
    defaults: { keys: 1, thinkMs: 0, operations: 40 },
  },
  {
    name: 'frangipani/server-dies',
    description:
      'a server crashes when only some of its logged changes are on disk, and another recovers it',
    atLeast: { recoveries: 1 },
    plan: () => ({
      profile: 'steady',
      clients: script(
        [0, 'mkdir', '/d'],
        [0, 'create', '/f0'],
        [1, 'unlink', '/f0'],
        [0, 'create', '/d/f1'],
        [1, 'list', '/d'],
        [2, 'list', '/'],
      ),
      faults: [{ id: 'crash', kind: 'crash', node: 's0', atMs: 420, untilMs: 1800 }],
    }),
    async run(t, cluster) {
      await t.clientsDone();
      expectPrompt(t, "a dead server's locks are freed", 2 * t.params.leaseMs + 200);
      await cluster.healAndFinish();
    },
  },
  {
    name: 'frangipani/slow-recovery',
    description: 'the shared disk is slow while a server replays the log of a crashed server',
    atLeast: { recoveries: 1 },
    plan: () => ({
      profile: 'steady',
      clients: script([0, 'mkdir', '/d'], [0, 'create', '/d/f0'], [1, 'list', '/d']),
      faults: [
        { id: 'crash', kind: 'crash', node: 's0', atMs: 170, untilMs: 1800 },
        { id: 'slow', kind: 'delay', to: PETAL, types: ['write'], extraMs: [40, 40], atMs: 170 },
      ],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'frangipani/invalid-calls',
    description: 'a client makes calls with invalid paths, which must fail and change nothing',
    atLeast: { 'invalid calls': 26 },
    checks: [fsckIsClean],
    plan: () => ({ profile: 'steady', clients: [] }),
    async run(t) {
      const { leaseMs, servers, convergeMs } = t.params;
      t.addClient('c0', (env) => {
        const client = makeClient(env, { leaseMs, retryMs: RETRY_MS });
        return makeInvalidCalls(t, (call, i) =>
          t.record(env, call, () => client(`s${i % servers}`, call)),
        );
      });
      expectClientsDone(t, await t.inTime(convergeMs, t.clientsDone()));
    },
  },
  {
    name: 'frangipani/late-write',
    description: "a server's write reaches Petal long after its lease has expired, and is rejected",
    atLeast: { recoveries: 1 },
    plan: () => ({
      profile: 'steady',
      clients: script([0, 'create', '/f0'], [1, 'create', '/f1']),
      faults: [
        {
          id: 'late',
          kind: 'delay',
          from: 's0',
          to: PETAL,
          extraMs: [4000, 4000],
          atMs: 120,
          untilMs: 1000,
        },
        { id: 'cut', kind: 'cut', from: 's0', to: LOCKS, atMs: 120, untilMs: 3000 },
      ],
    }),
    run: (_, cluster) => cluster.healAndFinish(6000),
  },
  {
    name: 'frangipani/unfenced',
    basedOn: 'frangipani/late-write',
    description:
      'Petal does not check leases, so a write under an expired lease corrupts the tree (§6)',
    expect: 'violation',
    layers: { makePetal: (env, config) => new UnfencedPetal(env, config) },
  },
];
