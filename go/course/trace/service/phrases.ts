/** Formats the calls, RPCs and lines that the explanations in this folder mention. */
import { describeFrame } from '../../stacks.ts';
import { studentFrames, type Scalar } from '../raw-trace.ts';
import type { Rpc } from '../rpcs.ts';
import { errOf, type Invocation, type Return } from './service-trace.ts';

const MAX_MESSAGE_LENGTH = 100;
const MAX_STRING_LENGTH = 24;

/** The number of RPCs before the last one, and of inner returns, that are shown for one call. */
const [MAX_EARLIER_RPCS, MAX_INNER_RETURNS] = [2, 2];

/** Formats a virtual time, for example as `1.250 s`. */
export function describeTime(ns: number): string {
  return `${(ns / 1e9).toFixed(3)} s`;
}

/** Formats the arguments or the reply of an RPC as JSON, and shortens a long one. */
export function describeMessage(message: unknown): string {
  return shortened(JSON.stringify(message) ?? '', MAX_MESSAGE_LENGTH);
}

/** Formats a call, for example as `Clerk.Put("k", "a", 1)`. */
export function describeInvocation({ method, args }: Invocation): string {
  return `${method}(${args.map(describeScalar).join(', ')})`;
}

/** Formats a return, for example as `returned "OK" at kv/client.go:12 (Clerk.Put)`. */
export function describeReturn({ values, frame }: Return): string {
  const list = values.map(describeScalar).join(', ');
  const result = values.length > 1 ? ` (${list})` : ` ${list}`.trimEnd();
  return `returned${result} at ${describeFrame(frame)}`;
}

/** Lists the inner methods that have returned between the last RPC and the given return. */
export function describeInnerReturns({ nested }: Invocation, outer: Return): string {
  const chain = nested.filter(
    (one) => one !== outer && one.rpc === outer.rpc && !one.values.includes(null),
  );
  // A method that only passes on the results of the method below it adds nothing.
  const changed = chain.filter(
    ({ values }, at) => String(values) !== String(chain[at - 1]?.values),
  );
  const shown = changed.slice(-MAX_INNER_RETURNS).toReversed();
  return shown
    .map((one, at) =>
      String(one.values) === String((shown[at - 1] ?? outer).values)
        ? `, passed on from ${describeFrame(one.frame)}`
        : `, after an inner call ${describeReturn(one)}`,
    )
    .join('');
}

/** Describes an RPC as the last one of a call, with the unsuccessful RPCs just before it. */
export function describeLastRpc(rpc: Rpc, invocation: Invocation | undefined): string {
  const unanswered = rpc.isAnswered === false ? 'failed' : 'is still in flight';
  const outcome = rpc.isAnswered === true ? `returned ${describeMessage(rpc.reply)}` : unanswered;
  const last = `Its last RPC, ${rpc.method} on ${rpc.to}, ${outcome} (event ${rpc.callerEvent})`;
  const before = invocation?.rpcs.slice(0, invocation.rpcs.indexOf(rpc)) ?? [];
  const earlier = before
    .slice(before.findLastIndex((one) => outcomeOf(one) === 'OK') + 1)
    .slice(-MAX_EARLIER_RPCS);
  if (earlier.length === 0) return last;
  const outcomes = earlier.map((one) => `${one.method} on ${one.to}: ${outcomeOf(one)}`);
  return `${last}. Before it: ${outcomes.join(', then ')}`;
}

/** Returns the Err that the caller of an RPC has received, or says that it has received none. */
export function outcomeOf(rpc: Rpc): string {
  if (rpc.isAnswered !== true) return 'no reply';
  const err = errOf(rpc);
  return err === '' ? 'an empty Err' : (err ?? 'a reply');
}

/**
 * Returns the line that chose the result in an RPC's reply, or undefined if it is unknown.
 * @param module the import path of the labs
 */
export function originOf({ replier }: Rpc, module: string): string | undefined {
  const [frame] = studentFrames(replier?.origin ?? [], module);
  return frame && describeFrame(frame);
}

/** Returns a sentence that names the line that chose the Err which a caller has received. */
export function describeOrigin(rpc: Rpc, module: string): string | undefined {
  const origin = rpc.isAnswered === true ? originOf(rpc, module) : undefined;
  return origin && `${rpc.to} chose ${outcomeOf(rpc)} at ${origin}`;
}

/** Returns the line that has sent an RPC, and its caller. */
export function describeSender({ stack }: Rpc, module: string): string {
  return studentFrames(stack, module).slice(0, 2).map(describeFrame).join(', called from ');
}

function describeScalar(value: Scalar): string {
  if (typeof value === 'string') return JSON.stringify(shortened(value, MAX_STRING_LENGTH));
  return value === null ? '...' : String(value);
}

function shortened(text: string, maxLength: number): string {
  return text.length > maxLength ? `${text.slice(0, maxLength)}...` : text;
}
