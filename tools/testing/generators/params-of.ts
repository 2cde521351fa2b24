import * as fc from 'fast-check';
import { z } from 'zod';
import { ParamsError, storedParams } from '../../../framework/definitions/define/params.ts';
import type { Json, JsonObject } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';

/** The maximum number of neighbours of an invalid integer that are tried. */
const MAX_STEPS = 1000;

/**
 * Generates parameters for a scenario from its schema. It varies booleans, enums, and integers from
 * their minimum to twice their default. Values shrink towards the defaults, and parameters of other
 * types keep their default. The schema accepts every generated value.
 * @param names the parameters to vary. Default: all. Omit time limits, because even correct code
 *   fails if it gets only a millisecond to converge
 * @throws ParamsError if the scenario has no such parameter
 */
export function paramsOf(
  scenario: Scenario,
  names: readonly string[] = Object.keys(scenario.params.shape),
): fc.Arbitrary<JsonObject> {
  const defaults = storedParams(scenario, {});
  const { shape } = scenario.params;
  const fields = names.map((name): [string, fc.Arbitrary<Json>] => {
    if (!Object.hasOwn(shape, name)) {
      const known = Object.keys(shape).join(', ') || 'none';
      throw new ParamsError(
        `${scenario.name} has no parameter "${name}"; its parameters are: ${known}`,
      );
    }
    return [name, valuesOf(shape[name] as z.ZodType, defaults[name]!)];
  });
  return fc.record(Object.fromEntries(fields)).map((drawn) => {
    const params: Record<string, Json> = Object.fromEntries(
      names.map((name) => [name, defaults[name]!]),
    );
    // Only the schema knows its exclusive bounds, steps and refinements, which may span fields.
    for (const name of names) {
      const isValid = (value: Json): boolean =>
        scenario.params.safeParse({ ...params, [name]: value }).success;
      params[name] = nearestValid(drawn[name]!, defaults[name]!, isValid);
    }
    return params;
  });
}

/** Moves an integer towards its default until it is valid. Any other invalid value is replaced. */
function nearestValid(value: Json, defaultValue: Json, isValid: (value: Json) => boolean): Json {
  if (typeof value !== 'number') return isValid(value) ? value : defaultValue;
  const distance = Number(defaultValue) - value;
  for (let steps = 0; steps < Math.min(Math.abs(distance), MAX_STEPS); steps++) {
    const nearby = value + steps * Math.sign(distance);
    if (isValid(nearby)) return nearby;
  }
  return defaultValue;
}

function valuesOf(type: z.ZodType, defaultValue: Json): fc.Arbitrary<Json> {
  if (type instanceof z.ZodDefault) return valuesOf(type.unwrap() as z.ZodType, defaultValue);
  if (
    type instanceof z.ZodNumber &&
    typeof defaultValue === 'number' &&
    Number.isInteger(defaultValue)
  ) {
    const { minValue, maxValue } = type;
    const least = Math.max(minValue ?? -Infinity, Math.min(0, 2 * defaultValue));
    const most = Math.min(maxValue ?? Infinity, Math.max(1, 2 * defaultValue));
    // Generate an offset from the default, so that the value shrinks towards the default.
    const distance = fc.integer({
      min: Math.ceil(least) - defaultValue,
      max: Math.floor(most) - defaultValue,
    });
    return distance.map((by) => defaultValue + by);
  }
  if (type instanceof z.ZodBoolean) return firstOf(defaultValue, [!(defaultValue as boolean)]);
  if (type instanceof z.ZodEnum) return firstOf(defaultValue, type.options);
  return fc.constant(defaultValue);
}

/** Generates one of the values, and shrinks towards the default. */
function firstOf(defaultValue: Json, others: readonly Json[]): fc.Arbitrary<Json> {
  return fc.constantFrom(defaultValue, ...others.filter((other) => other !== defaultValue));
}
