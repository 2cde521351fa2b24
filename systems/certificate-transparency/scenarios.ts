/** The scenarios that are specific to Certificate Transparency. In most of them, the log lies. */
import {
  type ClientPlan,
  drawClients,
  type DrawStream,
  type Intent,
  type SystemScenario,
  Traffic,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import {
  type CtEvent,
  type CtObserver,
  expectForgeriesExposed,
  waitForAuditors,
} from './invariants.ts';
import { LIES } from './lying-log.ts';
import type { CtLayers } from './reference.ts';
import { type CtParams, makeCaller, visitWorkload } from './workload.ts';

export type CtScenario<P = CtParams> = SystemScenario<P, CtLayers, CtObserver, CtEvent>;

const STEP_MS = 200;

/**
 * Defines a scenario in which a client first logs three genuine certificates, and then runs a
 * script. The log's lies are aimed at the browser b0.
 * @param script the names of the client's operations and the log's lies, which run 200 ms apart.
 *   The entry `wait` pauses until the merge delay has passed.
 */
export function scripted(
  name: string,
  description: string,
  script: readonly string[],
  faults: readonly FaultAction[] = [],
): CtScenario {
  const intents: Intent[] = [0, 0, STEP_MS].map((thinkMs) => ({
    op: 'issue',
    browser: 'b1',
    thinkMs,
  }));
  for (const op of script) {
    if (op === 'wait') intents.push({ ...intents.pop()!, thinkMs: 5 * STEP_MS });
    else intents.push({ op, browser: op === 'issue' ? 'b1' : 'b0', thinkMs: STEP_MS });
  }
  return {
    name: `ct/${name}`,
    description,
    defaults: { browsers: 2 },
    atLeast: { 'detected lies': 1 },
    plan: () => ({ profile: 'steady', clients: [{ id: 'c0', settings: {}, intents }], faults }),
    async run(t, cluster) {
      await t.clientsDone();
      await cluster.healAndFinish(t.now());
    },
  };
}

/** Cuts the monitor and b1 off from the log and b0, so that only b0 sees the forged certificate. */
const OTHERS_AWAY: FaultAction = {
  id: 'away',
  kind: 'cut',
  atMs: 195,
  between: [
    ['monitor', 'b1'],
    ['log', 'b0'],
  ],
};

const split = scripted('split', 'the log shows one browser a tree that no other auditor sees', [
  'split',
  'forge',
  'issue',
  'issue',
]);

const restart: CtScenario = {
  name: 'ct/restart',
  description:
    'a browser restarts just after accepting a certificate that the log never adds to its tree',
  defaults: { browsers: 2 },
  atLeast: { 'detected lies': 1 },
  plan: () => ({
    profile: 'steady',
    clients: [
      { id: 'c0', settings: {}, intents: [{ op: 'issue' }, { op: 'omit' }, { op: 'forge' }] },
    ],
  }),
  async run(t, cluster) {
    await t.clientsDone();
    t.restart('b0');
    await cluster.healAndFinish(t.now());
  },
};

/** Draws clients that present genuine and forged certificates. The first also starts one lie. */
function drawAttack(stream: DrawStream, params: CtParams): ClientPlan[] {
  const { clients, operations, browsers, thinkMs } = params;
  const random = stream('lie');
  const lie = { op: random.pick(LIES), browser: 'b0', thinkMs: 0 };
  const [first, ...others] = drawClients(stream, clients, (own) =>
    Array.from({ length: operations }, () => {
      const browser = `b${own.below(browsers)}`;
      return {
        op: own.pick(['issue', 'issue', 'forge']),
        browser,
        thinkMs: own.between(0, thinkMs),
      };
    }),
  );
  const intents = first!.intents.toSpliced(random.below(operations), 0, lie);
  return [{ ...first!, intents }, ...others];
}

/** The lies that remove a forged certificate after a browser has seen it in the tree. */
const REWRITES: readonly string[] = ['replace', 'stall', 'truncate'];

/**
 * Returns a function that draws an attack of which only b0 can know, because the other auditors are
 * cut off. Consecutive seeds go through `lies`. The sizes of the trees are random, so that proofs
 * of every shape occur, and in half of the runs b0 restarts.
 */
export function drawLoneWitness(lies: readonly string[]): NonNullable<CtScenario['plan']> {
  return (stream, { mergeMs, gossipMs }, turn = 0) => {
    const random = stream('attack');
    const lie = lies[turn % lies.length]!;
    const waitMs = mergeMs + 6 * gossipMs;
    const step = (op: string, thinkMs = 0): Intent => ({ op, browser: 'b0', thinkMs });
    const issues = (max: number): Intent[] =>
      Array.from({ length: random.between(0, max) }, () => ({ op: 'issue', browser: 'b1' }));
    const attack = REWRITES.includes(lie)
      ? [step('forge'), ...issues(3), step('issue', waitMs), step(lie)]
      : [step(lie), ...issues(3), step('forge', waitMs)];
    const intents = [...issues(8), ...attack, ...issues(4)];
    // Leave b0 alone for a while after the last step.
    intents.push({ ...intents.pop()!, thinkMs: waitMs });
    const atMs = random.between(1, 2 * waitMs);
    const restart: FaultAction = {
      id: 'restart',
      kind: 'crash',
      node: 'b0',
      atMs,
      untilMs: atMs + 5,
    };
    return {
      profile: 'steady',
      clients: [{ id: 'c0', settings: {}, intents }],
      faults: [{ ...OTHERS_AWAY, atMs: 0 }, ...(random.chance(1, 2) ? [restart] : [])],
    };
  };
}

/** The name of the check that auditors request Merkle proofs. */
export const PROOFS_CHECK = 'auditors ask the log for proofs';

const audits: CtScenario = {
  name: 'ct/audits',
  description: 'browsers accept certificates from a growing log, and must then ask for proofs',
  plan: () => ({ profile: 'steady' }),
  async run(t) {
    const requests = new Traffic(t, { type: ['getInclusion', 'getConsistency'] });
    const hasAsked = (): boolean => requests.messages().length > 0;
    await t.clientsDone();
    const waitedMs = await waitForAuditors(t, hasAsked);
    t.expect(PROOFS_CHECK, hasAsked(), () => {
      return `no auditor has asked for an inclusion or a consistency proof in ${waitedMs} ms`;
    });
  },
};

export const scenarios: readonly CtScenario[] = [
  {
    name: 'ct/quiet',
    description: 'websites present certificates, without any faults or lies',
    plan: () => ({
      profile: 'steady',
      clients: [{ id: 'c0', settings: {}, intents: [{ op: 'issue' }, { op: 'issue' }] }],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'ct/lies',
    description:
      'the log uses one randomly chosen attack, while messages are lost and a browser restarts',
    isChaos: true,
    atLeast: { 'forgeries accepted': 1 },
    plan(stream, params) {
      const { browsers } = params;
      const clients = drawAttack(stream, params);
      const random = stream('restart');
      const atMs = random.between(100, 1000);
      return {
        clients,
        faults: [
          { id: 'loss', kind: 'loss', atMs: 0, ppm: 100_000 },
          {
            id: 'restart',
            kind: 'crash',
            node: `b${random.below(browsers)}`,
            atMs,
            untilMs: atMs + 50,
          },
        ],
      };
    },
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'ct/derived-lies',
    description: 'the log uses one attack, and also alters, rearranges and replays its replies',
    clientSide: { workload: { ...visitWorkload, drawClients: drawAttack }, client: makeCaller },
  },
  {
    name: 'ct/lone-witness',
    description: 'the log deceives a browser while the other auditors are cut off',
    defaults: { browsers: 2 },
    atLeast: { 'forgeries accepted': 1 },
    plan: drawLoneWitness(LIES),
    async run(t, cluster) {
      await t.clientsDone();
      await cluster.healAndFinish(t.now());
    },
  },
  audits,
  scripted(
    'provoke',
    'the log gives a browser an invalid proof that convinces no peer, then omits a certificate',
    ['provoke', 'issue', 'wait', 'omit', 'forge'],
  ),
  split,
  scripted('twin', 'the log shows one browser a different tree of the same size', [
    'twin',
    'forge',
  ]),
  restart,
  scripted('omit', 'the log breaks its promise to include a certificate', ['omit', 'forge']),
  scripted(
    'forge-proof',
    'the log omits a certificate, and returns the inclusion proof of another one',
    ['forge-proof', 'forge'],
  ),
  scripted(
    'disguise',
    'the log sends the monitor entries that differ from those in its signed tree',
    ['disguise', 'forge'],
  ),
  scripted(
    'replace',
    'the log overwrites a certificate after a browser has verified its inclusion',
    // Three forged certificates bring the tree to six entries. The size must not be a power of two,
    // because the consistency proof would then not contain the old root, and bug CT2 would go
    // unnoticed.
    ['forge', 'forge', 'forge', 'wait', 'replace'],
    [OTHERS_AWAY],
  ),
  scripted(
    'stall',
    'the log overwrites a certificate, and the first requests for a consistency proof fail',
    ['forge', 'forge', 'forge', 'wait', 'stall'],
    [OTHERS_AWAY],
  ),
  scripted(
    'truncate',
    'the log truncates its tree to remove a certificate after a browser has verified its inclusion',
    ['forge', 'wait', 'truncate'],
    [OTHERS_AWAY],
  ),
  {
    name: 'ct/slow-disk',
    description:
      "the log's disk is slow, and the log crashes before recent certificates are flushed",
    atLeast: { crashes: 2 },
    plan: (stream) => ({
      disk: 'lossy',
      faults: [
        { id: 'slow', kind: 'disk-slow', node: 'log', atMs: 0, extraMs: [50, 150] },
        ...[0, 1, 2].map((i): FaultAction => {
          const atMs = 300 * (i + 1) + stream('crashes').below(100);
          return { id: `crash${i}`, kind: 'crash', node: 'log', atMs, untilMs: atMs + 10 };
        }),
      ],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    ...split,
    name: 'ct/no-gossip',
    description:
      'the log shows a separate tree to a browser that cannot gossip, so the lie goes undetected',
    expect: 'violation',
    atLeast: {},
    async run(t, cluster) {
      t.inject({ id: 'isolated', kind: 'cut', between: ['b0', ['b1', 'monitor']] });
      await t.clientsDone();
      await expectForgeriesExposed(t, cluster.observer);
    },
  },
];
