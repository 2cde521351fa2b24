import { gidsOf, joined, left, type ShardConfig } from '../../../shardkv/index.ts';
import { FIRST_GID } from '../cluster.ts';
import { expectServed } from '../convergence.ts';
import {
  addGroups,
  begin,
  ScriptedCtrler,
  type ScriptedTest,
  type ScriptRun,
} from '../scripted.ts';
import { startWorkers } from '../workers.ts';
import { countReconfiguration } from '../shard-moves.ts';

const CTRLERS = 8;
const WORKERS = 5;
/** Maximum pause before a controller retries a change that lost a race, in ms. */
const AGAIN_MS = 50;
const ALL_MADE_MS = 20_000;

export const eightCtrlers: ScriptedTest = {
  name: 'shardkv/eight-ctrlers',
  description: 'eight concurrent controllers, one per group; all of their changes are applied',
  atLeast: { changes: 12, 'refused changes': 12, 'shards moved': 24, operations: 200 },
  async script(run) {
    const { t, cluster, ctrler, client } = await begin(run);
    const limitMs = cluster.limitMs(ALL_MADE_MS);
    const gids = addGroups(run, CTRLERS);
    const workers = startWorkers(run, WORKERS);
    const staying = gids.filter((gid) => gid % 2 === 0);
    const work = gids.map(async (gid) => {
      const own = new ScriptedCtrler(run, `ctrler${gid}`);
      await retryUntilChanged(run, own, (now) =>
        gid in now.groups ? undefined : joined(now, cluster.serversOf(gid)),
      );
      if (staying.includes(gid)) return;
      await retryUntilChanged(run, own, (now) =>
        gid in now.groups ? left(now, [gid]) : undefined,
      );
    });
    const all = Promise.all(work);
    await t.expectDone('every controller completes its changes', limitMs, all, () => ({
      kind: `not all have, ${limitMs} ms later`,
      message: `some controllers did not complete their changes within ${limitMs} ms`,
    }));
    const now = await ctrler.query();
    const wanted = [FIRST_GID, ...staying].join(', ');
    t.expect('no change is lost', gidsOf(now).join(', ') === wanted, () => ({
      kind: `groups ${gidsOf(now).join(', ')} are members, and ${wanted} have joined and stayed`,
      subject: { num: now.num },
      message:
        `the final configuration has groups ${gidsOf(now).join(', ')}, but groups ${wanted} ` +
        'joined and never left',
    }));
    expectServed(cluster, now);
    await workers.stop();
    await client.checkAll();
  },
};

/**
 * Repeatedly passes the latest configuration to `change`, and requests the configuration that it
 * returns. Stops when `change` returns undefined, which means that nothing is left to change.
 */
async function retryUntilChanged(
  { t }: ScriptRun,
  ctrler: ScriptedCtrler,
  change: (now: ShardConfig) => ShardConfig | undefined,
): Promise<void> {
  for (;;) {
    const config = change(await ctrler.query());
    if (config === undefined) return;
    const { result } = await ctrler.tryTo(() => config);
    if (result.err === 'OK') countReconfiguration(t);
    else t.count('refused changes');
    if (result.err !== 'OK') await t.sleep(t.world.streams.stream(ctrler.id).below(AGAIN_MS));
  }
}
