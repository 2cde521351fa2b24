/** The programs that clients run on ZooKeeper. `SessionChecker` checks all of their replies. */
import { z } from 'zod';
import {
  type ClientLoad,
  drawClients,
  drawKeyed,
  keyedIntent,
  loadOfClient,
  type Tester,
  type TextClerk,
  workFields,
  type Workload,
  remainingIntents,
} from '../../framework/authoring/index.ts';
import { sleepUntil, startField } from '../../framework/definitions/define/follow-faults.ts';
import type { Env, Random } from '../../sim/index.ts';
import { MarkedAppend, withoutMarks } from './marked-text.ts';
import { isInterrupted, type Result, type ZooKeeper } from './client.ts';
import type { Read } from './messages.ts';
import { ensureNode } from './recipes.ts';
import type { Write } from './tree.ts';

/**
 * The `Workload` fields that the configuration and tree workloads share. Both check each reply as
 * it arrives, so they need neither a history check nor final reads (`audit`).
 */
const withoutHistoryChecks: Omit<Workload<ClientLoad, ZooKeeper>, 'drawClients' | 'addClient'> = {
  params: workFields,
  checks: [],
  audit: async () => {},
  minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
};

// --- strings in znodes --------------------------------------------------------------------------

const pathOf = (key: string): string => `/${encodeURIComponent(key)}`;

/**
 * Returns a client that stores each key in a znode, and appends with a conditional write.
 * @param syncs if true, each read follows a `sync`, which makes it linearizable (§4.4)
 */
export function textClient(env: Env, zk: ZooKeeper, syncs: boolean): TextClerk {
  let appends = 0;
  const read = async (path: string): Promise<Result> => {
    for (;;) {
      // This client has no ephemeral znodes, so it loses nothing with its session.
      zk.replaceExpiredSession();
      if (syncs) void zk.request({ op: 'sync' });
      const result = await zk.request({ op: 'getData', path, watch: true }, () => {});
      if (!isInterrupted(result)) return result;
    }
  };
  const append = async (path: string, text: string): Promise<string> => {
    const marked = new MarkedAppend(env, appends++, text);
    for (;;) {
      const { data = '', version, error } = await read(path);
      // An earlier attempt may have succeeded although its connection was lost.
      const before = marked.valueBefore(data);
      if (before !== undefined) return before;
      if (error === 'no node') {
        await zk.request({ op: 'create', path, data: '' });
        continue;
      }
      const written = zk.request({
        op: 'setData',
        path,
        data: data + marked.suffix,
        version: version!,
      });
      // Pipeline a read, to test that the server does not execute it before the write.
      void zk.request({ op: 'getData', path });
      if ((await written).error === undefined) return withoutMarks(data);
    }
  };
  return {
    get: async (key) => withoutMarks((await read(pathOf(key))).data ?? ''),
    append: (key, text) => append(pathOf(key), text),
  };
}

// --- a configuration with a `ready` znode (§2.3) ------------------------------------------------

const PARTS = ['/a', '/b', '/c'];
const READY = '/ready';

const configurationIntent = z.strictObject({
  atMs: startField,
  op: z.enum(['write', 'read']),
  thinkMs: z.number().min(0).max(3_600_000),
});

/**
 * The `ready` znode pattern of §2.3. The first client deletes `/ready`, rewrites a configuration
 * that spans several znodes, and recreates `/ready`. It pipelines these writes, relying on FIFO
 * order. The other clients check that the configuration is complete whenever `/ready` exists.
 */
export const configurationWorkload: Workload<ClientLoad, ZooKeeper> = {
  ...withoutHistoryChecks,
  drawClients: (stream, params, needs) =>
    drawClients(stream, params.clients, (random, client) => {
      const load = loadOfClient({ ...params, operations: 2 * params.operations }, client, needs);
      return Array.from({ length: load.operations }, () => ({
        op: client === 0 ? 'write' : 'read',
        thinkMs: random.between(0, load.thinkMs),
      }));
    }),
  addClient(t, client, connect) {
    const intents = t.intentsOf(client, configurationIntent);
    t.addClient(client.id, async (env) => {
      const zk = connect(env);
      for (const path of PARTS) await ensureNode(zk, path);
      for (const [i, { op, thinkMs, atMs }] of remainingIntents(intents)) {
        await sleepUntil(env, atMs);
        zk.replaceExpiredSession();
        await t.record(env, { op }, () =>
          op === 'write'
            ? writeConfiguration(env, zk, `${env.id}.${i}`, thinkMs)
            : readConfiguration(t, env, zk),
        );
        await env.sleep(thinkMs);
      }
    });
  },
};

