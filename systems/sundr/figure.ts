/**
 * Measures how fast a timestamp box (§3.2) exposes a fork. The box is a trusted user that
 * periodically writes the current time to a file. A user who reads a stale time has been forked.
 */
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
  description:
    'measures how soon a user detects a fork by reading a periodically written timestamp',
  once: true,
  params: {
    boxMs: settableMs(200, 5000, 'interval at which the timestamp box writes the current time'),
    rejoins: z
      .boolean()
      .default(false)
      .describe('if true, the server tries to undo the fork by showing the victim new timestamps'),
  },
  // Disable the invariants. They would stop a run with an injected bug before it has measured the
  // bug's effect on the detection time.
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
  source: 'Li et al., 2004, §3.2: one write interval of the timestamp box plus one operation',
  kind: 'bound',
  brokenBy: 'SU3',
  scenario: box.name,
  measure: 's until detection',
  axes: { x: 'interval between timestamp writes (ms)', y: 'time until detection (s)' },
  vary: 'boxMs',
  runs: 1,
  curves: [true, false].map((rejoins) => ({
    name: rejoins ? 'server tries to undo the fork' : 'server maintains the fork',
    set: { rejoins },
    tolerance: [1, 0],
    points: [1000, 2000, 5000].map((ms) => [ms, (ms + OPERATION_MS) / 1000] as const),
  })),
};
