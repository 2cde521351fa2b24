import { z } from 'zod';
import { type Figure, settableMs } from '../../framework/authoring/index.ts';
import { firstMember } from '../parts/group-client.ts';
import { reconfigure } from './reconfigure.ts';
import type { GroveScenario } from './scenarios.ts';
import { type GroveParams, groupOf, serversOf } from './workload.ts';

/** The interval at which the measurement polls the progress of the reconfiguration, in ms. */
const POLL_MS = 0.1;

/**
 * A scenario that measures how long a reconfiguration blocks writes: from the sealing of an old
 * replica until the new configuration has a primary.
 */
export const replacement: GroveScenario<GroveParams & { readonly left?: number }> = {
  name: 'grove/replacement',
  description: 'measures how long a reconfiguration blocks writes, while reads continue',
  once: true,
  layers: { asked: firstMember },
  params: {
    leaseMs: settableMs(50, 1000, 'length of a lease'),
    left: z
      .int()
      .min(80)
      .max(100)
      .default(100)
      .describe('percentage of the read lease that remains when the reconfiguration starts'),
  },
  defaults: { spares: 3, silenceMs: 1_000_000, clockMs: 0 },
  plan() {
    const intents = Array.from({ length: 1000 }, () => ({ op: 'get', key: 'k', thinkMs: 5 }));
    return { profile: 'steady', clients: [{ id: 'reader', settings: {}, intents }] };
  },
  async run(t, { observer }) {
    const { leaseMs, left = 100 } = t.params;
    // Replicas renew their leases every `leaseMs / 4`, so they have just done so at `2 * leaseMs`.
    // From there, wait until only `left` percent of the lease remains.
    await t.sleep(2 * leaseMs + (leaseMs * (100 - left)) / 100);
    const candidates = serversOf(t.params).toReversed();
    t.addClient(
      'admin',
      async (env) => void (await reconfigure(env, groupOf(t.params), candidates)),
    );
    while (observer.stopped < 1) await t.sleep(POLL_MS);
    const sealedMs = t.now();
    const readsBefore = t.history.lines.length;
    while (!observer.servers.has(2)) await t.sleep(POLL_MS);
    const blockedMs = t.now() - sealedMs;
    t.count('s without writes', blockedMs / 1000);
    const reads = t.history.lines.length - readsBefore;
    t.expect('reads continue during a reconfiguration', reads >= Math.floor(blockedMs / 20), () => {
      return `only ${reads} reads completed during the ${blockedMs} ms of the reconfiguration`;
    });
  },
};

const LEASES_MS = [250, 500, 1000, 2000];

export const change: Figure = {
  name: 'change',
  title: 'Time without writes during a reconfiguration, by length of the lease',
  takeaway:
    'A reconfiguration blocks writes until the last read lease has expired, so a longer lease ' +
    'means a longer outage.',
  source: 'the time until the last read lease expires; the paper has no such figure',
  kind: 'formula',
  brokenBy: 'GK3',
  scenario: replacement.name,
  measure: 's without writes',
  axes: { x: 'lease (ms)', y: 'time without writes (s)' },
  vary: 'leaseMs',
  runs: 1,
  curves: [100, 80].map((left) => ({
    name: `${left} % of the lease left`,
    set: { left },
    // The expected value is the remaining lease time. The tolerance allows for the few round trips
    // of 1 ms that a reconfiguration also needs.
    tolerance: [0.02, 0.05],
    points: LEASES_MS.map((ms) => [ms, (ms * left) / 100_000] as const),
  })),
};
