import {
  mapOf,
  reduceOf,
  type Application,
  type MakeCoordinator,
  type MakeWorker,
  type Split,
  type WorkerHost,
} from '../mapreduce/index.ts';
import { LaterReply, type Env } from '../sim/index.ts';
import { Files } from './files.ts';
import { Life, type Process, type Start, type Target } from './life.ts';
import type { Bytes } from './node-instance.ts';
import { textIn, utf8 } from './text.ts';

/** A call through the socket, as it travels. */
interface Call {
  /** Sent again until it is answered: a socket loses nothing, and carries nothing twice. */
  readonly id: string;
  readonly method: Bytes;
  readonly args: Bytes;
}

/** Pause before a call is sent again, in ms. */
const RETRY_MS = 20;

/** The socket of the coordinator; the editions until 2025 have a name for it themselves. */
const SOCKET = '/var/tmp/mr-socket';

/** The coordinator of lab 1. */
export function coordinatorOf(start: Start): MakeCoordinator {
  return (env, { splits, reduces }, files, input) => {
    const process: Process = {
      files: filesOf(env, { files, splits, input }),
      failed: (error) => {
        throw error;
      },
    };
    const life = new Life(env, start, undefined, process);
    const names = splits.map(nameOf);
    life.make('coordinator', reduces, SOCKET, utf8(JSON.stringify(names)));
    const answers = new Map<string, LaterReply>();
    let isDone = false;
    let isAsked = false;
    let hasLeft = false;
    return {
      handlers: {
        dial: () => ({ isOpen: !hasLeft }),
        call({ id, method, args }: Call): unknown {
          if (hasLeft) return { answer: '' };
          const before = answers.get(id);
          if (before !== undefined) return before;
          const reply = new LaterReply();
          answers.set(id, reply);
          life.ask('call', 0, [method, args], ({ parts: [answer] }) => reply.answer({ answer }));
          return reply;
        },
      },
      done() {
        // One call at a time, as in the course: some answer only when the job is done.
        if (isDone || isAsked) return isDone;
        isAsked = true;
        life.askSoon('done', [], ({ n }) => {
          isAsked = false;
          isDone = n === 1;
        });
        return isDone;
      },
      leave() {
        hasLeft = true;
        life.end();
      },
    };
  };
}

/** A worker of lab 1. It ends when its function returns, or its process does. */
export function workerOf(start: Start): MakeWorker {
  return (env, host, app) =>
    new Promise((resolve, reject) => {
      if (host.holder === env.id) {
        throw new Error('workers in Go share their files: --set intermediate=shared');
      }
      const process: Process = {
        files: filesOf(env, host),
        ended: resolve,
        failed: reject,
      };
      const life = new Life(env, start, undefined, process);
      life.offer('coordinator', socketOf(env, host));
      life.offer('application', applicationOf(host, app, reject));
      life.ask('work', 0, [SOCKET], () => {
        life.end();
        resolve();
      });
    });
}

/** The way to the coordinator. No answer = it has left. */
function socketOf(env: Env, { coordinator }: WorkerHost): Target {
  let sent = 0;
  return (method, [args = ''], _n, done) => {
    const id = `${env.id} ${env.incarnation} ${++sent}`;
    const isDial = method === 'dial';
    const call: Call = { id, method, args };
    const send = (): void =>
      coordinator.request(isDial ? 'dial' : 'call', isDial ? {} : call, (reply) => {
        if (reply === undefined) env.setTimer(RETRY_MS, send);
        else if (isDial) done((reply as { isOpen: boolean }).isOpen ? 'open' : '');
        else done((reply as { answer: Bytes }).answer);
      });
    send();
  };
}

function applicationOf(
  { splits = [] }: WorkerHost,
  app: Application,
  failed: (error: unknown) => void,
): Target {
  const answer = async (what: string, name: string, text: string): Promise<string> => {
    if (what === 'reduce') return await reduceOf(app, name, JSON.parse(text) as string[]);
    const split = splits.find((candidate) => nameOf(candidate) === name) ?? { file: name };
    const pairs = await mapOf(app, split, text);
    return JSON.stringify([...pairs].flatMap(({ key, value }) => [key, value]));
  };
  return (what, [name = '', text = ''], _n, done) => {
    const answered = answer(what, textIn(name), textIn(text));
    answered.then((result) => done(utf8(result))).catch(failed);
  };
}

/** What a program of lab 1 finds besides its disk. */
type Shared = { readonly [Name in 'files' | 'splits' | 'input']?: WorkerHost[Name] | undefined };

/** Outputs are recorded, whoever gives them their names. */
function filesOf(env: Env, { files: shared, splits, input }: Shared): Files {
  let published = 0;
  return new Files(env.disk, {
    input(name) {
      const split = splits?.find((candidate) => nameOf(candidate) === name);
      return split && input?.(split);
    },
    async publish(content, to) {
      if (shared !== undefined && typeof content === 'string' && to.startsWith('mr-out-')) {
        const from = `${to} of ${env.id} ${env.incarnation} ${++published}`;
        await shared.write(from, content);
        if ((await shared.commit(from, to)) || env.disk.read(to) === content) return;
      }
      env.disk.save(to, content);
    },
  });
}

/** A piece of input is a file of its own. */
function nameOf({ file, from }: Split): string {
  return from === undefined ? file : `${file}.${from}`;
}
