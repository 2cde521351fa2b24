/**
 * A small system to start from: one server that stores strings, and clients that append to them.
 * It contains a deliberate bug. README.md explains how to find it.
 */
import { defineSystem, stringWorkload, type TextClerk } from 'faultlab/scenarios';
import type { Env } from 'faultlab/sim';

/** A client waits this long for a reply before it sends its request again. */
const RETRY_MS = 100;

interface Request {
  readonly key: string;
  readonly text?: string;
}

/** Serves the strings, and saves them on disk so that they survive a crash. */
function startServer(env: Env): void {
  const strings = new Map(env.disk.load<[string, string][]>('strings', []));
  env.serve({
    get: ({ key }: Request) => strings.get(key) ?? '',
    append({ key, text = '' }: Request) {
      strings.set(key, (strings.get(key) ?? '') + text);
      env.disk.save('strings', JSON.stringify([...strings]));
      env.point('before-reply');
      return 'done';
    },
  });
}

/** Creates a client that repeats each request until it gets a reply. */
function makeClient(env: Env): TextClerk {
  const call = async (method: string, request: Request): Promise<string> => {
    for (;;) {
      const reply = await env.call('server', method, request, { timeoutMs: RETRY_MS });
      if (reply !== undefined) return String(reply);
      await env.sleep(10);
    }
  };
  return {
    get: (key) => call('get', { key }),
    append: async (key, text) => void (await call('append', { key, text })),
  };
}

export default defineSystem({
  name: '{{NAME}}',
  // The functions that `--impl FILE` or a known bug can replace. Faultlab calls them layers.
  layers: { startServer, makeClient },
  // The functions that an `--impl` file must export, each with the methods of the object it
  // returns.
  contract: { startServer: [], makeClient: ['get', 'append'] },
  workload: stringWorkload(),
  // Faultlab generates the standard scenarios from the roles and the timeouts.
  roles: {
    server: {
      nodes: () => ['server'],
      start: (env, { layers }) => layers.startServer(env),
      crashPoints: ['before-reply'],
    },
  },
  client: (env, { layers }) => layers.makeClient(env),
  timeouts: () => ({ retry: RETRY_MS }),
  // Each known bug replaces a function in `layers`, and names the scenarios that catch the bug.
  bugs: [
    // {
    //   id: 'OWN1',
    //   title: 'The server executes a repeated request again',
    //   guarantee: 'each append takes effect once',
    //   lesson: 'A client that gets no reply cannot know whether its request was executed.',
    //   scenarios: ['{{NAME}}/chaos'],
    //   layers: { startServer: startForgetfulServer },
    // },
  ],
});
