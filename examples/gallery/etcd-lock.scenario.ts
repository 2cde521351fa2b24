/**
 * Clients append to a file in a separate store, under a lock with a lease.
 *
 * Bug: a lease can expire between a client's read and the arrival of its write, which then erases
 * the updates of later holders.
 * Fix: the lock's revision is a fencing token, and the store rejects writes with an outdated one.
 * Source: Kingsbury, "Document that locks aren't really locks" (etcd-io/etcd 11457).
 */
import { defineScenario, type Env } from 'faultlab';
import { callUntilReply, params } from './parts.ts';

/** `applied` lists the revisions that have written, so that a repeated write has no effect. */
type Stored = { lines: string[]; fence: number; applied: number[] };

const LEASE_MS = 300;

function lockService(env: Env): void {
  let revision = env.disk.load<number>('revision', 0);
  // After a restart, the last holder gets a whole new lease.
  let expiresMs = revision > 0 ? env.monotonic() + LEASE_MS : 0;
  env.serve({
    lock() {
      if (env.monotonic() < expiresMs) return false;
      expiresMs = env.monotonic() + LEASE_MS;
      env.disk.save('revision', JSON.stringify(++revision));
      return revision;
    },
    unlock(held: number) {
      if (held === revision) expiresMs = 0;
      return true;
    },
  });
}

function store(env: Env, fixed: boolean): void {
  const file = env.disk.load<Stored>('file', { lines: [], fence: 0, applied: [] });
  const save = (change: Partial<Stored>) =>
    env.disk.save('file', JSON.stringify(Object.assign(file, change)));
  env.serve({
    read(revision: number) {
      if (fixed && revision > file.fence) save({ fence: revision });
      return file.lines;
    },
    write({ revision, lines }: { revision: number; lines: string[] }) {
      if (file.applied.includes(revision)) return true;
      if (fixed && revision < file.fence) return false;
      save({ lines, applied: [...file.applied, revision] });
      return true;
    },
  });
}

/** Returns false if the lock is taken, or if the store rejects the write. */
async function tryAppend(env: Env, line: string): Promise<boolean> {
  const revision = await callUntilReply<number | false>(env, 'etcd', 'lock', null);
  if (revision === false) return false;
  const lines = [...(await callUntilReply<string[]>(env, 'store', 'read', revision)), line];
  await env.sleep(env.random.between(0, 20));
  const isWritten = await callUntilReply<boolean>(env, 'store', 'write', { revision, lines });
  await callUntilReply(env, 'etcd', 'unlock', revision);
  return isWritten;
}

export default defineScenario({
  name: 'etcd-lock',
  description: 'updates under a lock are not lost',
  params,
  world: { profile: 'lan' },
  setup(t) {
    const appended: string[] = [];
    t.addNode('etcd', lockService);
    t.addNode('store', (env) => store(env, t.params.fixed));
    for (const id of ['c0', 'c1', 'c2']) {
      t.addClient(id, async (env) => {
        for (let n = 0; n < 3; n++) {
          do await env.sleep(env.random.between(10, 100));
          while (!(await tryAppend(env, `${id}-${n}`)));
          appended.push(`${id}-${n}`);
        }
      });
    }
    return appended;
  },
  async run(t, appended) {
    await t.clientsDone();
    t.heal();
    t.addClient('reader', async (env) => {
      const lines = await callUntilReply<string[]>(env, 'store', 'read', 0);
      for (const line of appended) {
        t.expect('no update is lost', lines.includes(line), () => ({
          message: `the file lacks ${line}`,
          subject: { value: line },
        }));
      }
    });
    await t.clientsDone();
  },
});
