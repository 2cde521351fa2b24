/**
 * The example system of docs/defining-systems.md: a store on three servers, whose clients read from
 * and write to majorities, as in the algorithm of Attiya, Bar-Noy and Dolev.
 */
import { anyMinority, defineSystem, stringWorkload, type TextClerk } from 'faultlab/scenarios';
import type { Env } from 'faultlab/sim';

const SERVERS = ['s0', 's1', 's2'];
const RETRY_MS = 100;

/** A key's value. Writes are ordered by their version, and then by their writer. */
interface Entry {
  readonly value: string;
  readonly version: number;
  readonly writer: string;
}

const EMPTY: Entry = { value: '', version: 0, writer: '' };

function newer(a: Entry, b: Entry): Entry {
  return a.version > b.version || (a.version === b.version && a.writer > b.writer) ? a : b;
}

function startServer(env: Env): void {
  env.serve({
    read: ({ key }: { key: string }) => env.disk.load(key, EMPTY),
    write({ key, entry }: { key: string; entry: Entry }) {
      const stored = newer(entry, env.disk.load(key, EMPTY));
      env.disk.save(key, JSON.stringify(stored));
      return stored;
    },
  });
}

/** Calls all servers until a majority has replied, and returns the newest entry in the replies. */
function callMajority(env: Env, method: string, args: object): Promise<Entry> {
  const replies: Entry[] = [];
  const hasMajority = (): boolean => replies.length > SERVERS.length / 2;
  return new Promise((resolve) => {
    for (const server of SERVERS) {
      env.spawn(method, async () => {
        while (!hasMajority()) {
          const reply = await env.call(server, method, args, { timeoutMs: RETRY_MS });
          if (reply !== undefined) {
            replies.push(reply as Entry);
            break;
          }
          await env.sleep(10);
        }
        if (hasMajority()) resolve(replies.reduce(newer));
      });
    }
  });
}

function makeClient(env: Env): TextClerk {
  return {
    async get(key) {
      const entry = await callMajority(env, 'read', { key });
      // Without this write, a later get could ask another majority and return an older value.
      await callMajority(env, 'write', { key, entry });
      return entry.value;
    },
    async put(key, value) {
      const { version } = await callMajority(env, 'read', { key });
      const entry = { value, version: version + 1, writer: env.id };
      await callMajority(env, 'write', { key, entry });
    },
  };
}

export default defineSystem({
  name: 'quorum',
  layers: { startServer, makeClient },
  contract: { startServer: [], makeClient: ['get', 'put'] },
  roles: {
    server: { nodes: () => SERVERS, start: (env, { layers }) => layers.startServer(env) },
  },
  client: (env, { layers }) => layers.makeClient(env),
  workload: stringWorkload(['get', 'put']),
  timeouts: () => ({ retry: RETRY_MS }),
  tolerates: () => anyMinority(SERVERS),
  hints: [
    {
      checks: ['linearizable'],
      guarantee: 'a get returns the value of the latest put',
      source: 'Attiya, Bar-Noy and Dolev (1995)',
      tests: [],
      questions: ['Can a get return a value that only one server has stored?'],
    },
  ],
});
