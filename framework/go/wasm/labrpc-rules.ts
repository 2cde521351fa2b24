/** Decides whether the course's labrpc would reject a call, which ends the course's test. */

/**
 * Maps each RPC method of a server, such as `Raft.RequestVote`, to the type of its argument. An
 * empty type matches any other. See `argumentType` in shims/host/rpc.go.
 */
export type Signatures = ReadonlyMap<string, string>;

/** Returns the reason why a server rejects a call, or undefined if it accepts the call. */
export function whyRejected(server: Signatures, method: string, type: string): string | undefined {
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
