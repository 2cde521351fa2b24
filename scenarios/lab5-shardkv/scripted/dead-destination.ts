import type { GetReply } from '../../../kvsrv/index.ts';
import { type Gid, left, movesBetween, type Move, shardOf } from '../../../shardkv/index.ts';
import { addGroups, begin, keys, type ScriptedTest, type ScriptRun } from '../scripted.ts';

const LOOK_MS = 20;
/** Deadline for a shard to move when its source and destination are up, in ms. */
const MOVE_MS = 2000;

export const deadDestination: ScriptedTest = {
  name: 'shardkv/dead-destination',
  description: 'shards move between live groups even while the change waits for a dead group',
  async script(run) {
    const { t, cluster, ctrler, client } = await begin(run);
    const [leaving, dead] = addGroups(run, 2) as [Gid, Gid];
    await ctrler.join(leaving, dead);
    const before = await ctrler.query();
    const moves = movesBetween(before, left(before, [leaving]));
    cluster.group(dead).shutDown();
    const stage = { isOver: false };
    const work = ctrler.leave(leaving).then(() => void (stage.isOver = true));
    for (const move of moves.filter(({ to }) => to !== dead)) await movesInTime(run, move);
    t.expect('a change waits for a group that is down', !stage.isOver, () => ({
      kind: `it is over, and ${moves.filter(({ to }) => to === dead).length} shards go to ${dead}`,
      message:
        'the configuration change completed, although ' +
        `${moves.filter(({ to }) => to === dead).length} shards must move to group ${dead}, ` +
        'which is down',
    }));
    cluster.group(dead).startAgain();
    await work;
    await client.checkAll();
  },
};

/**
 * Asserts that the destination group serves a moved shard in time. It queries that group directly,
 * because a clerk might ask the source.
 */
async function movesInTime({ t, cluster }: ScriptRun, { shard, to }: Move): Promise<void> {
  const key = keys.find((each) => shardOf(each, cluster.shards) === shard)!;
  const answers: GetReply[] = [];
  t.addNode(`asker${shard}`, async (env) => {
    const peers = cluster.group(to).ids.map((id) => env.peer(id));
    const group = cluster.groupClerk(env, peers);
    while (answers.length === 0) {
      const { reply } = await group.get(key);
      if (reply?.err === 'ErrWrongGroup') await env.sleep(LOOK_MS);
      else if (reply !== undefined) answers.push(reply);
    }
  });
  const until = t.now() + MOVE_MS;
  while (answers.length === 0 && t.now() < until) await t.sleep(LOOK_MS);
  t.expectInTime('a group that is down blocks only its own shards', answers.length > 0, () => ({
    kind: `group ${to} does not serve shard ${shard}, ${MOVE_MS} ms after the change has begun`,
    subject: { shard },
    message:
      `group ${to} was not serving its new shard ${shard} ${MOVE_MS} ms after the change ` +
      'started, although that move involves only groups that are up',
  }));
  t.count('shards that went past it');
}
