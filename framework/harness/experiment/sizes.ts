/** Applies the numbers of servers and clients to a scenario's parameters. */
import { z } from 'zod';
import { PlanError } from '../../../sim/index.ts';
import type { JsonObject } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { Experiment } from './settings.ts';

/** The usual names of the parameter for the number of servers. */
const SIZES = 'servers workers nodes machines chunkservers hosts miners replicas caches'.split(' ');

/** Returns the parameter that `--servers` sets in a scenario that declares no cluster. */
export function guessedSize(fields: object): string | undefined {
  return SIZES.find((name) => name in fields);
}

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
  const params = (['servers', 'clients'] as const).flatMap((setting) => {
    const count = experiment[setting];
    if (count === undefined) return [];
    const option = experiment.prefix + setting;
    const reject = (problem: string): never => {
      throw new PlanError(`${option}: ${scenario.name} ${problem}`);
    };
    // Only the first parameter is the size. The others are defaults that suit it.
    const entries = Object.entries(paramsForSize(scenario, setting, count, reject)).filter(
      ([name], i) => i === 0 || !(name in given),
    );
    for (const [name, value] of entries) {
      rejectSetTwice(option, name, given);
      const [issue] = z.safeParse(scenario.params.shape[name]!, value).error?.issues ?? [];
      if (value !== count || (issue?.code !== 'too_big' && issue?.code !== 'too_small')) continue;
      const bound = issue.code === 'too_big' ? `most ${issue.maximum}` : `least ${issue.minimum}`;
      reject(`runs with at ${bound} ${name}, not ${count}`);
    }
    return entries;
  });
  return Object.fromEntries(params);
}

function paramsForSize(
  { cluster, params }: Scenario,
  setting: 'servers' | 'clients',
  count: number,
  reject: (problem: string) => never,
): JsonObject {
  if (setting === 'servers' && cluster?.resize !== undefined) {
    const resized = cluster.resize(count);
    return typeof resized === 'string' ? reject(`runs with ${resized}, not ${count}`) : resized;
  }
  const names = Object.keys(params.shape);
  const size = cluster === undefined ? guessedSize(params.shape) : cluster.size;
  const name = setting === 'servers' ? size : setting;
  if (name !== undefined && names.includes(name)) return { [name]: count };
  const known = names.join(', ') || 'none';
  return reject(`has no parameter for its number of ${setting}; its parameters are ${known}`);
}

/** @throws PlanError if the user has also set the parameter that an option stands for */
export function rejectSetTwice(option: string, param: string, given: JsonObject): void {
  if (param in given) {
    throw new PlanError(`${option} already sets the parameter ${param}; give only one of them`);
  }
}
