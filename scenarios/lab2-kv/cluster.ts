import {
  handlersOf,
  makeKvClerk,
  makeKvServer,
  makeLock,
  type KvClerk,
  type KvLayers,
  type KvServer,
  type PutArgs,
  type PutReply,
} from '../../kvsrv/index.ts';
import type { CallHandler, Env } from '../../sim/index.ts';
import type { Tester } from '../../harness/define/tester.ts';
import { recordedClerk } from '../../harness/workload/versioned-kv.ts';
import { ClerkGuard } from './clerk-guard.ts';

/** The reference implementation of lab 2. */
export const kvLayers: KvLayers = { makeKvServer, makeKvClerk, makeLock };

/** The name of the only server of lab 2. */
export const SERVER = 'server';

export function addServer<P>(t: Tester<P, KvLayers>): void {
  t.addNode(SERVER, (env) => env.serve(revealing(t, t.layers(env).makeKvServer(env))));
}

/** Wraps a server's handlers so that successful puts appear in the viewer's table of keys. */
function revealing<P>(
  t: Pick<Tester<P, KvLayers>, 'reveal'>,
  server: KvServer,
): Readonly<Record<string, CallHandler>> {
  const handlers = handlersOf(server);
  const { put } = server.handlers;
  const told = ({ key, value, version }: PutArgs, reply: PutReply): PutReply => {
    if (reply?.err === 'OK') {
      t.reveal('keys', SERVER, () => [{ row: key, cells: { value, version: version + 1 } }]);
    }
    return reply;
  };
  return {
    ...handlers,
    put: (args: PutArgs) => {
      // Call the handler as a plain function instead of as a method, so that stack traces show the
      // function's own name.
      const reply = put(args);
      return reply instanceof Promise ? reply.then((it) => told(args, it)) : told(args, reply);
    },
  };
}

/**
 * Creates a clerk of the implementation under test. A {@link ClerkGuard} checks its retry rate and
 * the results that it returns.
 */
export function addClerk<P>(
  t: Tester<P, KvLayers>,
  env: Env,
  options: { readonly patienceMs?: number | undefined } = {},
): KvClerk {
  const guard = new ClerkGuard(t, env);
  const server = guard.peer(env.peer(SERVER));
  return guard.clerk(t.layers(env).makeKvClerk(env, server, options));
}

/** Like {@link addClerk}, but also records the clerk's operations in the history. */
export function addRecordedClerk<P>(
  t: Tester<P, KvLayers>,
  env: Env,
  options: { readonly patienceMs?: number | undefined } = {},
): KvClerk {
  return recordedClerk(t, env, addClerk(t, env, options));
}
