import type { Scenario } from '../../../harness/define/scenario.ts';
import { addClerk } from '../cluster.ts';
import { scriptedScenario } from '../kv-scripted.ts';

/**
 * So many, with such pauses, that some request is under way nearly always; no more, since the log
 * to save grows with each put.
 */
const CLIENTS = 10;
const THINK_MS = 3;
/** Until all clients know the leader, in ms. */
const WARM_UP_MS = 100;
/** So many puts are measured; by number, so that a new leader in between hardly shows. */
const MEASURED = 100;
/** How long goes by before it is measured again, in ms. */
const BETWEEN_MS = 500;
const POLL_MS = 5;
/** A request may cause so many times the events in the end that it caused at first. */
const MOST_GROWTH = 1.5;

/**
 * Finds what a request leaves behind: say a task that goes on looking whether its server still
 * leads. No answer is wrong, and only a long run gets slow.
 */
export const kvSteadyLoad: Scenario = scriptedScenario({
  name: 'kvraft/steady-load',
  description: 'clients put again and again: a request causes no more work later than at first',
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
    t.expectWithin('a request leaves no work behind', last <= MOST_GROWTH * first, () => {
      return `a put caused ${first.toFixed(1)} events at first, and ${last.toFixed(1)} later`;
    });
  },
});
