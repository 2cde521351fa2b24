/** Explains two holders of a lock by a put that has overwritten the first holder's value. */
import type { Diagnosis } from '../../framework/harness/pack/diagnosis.ts';
import { layerCallOf } from '../../framework/harness/record/layer-call.ts';
import type { TraceRecord } from '../../sim/index.ts';

/** The fields that this module reads from the payload of an operation, a put or its reply. */
interface Payload {
  readonly op?: string;
  readonly name?: string;
  readonly key?: string;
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
 * Finds the first client that has acquired a lock while another one held it. If a put had replaced
 * the value with which that holder had acquired the lock, points to the call of that put.
 */
export function diagnoseLock(trace: Iterable<TraceRecord>): Diagnosis | undefined {
  const claims = new Set<Claim>();
  /** The pending call of `acquire` by client, and the call that has written a value by key. */
  const [acquiring, writers] = [new Map<unknown, Claim>(), new Map<unknown, Claim | undefined>()];
  const arrivals = new Map<number | undefined, TraceRecord>();
  for (const record of trace) {
    const { kind, label, node = '', payload } = record;
    const { op, name = '', err } = (payload ?? {}) as Payload;
    if (kind === 'message' && label === 'put') arrivals.set(record.event, record);
    if (kind === 'invocation' || kind === 'crash') acquiring.delete(node);
    if (kind === 'invocation' && op === 'acquire') acquiring.set(node, { client: node, name });
    if (kind === 'invocation' && op === 'release')
      for (const one of claims) if (one.client === node && one.name === name) claims.delete(one);
    const put = kind === 'send' && err === 'OK' ? arrivals.get(record.replyTo) : undefined;
    if (put !== undefined) {
      const { key } = put.payload as Payload;
      const writer = writers.get(key);
      if (writer !== undefined && writer.client !== put.from) writer.overwrite = put;
      const next = acquiring.get(put.from);
      // A client that writes again during its call no longer relies on its earlier value.
      if (next !== undefined) next.overwrite = undefined;
      writers.set(key, next);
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
      .map(({ event }) => ({ event, role: 'call', code: /\.put\(/i, remark: 'calls that put' })),
  };
}
