/** The time stamp box of §3.2: one user writes the time periodically, and the others check it. */
import { z } from 'zod';
import { type Figure, settableMs } from '../../harness/index.ts';
import type { SundrScenario } from './scenarios.ts';
import { makeApplication, type SundrParams } from './workload.ts';

/** The time allowed for one write by the timestamp box plus the victim's next fetch. */
const OPERATION_MS = 100;
/** The measurement ends after this many write intervals of the timestamp box. */
const MAX_PERIODS = 4;

type BoxParams = SundrParams & { readonly boxMs?: number; readonly rejoins?: boolean };

/**
 * Measures the time until a fork is detected. u0 is the timestamp box, which periodically writes
 * the time, and u1 is the victim. The fork starts just after u0 has written.
 */
export const box: SundrScenario<BoxParams> = {
  name: 'sundr/box',
  description: 'measures the time from a fork until a user notices it, with a time stamp box',
  once: true,
  params: {
    boxMs: settableMs(200, 5000, "interval between the box's writes"),
    rejoins: z
      .boolean()
      .default(false)
      .describe("the server shows the victim the box's later writes"),
  },
  // Disable the invariants, so that a run with a bug continues and the figure shows the bug's
  // effect.
  invariants: [],
  plan: () => ({ profile: 'steady', clients: [] }),
  async run(t) {
    const { boxMs = 0, rejoins } = t.params;
    const forkMs = 20;
    const endMs = forkMs + MAX_PERIODS * boxMs;
    t.addClient('box', async (env) => {
      const application = makeApplication(env);
      for (let atMs = 0; atMs < endMs; atMs += boxMs) {
        await env.sleep(Math.max(0, atMs - env.now()));
        await application.modify('u0', String(atMs));
        if (rejoins === true && atMs > 0) await application.lie('reveal', 'u1');
      }
    });
    t.addClient('victim', async (env) => {
      const application = makeApplication(env);
      await env.sleep(forkMs);
      await application.lie('fork', 'u1');
      while (env.now() < endMs) {
        const result = await application.fetch('u1', 'u0');
        if (result.status !== 'ok' || env.now() - Number(result.content) > boxMs + OPERATION_MS)
          break;
        await env.sleep(10);
      }
      t.count('s until detection', (env.now() - forkMs) / 1000);
    });
    await t.clientsDone();
  },
};

export const detection: Figure = {
  name: 'box',
  title: 'Time from a fork until the victim notices it',
  source: 'one period of the box plus one operation, which follows from §3.2 of Li et al., 2004',
  kind: 'bound',
  brokenBy: 'SU3',
  scenario: box.name,
  measure: 's until detection',
  axes: { x: 'period of the box (ms)', y: 'time until detection (s)' },
  vary: 'boxMs',
  runs: 1,
  curves: [true, false].map((rejoins) => ({
    name: rejoins ? 'the server tries to rejoin' : 'the server keeps the fork',
    set: { rejoins },
    tolerance: [1, 0],
    points: [1000, 2000, 5000].map((ms) => [ms, (ms + OPERATION_MS) / 1000] as const),
  })),
};
