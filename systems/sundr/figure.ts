/**
 * Measures how long a forked user keeps completing operations if there is a time stamp box (§3.2).
 * The clients decide when to stop, and the scenario only records the last result.
 */
import { z } from 'zod';
import { type Figure, nthMessage, settableMs } from '../../framework/authoring/index.ts';
import type { SundrScenario } from './scenarios.ts';
import { makeApplication, type SundrParams } from './workload.ts';

/** The interval at which the box writes in §3.2. */
const BOX_MS = 5000;
/** The victim's pause between two fetches, which limits the precision of the measurement. */
const PAUSE_MS = 20;
/** The measurement ends after this many intervals of the box. */
const MAX_PERIODS = 4;

type BoxParams = SundrParams & { readonly forkMs?: number; readonly rejoins?: boolean };

/** The user u1 is the victim. The box writes at time 0, and the fork starts at `forkMs`. */
export const box: SundrScenario<BoxParams> = {
  name: 'sundr/box',
  description: 'measures how long a user who is forked from the time stamp box keeps working',
  once: true,
  params: {
    boxMs: settableMs(200, BOX_MS, 'interval at which the time stamp box writes the time'),
    forkMs: settableMs(20, 20, "time of the fork, counted from the box's first write"),
    rejoins: z
      .boolean()
      .default(false)
      .describe('if true, the server tries to undo the fork by showing u1 the next time stamp'),
  },
  // Disable the invariants. They would stop a run with an injected bug before it has measured the
  // bug's effect on the detection time.
  invariants: [],
  plan: () => ({ profile: 'steady', clients: [] }),
  async run(t) {
    const { boxMs, forkMs = 0, rejoins } = t.params;
    let lastResultMs = forkMs;
    await t.sleep(forkMs);
    await t.call('server', 'lie', { lie: 'fork', user: 'u1' });
    t.addClient('victim', async (env) => {
      const application = makeApplication(env);
      while ((await application.fetch('u1', 'u0')).status === 'ok') {
        lastResultMs = env.now();
        await env.sleep(PAUSE_MS);
      }
    });
    if (rejoins === true) {
      await t.inTime(2 * boxMs, nthMessage(t, { to: 'u0', type: 'commit.reply' }));
      await t.call('server', 'lie', { lie: 'reveal', user: 'u1' });
    }
    await t.sleep(Math.max(0, MAX_PERIODS * boxMs - t.now()));
    t.count('s until detection', (lastResultMs - forkMs) / 1000);
  },
};

export const detection: Figure = {
  name: 'box',
  title: "Time from a fork until the victim's last completed operation",
  takeaway:
    'A time stamp box limits how long a fork stays hidden, because the victim stops as soon as ' +
    'the stamps no longer arrive.',
  source:
    'the time until the last time stamp is two intervals old, or until the next one is written; ' +
    'Li et al., 2004, §3.2 describes the box, but does not measure it',
  kind: 'formula',
  brokenBy: 'SU12',
  scenario: box.name,
  measure: 's until detection',
  axes: { x: "time from the box's last write to the fork (ms)", y: 'time until u1 stops (s)' },
  vary: 'forkMs',
  runs: 1,
  curves: [false, true].map((rejoins) => ({
    name: rejoins ? 'server tries to undo the fork' : 'server maintains the fork',
    set: { rejoins },
    // One pause and one fetch take up to 30 ms, which is 3% of the smallest value.
    tolerance: 0.03,
    points: [500, 2000, 4000].map((ms) => [ms, ((rejoins ? 1 : 2) * BOX_MS - ms) / 1000] as const),
  })),
};
