/** Reads Raft's requests in a trace, under the names of the paper. */
import { withPaperNames } from '../../wasm/raft-fields/paper-names.ts';
import { paperMethod, type PaperMethod } from '../../../../raft/checking/rpc-names.ts';
import type { RawEntry, RawRecord } from './raw-trace.ts';

/** A field is missing if the solution has none with a recognized name. */
export interface RaftRequest {
  readonly method: PaperMethod;
  readonly term: number;
  readonly candidateId?: number;
  readonly lastLogIndex?: number;
  readonly lastLogTerm?: number;
  readonly prevLogIndex?: number;
  readonly prevLogTerm?: number;
  readonly leaderCommit?: number;
  /** Only the first entries of a long list are recorded. The others are empty strings. */
  readonly entries?: readonly unknown[];
}

/** Returns undefined for an RPC that is not one of Raft's. `args` must have the paper's names. */
export function raftRequest(rpc: { method: string; args: unknown }): RaftRequest | undefined {
  const [method, args] = [paperMethod(rpc.method), rpc.args as RaftRequest | null];
  if (method === undefined || typeof args?.term !== 'number') return undefined;
  const { entries, ...others } = args;
  return { ...others, method, ...(Array.isArray(entries) && { entries }) };
}

/** Returns the request that a record sends, if it is one of Raft's. */
export function requestIn(record: RawRecord): RaftRequest | undefined {
  if (record.kind !== 'call') return undefined;
  const method = record.method.slice(record.method.indexOf('.') + 1);
  return raftRequest({ method, args: withPaperNames(method, record.value) });
}

/**
 * Returns the number to add to an index in an RPC, so that the first entry has index 1. Returns
 * undefined if the RPCs do not show how the solution counts.
 */
export function indexOffsetIn(records: readonly RawRecord[]): number | undefined {
  // A heartbeat may leave the index unset, so it counts only if no entry was ever sent.
  const first =
    records.find((record) => (requestIn(record)?.entries?.length ?? 0) > 0) ??
    records.find((record) => requestIn(record)?.method === 'AppendEntries');
  const index = first && requestIn(first)!.prevLogIndex;
  return index === 0 || index === -1 ? Math.abs(index) : undefined;
}

/** Returns the term of an entry of a request, or undefined if it was not recorded. */
export function termOfSent(entry: unknown): number | undefined {
  const term: unknown = Object.entries(entry ?? {}).find(([name]) => /term/i.test(name))?.[1];
  return typeof term === 'number' ? term : undefined;
}

/** Returns true if an entry of a log has the term and the command of an entry of a request. */
export function isSameEntry(stored: RawEntry, sent: unknown): boolean {
  const isNumber = typeof stored['$command'] === 'number';
  if (isNumber && !Object.values(sent ?? {}).includes(stored['$command'])) return false;
  if (termOfSent(stored) !== termOfSent(sent)) return false;
  const command = JSON.stringify(stored['$command']);
  return Object.values(sent ?? {}).some((value) => JSON.stringify(value) === command);
}
