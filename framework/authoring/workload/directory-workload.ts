import { z } from 'zod';
import type { Env, Random } from '../../../sim/index.ts';
import { fleet } from '../../definitions/define/fleet.ts';
import { NO_ANSWER, NO_EFFECT } from '../../definitions/define/history.ts';
import type { ClientPlan, Intent } from '../../definitions/define/plan.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { FinishedRun } from '../../definitions/define/check.ts';
import { linearizable } from '../../definitions/judge/linearizable.ts';
import { withReplacements } from './awkward-inputs.ts';
import { drawClients, remainingIntents } from '../../definitions/define/clients.ts';
import { sleepUntil, startField } from '../../definitions/define/follow-faults.ts';
import { type DirectoryCall, directoryModel, type DirectoryResult } from './directory-model.ts';
import { workFields } from './keyed.ts';
import { type ClientLoad, loadOfClient, withSameValue, type Workload } from './workload.ts';
import { MAX_OPERATIONS } from '../../definitions/define/experiment-support.ts';

/**
 * Makes a file system call. Resolves with undefined if the outcome is unknown.
 * @param server the number of the server to use. Default: the client's own
 */
export type DirectoryClient = (
  call: DirectoryCall,
  server?: number,
) => Promise<DirectoryResult | undefined>;

const OPS = ['create', 'create', 'unlink', 'rename', 'list', 'read', 'write', 'mkdir'] as const;
const DIRECTORIES = ['/', '/d'];

const intentSchema = z.strictObject({
  op: z.enum(OPS),
  path: z.string(),
  to: z.string().optional(),
  value: z.string().optional(),
  isSynced: z.boolean().optional(),
  server: z.int().min(0).optional(),
  thinkMs: z.number().min(0).max(3_600_000).default(0),
  atMs: startField,
});

/**
 * Returns a workload whose clients create, rename, list, read and write files in two directories.
 * The history must be linearizable, except that a crash may discard writes that were not synced.
 * @param hasLostCache returns true if the server that executed a write may have lost unsynced data.
 *   It receives the client's result of that write, or undefined if there was none
 */
export function directoryWorkload(
  hasLostCache: (run: FinishedRun, result?: DirectoryResult) => boolean,
): Workload<ClientLoad, DirectoryClient> {
  const check = linearizable(directoryModel, {
    reading: (run) => (operation) => {
      const isDurable = operation.input.isSynced === true && operation.return !== undefined;
      const mayBeLost = !isDurable && hasLostCache(run, operation.output);
      return { ...operation, input: { ...operation.input, mayBeLost } };
    },
  });
  return {
    params: {
      ...workFields,
      keys: z
        .int()
        .min(1)
        .max(MAX_OPERATIONS)
        .default(2)
        .describe('number of file names per directory'),
    },
    checks: [check],
    hints: [
      {
        checks: [check.name],
        guarantee: 'each call takes effect atomically, and every later call sees it',
        source: 'Herlihy and Wing, "Linearizability", 1990',
        tests: [],
        questions: [
          'Can a server use a cached block after another server has changed it?',
          'Can a directory change between looking up a name and using the result?',
          'Can recovery undo a later change, or miss an acknowledged one?',
        ],
      },
    ],
    drawClients: (stream, params, needs = {}) =>
      drawClients(stream, params.clients, (random, i) => {
        const load = loadOfClient(params, i, needs);
        const ops = i === 0 && needs.hasReader === true ? (['list', 'read'] as const) : OPS;
        return Array.from({ length: load.operations }, (_, n) =>
          drawIntent(random, n === 0 && i === 1 ? 'mkdir' : random.pick(ops), load),
        );
      }),
    inputs: ({ keys }) => ({ names: ['d', ...fleet('f', keys)], legal: /^[^/]+$/ }),
    repeat: withSameValue('write'),
    addClient: addDirectoryClient,
    async audit(t, connect) {
      const lists = DIRECTORIES.map((path) => ({ op: 'list', path, thinkMs: 0 }));
      const reads = filesOf(t.params).map((path) => ({ op: 'read', path, thinkMs: 0 }));
      const intents = withReplacements(t, [...lists, ...reads]);
      addDirectoryClient(t, { id: 'auditor', settings: {}, intents }, connect);
      await t.clientsDone();
    },
    // An operation whose server crashes stays pending, so not all operations complete.
    minimumActivity: ({ clients, operations }) => ({
      operations: Math.floor((3 * clients * operations) / 4),
    }),
  };
}

function filesOf({ keys }: ClientLoad): string[] {
  return ['', '/d'].flatMap((directory) =>
    Array.from({ length: keys }, (_, i) => `${directory}/f${i}`),
  );
}

function drawIntent(random: Random, op: DirectoryCall['op'], load: ClientLoad): Intent {
  const common = { op, thinkMs: random.between(0, load.thinkMs) };
  const [path, to] = random.shuffle(filesOf(load)) as [string, string];
  if (op === 'mkdir') return { ...common, path: '/d' };
  if (op === 'list') return { ...common, path: random.pick(DIRECTORIES) };
  if (op === 'write') return { ...common, path, isSynced: random.chance(1, 2) };
  return op === 'rename' ? { ...common, path, to } : { ...common, path };
}

/** Adds a client. It repeats a read whose outcome is unknown, but never repeats a change. */
function addDirectoryClient(
  t: Tester<unknown, unknown>,
  plan: ClientPlan,
  connect: (env: Env) => DirectoryClient,
): void {
  const intents = t.intentsOf(plan, intentSchema);
  t.addClient(plan.id, async (env) => {
    const client = connect(env);
    for (const [i, { server, value, thinkMs, atMs, ...planned }] of remainingIntents(intents)) {
      await sleepUntil(env, atMs);
      const call =
        planned.op === 'write' ? { ...planned, content: value ?? `${env.id}.${i}` } : planned;
      const isRead = call.op === 'list' || call.op === 'read';
      const unknown = isRead ? NO_EFFECT : NO_ANSWER;
      for (;;) {
        const work = (): ReturnType<DirectoryClient> => client(call, server);
        const result = await t.record(env, call, work, (one) => one ?? unknown);
        if (result !== undefined || !isRead) break;
      }
      await env.sleep(thinkMs);
    }
  });
}
