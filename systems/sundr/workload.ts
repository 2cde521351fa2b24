/** The workload: applications that fetch and modify files, and may also make the server lie. */
import { z } from 'zod';
import { NO_ANSWER } from '../../framework/definitions/define/history.ts';
import {
  type ClientLoad,
  drawClients,
  fleet,
  type Intent,
  loadOfClient,
  type SystemParams,
  type Workload,
  workFields,
  remainingIntents,
  withSameValue,
} from '../../framework/authoring/index.ts';
import { type Env, firstRequestNumber, type Random } from '../../sim/index.ts';
import { withReplacements } from '../../framework/authoring/workload/awkward-inputs.ts';
import { ALL_LIES, type Lie } from './lying-server.ts';
import type { FileRequest, FileResult } from './user-machine.ts';
import { sleepUntil, startField } from '../../framework/definitions/define/follow-faults.ts';

export type SundrParams = SystemParams<
  Readonly<Record<'users' | 'lockMs' | 'boxMs', number>>,
  ClientLoad
>;

/** The name of each user's first file, which an operation uses unless it names another one. */
const FIRST_FILE = 'notes';

/** Returns the names of each user's files. The parameter `keys` sets their number. */
function fileNames(count: number): string[] {
  return Array.from({ length: count }, (_, i) => (i === 0 ? FIRST_FILE : `file${i}`));
}

/** Returns the key under which the history lists a file. */
function keyOf(owner: string, name: string): string {
  return name === FIRST_FILE ? owner : `${owner}/${name}`;
}

/** An application's connection to the users' machines and to the server. */
export interface Application {
  fetch(user: string, owner: string, name?: string): Promise<FileResult>;
  modify(user: string, content: string, name?: string): Promise<FileResult>;
  lie(lie: Lie, user: string): Promise<void>;
}

export function makeApplication(env: Env): Application {
  let number = firstRequestNumber(env);
  const call = async <Reply>(node: string, method: string, request: object): Promise<Reply> => {
    for (;;) {
      const reply = await env.call(node, method, request, { timeoutMs: 400, backsOff: true });
      if (reply !== undefined) return reply as Reply;
      await env.sleep(20);
    }
  };
  const run = (user: string, request: FileRequest): Promise<FileResult> =>
    call(user, 'run', request);
  return {
    fetch: (user, owner, name = FIRST_FILE) =>
      run(user, { number: ++number, op: 'fetch', owner, name }),
    modify: (user, content, name = FIRST_FILE) =>
      run(user, { number: ++number, op: 'modify', content, name }),
    lie: (lie, user) => call('server', 'lie', { lie, user }),
  };
}

const intentSchema = z.strictObject({
  op: z.enum(['fetch', 'modify', ...ALL_LIES]),
  user: z.string(),
  owner: z.string().default('u0'),
  file: z.string().default(FIRST_FILE),
  value: z.string().optional(),
  thinkMs: z.number().min(0).max(3_600_000).default(0),
  atMs: startField,
});

/** Generates a random operation: a fetch or a modification by a random user. */
export function drawFileOperation(
  random: Random,
  { users, keys }: SundrParams,
  thinkMs: number,
): Intent {
  const [user, owner] = [`u${random.below(users)}`, `u${random.below(users)}`];
  const file = random.pick(fileNames(keys));
  return {
    op: random.pick(['fetch', 'modify']),
    user,
    owner,
    file,
    thinkMs: random.between(0, thinkMs),
  };
}

export const fileWorkload: Workload<ClientLoad, Application> = {
  params: workFields,
  // The workload has no checks, because SUNDR is linearizable only with an honest server.
  // `system.ts` adds `linearizableIfHonest` instead.
  checks: [],
  drawClients: (stream, params: SundrParams, needs) =>
    drawClients(stream, params.clients, (random, i) => {
      const { operations, thinkMs } = loadOfClient(params, i, needs);
      return Array.from({ length: operations }, () => drawFileOperation(random, params, thinkMs));
    }),
  inputs: ({ keys }) => ({ names: fileNames(keys) }),
  repeat: withSameValue('modify'),
  addClient(t, client, connect) {
    const intents = t.intentsOf(client, intentSchema);
    const users = fleet('u', (t.params as SundrParams).users);
    const unknownUser = intents.find(({ user }) => !users.includes(user))?.user;
    if (unknownUser !== undefined) {
      t.refuse(`${client.id}: there is no user ${unknownUser}; the users are ${users.join(', ')}`);
    }
    t.addClient(client.id, async (env) => {
      const application = connect(env);
      for (const [i, intent] of remainingIntents(intents)) {
        const { op, user, owner, file, value = `${env.id}.${i}`, thinkMs, atMs } = intent;
        await sleepUntil(env, atMs);
        if (op === 'fetch') {
          const input = { op: 'get', key: keyOf(owner, file), user };
          await t.record(env, input, () => application.fetch(user, owner, file), outputOfFetch);
        } else if (op === 'modify') {
          const input = { op: 'put', key: keyOf(user, file), value };
          await t.record(env, input, () => application.modify(user, value, file), outputOfModify);
        } else await application.lie(op, user);
        await env.sleep(thinkMs);
      }
    });
  },
  async audit(t, connect) {
    const { users, keys } = t.params as SundrParams;
    const intents = fleet('u', users).flatMap((owner) =>
      withReplacements(t, fileNames(keys)).map((file) => ({
        op: 'fetch',
        user: 'u0',
        owner,
        file,
      })),
    );
    this.addClient(t, { id: 'auditor', settings: {}, intents }, connect);
    await t.clientsDone();
  },
  // A run must complete at least half of the planned operations. It cannot be required to complete
  // all, because an operation has no result if its user's machine crashes.
  minimumActivity: ({ clients, operations }) => ({ operations: (clients * operations) / 2 }),
};

function outputOfFetch(result: FileResult): unknown {
  return result.status === 'ok' ? { value: result.content } : NO_ANSWER;
}

function outputOfModify(result: FileResult): unknown {
  return result.status === 'ok' ? {} : NO_ANSWER;
}
