import { formatUs, Trace } from '../../../sim/index.ts';
import { searchedSeed, sweptSeed } from '../../definitions/define/run-seed.ts';
import { signatureOf, type Finding, type KnownFailure } from '../../definitions/define/verdict.ts';
import type { JobReport, Killed, FixtureInfo } from '../../harness/job/job.ts';
import { shortenMiddle } from '../../common/shorten.ts';

/** The last event that entered the code under test. */
export interface LastSeen {
  readonly node: string;
  readonly incarnation: number;
  readonly timeUs: number;
  /** Number of the event. */
  readonly event: number;
  /** Set once the run's events have ended: the name of the running check, or an empty string. */
  readonly check?: string | undefined;
  readonly stall?: KnownFailure;
  /** True if the check has spent a hang's time in the running call of a user's `step`. */
  readonly isInStep?: boolean;
}

/** Describes code that had to be ended, given the last event that entered it. */
export function killedFinding(
  { node, incarnation, timeUs, event, isInStep }: LastSeen,
  { check, what, kind }: Readonly<Record<'check' | 'what' | 'kind', string>>,
  stack: string | undefined,
): Finding {
  const who = incarnation === 0 ? node : `${node}#${incarnation}`;
  const running = isInStep === true ? "an operation's step" : `${who} at ${formatUs(timeUs)}`;
  const where = node === '' ? 'the code under test, while loading,' : running;
  const message = `${where} ${shortenMiddle(what)}`;
  return { verdict: 'crash', check, message, kind: `${where} ${kind}`, where, event, stack };
}

/**
 * Describes a run that had to be ended while Faultlab's own code checked or reported it.
 * @param functions the functions that were running, which the user of a clone may have edited
 */
export function outOfTimeFinding(
  { check, stall, event }: LastSeen,
  limitMs: number,
  functions: readonly string[],
): Finding {
  const note = ['Samples of its stack were in these functions:', ...functions].join('\n  ');
  const work = check ? `the check "${check}"` : "Faultlab's work after the run";
  const late = `${work} did not finish within ${limitMs / 1000} s of CPU time`;
  if (stall !== undefined) {
    const message = `${stall.message}. Afterwards, ${late}`;
    return { ...stall, verdict: 'violation', class: 'liveness', message, event, note };
  }
  return {
    verdict: 'unknown',
    check: check || 'the checks finish',
    message:
      `${late}, so the run has no verdict on your code. Make the run shorter, or raise ` +
      'FAULTLAB_HANG_MS',
    kind: 'out of time',
    event,
    note,
  };
}

/**
 * Builds the report of a run whose code killed its worker. It contains only the finding, because
 * the history, trace and digest were lost with the worker.
 */
export function killedRun(
  info: Pick<FixtureInfo, 'name' | 'expect'>,
  seed: string,
  killed: Killed,
): JobReport {
  const { finding, plan, wallMs, searchedRun = 0 } = killed;
  const { verdict, check, message: reason, where, stack, event, note } = finding;
  return {
    plan,
    result: {
      format: 1,
      scenario: info.name,
      seed:
        plan?.seed ?? (searchedRun === 0 ? seed : searchedSeed(sweptSeed({ seed }), searchedRun)),
      ...(plan?.derivation && { derivation: plan.derivation }),
      verdict,
      expected: info.expect,
      check,
      signature: signatureOf(finding),
      reason,
      where,
      stack,
      event,
      ...(note !== undefined && { note }),
      digest: '',
      events: event ?? 0,
      simMs: 0,
      wallMs,
      operations: 0,
      sent: 0,
      replies: 0,
      calls: 0,
      bytes: 0,
      latency: {},
      activity: {},
      probes: {},
      awaited: [],
      repro: '',
    },
    unmatchedOverrides: 0,
    idleFaults: [],
    history: [],
    trace: new Trace('off').toColumns(),
    fates: [],
    outputs: [],
    spans: [],
  };
}
