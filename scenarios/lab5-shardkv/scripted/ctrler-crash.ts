import { z } from 'zod';
import { joined, left, shardOf, type ShardCtrler } from '../../../shardkv/index.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import { oneRunIn, seen } from '../../../framework/definitions/judge/probes.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { kvIsLinearizable } from '../../lab2-kv/checks.ts';
import { expectNoLeftOver, expectServed } from '../convergence.ts';
import { FIRST_GID, type Lab5Layers, ShardCluster, shardLayers } from '../cluster.ts';
import { begin, ScriptedClient, type ScriptRun } from '../scripted.ts';

/** Id of the controller that crashes. */
export const DOOMED = 'doomed';

/** Number of shards. Half move when the second group joins, and the rest when the first leaves. */
const SHARDS = 4;
/** The time by which the controller has reached its crash point, if it reaches it at all, in ms. */
const CRASHED_MS = 500;
/** How long the crashed controller stays down, in ms. The run ends first, so it never restarts. */
const DOWN_MS = 100_000;
/**
 * Approximate number of calls to the simulator (`Env`) that the controller makes during its two
 * configuration changes. The controller crashes at one of these calls.
 */
const CALLS = 32;
/**
 * How long clients run against the interrupted change before a new controller finishes it, in ms.
 */
const HALF_DONE_MS = 200;
/** Time allowed for another controller to finish the interrupted change, in ms. */
const RECOVERY_MS = 5000;

interface Stage {
  readonly cluster: ShardCluster;
  /**
   * Makes the controller that will crash start its configuration changes. Must be called from a
   * simulator event of that controller's node.
   */
  beginChanges: () => void;
}

type Run = Tester<unknown, Lab5Layers>;

/**
 * A controller crashes permanently while one group joins and the first group leaves. Clients
 * continue, another controller finishes the change, and no data may be lost. The seed selects the
 * step at which the crash happens, and a unit test covers all steps.
 */
export const ctrlerCrash: Scenario = defineScenario({
  name: 'shardkv/ctrler-crash',
  description: 'a controller crashes at one of its steps, and another one completes the change',
  params: z.object({}),
  layers: shardLayers,
  checks: [kvIsLinearizable],
  atLeast: { crashes: 1, 'keys checked': 120, 'keys of half a change': SHARDS },
  probes: [
    { name: 'a half-done change was finished', within: oneRunIn(2) },
    { name: 'a controller crashed in a change', within: oneRunIn(2), seen: seen.crash },
  ],
  plan: (stream) => ({
    faults: [
      {
        id: 'crash',
        kind: 'crash-point',
        atMs: 0,
        node: DOOMED,
        life: 1,
        call: stream('call').between(1, CALLS),
        when: stream('when').pick(['before', 'after'] as const),
        downMs: DOWN_MS,
      },
    ],
  }),
  setup(t) {
    const cluster = new ShardCluster(t, { shards: SHARDS, groups: 2 });
    const stage: Stage = { cluster, beginChanges: () => {} };
    t.addNode(DOOMED, (env) => {
      stage.beginChanges = () =>
        env.spawn('changes', () => changeTwice(cluster.ctrler(env), cluster));
    });
    return stage;
  },
  run: script,
});

async function changeTwice(ctrler: ShardCtrler, cluster: ShardCluster): Promise<void> {
  const first = await ctrler.query();
  const second = joined(first, cluster.serversOf(FIRST_GID + 1));
  await ctrler.changeConfigTo(second);
  await ctrler.changeConfigTo(left(second, [FIRST_GID]));
}

async function script(t: Run, { cluster, beginChanges }: Stage): Promise<void> {
  const run = await begin({ t, cluster });
  const { ctrler, client } = run;
  await t.enter(DOOMED, beginChanges);
  await t.sleep(CRASHED_MS);
  const meanwhile = writeAndRead(run);
  await t.sleep(HALF_DONE_MS);
  const before = await ctrler.query();
  const hadWork = await ctrler.takeOver(RECOVERY_MS);
  if (hadWork) {
    t.count('recoveries');
    t.probe('a half-done change was finished');
  }
  const now = await ctrler.query();
  t.expect(
    'the configuration number continues to increase after a recovery',
    now.num === before.num + Number(hadWork),
    () => ({
      kind: `configuration ${now.num} after ${before.num}`,
      subject: { num: now.num },
      message:
        `the configuration number is ${now.num} after the recovery and was ${before.num} before ` +
        `it; expected ${before.num + Number(hadWork)}`,
    }),
  );
  expectServed(cluster, now);
  expectNoLeftOver(cluster);
  await t.expectDone('a clerk finds a shard after it has moved', RECOVERY_MS, meanwhile, () => ({
    kind: `what was asked over half a change has no answer, ${RECOVERY_MS} ms after its end`,
    message:
      'a request that was sent during the interrupted configuration change was still pending ' +
      `${RECOVERY_MS} ms after the change completed`,
  }));
  await client.checkAll();
}

/**
 * Writes one key per shard and reads it back with another client. During a half-done change, some
 * shards are frozen and others have moved. The linearizability check verifies the results.
 */
async function writeAndRead(run: ScriptRun): Promise<void> {
  const { t, cluster } = run;
  const work = Array.from({ length: cluster.shards }, async (_, shard) => {
    let name = 0;
    while (shardOf(`half${name}`, cluster.shards) !== shard) name++;
    await new ScriptedClient(run, `writer${shard}`).put(`half${name}`, 'written', 0);
    await new ScriptedClient(run, `reader${shard}`).get(`half${name}`);
    t.count('keys of half a change');
  });
  await Promise.all(work);
}
