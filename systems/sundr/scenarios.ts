/**
 * SUNDR's own scenarios, in most of which the server lies. The server is honest in the scenarios
 * that `defineSystem` generates for every system.
 */
import {
  drawClients,
  type Intent,
  nthMessage,
  type SystemScenario,
  textsAreLinearizable,
} from '../../framework/authoring/index.ts';
import type { SundrObserver } from './observer.ts';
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
        t.restart(alarms);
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

/**
 * Runs a script that starts with `swallow u0`, and restarts u0 as soon as the server has received
 * the commit that it will reject. The restart makes u0 move on to a different operation. Without
 * it, u0 could sign an identical version structure again, which is harmless.
 */
const restartingAfterSwallow = (script: SundrScenario): SundrScenario => ({
  ...script,
  async run(t, cluster) {
    const { observer } = cluster;
    const untilMs = t.now() + t.params.convergeMs;
    const waitUntil = async (isReached: () => boolean): Promise<void> => {
      while (!isReached() && t.now() < untilMs) await t.sleep(1);
    };
    await waitUntil(() => observer.hasLied);
    const first = observer.attempts.length;
    await waitUntil(() =>
      observer.attempts.slice(first).some(({ signed }) => signed !== undefined),
    );
    t.restart('u0');
    await script.run!(t, cluster);
  },
});

/** The steps with which the server can exploit an interrupted operation of u0. */
const FOLLOW_UPS = [
  ['rollback u0', 'fetch u0'],
  ['fetch u1', 'rollback u0', 'modify u0'],
  ['fetch u1', 'reveal u0', 'fetch u0'],
  ['modify u0', 'fetch u1', 'reveal u1', 'fetch u1'],
  ['fetch u0', 'reveal u2', 'fetch u2'],
  ['outdate u0', 'fetch u2'],
  ['recombine u1', 'fetch u1'],
  ['swallow u0', 'modify u0'],
];

/** The number of requests and replies between a client and the server in one modification. */
const MESSAGES_PER_OPERATION = 8;

const interrupted: SundrScenario = {
  name: 'sundr/interrupted',
  description:
    'u0 crashes after a random message of an operation, and the server then lies about ' +
    'whether the operation took effect',
  isChaos: true,
  atLeast: { operations: 4 },
  plan(stream) {
    const random = stream('script');
    const script = [
      ...['u0', 'u1', 'u2'].map((user) => `modify ${user}`),
      random.pick(['swallow u0', 'swallow u0', 'fetch u2']),
      random.pick(['modify u0', 'modify u0', 'fetch u0']),
      ...random.shuffle(FOLLOW_UPS).slice(0, 4).flat(),
    ];
    return { profile: 'steady', clients: [{ id: 'c0', settings: {}, intents: intentsOf(script) }] };
  },
  async run(t, cluster) {
    // The fifth step of the script is the first one that starts after 400 ms.
    await t.sleep(400);
    const pair = ['u0', 'server'];
    const nth = t.world.streams.stream('crash').between(1, MESSAGES_PER_OPERATION);
    await t.inTime(t.params.lockMs, nthMessage(t, { from: pair, to: pair }, nth));
    t.restart('u0');
    await cluster.audit();
  },
};

/** The name of the check that users continue once the time stamp box writes again. */
export const RESUME_CHECK = 'users finish while the time stamp box is visible';

const boxFork: SundrScenario = {
  name: 'sundr/box-fork',
  description: 'the server forks u1 from a time stamp box, so u1 must stop completing operations',
  part: 'time-stamp-box',
  defaults: { boxMs: 300 },
  atLeast: { forks: 1 },
  plan(stream) {
    const random = stream('script');
    const steps = (user: string, count: number): string[] =>
      Array.from({ length: count }, () => `${random.pick(['fetch', 'modify'])} ${user}`);
    const victim = [...steps('u1', random.between(1, 6)), 'fork u1', ...steps('u1', 12)];
    return {
      profile: 'steady',
      clients: [victim, steps('u2', 20)].map((script, i) => {
        return { id: `c${i}`, settings: {}, intents: intentsOf(script) };
      }),
    };
  },
  // The victim's application waits forever, so the run cannot wait for the clients.
  run: (t) => t.sleep(2500),
};

const boxPause: SundrScenario = {
  name: 'sundr/box-pause',
  description: 'the time stamp box pauses, so users must wait for it without accusing the server',
  part: 'time-stamp-box',
  defaults: { boxMs: 300, operations: 20 },
  plan(stream) {
    const atMs = stream('faults').between(100, 700);
    return { faults: [{ id: 'pause', kind: 'pause', node: 'box', atMs, untilMs: atMs + 1200 }] };
  },
  run: (t, cluster) =>
    t.expectDone(RESUME_CHECK, t.params.convergeMs, cluster.audit(), () => {
      return 'an operation is still pending, although the time stamp box is writing again';
    }),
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
    plan: (stream, params) => ({
      profile: stream('network').pick(['lan', 'madsim']),
      clients: drawClients(stream, params.clients, (random) =>
        Array.from({ length: params.operations }, () => {
          const intent = drawFileOperation(random, params, params.thinkMs);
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
  // A client that remembers its own structure need not accuse the server, so no alarm is required.
  scripted(
    'forge-own',
    'the server alters the i-handle in the structure that it returns to its signer',
    ['forge-own u0', 'fetch u0'],
    [],
  ),
  scripted('alter', 'the server changes the content of a file', ['alter u1', 'fetch u1'], ['u1']),
  restartingAfterSwallow(
    scripted(
      'swallow',
      'the server shows u1 a commit of u0 that it rejected, and later the next commit of u0 too',
      ['swallow u0', 'modify u0', 'modify u0', 'fetch u1', 'reveal u1', 'fetch u1'],
      ['u1'],
    ),
  ),
  // No alarm is required, because u0 may also continue from its rejected structure.
  restartingAfterSwallow(
    scripted(
      'swallow-seen',
      'the server shows u0 that u1 has seen a commit of u0, and still leaves that commit out',
      ['swallow u0', 'modify u0', 'fetch u1', 'reveal u0', 'fetch u0'],
      [],
    ),
  ),
  // No alarm is required, because a client may also use just one of the two structures.
  scripted(
    'repeat',
    "the server's list for u1 has both an old and the latest version structure of u0",
    ['modify u0', 'repeat u1', 'fetch u1', 'modify u0', 'repeat u1', 'fetch u1'],
    [],
  ),
  interrupted,
  boxFork,
  boxPause,
  {
    name: 'sundr/not-linearizable',
    basedOn: 'sundr/fork',
    description:
      'the server forks its users, which violates linearizability even with correct clients',
    expect: 'violation',
    checks: [textsAreLinearizable],
  },
];
