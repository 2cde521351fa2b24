/** Checks from outside that a replica serves reads without any other node. */
import {
  addTextClient,
  expectBoundedGrowth,
  type Hint,
  Traffic,
} from '../../framework/authoring/index.ts';
import type { GroveScenario } from './scenarios.ts';
import { makeClient, serversOf } from './workload.ts';

const READS_ARE_LOCAL = 'a replica serves a read without contacting another node';

/** The time during which messages are counted, in ms. The reads take about 300 ms. */
const WINDOW_MS = 1000;

/**
 * Counts the messages that the replicas send to each other and to the configuration service, and
 * the requests that a client has to repeat because a replica has ignored them.
 */
export const localReads: GroveScenario = {
  name: 'grove/local-reads',
  description: 'many reads must cause no messages beyond their replies',
  defaults: { administrators: 0 },
  plan() {
    const intents = [{ op: 'append', key: 'k0', thinkMs: WINDOW_MS }];
    return { profile: 'steady', clients: [{ id: 'c0', settings: {}, intents }] };
  },
  async run(t, cluster) {
    await cluster.healAndFinish(0);
    if (t.plan.faults.length > 0) return;
    const servers = serversOf(t.params);
    await expectBoundedGrowth(t, READS_ARE_LOCAL, {
      size: 'the number of reads',
      sizes: [10, 310],
      costs: {
        sent: {
          name: 'the number of messages between the servers in a second',
          kind: 'reads cause messages',
          maxSlope: 0.25,
        },
        repeated: {
          name: 'the number of reads that the client had to send again',
          kind: 'a replica ignores reads',
          maxSlope: 0.25,
        },
      },
      async measure(length) {
        const traffic = new Traffic(t, { from: servers, to: [...servers, 'config'] });
        const intents = Array.from({ length }, () => ({ op: 'get', key: 'k0', thinkMs: 0 }));
        const client = { id: `c${length}`, settings: {}, intents };
        const reads = new Traffic(t, { from: client.id, type: 'read' });
        addTextClient(t, client, (env) => makeClient(env, t.params, t.layers(env)));
        await t.sleep(WINDOW_MS);
        const sent = traffic.messages().length;
        await t.clientsDone();
        return { sent, repeated: reads.messages().length - length };
      },
    });
  },
};

export const localReadsHint: Hint = {
  checks: [READS_ARE_LOCAL],
  isEssential: true,
  guarantee: 'every replica serves reads from its own state, for as long as it holds a lease',
  source: 'the handout, "Leases"',
  tests: [],
  questions: [
    'Does every backup hold a lease, and reply to the reads that it receives?',
    'Does a backup pass reads to the primary, or does the primary replicate them like writes?',
    'Do you request a lease for every read, instead of keeping it until it may have expired?',
  ],
};
