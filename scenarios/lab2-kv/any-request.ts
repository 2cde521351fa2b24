import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { storedBytes } from '../../framework/authoring/workload/growth.ts';
import { keysOf, readBack } from '../../framework/authoring/workload/keyed.ts';
import {
  cutPowerWhileUnsynced,
  losesUnsyncedWrites,
} from '../../framework/authoring/workload/power-cuts.ts';
import {
  sendAnyRequests,
  type VersionedClerk,
} from '../../framework/authoring/workload/versioned-kv.ts';
import type { KvLayers } from '../../kvsrv/index.ts';
import type { Env } from '../../sim/index.ts';
import { kvIsLinearizable } from './checks.ts';
import { addClerk, addRecordedClerk, addServer, kvLayers, SERVER } from './cluster.ts';
import { ScriptedNode } from '../../framework/authoring/workload/scripted-node.ts';
import type { KvClerk } from '../../kvsrv/index.ts';

const CLIENTS = ['c0', 'c1', 'c2'];
const PUTS = 20;
const PENDING_WRITES = 10;
const FILLER = 'x'.repeat(10_000);
const MAX_FILLER_PUTS = 300;

/**
 * Runs clients that send every kind of request, while a fifth of their messages is lost. Then
 * reads every key.
 * @param reencode makes the service encode and decode its data in every way that it has, such as in
 *   a log, a snapshot or a shard's state. It ends with a restart
 */
export async function tryAnyRequests(
  t: Tester<unknown, unknown>,
  makeClerk: (env: Env) => VersionedClerk,
  reencode: () => void | Promise<void>,
): Promise<void> {
  for (const id of CLIENTS) {
    t.addClient(id, (env) => sendAnyRequests(t, env, makeClerk(env), PUTS));
  }
  const others = t.world.targets().filter((id) => !CLIENTS.includes(id));
  t.inject({ kind: 'loss', between: [CLIENTS, others], ppm: 200_000, isOptional: true });
  await t.clientsDone();
  await reencode();
  await readBack(t, keysOf(t.history.lines), makeClerk);
}

/** Overwrites another key until the server's files stop growing, so that a log is compacted. */
async function awaitCompaction(t: Tester<unknown, KvLayers>): Promise<void> {
  t.addClient('filler', async (env) => {
    const clerk = addClerk(t, env);
    for (let puts = 0, before = -1; puts < MAX_FILLER_PUTS; puts++) {
      await clerk.put('filler', FILLER, (await clerk.get('filler')).version);
      const bytes = storedBytes(t, SERVER);
      if (bytes <= before) return;
      before = bytes;
    }
  });
  await t.clientsDone();
}

/**
 * Lets a client look at a key while the server is storing another client's put, with a get or with
 * a put that the first one makes fail. The server then loses power, and the client reads the key
 * before the writer can retry. The history shows if the first reply revealed a write that is gone.
 */
async function revealPendingWrites(t: Tester<unknown, KvLayers>): Promise<void> {
  const [writer, onlooker] = ['writer', 'onlooker'].map(
    (id) => new ScriptedNode(t, id, (env) => addRecordedClerk(t, env)),
  ) as [ScriptedNode<KvClerk>, ScriptedNode<KvClerk>];
  const random = t.world.streams.stream('pending writes');
  const key = 'pending';
  for (let round = 0; round < PENDING_WRITES; round++) {
    const waitMs = random.between(1, 8);
    if (t.skips(`pending write ${round + 1}`)) continue;
    const { version } = await onlooker.ask((clerk) => clerk.get(key));
    const put = writer.ask((clerk) => clerk.put(key, `written in round ${round}`, version));
    await t.sleep(waitMs);
    const cut = t.inject({ kind: 'cut', from: writer.id, to: SERVER });
    await onlooker.ask<unknown>((clerk) =>
      round % 2 === 0 ? clerk.get(key) : clerk.put(key, `rival of round ${round}`, version),
    );
    t.restart(SERVER);
    await onlooker.ask((clerk) => clerk.get(key));
    t.heal(cut);
    await put;
  }
}

export const kvAnyRequest: Scenario = defineScenario({
  name: 'kv/any-request',
  description: 'clients use unusual keys, values and versions, with lost messages and power cuts',
  layers: kvLayers,
  checks: [kvIsLinearizable],
  atLeast: { OK: 10, ErrVersion: 5, ErrNoKey: 1, ErrMaybe: 1, crashes: 1 },
  world: losesUnsyncedWrites,
  setup: (t) => addServer(t, { isDurable: true }),
  async run(t) {
    cutPowerWhileUnsynced(t, [SERVER]);
    await tryAnyRequests(
      t,
      (env) => addRecordedClerk(t, env),
      async () => {
        t.restart(SERVER);
        if (!t.skips('compaction')) await awaitCompaction(t);
        t.restart(SERVER);
      },
    );
    await revealPendingWrites(t);
  },
});
