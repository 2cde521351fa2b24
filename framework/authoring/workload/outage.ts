import type { Env } from '../../../sim/index.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { VersionedClerk } from './versioned-kv.ts';
import { withoutValues } from '../../definitions/define/verdict.ts';

/**
 * The length of the outage, in ms. It is long enough to expose a client that gives up after 100
 * attempts or after a minute.
 */
const OUTAGE_MS = 120_000;
/** Time that the clients get to finish after the outage, in ms. */
const BACK_MS = 30_000;
const CLIENTS = ['getter', 'putter'];

/**
 * Tests that clerks never give up. A get and a put start while no server is reachable, and must
 * wait through a long outage.
 * @param near servers that stay on the clients' side of the partition. One of them may answer the
 *   get under a lease, so only the check of the history judges that result. Default: none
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
  const backMs = world.now() + OUTAGE_MS;
  const waits = async (id: string, work: Promise<unknown>): Promise<void> => {
    await work;
    if (id === 'getter' && near.length > 0) return;
    t.expect('a clerk retries until it gets a reply', world.now() >= backMs, () => {
      const earlyMs = backMs - world.now();
      return {
        message: `the ${id}'s call returned ${earlyMs} ms before it could reach any server`,
        kind: withoutValues(`the ${id} had an answer ${earlyMs} ms before it could reach anybody`),
      };
    });
  };
  t.addClient('getter', (env) => waits(env.id, makeClerk(env).get('k')));
  t.addClient('putter', (env) => waits(env.id, makeClerk(env).put('k', 'after', 1)));
  const inside = [...CLIENTS, ...near];
  const outside = world.targets().filter((id) => !inside.includes(id));
  world.begin({ id: 'outage', kind: 'cut', between: [inside, outside] });
  await t.sleep(OUTAGE_MS);
  world.lift('outage');
  await t.expectDone(
    'all clients finish after the faults have ended',
    BACK_MS,
    t.clientsDone(),
    () => `a get or a put is pending ${BACK_MS} ms after its client could reach all servers again`,
  );
}
