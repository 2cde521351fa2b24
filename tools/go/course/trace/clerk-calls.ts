/** Finds the call of a clerk or controller that a failed test is about, and lists its RPCs. */
import type { TestOutcome } from '../test-output.ts';
import { groupOf } from './raw-trace.ts';
import { errOf, type Rpc } from './rpcs.ts';

/** A call that the tester has made to a clerk or a controller. */
export interface ClerkCall {
  readonly node: string;
  /** The method with its type, for example `Clerk.Get`. */
  readonly method: string;
  readonly startNs: number;
  readonly rpcs: Rpc[];
  /** True if the call was pending at a gap in the trace, so that some of its RPCs are missing. */
  spansGap?: boolean;
  /** Undefined if the call had not returned when the test failed. */
  returned?: { readonly ns: number; readonly event: number };
}

/** The tester checks a result at once, so a call that has returned earlier was accepted. */
const MAX_CHECK_NS = 5e6;

/** A call is stuck if it has not returned for this long. */
const STUCK_NS = 2e9;

/** The number of kinds of RPC that are listed for a call. */
const MAX_KINDS = 5;

/** The methods with which the tester changes the configuration, which it then checks with Query. */
const RECONFIGURATION = /^ShardCtrler\.(InitController|InitConfig|ChangeConfigTo)$/;

/**
 * Returns the call whose result or effect the tester has rejected, if one has returned immediately
 * before the failure.
 */
export function rejectedCall(
  calls: readonly ClerkCall[],
  { reason = '' }: TestOutcome,
  endNs: number,
): ClerkCall | undefined {
  const recent = calls
    .filter(({ returned }) => returned !== undefined && endNs - returned.ns <= MAX_CHECK_NS)
    .toSorted((a, b) => a.returned!.ns - b.returned!.ns);
  const errs: readonly unknown[] = reason.match(/\bErr[A-Z]\w+/g) ?? [];
  const hasErr = ({ rpcs }: ClerkCall): boolean =>
    rpcs.slice(-1).some((rpc) => errs.includes(errOf(rpc)));
  const last = recent.findLast(hasErr) ?? recent.at(-1);
  if (last?.method !== 'ShardCtrler.Query') return last;
  return calls.findLast(({ method }) => RECONFIGURATION.test(method)) ?? last;
}

/** Returns a call that has not returned for a long time. The one that the test waits for wins. */
export function stuckCall(
  calls: readonly ClerkCall[],
  { stack }: TestOutcome,
  endNs: number,
): ClerkCall | undefined {
  const pending = calls.filter(({ returned, startNs }) => !returned && endNs - startNs >= STUCK_NS);
  const awaited = pending.filter(({ method }) => stack.some((frame) => frame.function === method));
  const candidates = awaited.length > 0 ? awaited : pending;
  // The oldest call may be that of a controller which the tester has cut off on purpose.
  return candidates.findLast(
    ({ startNs }) => endNs - startNs >= (endNs - candidates[0]!.startNs) / 2,
  );
}

/** Describes a call and its RPCs. Equal ones are counted, and the latest kinds are listed. */
export function describeCall(call: ClerkCall): string {
  const { node, method, startNs, returned, rpcs, spansGap = false } = call;
  const start = `${node} called ${method} at ${(startNs / 1e9).toFixed(3)} s`;
  const end =
    returned === undefined ? 'has not returned' : `returned at ${(returned.ns / 1e9).toFixed(3)} s`;
  const isShort = rpcs.length <= MAX_KINDS;
  const kinds = [
    ...Map.groupBy(rpcs, (rpc) =>
      isShort ? rpcs.indexOf(rpc) : [rpc.method, groupOf(rpc.to ?? ''), outcomeOf(rpc)].join(),
    ).values(),
  ].toSorted((a, b) => a.at(-1)!.sentNs - b.at(-1)!.sentNs);
  const listed = kinds.slice(-MAX_KINDS).map((same) => {
    const rpc = same.at(-1)!;
    const servers = [...new Set(same.map(({ to = '' }) => to))].toSorted().join(', ');
    const times = same.length === 1 ? '' : `${same.length} x `;
    return `${times}${rpc.method} on ${servers}: ${outcomeOf(rpc)}`;
  });
  const omitted = kinds.slice(0, -MAX_KINDS).flat().length;
  const all = [...listed, ...(omitted > 0 ? [`and ${omitted} more`] : [])].join('; ');
  const title = spansGap ? 'Its RPCs in the traced parts of the run' : 'Its RPCs';
  return `${start}, and it ${end}.${all && ` ${title}: ${all}.`}`;
}

/** Returns the Err that the caller of an RPC has received, or says that it has received none. */
function outcomeOf(rpc: Rpc): string {
  if (rpc.isAnswered === undefined) return 'no reply yet';
  const hasEffect = errOf(rpc) === 'OK' && !['Get', 'Query'].includes(rpc.method);
  if (!rpc.isAnswered) return hasEffect ? 'OK, but the reply was lost' : 'no reply';
  const err = errOf(rpc);
  return err === '' ? 'Err ""' : (err ?? 'a reply');
}
