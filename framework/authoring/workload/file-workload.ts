import { z } from 'zod';
import type { Env, Random } from '../../../sim/index.ts';
import { NO_ANSWER } from '../../definitions/define/history.ts';
import type { Hint } from '../../pack/pack.ts';
import type { ClientPlan, Intent } from '../../definitions/define/plan.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { withReplacements } from './awkward-inputs.ts';
import { drawClients, remainingIntents } from '../../definitions/define/clients.ts';
import { sleepUntil, startField } from '../../definitions/define/follow-faults.ts';
import {
  type FileInput,
  type FileResult,
  namesAreLinearizable,
  recordsAreAtTheirOffsets,
  writesAreConsistent,
  writesAreDefined,
} from './file-checks.ts';
import { workFields } from './keyed.ts';
import { type ClientLoad, loadOfClient, withSameValue, type Workload } from './workload.ts';
import { MAX_OPERATIONS } from '../../definitions/define/experiment-support.ts';

/** A client of a store of large files. A file is an array of blocks, and a block is a string. */
export interface FileClient {
  create(path: string): Promise<FileResult>;
  /** Returns the error `not-found` if the file does not exist. */
  stat(path: string): Promise<FileResult>;
  /** Returns the error `exists` instead of replacing a file. */
  rename(path: string, to: string): Promise<FileResult>;
  /** Appends a record, and returns the offset that the system chose. */
  append(path: string, blocks: readonly string[]): Promise<FileResult>;
  write(path: string, offset: number, blocks: readonly string[]): Promise<FileResult>;
  /** Reads a whole file. `replica` selects the copy to try first. Default: any copy. */
  readAll(path: string, replica?: number): Promise<FileResult>;
}

type FileOp = FileInput['op'];

const USUAL_OPS: readonly FileOp[] = [
  'append',
  'append',
  'append',
  'write',
  'write',
  'read',
  'read',
  'create',
  'stat',
  'rename',
];
/**
 * The number of times that each file is read at the end of a run, each time from a different
 * replica.
 */
const AUDITED_REPLICAS = 3;
const NAMES = ['/a', '/b', '/c', '/d'];

const intentSchema = z.strictObject({
  op: z.enum(['create', 'stat', 'rename', 'append', 'write', 'read']),
  path: z.string(),
  to: z.string().optional(),
  offset: z.int().min(0).default(0),
  size: z.int().min(1).max(1024).default(1),
  value: z.string().min(1).optional(),
  replica: z.int().min(0).optional(),
  thinkMs: z.number().min(0).max(3_600_000).default(0),
  atMs: startField,
});

const checks = [
  namesAreLinearizable,
  recordsAreAtTheirOffsets,
  writesAreDefined,
  writesAreConsistent,
];

const hint: Hint = {
  checks: checks.map(({ name }) => name),
  guarantee: 'an acknowledged mutation is on every replica that a reader can reach',
  source: 'Ghemawat et al., "The Google File System", 2003, Table 1',
  tests: [],
  questions: [
    'Can a replica that missed a mutation still serve reads?',
    'Do all replicas store a record at the same offset, even after an append has failed?',
    'Can a delayed or duplicated message overwrite newer data?',
  ],
};

/**
 * Returns a workload whose clients append records to `/log0`, `/log1`, ..., overwrite regions of
 * `/data0`, `/data1`, ..., and create and rename empty files.
 * @param ops the operations to draw from. Default: all, with mutations the most frequent
 * @param recordBlocks the maximum number of blocks in an appended record. Default: 2
 */