async function writeConfiguration(
  env: Env,
  zk: ZooKeeper,
  data: string,
  thinkMs: number,
): Promise<void> {
  let isLost = false;
  const send = (write: Write): void => {
    // Stop after a lost connection, because writes are ordered only within one connection.
    if (isLost) return;
    void zk.request(write).then((result) => (isLost ||= isInterrupted(result)));
  };
  send({ op: 'delete', path: READY, version: -1 });
  for (const path of PARTS) {
    send({ op: 'setData', path, data, version: -1 });
    await env.sleep(thinkMs / PARTS.length);
  }
  send({ op: 'create', path: READY, data });
}

async function readConfiguration(
  t: Pick<Tester<unknown, unknown>, 'expect'>,
  env: Env,
  zk: ZooKeeper,
): Promise<void> {
  let isReady = true;
  const onChange = (): void => void (isReady = false);
  const ready = zk.request({ op: 'getData', path: READY, watch: true }, onChange);
  const parts = await Promise.all(PARTS.map((path) => zk.request({ op: 'getData', path })));
  const { data, error } = await ready;
  if (!isReady || error !== undefined) return;
  const isComplete = parts.every((part) => part.data === data);
  t.expect('a configuration that is marked as ready is complete', isComplete, () => {
    const values = parts.map((part) => part.data).join(', ');
    return {
      message:
        `${READY} marked the configuration ${data} as complete, but ${env.id} read parts of the ` +
        `configurations ${values}`,
      kind: `${env.id} reads ${values} while ${READY} says ${data}`,
    };
  });
}

// --- random operations on a small tree (§2.2) ---------------------------------------------------

const TREE_OPERATIONS: Readonly<Record<string, (path: string) => Read | Write>> = {
  create: (path) => ({ op: 'create', path, data: '' }),
  'create ephemeral': (path) => ({ op: 'create', path, data: '', isEphemeral: true }),
  'create sequential': (path) => ({ op: 'create', path, data: '', isSequential: true }),
  delete: (path) => ({ op: 'delete', path, version: -1 }),
  setData: (path) => ({ op: 'setData', path, data: 'x', version: -1 }),
  getData: (path) => ({ op: 'getData', path, watch: true }),
  exists: (path) => ({ op: 'exists', path, watch: true }),
  getChildren: (path) => ({ op: 'getChildren', path, watch: true }),
};
const TREE_PATHS: readonly string[] = ['/a', '/b', '/a/c', '/a/d', '/b/c', '/a/c/e'];

/** The planned operation with which a client replaces its session, if that has expired. */
const NEW_SESSION = 'new session';
const TREE_OPERATION_NAMES: readonly string[] = [...Object.keys(TREE_OPERATIONS), NEW_SESSION];

/** Clients create, watch and delete random znodes. Many of their requests return errors. */
export const treeWorkload: Workload<ClientLoad, ZooKeeper> = {
  ...withoutHistoryChecks,
  inputs: () => ({ names: ['a', 'b', 'c', 'd', 'e'], legal: /^[^/]+$/ }),
  drawClients(stream, params) {
    const work = { ...params, keys: (random: Random) => random.pick(TREE_PATHS) };
    return drawClients(stream, params.clients, (random) =>
      drawKeyed(random, TREE_OPERATION_NAMES, work),
    );
  },
  addClient(t, client, connect) {
    const intents = t.intentsOf(client, keyedIntent(TREE_OPERATION_NAMES));
    t.addClient(client.id, async (env) => {
      const zk = connect(env);
      for (const [, { op, key, thinkMs }] of remainingIntents(intents)) {
        await t.record(env, { op, key }, async () =>
          op === NEW_SESSION ? zk.replaceExpiredSession() : zk.request(TREE_OPERATIONS[op]!(key)),
        );
        await env.sleep(thinkMs);
      }
    });
  },
};
