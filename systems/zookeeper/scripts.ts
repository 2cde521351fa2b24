/** Scripted clients, each of which tests one guarantee from the paper. */
import { fleet } from '../../framework/authoring/index.ts';
import type { Result } from './client.ts';
import { LOCK } from './lock-workload.ts';
import { ensureNode, lock, unlock } from './recipes.ts';
import { type ClientContext, connect } from './session-checker.ts';

/** Tests that only `exists` sets a watch on a missing znode (§2.2). */
export function addMissingNodeWatcher(context: ClientContext): void {
  const { t } = context;
  t.addClient('watcher', async (env) => {
    const zk = connect(env, context);
    const ops = ['exists', 'getData', 'getChildren'] as const;
    const triggered: string[] = [];
    for (const op of ops) {
      await zk.request({ op, path: `/${op}`, watch: true }, () => triggered.push(op));
    }
    for (const op of ops) await ensureNode(zk, `/${op}`);
    t.expect(
      'only exists can set a watch on a znode that does not exist',
      triggered.join() === 'exists',
      () => ({
        message:
          'creating a znode must trigger only a watch that was set by exists, but it triggered ' +
          `the watches set by [${triggered.join(', ')}]`,
        kind: `of new nodes ${triggered.join(' and ') || 'nobody'} was told`,
      }),
    );
  });
}

/** Tests that releasing a lock wakes only the next client in the queue (§2.4). */
export function addLockQueue(context: ClientContext): void {
  const { t } = context;
  const queue = fleet('c', 5);
  let waits = 0;
  for (const id of queue) {
    t.addClient(id, async (env) => {
      // Wait for the first leader election.
      await env.sleep(1000);
      const zk = connect(env, context);
      const request = zk.request.bind(zk);
      zk.request = (operation, onChange) => {
        if (operation.op === 'exists') waits++;
        return request(operation, onChange);
      };
      await ensureNode(zk, LOCK);
      const held = await lock(zk, LOCK, id);
      await env.sleep(100);
      await unlock(zk, held);
      t.expect('releasing a lock wakes only one waiting client', waits < queue.length, () => ({
        message:
          `${queue.length} clients queued for a lock and waited ${waits} times in total, but ` +
          'each client after the first should wait only once',
        kind: `${queue.length} clients in a queue have waited ${waits} times`,
      }));
    });
  }
}

/**
 * Tests that an idle client keeps its session, and that its server replies to a read without the
 * other servers (§4.4).
 * @param cutMs the time at which the plan cuts the servers off from each other
 */
export function addIdleReader(context: ClientContext, cutMs: number): void {
  const { t } = context;
  t.addClient('reader', async (env) => {
    const zk = connect(env, context);
    const path = '/alive';
    let isCreated = false;
    while (!isCreated) {
      const { error } = await zk.request({ op: 'create', path, data: '', isEphemeral: true });
      isCreated = error !== 'connection lost';
    }
    const readAt = async (atMs: number): Promise<Result> => {
      await env.sleep(Math.max(0, atMs - env.monotonic()));
      return t.record(env, { op: 'getData', key: path }, () => zk.request({ op: 'getData', path }));
    };
    const beforeCut = await readAt(cutMs - 500);
    const isGone = beforeCut.error === 'no node' || beforeCut.error === 'session expired';
    t.expect('an idle client keeps its session', !isGone, () => {
      return 'the ephemeral znode of a client that only sent pings is gone';
    });
    const afterCut = await readAt(cutMs + 10);
    t.expectInTime('reads are local', afterCut.error !== 'connection lost', () => {
      return 'a server that was cut off from the other servers did not reply to a read';
    });
  });
}