export function fileWorkload(
  ops: readonly FileOp[] = USUAL_OPS,
  recordBlocks: number = 2,
): Workload<ClientLoad, FileClient> {
  return {
    params: {
      ...workFields,
      keys: z
        .int()
        .min(1)
        .max(MAX_OPERATIONS)
        .default(1)
        .describe('number of files to append to, and of files to overwrite'),
    },
    checks,
    hints: [hint],
    drawClients: (stream, params, needs = {}) =>
      drawClients(stream, params.clients, (random, i) => {
        const load = loadOfClient(params, i, needs);
        const isReader = i === 0 && needs.hasReader === true;
        return Array.from({ length: load.operations }, () =>
          drawIntent(random, isReader ? 'read' : random.pick(ops), load, recordBlocks),
        );
      }),
    inputs: () => ({
      names: ['log0', 'data0', ...NAMES.map((path) => path.slice(1))],
      legal: /^[^/]+$/,
    }),
    repeat: withSameBlocksOrName,
    addClient: addFileClient,
    async audit(t, connect) {
      const inputs = t.history.lines.map(({ input }) => input as FileInput);
      const written = new Set(
        inputs.filter(({ blocks }) => blocks !== undefined).map(({ path }) => path),
      );
      const stats = withReplacements(t, NAMES).map((path) => ({ op: 'stat', path, thinkMs: 0 }));
      const reads = [...written].flatMap((path) =>
        Array.from({ length: AUDITED_REPLICAS }, (_, replica) => ({
          op: 'read',
          path,
          replica,
          thinkMs: 0,
        })),
      );
      addFileClient(t, { id: 'auditor', settings: {}, intents: [...stats, ...reads] }, connect);
      await t.clientsDone();
    },
    minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
  };
}

function drawIntent(random: Random, op: FileOp, load: ClientLoad, recordBlocks: number): Intent {
  const common = { op, thinkMs: random.between(0, load.thinkMs) };
  const [log, data] = ['/log', '/data'].map((kind) => `${kind}${random.below(load.keys)}`) as [
    string,
    string,
  ];
  if (op === 'append') return { ...common, path: log, size: random.between(1, recordBlocks) };
  if (op === 'write')
    return { ...common, path: data, offset: random.between(4, 8), size: random.between(1, 4) };
  if (op === 'read') return { ...common, path: random.pick([log, data]) };
  const [path, to] = random.shuffle(NAMES) as [string, string];
  return op === 'rename' ? { ...common, path, to } : { ...common, path };
}

/**
 * Makes a mutation write equal blocks, and a change of names claim the name of a file in use. Such
 * a file is never renamed, because the checks identify its contents by its path.
 */
function withSameBlocksOrName(intent: Intent): Intent {
  if (intent.op === 'create') return { ...intent, path: '/log0' };
  if (intent.op === 'rename') return { ...intent, to: '/log0' };
  return withSameValue('append', 'write')(intent);
}

/** Adds a client. It creates each file before it first accesses the file's contents. */
function addFileClient(
  t: Tester<unknown, unknown>,
  plan: ClientPlan,
  connect: (env: Env) => FileClient,
): void {
  const intents = t.intentsOf(plan, intentSchema);
  t.addClient(plan.id, async (env) => {
    const client = connect(env);
    const opened = new Set<string>();
    for (const [i, intent] of remainingIntents(intents)) {
      const { op, path, to = path, offset, size, value, replica, thinkMs, atMs } = intent;
      await sleepUntil(env, atMs);
      const record = (input: Partial<FileInput>, work: () => Promise<FileResult>) =>
        t.record(env, { op, path, ...input }, work, (result) =>
          result?.isIncomplete === true ? NO_ANSWER : result,
        );
      if (['append', 'write', 'read'].includes(op) && !opened.has(path)) {
        opened.add(path);
        await record({ op: 'create' }, () => client.create(path));
      }
      const blocks = Array.from({ length: size }, (_, part) => value ?? `${env.id}.${i}:${part}`);
      if (op === 'append') await record({ blocks }, () => client.append(path, blocks));
      else if (op === 'write')
        await record({ offset, blocks }, () => client.write(path, offset, blocks));
      else if (op === 'read') await record({}, () => client.readAll(path, replica));
      else if (op === 'rename') await record({ to }, () => client.rename(path, to));
      else await record({}, () => client[op](path));
      await env.sleep(thinkMs);
    }
  });
}
