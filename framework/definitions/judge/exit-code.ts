import { isAsExpected, type FailureDetails } from './result.ts';
import type { Verdict } from '../define/verdict.ts';
import { INTERNAL_ERROR } from '../define/check-class.ts';
import { isUsage } from '../../common/usage-error.ts';

/** Exit codes of the `faultlab` command. */
export const ExitCode = {
  asExpected: 0,
  violation: 1,
  undecided: 2,
  nondeterminism: 3,
  usage: 64,
  internal: 70,
  interrupted: 130,
} as const;

/** Exit codes from most to least severe. */
const PRECEDENCE: readonly number[] = [130, 70, 64, 3, 1, 2, 0];

export function worstExitCode(codes: readonly number[]): number {
  return PRECEDENCE.find((code) => codes.includes(code)) ?? ExitCode.asExpected;
}

/** Returns the exit code for a run, which is 0 if the run ended as its scenario expects. */
export function exitCodeOf(result: FailureDetails): number {
  if (result.check === INTERNAL_ERROR) return ExitCode.internal;
  return isAsExpected(result) ? ExitCode.asExpected : exitCodeOfVerdict(result.verdict);
}

export function exitCodeOfVerdict(verdict: Verdict): number {
  switch (verdict) {
    case 'unknown':
    case 'vacuous':
      return ExitCode.undecided;
    case 'nondeterministic':
      return ExitCode.nondeterminism;
    // This case is reached only if the scenario expected a violation, so the pass is a failure.
    case 'pass':
    case 'violation':
    case 'crash':
      return ExitCode.violation;
  }
}

export function exitCodeOfError(error: unknown): number {
  return isUsage(error) ? ExitCode.usage : ExitCode.internal;
}
