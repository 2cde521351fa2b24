import { z } from 'zod';
import { kindOf, parseJson, readAs, type JsonFormat } from './json-file.ts';
import { parsePlan, planFormat } from './plan-file.ts';
import type { JsonObject, Plan } from '../define/plan.ts';
import { verdicts, type Verdict } from '../define/verdict.ts';
import { worldChoices, type WorldChoices } from '../define/world-choices.ts';
import { withoutTags } from '../define/stored-values.ts';

/** A saved plan that once failed, together with the failure that it caused. */
export interface Regression {
  readonly format: 1;
  readonly kind: 'regression';
  /** The plan, including a reference to the code that failed. */
  readonly plan: Plan;
  readonly expected: ExpectedFailure;
  /** The settings of the property test that saved the regression. Unset if a command saved it. */
  readonly test?: TestSettings | undefined;
}

/** The options that distinguish several property tests of one scenario. */
export interface TestSettings extends WorldChoices {
  readonly params?: JsonObject | undefined;
  /** The file that defines the scenario, if the command cannot load it from there. */
  readonly file?: string | undefined;
}

/** The failure that a regression causes when it runs with the original code. */
export interface ExpectedFailure {
  readonly verdict: Verdict;
  readonly signature: string;
}

/** The version of regression files that this Faultlab reads and writes. */
const REGRESSION_FORMAT = 1;

const regressionFormat: JsonFormat<Regression> = {
  kind: 'regression',
  format: REGRESSION_FORMAT,
  shape: `{"format": ${REGRESSION_FORMAT}, "kind": "regression", "plan": ..., "expected": ...}`,
  schema: z.strictObject({
    format: z.literal(REGRESSION_FORMAT),
    kind: z.literal('regression'),
    plan: planFormat.schema,
    expected: z.strictObject({ verdict: z.enum(verdicts), signature: z.string() }),
    test: z
      .strictObject({
        ...Object.fromEntries(worldChoices.map((choice) => [choice, z.string().optional()])),
        params: z
          .record(
            z.string(),
            z.json().transform((value) => withoutTags(value) as typeof value),
          )
          .optional(),
        file: z.string().optional(),
      })
      .optional(),
  }),
};

/**
 * Parses a regression file.
 * @throws FileError that names the file, the field and the expected form
 */
export function parseRegression(text: string, file: string): Regression {
  return readAs(regressionFormat, text, file);
}

/**
 * Parses a plan file or a regression file. For a regression, also returns the expected failure.
 * @throws FileError
 */
export function parsePlanOrRegression(
  text: string,
  file: string,
): Pick<Regression, 'plan'> & Partial<Regression> {
  const isRegression = kindOf(parseJson(text, file)) === 'regression';
  return isRegression ? parseRegression(text, file) : { plan: parsePlan(text, file) };
}
