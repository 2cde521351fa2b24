import type { Model, Operation } from '../../../porcupine-ts/index.ts';
import type { HistoryLine } from '../../../framework/definitions/define/history.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import { judgeHistory } from './judge-history.ts';
import { assertionOf } from './node-assertion.ts';
import { failureText, passText, resultOf, type Judged } from './node-failure-text.ts';
import { addDemands } from './node-demands.ts';
import { callingTask } from '../test-runner/node-vitest.ts';
import { warnOfGaps, warnOnce } from '../test-runner/node-warning.ts';
import { NO_RESULT } from '../../../framework/definitions/judge/unchecked-results.ts';
import { checkRules, type Rule } from '../../../framework/definitions/define/rules.ts';
import { demand, withoutAllowed } from '../../../framework/definitions/judge/demands.ts';

/** The result of a matcher, in the form that Vitest and Jest expect. */
export interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
  /** The values of the failed assertion that ended the run, of which the runner shows a diff. */
  readonly expected?: unknown;
  readonly actual?: unknown;
}

/**
 * The matchers to pass to `expect.extend`. Importing `faultlab/testing/matchers` does this for you.
 */
export interface FaultlabMatchers {
  toPass(received: Judged | Promise<Judged>): MatcherResult | Promise<MatcherResult>;
  toBeLinearizable<S, I, O>(
    received: readonly HistoryLine[] | readonly Operation<I, O>[],
    model: Model<S, I, O>,
    options?: {
      readonly maxSteps?: number | undefined;
      /** With `no-result`, the histories of a test need no result that the model checks. */
      readonly allow?: readonly Rule[] | undefined;
    },
  ): MatcherResult;
}

/** The matchers `toPass` and `toBeLinearizable`, to be registered with `expect.extend`. */
export const faultlabMatchers: FaultlabMatchers = {
  toPass(received) {
    return received instanceof Promise ? received.then(judge) : judge(received);
  },

  toBeLinearizable(received, model, { maxSteps, allow } = {}) {
    checkRules('toBeLinearizable: allow', allow);
    const {
      isLinearizable,
      isInconclusive,
      isVacuous = false,
      text,
      warning,
    } = judgeHistory(received, model, maxSteps);
    // One history of a property may lack results by chance.
    const demands = demand('history', 'set', isVacuous && `in toBeLinearizable, ${NO_RESULT}`);
    addDemands(withoutAllowed(demands, { allowed: allow }), callingTask());
    if (allow?.[0] !== undefined) warnOfGaps({ scenario: 'toBeLinearizable', allowed: allow });
    // A property calls the matcher many times, and each history has other counts and values.
    for (const line of warning?.split('\n') ?? [])
      warnOnce(
        `toBeLinearizable: ${line}`,
        `${model.name} ${line.replaceAll(/-?\d+|"[^"]*"| \(.*?\)/g, '')}`,
      );
    // Returning `pass: false` would make the negated assertion succeed.
    if (isInconclusive === true && (this as { isNot?: boolean } | undefined)?.isNot === true)
      throw new Error(text);
    return { pass: isLinearizable, message: () => text };
  },
};

function judge(judged: Judged): MatcherResult {
  if (typeof judged !== 'object' || resultOf(judged)?.expected === undefined) {
    throw new TypeError('toPass expects one run from runScenario, or its result');
  }
  const pass = isAsExpected(resultOf(judged));
  // Build the message eagerly, because that also saves the failing plan.
  const text = pass ? passText(judged) : failureText(judged);
  const assertion = pass || !('thrown' in judged) ? undefined : assertionOf(judged.thrown);
  const values = assertion && { expected: assertion.expected, actual: assertion.actual };
  return { pass, message: () => text, ...values };
}
