/** VMware FT's own scenarios, which add to those that `defineSystem` generates for every system. */
import { z } from 'zod';
import {
  type ClientLoad,
  drawTextClients,
  expectClientsDone,
  expectPrompt,
  fleet,
  healToLan,
  lastingKinds,
  planChaos,
  roles,
  type SystemParams,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import type { AimedFaults, FaultAction } from '../../sim/index.ts';
import { lossyChannel } from './bugs.ts';
import { crashPoints, type HostEvent } from './contract.ts';
import { type HostObserver, stateInvariants } from './invariants.ts';
import type { HostLayers } from './reference.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

export type HostParams = SystemParams<
  Readonly<Record<'hosts' | 'timeoutMs' | 'buffer' | 'replaySteps', number>>,
  ClientLoad
>;

export type HostScenario = SystemScenario<HostParams, HostLayers, HostObserver, HostEvent>;

/**
 * A large number of keys, so that many requests are the first for their key. Only the first request
 * for a key generates a random value, which a diverged backup would get wrong.
 */
const MANY_KEYS = 40;

const atPair = { node: roles('primary', 'backup'), counts: [0, 1, 2, 4] };

/** The selectors of these faults never pick the only host that has the guest. */
export const aimedAtPair: readonly AimedFaults[] = [
  { ...atPair, name: 'crash', kinds: ['crash'], lastingMs: [1, 400] },
  { ...atPair, name: 'aside', kinds: ['pause', 'off', 'mute'], lastingMs: [50, 400] },
];

const chaos: SystemScenario<
  HostParams & { readonly load?: string },
  HostLayers,
  HostObserver,
  HostEvent
> = {
  name: 'vm-ft/chaos',
  description: 'hosts crash one at a time, pause, and are cut off from each other',
  params: {
    load: z
      .enum(['steady', 'faults'])
      .default('steady')
      .describe('when the clients of an experiment are busy: always, or in its rounds of faults'),
  },
  plan(stream, params) {
    const { faults = [], ...decisions } = planChaos(stream, params, {
      profiles: ['lan', 'madsim', 'vopr'],
      clients: drawTextClients(stream, params),
      servers: fleet('h', params.hosts),
      kinds: { ...lastingKinds, 'disk-error': 1 },
      aimed: aimedAtPair,
    });
    // `planChaos` can pair a disk error with a crash. Remove those crashes, because they could hit
    // the only host that has a copy of the guest.
    const isTolerated = ({ id }: FaultAction): boolean =>
      !id.startsWith('disk-error') || !id.endsWith('crash');
    return { ...decisions, faults: faults.filter(isTolerated) };
  },
  run: healToLan,
};

/**
 * Crashes the primary just before or after it releases an output. In half of the runs, the link to
 * the backup is cut shortly before, so that the Output Rule must hold back all further outputs.
 */
const takeover: HostScenario = {
  name: 'vm-ft/takeover',
  description: 'the primary crashes just before or after an output, and its backup takes over',
  defaults: { keys: MANY_KEYS },
  invariants: stateInvariants,
  plan(stream, params) {
    const random = stream('crash');
    const point = random.pick(crashPoints.slice(0, 2));
    const [atMs, nth, downMs] = [random.between(1, 300), random.between(1, 3), random.below(600)];
    const crash = { id: 'primary', kind: 'crash-point', node: 'h0', point, atMs, downMs } as const;
    const cut = { id: 'log', kind: 'cut', atMs, untilMs: atMs + 50, from: 'h0', to: 'h1' } as const;
    return {
      profile: random.pick(['lan', 'madsim']),
      clients: drawTextClients(stream, { ...params, thinkMs: 10 }),
      faults: random.chance(1, 2) ? [{ ...crash, nth }] : [cut, crash],
    };
  },
  async run(t) {
    const { timeoutMs, replaySteps } = t.params;
    await t.clientsDone();
    // Allow more time if the backup is slower than the primary (`replaySteps` below 4), because it
    // then has more of the log to replay before it can go live.
    const limitMs = timeoutMs + 600 * Math.max(1, 4 / replaySteps);
    expectPrompt(t, 'clients are served again in time', limitMs);
  },
};

/**
 * Crashes the backup just before or after its test-and-set. The primary must already have won the
 * test-and-set. If the backup won and then crashed, no host would be left to run the guest.
 */
const backupFails: HostScenario = {
  name: 'vm-ft/backup-fails',
  description: 'the backup is cut off from the primary, and crashes while it tries to go live',
  // Do not use this scenario to grade a user's implementation. Whether the primary reaches the disk
  // first depends on the implementation's timing.
  isGraded: false,
  atLeast: { crashes: 1 },
  plan(stream) {
    const point = stream('crash').pick(crashPoints.slice(2));
    return {
      faults: [
        { id: 'cut', kind: 'cut', atMs: 200, untilMs: 500, between: ['h0', 'h1'] },
        { id: 'backup', kind: 'crash-point', node: 'h1', point, atMs: 0, downMs: 300 },
      ],
    };
  },
  run: async (t) => expectClientsDone(t, await t.inTime(10_000, t.clientsDone())),
};

const shortLives: HostScenario = withOptionalFaults({
  name: 'vm-ft/short-lives',
  description:
    'two hosts keep restarting, and receive late messages from earlier primary-backup pairs',
  defaults: { hosts: 2, timeoutMs: 40 },
  atLeast: { crashes: 3 },
  plan: (stream) => ({
    faults: [
      { id: 'twice', kind: 'duplicate', atMs: 0, ppm: 300_000, laterMs: [1, 300] },
      ...Array.from({ length: 12 }, (_, i): FaultAction => {
        const random = stream(`crash${i}`);
        const atMs = 100 + 200 * i + random.below(100);
        const node = { select: random.pick(['backup', 'backup', 'primary']) };
        const untilMs = atMs + random.between(1, 50);
        return { id: `crash${i}`, kind: 'crash', node, atMs, untilMs };
      }),
    ],
  }),
  run: (_, cluster) => cluster.healAndFinish(),
});

const cutOff: HostScenario = {
  name: 'vm-ft/cut-off',
  isGraded: false, // `vm-ft/deposed-server` covers it.
  description: 'the primary and the backup are cut off from each other, but clients reach both',
  defaults: { buffer: 10 },
  plan: () => ({
    // Order simultaneous events randomly, so that either host can win the test-and-set when both
    // reach the disk at the same instant.
    ties: 'random',
    faults: [200, 700, 1200].map((atMs, i) => ({
      id: `cut${i}`,
      kind: 'cut',
      atMs,
      untilMs: atMs + 300,
      between: [{ select: 'primary' }, { select: 'backup' }],
    })),
  }),
  run: (_, cluster) => cluster.healAndFinish(),
};

/**
 * Holds the backup's acknowledgements until a pause has started. The primary then often resumes
 * with an acknowledgement that releases a disk write, before it notices that it has been replaced.
 */
const paused: HostScenario = withOptionalFaults({
  name: 'vm-ft/paused',
  description:
    'the primary pauses until its backup has gone live, and then attempts a stale disk write',
  plan: (stream, params) => ({
    clients: drawTextClients(stream, { ...params, thinkMs: 5 }),
    faults: [100, 500, 900, 1300].flatMap((fromMs, i): FaultAction[] => {
      const random = stream(`pause${i}`);
      const atMs = fromMs + random.below(50);
      const [node, backup] = [{ select: 'primary' }, { select: 'backup' }];
      const held = { atMs: atMs - random.between(20, 40), untilMs: atMs };
      return [
        { id: `pause${i}`, kind: 'pause', atMs, untilMs: atMs + 200, node },
        { id: `acks${i}`, kind: 'clog', ...held, from: backup, to: node },
      ];
    }),
  }),
  run: (_, cluster) => cluster.healAndFinish(),
});

const slowBackup: HostScenario = {
  name: 'vm-ft/slow-backup',
  description: 'the primary crashes after an output, while the backup has much left to replay',
  defaults: { keys: MANY_KEYS, replaySteps: 2 },
  plan(stream, params) {
    const atMs = stream('crash').between(50, 300);
    const point = 'primary:after-output';
    return {
      clients: drawTextClients(stream, { ...params, thinkMs: 10 }),
      faults: [{ id: 'crash', kind: 'crash-point', node: 'h0', point, atMs, downMs: 1000 }],
    };
  },
  run: (_, cluster) => cluster.healAndFinish(),
};

export const scenarios: readonly HostScenario[] = [
  chaos,
  {
    name: 'vm-ft/quiet',
    description: 'clients read and append without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  takeover,
  backupFails,
  shortLives,
  cutOff,
  paused,
  slowBackup,
  {
    name: 'vm-ft/lost-entry',
    description: 'the logging channel loses entries unnoticed, so the guests diverge',
    expect: 'violation',
    layers: lossyChannel,
    plan: () => ({
      faults: [{ id: 'loss', kind: 'loss', atMs: 0, from: 'h0', to: 'h1', ppm: 50_000 }],
    }),
  },
];
