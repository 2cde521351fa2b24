/** Finds the result that the tester has rejected, and describes where that result came from. */
import type { TestOutcome } from '../../test-output.ts';
import { describeInnerReturns, describeInvocation, describeLastRpc } from './phrases.ts';
import { describeOrigin, describeReturn, describeTime } from './phrases.ts';
import type { Invocation, Return, ServiceTrace } from './service-trace.ts';

/** A return that has happened immediately before a failure. */
export interface LastCall {
  readonly invocation: Invocation;
  /** The invocation's result, or an inner one if the student's code has ended the test. */
  readonly returned: Return;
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
  return (
    recent.findLast(({ returned }) => returned.values.some((value) => errs.includes(value))) ??
    recent.at(-1)
  );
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

/**
 * Returns up to three lines: the return, the last RPC, and the server's line that chose its Err.
 * @param module the import path of the labs
 */
export function describeLastCall({ invocation, returned }: LastCall, module: string): string[] {
  const title = RECONFIGURATION.test(invocation.method)
    ? `Last call that may change the configuration, at ${describeTime(invocation.startNs)}`
    : 'Last call before the failure';
  const call = describeInvocation(invocation);
  const subject = returned === invocation.result ? call : `a call in ${call}`;
  const line = `${title}: ${subject} ${describeReturn(returned)}`;
  const rpc = returned.rpc ?? invocation.rpcs.at(-1);
  if (rpc === undefined) {
    return [invocation.method === 'RSM.Submit' ? line : `${line}, and made no RPC`];
  }
  const origin = describeOrigin(rpc, module);
  return [
    line + describeInnerReturns(invocation, returned),
    `  ${describeLastRpc(rpc, invocation)}`,
    ...(origin === undefined ? [] : [`  ${origin}`]),
  ];
}
