import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  runsReference,
  type Scenario,
  settableMs,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { PbftObserver, replicasOf } from './cluster.ts';
import { pbftLayers } from './reference.ts';

/** The one-way message delay in this file's scenario, in ms. */
const DELAY_MS = 0.5;

/**
 * A scenario that measures the cost of one request, as in the paper's Figure 1. The parameter
 * `silent` makes the primaries of the first views unresponsive, which forces view changes.
 */
export const oneRequest: Scenario = defineScenario({
  name: 'pbft/one-request',
  description: 'counts the messages and the time that one request takes',
  params: z.object({
    f: z
      .int()
      .min(1)
      .max(5)
      .default(1)
      .describe('number of faulty replicas to tolerate; there are 3f + 1 replicas'),
    silent: z
      .int()
      .min(0)
      .max(5)
      .default(0)
      .describe('number of consecutive views whose primary sends no messages'),
    checkpointEvery: z
      .int()
      .min(2)
      .default(100)
      .describe('number of requests between two checkpoints'),
    timeoutMs: settableMs(
      1,
      1000,
      'how long a replica waits for a request to execute before it starts a view change',
    ),
    repeatMs: settableMs(1, 5, 'how long a stuck replica waits before asking for retransmissions'),
  }),
  layers: pbftLayers,
  plan: (_stream, { f, silent }) => ({
    profile: 'steady',
    clients: replicasOf(f)
      .slice(0, silent)
      .map((id) => ({ id, settings: {}, intents: [{ op: 'silent' }] })),
  }),
  setup(t) {
    const cluster = new PbftObserver(t);
    const start = (env: Env): void => cluster.startReplica(env, t.layers(env), () => {});
    t.addNodes(cluster.group.replicas, start, { isSynchronous: runsReference(t, pbftLayers) });
    return cluster;
  },
  async run(t, cluster) {
    const { f, silent, repeatMs } = t.params;
    if (silent > f)
      return t.refuse(
        `silent is ${silent}, but PBFT tolerates only f = ${f} faulty replicas; lower silent or ` +
          'raise f',
      );
    const { world } = t;
    let tookMs = 0;
    t.addClient('c', async (env) => {
      await cluster.connect(env, t.layers(env)).append('k', 'x');
      tookMs = world.now();
    });
    await t.clientsDone();
    t.count('message delays', Math.round(tookMs / DELAY_MS));
    // Subtract the client's retry timeout (2 * repeatMs). The backups start their view-change
    // timers only when the client times out and resends its request to all replicas.
    if (silent > 0) t.count('ms', Math.round(tookMs - 2 * repeatMs));
    await t.sleep(10);
    const sent = ['request', 'pre-prepare', 'prepare', 'commit', 'reply'];
    for (const type of sent) t.count('messages', world.network.counters.byType.get(type) ?? 0);
  },
});

const figure = (own: Omit<Figure, 'scenario' | 'runs'>): Figure => ({
  ...own,
  kind: 'formula',
  scenario: oneRequest.name,
  runs: 1,
});

export const figures: readonly Figure[] = [
  figure({
    name: 'messages',
    brokenBy: 'PB9',
    title: 'Messages per request',
    takeaway:
      'Every replica talks to every other one, so the cost of a request grows with the square ' +
      'of the number of faults that are tolerated.',
    source: 'counted from Figure 1 of Castro and Liskov, OSDI 1999',
    measure: 'messages',
    axes: { x: 'faulty replicas tolerated, f', y: 'messages' },
    vary: 'f',
    curves: [
      {
        name: '1 + (n-1) + (n-1)² + n(n-1) + n, n = 3f + 1',
        set: {},
        tolerance: 0,
        points: [1, 2, 3].map((f) => {
          const n = 3 * f + 1;
          return [f, 1 + (n - 1) + (n - 1) ** 2 + n * (n - 1) + n];
        }),
      },
    ],
  }),
  figure({
    name: 'delays',
    brokenBy: 'PB3',
    title: 'Message delays until the client has its result',
    takeaway:
      'Tolerating more faulty replicas costs messages, but a request always takes five message ' +
      'delays.',
    source: 'Castro and Liskov, OSDI 1999, §5.1',
    measure: 'message delays',
    axes: { x: 'faulty replicas tolerated, f', y: 'message delays' },
    vary: 'f',
    curves: [{ name: 'five', set: {}, tolerance: 0, points: [1, 2, 3].map((f) => [f, 5]) }],
  }),
  figure({
    name: 'silent-primaries',
    brokenBy: 'PB10',
    title: 'Time until a working primary replies',
    takeaway:
      'Each further faulty primary in a row doubles the outage, because the timeout of a view ' +
      'change doubles.',
    source:
      'follows from §4.5.2 of Castro and Liskov, OSDI 1999: each timeout is twice the previous one',
    measure: 'ms',
    axes: { x: 'silent primaries in a row', y: 'time until a reply (ms)' },
    vary: 'silent',
    curves: [
      {
        name: 'T 2^(k-1), T = 1 s',
        set: { f: 4 },
        tolerance: [0, 0.02],
        points: [1, 2, 3, 4].map((k) => [k, 1000 * 2 ** (k - 1)]),
      },
    ],
  }),
];
