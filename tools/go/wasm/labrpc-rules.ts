/** Decides whether the course's labrpc would reject a call, which ends the course's test. */
import type { Env } from '../../../sim/index.ts';
import { perRun } from '../../../framework/definitions/define/per-run.ts';

/**
 * Maps each RPC method of a server, such as `Raft.RequestVote`, to the type of its argument. An
 * empty type matches any other. See `argumentType` in shims/host/rpc.go.
 */
type Signatures = ReadonlyMap<string, string>;

/** The RPCs of each server in Go that has started in a run, by the ID of its node. */
const serversOf = perRun(() => new Map<string, Signatures>());

/**
 * Records the RPCs that a node serves, and returns their names.
 * @param lines one line per RPC, with its name, a tab and the type of its argument
 */
export function registerServer(env: Env, lines: string): string[] {
  const signatures = new Map(lines.split('\n').map((one) => one.split('\t') as [string, string]));
  serversOf(env).set(env.id, signatures);
  return [...signatures.keys()];
}

/** Returns the reason why node `to` rejects a call, or undefined if it is not known to. */
export function whyRejected(
  env: Env,
  to: string,
  method: string,
  type: string = '',
): string | undefined {
  const server = serversOf(env).get(to);
  if (server === undefined) return undefined;
  const expected = server.get(method);
  if (expected !== undefined) {
    if (type === expected || type === '' || expected === '') return undefined;
    return `${method} takes an argument of type ${expected}, but the call passes ${type}`;
  }
  const known = [...server.keys()];
  const siblings = known.filter((name) => serviceOf(name) === serviceOf(method));
  return siblings.length > 0
    ? `unknown method ${method}; expecting one of ${siblings.join(', ')}`
    : `unknown service in ${method}; expecting one of ${known.join(', ')}`;
}

function serviceOf(method: string): string {
  return method.slice(0, method.lastIndexOf('.') + 1);
}
