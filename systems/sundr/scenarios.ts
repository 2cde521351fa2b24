/**
 * SUNDR's own scenarios, in most of which the server lies. The server is honest in the scenarios
 * that `defineSystem` generates for every system.
 */
import {
  drawClients,
  type Intent,
  type SystemScenario,
  textsAreLinearizable,
} from '../../harness/index.ts';
import type { SundrObserver } from './invariants.ts';
import { LIES } from './lying-server.ts';
import type { SundrLayers } from './reference.ts';
import type { SundrEvent } from './server.ts';
import { drawFileOperation, fileWorkload, makeApplication, type SundrParams } from './workload.ts';

export type SundrScenario<P = SundrParams> = SystemScenario<
  P,
  SundrLayers,
  SundrObserver,
  SundrEvent
>;

/**
 * Converts script steps such as `fetch u1` (user u1 performs a fetch) to client operations that run
 * 100 ms apart. Every fetch reads the file of u0.
 */
function intentsOf(script: readonly string[]): Intent[] {
  return script.map((step) => {
    const [op, user] = step.split(' ');
    return { op: op!, user: user!, thinkMs: 100 };
  });
}

/**
 * Defines a scenario in which all three users first modify their files, and then follow a script.
 * @param script the steps; see {@link intentsOf}
 * @param alarms the users who must detect a lie
 * @param afterRestart further steps, before which the users in `alarms` crash and restart
 */
function scripted(
  name: string,
  description: string,
  script: readonly string[],
  alarms: readonly string[],
  afterRestart: readonly string[] = [],
): SundrScenario {
  const intents = intentsOf(['modify u0', 'modify u1', 'modify u2', ...script]);
  return {
    name: `sundr/${name}`,
    description,
    atLeast: {
      ...(script.includes('fork u1') && { forks: 1 }),
      ...(alarms.length > 0 && { 'detected lies': alarms.length }),
    },
    plan: () => ({ profile: 'steady', clients: [{ id: 'c0', settings: {}, intents }] }),
    async run(t, { observer }) {
      await t.clientsDone();
      if (afterRestart.length > 0) {
        for (const user of alarms) t.world.crash(user);
        for (const user of alarms) t.world.restart(user);
        const client = { id: 'c1', settings: {}, intents: intentsOf(afterRestart) };
        fileWorkload.addClient(t, client, makeApplication);
        await t.clientsDone();
      }
      const missing = alarms.filter((user) => !observer.alarms.has(user));
      t.expect('the lie is detected', missing.length === 0, () => {
        return `${missing.join(' and ')} did not detect the server's lie`;
      });
    },
  };
}

const FORK = ['fork u1', 'modify u0', 'fetch u1'];

const swallowScript = scripted(
  'swallow',
  'the server shows u1 a commit of u0 that it rejected, and later the next commit of u0 too',
  ['swallow u0', 'modify u0', 'modify u0', 'fetch u1', 'reveal u1', 'fetch u1'],
  ['u1'],
);

/**
 * The scenario `sundr/swallow`. It runs `swallowScript`, and restarts u0 as soon as the server has
 * received the commit that it will reject. The restart makes u0 move on to a different
 * modification. Without it, u0 would sign an identical version structure again, which is harmless.
 */
const swallow: SundrScenario = {
  ...swallowScript,
  async run(t, cluster) {
    const { observer } = cluster;
    const untilMs = t.world.now() + t.params.convergeMs;
    const waitUntil = async (isReached: () => boolean): Promise<void> => {
      while (!isReached() && t.world.now() < untilMs) await t.sleep(1);
    };
    await waitUntil(() => observer.hasLied);
    const first = observer.attempts.length;
    await waitUntil(() => observer.attempts.slice(first).some(({ isSigned }) => isSigned));
    t.world.crash('u0');
    t.world.restart('u0');
    await swallowScript.run!(t, cluster);
  },
};

export const scenarios: readonly SundrScenario[] = [
  {
    name: 'sundr/quiet',
    description: 'users fetch and modify files without any faults or lies',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'sundr/lies',
    description: 'the server lies at random, for example by forking users or rolling them back',
    isChaos: true,
    defaults: { users: 4, clients: 2, operations: 15 },
    atLeast: { 'detected lies': 1, forks: 1, operations: 8 },
    plan: (stream, { clients, operations, users, thinkMs }) => ({
      profile: stream('network').pick(['lan', 'madsim']),
      clients: drawClients(stream, clients, (random) =>
        Array.from({ length: operations }, () => {
          const intent = drawFileOperation(random, users, thinkMs);
          return random.chance(1, 5)
            ? { ...intent, op: random.pick([...LIES, 'fork', 'reveal']) }
            : intent;
        }),
      ),
    }),
  },
  scripted('fork', 'the server hides a modification from u1, which u1 cannot detect', FORK, []),
  scripted(
    'rejoin',
    'the server shows u1 a modification that it hid before',
    [...FORK, 'reveal u1', 'fetch u1'],
    ['u1'],
  ),
  scripted(
    'mix',
    'the server shows u2 version structures from both sides of a fork',
    [...FORK, 'reveal u2', 'fetch u2'],
    ['u2'],
  ),
  scripted(
    'rollback',
    "the server discards u1's last modification",
    ['modify u1', 'rollback u1', 'fetch u1'],
    ['u1'],
  ),
  scripted(
    'rollback-after-restart',
    "u1 restarts, and the server then discards u1's last modification",
    ['modify u1'],
    ['u1'],
    ['rollback u1', 'fetch u1'],
  ),
  scripted(
    'outdate',
    "the server shows u2 an old version of u0, although u1's signed vector includes a newer one",
    ['modify u0', 'fetch u1', 'outdate u0', 'fetch u2'],
    ['u2'],
  ),
  scripted(
    'forge',
    "the server alters the root hash (i-handle) in u0's signed version structure",
    ['forge u1', 'fetch u1'],
    ['u1'],
  ),
  scripted('alter', 'the server changes the content of a file', ['alter u1', 'fetch u1'], ['u1']),
  swallow,
  {
    name: 'sundr/not-linearizable',
    basedOn: 'sundr/fork',
    description:
      'the server forks its users, which violates linearizability even with correct clients',
    expect: 'violation',
    checks: [textsAreLinearizable],
  },
];
