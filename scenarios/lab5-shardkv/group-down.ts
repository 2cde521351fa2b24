import { type Gid, ownerOf } from '../../shardkv/index.ts';
import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import { keys, ScriptedClient, type ScriptedCtrler, type ScriptRun, valueOf } from './scripted.ts';

/**
 * Deadline for gets to running groups while one group is down, in ms. The group stays down until no
 * get has returned for this long.
 */
const WINDOW_MS = 2000;
/** Deadline for the remaining gets after the group restarts, in ms. */
const BACK_MS = 2000;

/**
 * Shuts down a group, and checks that gets of its keys block while all other gets succeed. After
 * the group restarts, the blocked gets must succeed too. The course's test requires only that at
 * least one get blocks, and that those which return before the restart have the right value.
 */
export async function checkWithout(
  run: ScriptRun,
  ctrler: ScriptedCtrler,
  gid: Gid,
): Promise<void> {
  const { t, cluster } = run;
  const config = await ctrler.query();
  cluster.group(gid).shutDown();
  const answered = new Set<string>();
  const isCourse = hasCourseRules(t.params);
  const outage = { untilMs: t.now() + WINDOW_MS, isOver: false };
  const gets = keys.map(async (key) => {
    const client = new ScriptedClient(run, `${key} #${t.now()}`);
    const reply = await client.get(key);
    const isWrongByCourse = !outage.isOver && reply.value !== valueOf(key, 1);
    if (!isCourse || isWrongByCourse) client.expectIntact(key, reply);
    answered.add(key);
    outage.untilMs = t.now() + WINDOW_MS;
  });
  const all = Promise.all(gets);
  await t.inTime(WINDOW_MS, all);
  for (const key of keys) {
    const isOfIt = ownerOf(config, key) === gid;
    t.expect('a get blocks while its group is down', !isOfIt || !answered.has(key), () => ({
      kind: `${key} is of group ${gid}, which is down, and was answered`,
      subject: { key },
      message: `a get of ${key} returned, although its owner, group ${gid}, is down`,
    }));
    t.expectInTime('gets for the other groups return', isOfIt || answered.has(key), () => ({
      kind: `${key} has no answer ${WINDOW_MS} ms after group ${gid}, not its own, went down`,
      subject: { key },
      message:
        `a get of ${key} did not return within ${WINDOW_MS} ms while group ${gid} was down, ` +
        'although a different group owns the key',
    }));
    if (isOfIt) t.count('gets that hung');
  }
  while (answered.size < keys.length && t.now() < outage.untilMs)
    await t.inTime(Math.ceil(outage.untilMs - t.now()), all);
  outage.isOver = true;
  t.expect('some gets block while a group is down', answered.size < keys.length, () => ({
    kind: `all ${keys.length} keys were answered, and group ${gid} is down`,
    message:
      `the gets of all ${keys.length} keys returned while group ${gid} was down, so that ` +
      'group seems to own no keys',
  }));
  cluster.group(gid).startAgain();
  if (isCourse) return;
  await t.expectDone('a group serves requests again after it has restarted', BACK_MS, all, () => {
    const waiting = keys.length - answered.size;
    return {
      kind: `${waiting} gets have no answer ${BACK_MS} ms after group ${gid} is back`,
      message: `${waiting} gets were still pending ${BACK_MS} ms after group ${gid} restarted`,
    };
  });
}
