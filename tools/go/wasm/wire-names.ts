/** Converts the names of Go's RPCs and fields to those of the TypeScript contracts. */
import type { Bytes } from './node-instance.ts';
import { decodeUtf8, lowerFirst, memoized, withLowerNames } from './text.ts';

/**
 * The RPC methods that both Go servers and Faultlab's TypeScript servers have. In TypeScript their
 * names start with a lower-case letter.
 */
const SHARED = ['Get', 'Put', 'FreezeShard', 'InstallShard', 'DeleteShard'];

/**
 * Returns the name of an RPC on the simulated network: `Raft.RequestVote` becomes `RequestVote`,
 * and `KVServer.Get` becomes `get`.
 */
export const wireName: (method: string) => string = memoized((method) => {
  const name = method.slice(method.indexOf('.') + 1);
  return SHARED.includes(name) ? lowerFirst(name) : name;
});

/**
 * Parses a Go struct from JSON, and converts its field names to those of the TypeScript contracts.
 */
export function parseFields(text: Bytes): Readonly<Record<string, unknown>> {
  return withLowerNames(JSON.parse(decodeUtf8(text)) as object);
}
