import type { Plan } from '../../../definitions/define/plan.ts';
import type { Scenario } from '../../../definitions/define/scenario.ts';

/** Returns a scenario in which the plan's clients sleep until their `startMs`. */
export function withLateClients(scenario: Scenario, { clients }: Plan): Scenario {
  const starts = new Map(
    clients.flatMap(({ id, startMs }) => (startMs === undefined ? [] : [[id, startMs]])),
  );
  if (starts.size === 0) return scenario;
  return {
    ...scenario,
    setup(t) {
      const addClient = t.addClient.bind(t);
      t.addClient = (id, program, options) => {
        const atMs = starts.get(id);
        if (atMs === undefined) return addClient(id, program, options);
        const late: typeof program = async (env) => {
          await env.sleep(Math.max(0, atMs - env.monotonic()));
          await program(env);
        };
        addClient(id, late, { ...options, isSynchronous: false });
      };
      // Some scenarios run their clients on the tester's node, without calling `addClient`.
      const record = t.record.bind(t);
      t.record = (client, ...rest) => {
        const waitMs = 'incarnation' in client ? 0 : (starts.get(client.id) ?? 0) - t.world.now();
        if (waitMs <= 0) return record(client, ...rest);
        return t.sleep(waitMs).then(() => record(client, ...rest));
      };
      return scenario.setup(t);
    },
  };
}
