import type { Env } from '../../sim/index.ts';
import type { Tester } from '../define/tester.ts';
import type { VersionedClerk } from './versioned-kv.ts';

/** Whoever gives up after a hundred attempts, or a minute, does so within this time, in ms. */
const AWAY_MS = 120_000;
/** Time to finish afterwards, in ms. */
const BACK_MS = 30_000;
const CLIENTS = ['getter', 'putter'];

/**
 * A get and a put begin when nobody can be reached, for longer than any chaos lasts, and have to
 * wait until somebody can.
 * @param near nodes that are cut off with them, and answer as best they can. Default: none
 */
export async function outlastOutage(
  t: Pick<
    Tester<unknown, unknown>,
    'addClient' | 'clientsDone' | 'expect' | 'expectDone' | 'sleep'
  > &
    Pick<Tester<unknown, unknown>, 'world'>,
  makeClerk: (env: Env) => VersionedClerk,
  near: readonly string[] = [],
): Promise<void> {
  const { world } = t;
  t.addClient('first', async (env) => void (await makeClerk(env).put('k', 'before', 0)));
  await t.clientsDone();
  const backMs = world.now() + AWAY_MS;
  const waits = async (id: string, work: Promise<unknown>): Promise<void> => {
    await work;
    t.expect('clerks do not give up', world.now() >= backMs, () => {
      const earlyMs = backMs - world.now();
      return {
        message: `the ${id}'s call returned ${earlyMs} ms before it could reach any server`,
        kind: `the ${id} had an answer ${earlyMs} ms before it could reach anybody`,
      };
    });
  };
  t.addClient('getter', (env) => waits(env.id, makeClerk(env).get('k')));
  t.addClient('putter', (env) => waits(env.id, makeClerk(env).put('k', 'after', 1)));
  const inside = [...CLIENTS, ...near];
  const outside = world.targets().filter((id) => !inside.includes(id));
  world.begin({ id: 'outage', kind: 'cut', between: [inside, outside] });
  await t.sleep(AWAY_MS);
  world.lift('outage');
  await t.expectDone('clients finish once the world has healed', BACK_MS, t.clientsDone(), () => {
    return `a get or a put is pending ${BACK_MS} ms after its client could reach all servers again`;
  });
}
