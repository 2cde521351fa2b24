/** Declares the parameters that turn checks off, so that a pass can name those checks. */
import type { JsonObject } from './plan.ts';

interface CheckSwitch {
  readonly value: string | boolean;
  readonly checks: string;
}

const switches = new WeakMap<object, CheckSwitch>();

/**
 * Declares that one value of a parameter turns checks off. Returns the parameter's schema.
 * @param checks a phrase that names those checks, without parentheses
 */
export function turningOff<Schema extends object>(
  checks: string,
  value: CheckSwitch['value'],
  schema: Schema,
): Schema {
  switches.set(schema, { value, checks });
  return schema;
}

/** Names the checks that a run's parameters turn off, each with its setting in parentheses. */
export function switchedOff(shape: Readonly<Record<string, object>>, params: JsonObject): string[] {
  return Object.entries(shape).flatMap(([name, schema]) => {
    const found = switches.get(schema);
    const isOff = found !== undefined && params[name] === found.value;
    return isOff ? `${found.checks} (${name}=${found.value})` : [];
  });
}
