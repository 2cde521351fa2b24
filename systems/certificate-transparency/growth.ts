/** Checks the purpose of Merkle proofs: a browser's traffic does not grow with the log. */
import { expectBoundedGrowth, Traffic } from '../../framework/authoring/index.ts';
import type { Sct } from './contract.ts';
import { waitForAuditors } from './invariants.ts';
import type { CtScenario } from './scenarios.ts';
import { makeCaller } from './workload.ts';

export const GROWTH_CHECK = "a browser's traffic does not grow with the log";

/** The length of a certificate's name. A longer proof adds much less than a few certificates. */
const NAME_BYTES = 1000;
/** The number of gossip intervals during which the traffic is measured. */
const INTERVALS = 5;

export const growth: CtScenario = {
  name: 'ct/growth',
  description: 'the log grows, but the traffic of a browser must not',
  seedFactor: 0.05,
  plan: () => ({ profile: 'steady', clients: [] }),
  run(t) {
    const traffic = new Traffic(t);
    const bytesOf = (id: string, sinceMs: number): number =>
      traffic.bytes({ from: id, sinceMs }) + traffic.bytes({ to: id, sinceMs });
    let serial = 0;
    /**
     * Logs certificates, presents them to `browser` if one is given, and waits for the auditors.
     */
    const issue = async (count: number, browser?: string): Promise<void> => {
      t.addClient(`website ${serial}`, async (env) => {
        const call = makeCaller(env);
        const visits = Array.from({ length: count }, async () => {
          const certificate = { name: 'a'.repeat(NAME_BYTES), key: 'owner', serial: `${serial++}` };
          const sct = await call<Sct>('log', 'add', certificate);
          if (browser !== undefined) await call(browser, 'visit', { certificate, sct });
        });
        await Promise.all(visits);
      });
      await t.clientsDone();
      await waitForAuditors(t, () => false);
    };
    return expectBoundedGrowth(t, GROWTH_CHECK, {
      size: 'the number of new certificates',
      sizes: [10, 150],
      costs: {
        unseen: { name: 'the bytes to and from a browser that saw none of them', maxSlope: 200 },
        idle: { name: 'the bytes to and from an idle browser that had seen all', maxSlope: 200 },
      },
      async measure(count) {
        const startMs = t.now();
        await issue(count);
        const unseen = bytesOf('b1', startMs);
        await issue(count, 'b0');
        const idleMs = t.now();
        await t.sleep(INTERVALS * t.params.gossipMs);
        return { unseen, idle: bytesOf('b0', idleMs) };
      },
    });
  },
};
