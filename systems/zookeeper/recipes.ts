/** Locks and leader election, built on the client API as in §2.4. They run entirely on clients. */
import { isInterrupted, type ZooKeeper } from './client.ts';

/** A held lock. Its znode is ephemeral, so the lock is released when the session ends. */
export interface Lock {
  readonly path: string;
  /**
   * A fencing token, which is higher for later holders. The protected resource must reject older
   * tokens, because a paused client does not know that its session has ended.
   */
  readonly token: number;
}

/** Creates a regular znode, unless it exists. */
export async function ensureNode(zk: ZooKeeper, path: string): Promise<void> {
  for (;;) {
    zk.replaceExpiredSession();
    if (!isInterrupted(await zk.request({ op: 'create', path, data: '' }))) return;
  }
}

const numberOf = (path: string): number => Number(path.slice(-10));

/**
 * Acquires a lock, in order of arrival. Each client watches only its predecessor, so a release
 * wakes one client and avoids the herd effect.
 * @param root the znode whose children hold the lock or wait for it
 * @param name the name that {@link leaderOf} returns. It need not be unique
 */
export async function lock(zk: ZooKeeper, root: string, name: string): Promise<Lock> {
  const call = zk.nextId();
  for (;;) {
    const children = await list(zk, root);
    // The session and the call identify the znode. A name alone would also match the znode of an
    // earlier incarnation, which disappears when its session expires.
    const path = `${root === '/' ? '' : root}/${encodeURIComponent(name)}@${zk.session}.${call}-`;
    // Look for this call's own znode first. A `create` whose connection was lost may have
    // succeeded, and must not be repeated in that case.
    const position = children.findIndex((child) => child.slice(0, -10) === path);
    const mine = children[position];
    if (mine === undefined) {
      await zk.request({ op: 'create', path, data: name, isEphemeral: true, isSequential: true });
    } else if (position === 0) {
      return { path: mine, token: numberOf(mine) };
    } else {
      await waitForDeletion(zk, children[position - 1]!);
    }
  }
}

/** Releases a lock. If the session has expired, the lock has been released already. */
export async function unlock(zk: ZooKeeper, { path }: Lock): Promise<void> {
  for (;;) {
    const { error } = await zk.request({ op: 'delete', path, version: -1 });
    if (error !== 'connection lost') return;
  }
}

/**
 * Returns the name of the client that holds the lock. If the lock is used for leader election, that
 * client is the leader. The result may be stale by the time it arrives.
 */
export async function leaderOf(zk: ZooKeeper, root: string): Promise<string | undefined> {
  const [first] = await list(zk, root);
  return first === undefined ? undefined : (await zk.request({ op: 'getData', path: first })).data;
}

/**
 * Returns the current children of a znode, ordered by their sequence numbers. It may start a new
 * session, so a caller that had an ephemeral znode must look for it in the result.
 */
async function list(zk: ZooKeeper, root: string): Promise<readonly string[]> {
  for (;;) {
    zk.replaceExpiredSession();
    void zk.request({ op: 'sync' });
    const { children, error } = await zk.request({ op: 'getChildren', path: root });
    if (children !== undefined) return children.toSorted((a, b) => numberOf(a) - numberOf(b));
    if (error === 'no node' || error === 'bad path')
      throw new Error(`the lock's znode ${root} does not exist; create it first`);
  }
}

/** Resolves when a znode has been deleted, or when the connection is lost. */
async function waitForDeletion(zk: ZooKeeper, path: string): Promise<void> {
  await new Promise<void>((done) => {
    void zk.request({ op: 'exists', path, watch: true }, done).then(({ error }) => {
      if (error !== undefined) done();
    });
  });
}
