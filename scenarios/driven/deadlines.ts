/** Ends a test that waits forever. */
import { BODY_CHECKS } from '../../framework/harness/job/shown-code.ts';
import { describeFault, type FaultAction } from '../../sim/index.ts';
import { describeCall, isTimer, LINGER, type Call, type Session } from './session.ts';
import { stallExcuse } from './stall-excuse.ts';

/** A test's limits of virtual time, in ms. They count from the plan's last change of faults. */
export interface Deadlines {
  readonly callTimeoutMs: number;
  /** True if `callTimeoutMs` limits each call, and not only the time in which no call returns. */
  readonly limitsEachCall: boolean;
  readonly timeoutMs: number;
  /** The time at which the test starts. Default: 0. */
  readonly startAtMs?: number | undefined;
}

const MAX_NAMED_CALLS = 3;

/** Fails the run when it exceeds a limit. */
export async function enforceDeadlines(
  session: Session,
  { callTimeoutMs, limitsEachCall, timeoutMs, startAtMs = 0 }: Deadlines,
): Promise<void> {
  const { t } = session;
  const calmMs = (faults = t.plan.faults): number =>
    Math.max(lastChangeMs(faults), session.pacedUntilMs, startAtMs);
  const limited = (): Call[] => {
    const pending = [...session.pending];
    // The calls that outlive the test's body have lost a race, and need not return.
    return pending.some(({ name }) => name === LINGER)
      ? []
      : pending.filter((one) => !isTimer(one));
  };
  // A fault that has not started yet does not excuse a call from an explicit limit.
  const excusedMs = (): number =>
    limitsEachCall ? calmMs(t.plan.faults.filter(({ atMs }) => atMs <= t.now())) : calmMs();
  const limitMs = (sinceMs: number): number => Math.max(sinceMs, excusedMs()) + callTimeoutMs;
  const stuckMs = (): number =>
    limitMs(limitsEachCall ? (limited()[0]?.atMs ?? t.now()) : session.progressMs);
  const leftMs = (): number => Math.ceil(Math.min(stuckMs(), calmMs() + timeoutMs) - t.now());
  while (leftMs() > 0) await t.sleep(leftMs());
  if (session.hasEnded) return;
  const overdue = limited().filter(({ atMs }) => limitsEachCall && limitMs(atMs) <= t.now());
  const named = overdue.length > 0 ? overdue : [...session.pending];
  const calls = named.slice(0, MAX_NAMED_CALLS).map(describeCall).join(', ');
  const [check, problem] =
    t.now() >= stuckMs()
      ? [
          BODY_CHECKS.returns,
          `${calls} did not return within ${callTimeoutMs / 1000} s of virtual time ` +
            `(callTimeoutMs)`,
        ]
      : [
          BODY_CHECKS.ends,
          `after ${timeoutMs / 1000} s of virtual time (timeoutMs), the test is still at ${calls}`,
        ];
  if (session.difference !== undefined) return session.fail(problem);
  const excuse = check === BODY_CHECKS.returns ? stallExcuse(t, named) : undefined;
  const faults = `Faults in force: ${faultsInForce(session).join('; ') || 'none'}`;
  const message = [problem, excuse, faults].filter(Boolean).join('. ');
  t.expectInTime(check, false, () => ({ kind: check, message }));
}

function lastChangeMs(faults: readonly FaultAction[]): number {
  return Math.max(0, ...faults.map(({ atMs, untilMs = atMs }) => untilMs));
}

function faultsInForce({ t: { world } }: Session): string[] {
  return world.activeFaults.map((fault) => describeFault(fault, world.network.profile.style));
}
