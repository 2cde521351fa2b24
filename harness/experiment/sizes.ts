/** Applies the numbers of servers and clients to a scenario's parameters. */
import { z } from 'zod';
import { PlanError } from '../../sim/index.ts';
import type { JsonObject } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import type { Experiment } from './settings.ts';

/** The parameters that each setting can stand for. It sets the first one that a scenario has. */
const PARAMS = {
  servers: 'servers workers nodes machines chunkservers hosts miners replicas caches'.split(' '),
  clients: ['clients'],
};

/**
 * Returns the parameters for an experiment's sizes.
 * @param given the parameters that the user has set by name
 * @throws PlanError if the scenario cannot have that size
 */
export function sizeParams(
  scenario: Scenario,
  experiment: Experiment,
  given: JsonObject,
): JsonObject {
  const { shape } = scenario.params;
  const params = (['servers', 'clients'] as const).flatMap((setting) => {
    const count = experiment[setting];
    if (count === undefined) return [];
    const option = experiment.prefix + setting;
    const name = PARAMS[setting].find((one) => one in shape);
    if (name === undefined) {
      throw new PlanError(
        `${option}: ${scenario.name} has no parameter for its number of ${setting}; ` +
          `its parameters are ${Object.keys(shape).join(', ') || 'none'}`,
      );
    }
    rejectSetTwice(option, name, given);
    const [issue] = z.safeParse(shape[name]!, count).error?.issues ?? [];
    if (issue?.code !== 'too_big' && issue?.code !== 'too_small') return [[name, count] as const];
    const bound = issue.code === 'too_big' ? `most ${issue.maximum}` : `least ${issue.minimum}`;
    throw new PlanError(`${option}: ${scenario.name} runs with at ${bound} ${name}, not ${count}`);
  });
  return Object.fromEntries(params);
}

/** @throws PlanError if the user has also set the parameter that an option stands for */
export function rejectSetTwice(option: string, param: string, given: JsonObject): void {
  if (param in given) {
    throw new PlanError(`${option} already sets the parameter ${param}; give only one of them`);
  }
}
