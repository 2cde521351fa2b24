import { defineScenario, type Scenario } from '../../harness/define/scenario.ts';
import type { Tester } from '../../harness/define/tester.ts';
import { keysOf, readBack } from '../../harness/workload/keyed.ts';
import { cutPowerWhileUnsynced, losesUnsyncedWrites } from '../../harness/workload/power-cuts.ts';
import { sendAnyRequests, type VersionedClerk } from '../../harness/workload/versioned-kv.ts';
import type { Env } from '../../sim/index.ts';
import { kvIsLinearizable } from './checks.ts';
import { addRecordedClerk, addServer, kvLayers, SERVER } from './cluster.ts';

const CLIENTS = ['c0', 'c1', 'c2'];
const PUTS = 20;

/**
 * Runs clients that send every kind of request, while a fifth of their messages is lost. Then
 * restarts the service, and reads every key.
 */
export async function tryAnyRequests(
  t: Tester<unknown, unknown>,
  makeClerk: (env: Env) => VersionedClerk,
  restart: () => void,
): Promise<void> {
  for (const id of CLIENTS) {
    t.addClient(id, (env) => sendAnyRequests(makeClerk(env), env.random, PUTS));
  }
  const others = t.world.targets().filter((id) => !CLIENTS.includes(id));
  t.inject({ kind: 'loss', between: [CLIENTS, others], ppm: 200_000 });
  await t.clientsDone();
  restart();
  await readBack(t, keysOf(t.history.lines), makeClerk);
}

export const kvAnyRequest: Scenario = defineScenario({
  name: 'kv/any-request',
  description: 'clients use unusual keys, values and versions, with lost messages and power cuts',
  layers: kvLayers,
  checks: [kvIsLinearizable],
  atLeast: { OK: 10, ErrVersion: 5, ErrNoKey: 1, ErrMaybe: 1, crashes: 1 },
  world: losesUnsyncedWrites,
  setup: (t) => addServer(t, { isDurable: true }),
  run(t) {
    cutPowerWhileUnsynced(t, [SERVER]);
    return tryAnyRequests(
      t,
      (env) => addRecordedClerk(t, env),
      () => t.restart(SERVER),
    );
  },
});
