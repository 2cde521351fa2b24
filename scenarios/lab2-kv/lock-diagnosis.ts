/** Explains two holders of a lock by a release that has overwritten the first holder's value. */
import type { Diagnosis } from '../../framework/definitions/define/diagnosis.ts';
import { layerCallOf } from '../../framework/definitions/recording/layer-call.ts';
import type { TraceRecord } from '../../sim/index.ts';

/** The fields that this module reads from the payload of an operation, a put or its reply. */
interface Payload {
  readonly op?: string;
  readonly name?: string;
  readonly key?: string;
  readonly version?: number;
  readonly err?: string;
}

/** A client's use of a lock, from its call of `acquire` to its call of `release`. */
interface Claim {
  readonly client: string;
  readonly name: string;
  /** The arrival of the put with which another client has replaced the holder's value. */
  overwrite?: TraceRecord | undefined;
}

/**
 * Finds the first client that has acquired a lock while another one held it. If a `release` had
 * written a key a second time, and thereby replaced the value with which that holder had acquired
 * the lock, points to the call of that put. Other puts may replace it rightly, as in a fair lock.
 */
export function diagnoseLock(trace: Iterable<TraceRecord>): Diagnosis | undefined {
  const claims = new Set<Claim>();
  /** The pending call of `acquire` by client. */
  const acquiring = new Map<unknown, Claim>();
  /** The keys that each client's pending call of `release` has written. */
  const releasing = new Map<unknown, Set<unknown>>();
  /** The version that each key's latest put has replaced, and the `acquire` that has sent it. */
  const writes = new Map<unknown, { version: number; claim: Claim | undefined }>();
  const arrivals = new Map<number | undefined, TraceRecord>();
  for (const record of trace) {
    const { kind, label, node = '', payload } = record;
    const { op, name = '', err } = (payload ?? {}) as Payload;
    if (kind === 'message' && label === 'put') arrivals.set(record.event, record);
    if (kind === 'invocation' || kind === 'crash') acquiring.delete(node);
    if (kind === 'completion' || kind === 'crash') releasing.delete(node);
    if (kind === 'invocation' && op === 'acquire') acquiring.set(node, { client: node, name });
    if (kind === 'invocation' && op === 'release') {
      releasing.set(node, new Set());
      for (const one of claims) if (one.client === node && one.name === name) claims.delete(one);
    }
    const put = kind === 'send' && err === 'OK' ? arrivals.get(record.replyTo) : undefined;
    const { key, version = -1 } = (put?.payload ?? {}) as Payload;
    // A server may repeat its reply to a put that it has applied before.
    if (put !== undefined && version > (writes.get(key)?.version ?? -1)) {
      const [writer, next] = [writes.get(key)?.claim, acquiring.get(put.from)];
      if (writer !== undefined && releasing.get(put.from)?.has(key)) writer.overwrite = put;
      releasing.get(put.from)?.add(key);
      // A client that writes again during its call no longer relies on its earlier value.
      if (next !== undefined) next.overwrite = undefined;
      writes.set(key, { version, claim: next });
    }
    const claim = kind === 'completion' ? acquiring.get(node) : undefined;
    if (claim === undefined) continue;
    const holder = [...claims].find((one) => one.name === claim.name);
    if (holder !== undefined) return holder.overwrite && describe(trace, holder, holder.overwrite);
    claims.add(claim);
    acquiring.delete(node);
  }
  return undefined;
}

function describe(trace: Iterable<TraceRecord>, holder: Claim, put: TraceRecord): Diagnosis {
  const [args, records] = [JSON.stringify(put.payload), [...trace]];
  // The clerk repeats a put, and only its first attempt runs in the event of the lock's call.
  const called = records.find(
    ({ kind, from, payload }) =>
      kind === 'send' && from === put.from && JSON.stringify(payload) === args,
  );
  // The recorder of Go has the call in the event in which it returns.
  const returned = records.find(
    (one) => one.node === put.from && one.event > put.event && layerCallOf(one) !== undefined,
  );
  return {
    finding:
      `At ${(put.timeUs / 1e6).toFixed(3)} s, a put of ${put.from} replaced the value with which ` +
      `${holder.client} had acquired lock "${holder.name}", before ${holder.client} released it.`,
    pointers: [called, returned]
      .filter((one) => one !== undefined)
      .map(({ event }) => ({ event, role: 'call', code: /\.put\(/i, remark: 'called that put' })),
  };
}
