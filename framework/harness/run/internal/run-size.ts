import { MAX_OPERATIONS } from '../../../definitions/define/experiment-support.ts';
import { ParamsError } from '../../../definitions/define/params.ts';
import type { JsonObject } from '../../../definitions/define/plan.ts';
import type { Scenario } from '../../../definitions/define/scenario.ts';

/**
 * Rejects a workload that could not fit in memory. The schema limits each parameter, but not their
 * product. Only `experiment` and `hasCourseDefaults` say what a scenario's parameters mean.
 * @throws ParamsError
 */
export function checkRunSize(
  { name, hasCourseDefaults, experiment }: Scenario,
  params: JsonObject,
): void {
  const each = experiment?.operationsParam ?? ('operations' in params ? 'operations' : 'rounds');
  const factors = ['clients', each].filter((one) => typeof params[one] === 'number');
  const size = factors.reduce((product, one) => product * Number(params[one]), 1);
  if ((hasCourseDefaults !== true && experiment === undefined) || size <= MAX_OPERATIONS) return;
  const settings = factors.map((one) => `${one}=${Number(params[one])}`);
  throw new ParamsError(
    `${name} would not fit in memory with ${settings.join(' and ')}. ` +
      `A run has at most ${MAX_OPERATIONS} operations, so lower ${factors.join(' or ')}`,
  );
}
