import { z } from 'zod';
import type { Json, JsonObject } from './plan.ts';
import { describeField } from './schema-problem.ts';
import { unstorableIn } from './stored-values.ts';
import { canonicalJson } from '../../../sim/network/canonical-json.ts';
import { turningOff } from './check-switches.ts';

/** The schema of a scenario's parameters. Every field has a default and a description. */
export type ParamsSchema = z.ZodObject<z.ZodRawShape>;

interface Parameterized {
  readonly name: string;
  readonly params: ParamsSchema;
}

/** Thrown if parameters do not match a scenario's schema. The message lists the valid names. */
export class ParamsError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'ParamsError';
  }
}

/**
 * Caches the strict version of each schema, which rejects unknown keys. Building a strict schema
 * takes longer than validating with it.
 */
const strictSchemas = new WeakMap<ParamsSchema, z.ZodObject>();

function strictSchemaOf({ params }: Parameterized): z.ZodObject {
  const known = strictSchemas.get(params);
  if (known !== undefined) return known;
  const strict = params.strict();
  strictSchemas.set(params, strict);
  return strict;
}

/**
 * Validates a scenario's parameters and fills in the defaults.
 * @throws ParamsError if a parameter is unknown or has an invalid value
 */
export function parseParams(scenario: Parameterized, params: JsonObject): JsonObject {
  const parsed = strictSchemaOf(scenario).safeParse(params);
  if (parsed.success) return parsed.data as JsonObject;
  const problems = parsed.error.issues.map((issue) => describeField(issue, params));
  const known = Object.keys(scenario.params.shape);
  const hint =
    known.length === 0 ? 'it has no parameters' : `its parameters are ${known.join(', ')}`;
  throw new ParamsError(
    `invalid parameters for ${scenario.name}: ${problems.join('; ')} (${hint})`,
  );
}

/**
 * Returns the parameters to store in a plan, with their defaults, since those may change later. A
 * value that the schema transforms stays as it was given, because each run parses it again.
 */
export function storedParams(
  scenario: Parameterized,
  given: JsonObject,
  parsed: JsonObject = parseParams(scenario, given),
): JsonObject {
  const isStable = (some: JsonObject): boolean => {
    if (unstorableIn(some) !== undefined) return false;
    try {
      const again = parseParams(scenario, { ...given, ...some });
      return Object.keys(some).every(
        (name) => canonicalJson(again[name]) === canonicalJson(some[name]),
      );
    } catch {
      // The schema does not accept its own output.
      return false;
    }
  };
  if (isStable(parsed)) return parsed;
  const stable = Object.entries(parsed).filter(([name, value]) => isStable({ [name]: value }));
  return { ...given, ...Object.fromEntries(stable) };
}

/**
 * Returns a copy of the schema with different defaults for some parameters.
 * @throws TypeError if a parameter does not exist or has no default
 */
export function withDefaults<S extends ParamsSchema>(params: S, defaults: Partial<z.output<S>>): S {
  const given = Object.entries(defaults);
  if (given.length === 0) return params;
  const fields = given.map(([name, value]) => {
    const field = params.shape[name];
    if (!(field instanceof z.ZodDefault)) {
      const known = Object.keys(params.shape).join(', ');
      throw new TypeError(
        `defaults: "${name}" is not a parameter with a default; choose one of ${known}`,
      );
    }
    return [name, (field.unwrap() as z.ZodType).default(value).describe(descriptionOf(field))];
  });
  return params.extend(Object.fromEntries(fields)) as typeof params;
}

/** Returns the name, default and description of each parameter, for `faultlab list`. */
export function describeParams(scenario: Parameterized): { name: string; text: string }[] {
  const defaults = parseParams(scenario, {});
  return Object.entries(scenario.params.shape).map(([name, field]) => ({
    name,
    text: `${JSON.stringify(defaults[name]) ?? '(unset)'}  ${descriptionOf(field)}`,
  }));
}

/** Returns a field's description, looking through any defaults that wrap the field. */
function descriptionOf(field: z.core.$ZodType): string {
  const { description } = field as z.ZodType;
  if (description !== undefined) return description;
  return field instanceof z.ZodDefault ? descriptionOf(field.def.innerType) : '';
}

/** The `rules` parameter of official tests, which can turn off Faultlab's stricter checks. */
export const rulesField: z.ZodDefault<z.ZodEnum<{ all: 'all'; course: 'course' }>> = turningOff(
  "Faultlab's stricter checks",
  'course',
  z
    .enum(['all', 'course'])
    .default('all')
    .describe('"course" runs only the checks of the course\'s own test'),
);

/** Returns true if the parameters turn off the checks that are stricter than the course's. */
export function hasCourseRules(params: unknown): boolean {
  return (params as { readonly rules?: unknown } | undefined)?.rules === 'course';
}

/** The `view` parameter of scenarios that can also run without inspecting the servers' state. */
export const viewField: z.ZodDefault<z.ZodBoolean> = turningOff(
  "the invariants on the servers' internal state",
  false,
  z
    .boolean()
    .default(true)
    .describe("check the servers' internal state; false runs only black-box checks"),
);

/**
 * Converts settings of the form `key=value`, as `--set` takes them, to parameters. A value is read
 * as JSON, unless it is not JSON or its parameter accepts it only as a string.
 * @param schema the scenario's parameters, if they are known
 */
export function parseSettings(settings: readonly string[], schema?: ParamsSchema): JsonObject {
  return Object.fromEntries(
    settings.map((pair) => {
      const at = pair.indexOf('=');
      const [name, text] = [pair.slice(0, at), pair.slice(at + 1)];
      const value = parseValue(text);
      const field = schema && Object.hasOwn(schema.shape, name) ? schema.shape[name] : undefined;
      const accepts = (one: Json): boolean =>
        field !== undefined && z.safeParse(field, one).success;
      const isText = typeof value !== 'string' && !accepts(value) && accepts(text);
      return [name, isText ? text : value];
    }),
  );
}

function parseValue(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}
