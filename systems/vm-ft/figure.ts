import { z } from 'zod';
import { defineScenario, type Figure, type Scenario } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { makeClient } from './client.ts';
import type { Entry } from './log.ts';
import { hostLayers } from './reference.ts';

const HOSTS = ['h0', 'h1'];
const REQUESTS = 20;

/** Measures log traffic and output delays by observing the messages that the primary sends. */
class LogMeter {
  /** The total size of all log entries. */
  bytes = 0;
  /** The delay of each reply to a client, measured from when its output log entry was sent. */
  readonly delaysMs: number[] = [];
  private lastOutputEntryMs = 0;

  /** Returns a wrapper of `env` that records each message that the host sends in this meter. */
  wrap(env: Env): Env {
    const send: Env['send'] = (to, type, message) => {
      const { entry } = message as { readonly entry?: Entry };
      if (entry !== undefined) this.bytes += JSON.stringify(message).length;
      if (entry?.kind === 'output') this.lastOutputEntryMs = env.now();
      if (type === 'reply') this.delaysMs.push(env.now() - this.lastOutputEntryMs);
      env.send(to, type, message);
    };
    return Object.assign(Object.create(env) as Env, { send });
  }
}

/** Measures logging costs while one client sends one request at a time, and nothing fails. */
export const logging: Scenario = defineScenario({
  name: 'vm-ft/logging',
  allow: ['idle-fault'],
  description: 'measures how long outputs wait, and how much data crosses the logging channel',
  params: z.object({
    hosts: z.int().min(2).max(2).default(2).describe('number of hosts'),
    extraMs: z
      .int()
      .min(0)
      .max(50)
      .default(0)
      .describe('extra one-way delay between the primary and the backup, in ms'),
    bytes: z
      .int()
      .min(1)
      .max(100_000)
      .default(1)
      .describe('length of the string that each request appends or reads'),
    sends: z
      .boolean()
      .default(false)
      .describe('if true, the client reads strings from the guest; if false, it appends strings'),
    timeoutMs: z
      .int()
      .min(1)
      .default(1000)
      .describe('time without a message after which a host suspects its peer, in ms'),
    buffer: z.int().min(1).default(1000).describe('maximum number of unacknowledged log entries'),
    replaySteps: z
      .int()
      .min(1)
      .default(8)
      .describe('number of instructions that the backup runs for every four that the primary runs'),
  }),
  layers: hostLayers,
  plan: (_, { extraMs }) => ({
    profile: 'steady',
    faults: [
      { id: 'far', kind: 'delay', atMs: 0, between: ['h0', 'h1'], extraMs: [extraMs, extraMs] },
    ],
  }),
  setup(t) {
    const meter = new LogMeter();
    const config = { ...t.params, hosts: HOSTS, report: () => {} };
    const start = (env: Env): void => {
      const { makeFtHost, rules } = t.layers(env);
      makeFtHost(meter.wrap(env), config, rules);
    };
    t.addNodes(HOSTS, start, { disk: 'shared' });
    return meter;
  },
  async run(t, meter) {
    const { bytes, sends } = t.params;
    const text = 'x'.repeat(bytes);
    let bytesBefore = 0;
    t.addClient('c', async (env) => {
      const client = makeClient(env, HOSTS);
      await client.append('k', text);
      bytesBefore = meter.bytes;
      for (let i = 0; i < REQUESTS; i++) {
        await (sends ? client.get('k') : client.append(`k${i}`, text));
      }
    });
    await t.clientsDone();
    const { delaysMs } = meter;
    t.count('ms', delaysMs.reduce((sum, ms) => sum + ms, 0) / delaysMs.length);
    t.count('log/data', (meter.bytes - bytesBefore) / (REQUESTS * bytes));
  },
});

export const figures: readonly Figure[] = [
  {
    name: 'output-rule',
    title: 'An output waits for one round trip to the backup',
    takeaway:
      'No output leaves before the backup has acknowledged it, so a distant backup delays every ' +
      'reply by a round trip.',
    source: 'one round trip, which follows from the Output Rule in §2.2 of Scales et al., 2010',
    kind: 'formula',
    brokenBy: 'VM1',
    scenario: logging.name,
    measure: 'ms',
    axes: { x: 'extra one-way delay (ms)', y: 'delay of an output (ms)' },
    vary: 'extraMs',
    runs: 1,
    curves: [
      {
        name: 'one round trip',
        set: {},
        tolerance: 0.05,
        // The expected delay is one round trip: twice the extra delay, plus 0.5 ms of latency each
        // way.
        points: [0, 1, 2, 5, 10].map((extraMs) => [extraMs, 2 * extraMs + 1]),
      },
    ],
  },
  {
    name: 'table-2',
    title: 'Data that the guest receives is logged, but data that it sends is not',
    takeaway:
      'The backup needs every byte that the guest receives, but can recompute what the guest ' +
      'sends, so only input fills the log.',
    source:
      'limits chosen from Table 2 of Scales et al., 2010, where logging takes 730 Mbit/s while ' +
      'the guest receives 604 Mbit/s, and 42 Mbit/s while it sends 855 Mbit/s',
    kind: 'bound',
    brokenBy: 'VM7',
    scenario: logging.name,
    measure: 'log/data',
    axes: { x: 'length of a string (bytes)', y: 'log bytes per data byte' },
    vary: 'bytes',
    runs: 1,
    curves: [
      { name: 'guest receives: ratio ≥ 1', set: {}, tolerance: [0, 0.5], points: [[10_000, 1]] },
      {
        name: 'guest sends: ratio ≤ 0.1',
        set: { sends: true },
        tolerance: [1, 0],
        points: [[10_000, 0.1]],
      },
    ],
  },
];
