/** Finds the result that the tester has rejected, and describes where that result came from. */
import type { TestOutcome } from '../../test-output.ts';
import type { Rpc } from '../rpcs.ts';
import { describeInnerReturns, describeInvocation, describeLastRpc } from './phrases.ts';
import { describeOrigin, describeReturn, describeTime } from './phrases.ts';
import type { Invocation, Return, ServiceTrace } from './service-trace.ts';

/** A return that has happened immediately before a failure. */
export interface LastCall {
  readonly invocation: Invocation;
  /** The invocation's result, or an inner one if the student's code has ended the test. */
  readonly returned: Return;
  /** True if other calls have returned after this one, but not with the Err of the failure. */
  readonly isChosenByErr?: boolean;
}

/** The tester checks a result at once, so a call that has returned earlier was accepted. */
const MAX_CHECK_NS = 5e6;

/** The methods with which the tester changes the configuration, which it then checks with Query. */
const RECONFIGURATION = /^ShardCtrler\.(InitController|InitConfig|ChangeConfigTo)$/;

/** Returns the call that has returned immediately before a failure, if there is one. */
export function findLastCall(
  { invocations, endNs }: ServiceTrace,
  { reason = '', stack, virtualMs = 0 }: TestOutcome,
): LastCall | undefined {
  const failedNs = Math.max(endNs, virtualMs * 1e6);
  const calls = [...invocations.values()]
    .flatMap((invocation) => {
      const hasFailedInside = stack.some((frame) => frame.function === invocation.method);
      const returned =
        invocation.result ?? (hasFailedInside ? invocation.nested.at(-1) : undefined);
      return returned === undefined ? [] : [{ invocation, returned }];
    })
    .toSorted((a, b) => a.returned.ns - b.returned.ns);
  const recent = calls.filter(({ returned }) => failedNs - returned.ns <= MAX_CHECK_NS);
  const errs: readonly unknown[] = reason.match(/\bErr[A-Z]\w+/g) ?? [];
  const last = recent.at(-1);
  const withErr = recent.findLast(({ returned }) => returned.values.some((v) => errs.includes(v)));
  return withErr === undefined || withErr === last ? last : { ...withErr, isChosenByErr: true };
}

/** Returns the call whose effect the tester has checked, if its last call was a Query. */
export function findReconfiguration(
  { invocations }: ServiceTrace,
  { invocation }: LastCall,
): Invocation | undefined {
  if (invocation.method !== 'ShardCtrler.Query' || invocation.result === undefined)
    return undefined;
  return [...invocations.values()].findLast(({ method }) => RECONFIGURATION.test(method));
}

/** Returns up to three lines: the return, the last RPC, and the line that chose the RPC's Err. */
export function describeLastCall(
  { invocation, returned, isChosenByErr = false }: LastCall,
  { module, rpcs }: ServiceTrace,
): string[] {
  const title = RECONFIGURATION.test(invocation.method)
    ? `Last call that may change the configuration, at ${describeTime(invocation.startNs)}`
    : `Last call ${isChosenByErr ? 'with this Err ' : ''}before the failure`;
  const call = describeInvocation(invocation);
  const subject = returned === invocation.result ? call : `a call in ${call}`;
  const line = `${title}: ${subject} ${describeReturn(returned)}`;
  // Raft's goroutines inherit the invocation that starts them, but Submit does not wait for them.
  if (invocation.method === 'RSM.Submit') return [line];
  const isDuringCall = ({ sentNs }: Rpc): boolean =>
    invocation.startNs <= sentNs && sentNs <= returned.ns;
  const rpc = returned.rpc ?? invocation.rpcs.findLast(isDuringCall);
  if (rpc === undefined) {
    // A goroutine that was started before the call may have made RPCs on the call's behalf.
    const mayHaveRpc = rpcs.some((one) => !one.caller.isServer && isDuringCall(one));
    return [mayHaveRpc ? line : `${line}, and made no RPC`];
  }
  const origin = describeOrigin(rpc, module);
  return [
    line + describeInnerReturns(invocation, returned),
    `  ${describeLastRpc(rpc, invocation)}`,
    ...(origin === undefined ? [] : [`  ${origin}`]),
  ];
}
