import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { addClerk } from '../cluster.ts';
import { scriptedScenario } from '../kv-scripted.ts';

/**
 * Number of clients. Ten are enough to keep a request in flight nearly all the time. More would
 * slow the test down, because every put lengthens the log that the servers persist.
 */
const CLIENTS = 10;
const THINK_MS = 3;
/** Time allowed for all clients to find the leader, in ms. */
const WARM_UP_MS = 100;
/**
 * Number of puts over which the simulator events per put are measured. With a fixed duration
 * instead, an election during the measurement would distort the result more.
 */
const MEASURED = 100;
/** Time between the first and the second measurement of simulator events per put, in ms. */
const BETWEEN_MS = 500;
const POLL_MS = 5;
/**
 * The factor by which simulator events per put may grow from the first measurement to the second.
 */
const MAX_GROWTH = 1.5;

/**
 * Detects work that outlives its request, such as a task that keeps polling for leadership. Such a
 * leak causes no wrong replies and only slows down long runs.
 */
export const kvSteadyLoad: Scenario = scriptedScenario({
  name: 'kvraft/steady-load',
  description: 'clients put continuously; later requests must cost no more work than early ones',
  servers: 3,
  maxRaftState: -1,
  async script({ t, replicas, addClient }) {
    await addClient('first').putAtLeastOnce('first', '');
    const { world } = t;
    const stage = { isOver: false, puts: 0 };
    for (let i = 0; i < CLIENTS; i++) {
      t.addClient(`c${i}`, async (env) => {
        const clerk = addClerk(t, env, replicas.ids);
        for (let version = 0; !stage.isOver; version++) {
          await clerk.put(env.id, `${version}`, version);
          stage.puts++;
          await env.sleep(THINK_MS);
        }
      });
    }
    const eventsPerPut = async (): Promise<number> => {
      const { events } = world;
      const { puts } = stage;
      while (stage.puts < puts + MEASURED) await t.sleep(POLL_MS);
      return (world.events - events) / (stage.puts - puts);
    };
    await t.sleep(WARM_UP_MS);
    const first = await eventsPerPut();
    await t.sleep(BETWEEN_MS);
    const last = await eventsPerPut();
    stage.isOver = true;
    await t.clientsDone();
    t.count('puts', stage.puts);
    t.expectWithin(
      'the work per request does not grow over time',
      last <= MAX_GROWTH * first,
      () => ({
        subject: { node: replicas.ids },
        kind: `a put caused ${first.toFixed(1)} events at first, and ${last.toFixed(1)} later`,
        message:
          `a put caused ${first.toFixed(1)} simulator events at the start and ` +
          `${last.toFixed(1)} at the end; finished requests may leave tasks or timers running`,
      }),
    );
  },
});
