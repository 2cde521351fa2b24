/**
 * Awkward but legal inputs, for the workloads of all labs and systems. Names such as `k1` never
 * collide, so they hide code that keeps keys in a plain object, joins them with a separator, or
 * recognizes something by a prefix.
 *
 * A system's plan keeps its ordinary operations, and has one more entry that lists replacements for
 * their names and values. Shrinking therefore leaves only the replacements that a failure needs.
 */
import { z } from 'zod';
import type { Random } from '../../../sim/index.ts';
import type { ClientPlan } from '../../definitions/define/plan.ts';
import type { Tester } from '../../definitions/define/tester.ts';

/** An ordinary key, and unusual ones. Every JavaScript object inherits the last two. */
export const AWKWARD_KEYS: readonly string[] = ['k0', '', 'a b', '__proto__', 'constructor'];

/** Strings that break a careless encoding in a message, on a disk or in a snapshot. */
export const AWKWARD_VALUES: readonly string[] = [
  '',
  ' ',
  'a b',
  'a\nb',
  '"',
  '\\',
  'a,b:c=d|e',
  'é✓',
  '__proto__',
  '0',
  'null',
];

/** Ordinary names with the same length and the same shard of lab 5 as the inherited ones. */
const STAND_INS = new Map([
  ['__proto__', '__label__'],
  ['constructor', 'declaration'],
]);

/**
 * Returns the string that a lab uses for an awkward key or value. Only the reference implementation
 * gets the names that every JavaScript object inherits, so that they cost a user no points.
 */
export function labInput(
  t: Pick<Tester<unknown, unknown>, 'hasReplacedLayers'>,
  text: string,
): string {
  return t.hasReplacedLayers === true ? (STAND_INS.get(text) ?? text) : text;
}

/** Strings that look like a number, a node, or the ID of an operation. */
const LOOKALIKES = ['k-1', 'k0.5', 's0', 'c0.1', '[c0#1.0]'];

/** Endings that turn a name into a prefix of another name. */
const SUFFIXES = ['0', '-2', '.1', '/0', ' 1', ':', '#1', ',', '\n', 'é'];

/** The value that adverse clients write repeatedly. */
export const SAME_VALUE = 'same';

/** The ID of the entry among a plan's clients that lists the replacements. */
export const AWKWARD_INPUTS = 'awkward inputs';

/** The parameter that overrides which runs of a system have awkward inputs. */
export const awkwardFields: { awkwardInputs: z.ZodOptional<z.ZodBoolean> } = {
  awkwardInputs: z
    .boolean()
    .optional()
    .describe('true uses awkward names and values in every seed, also with your own code'),
};

/** The strings of a workload that awkward ones may replace. */
export interface ReplaceableInputs {
  /** The keys in its operations, or the components of its paths. */
  readonly names: readonly string[];
  /** Matches the names and values that the system must accept. Default: all strings. */
  readonly legal?: RegExp | undefined;
}

/** Draws distinct replacements for a workload's names, and one for its repeated value. */
export function drawReplacements(random: Random, { names, legal }: ReplaceableInputs): ClientPlan {
  const taken = new Set(names);
  const isFree = (text: string): boolean => !taken.has(text) && legal?.test(text) !== false;
  let previous: string | undefined;
  const intents = names.map((from) => {
    const longer = SUFFIXES.map((suffix) => `${previous ?? from}${suffix}`);
    const related = previous === undefined ? AWKWARD_KEYS : longer;
    const pool = random.pick([related, related, AWKWARD_KEYS, AWKWARD_VALUES, LOOKALIKES]);
    previous = random.shuffle(pool).find(isFree) ?? from;
    taken.add(previous);
    return { op: 'replace', from, to: previous };
  });
  const value = random.shuffle(random.pick([AWKWARD_VALUES, LOOKALIKES])).find(isFree);
  intents.push({ op: 'replace', from: SAME_VALUE, to: value ?? SAME_VALUE });
  return { id: AWKWARD_INPUTS, settings: {}, intents };
}

const replacement = z.strictObject({ op: z.literal('replace'), from: z.string(), to: z.string() });

/** The replacements of the runs that use them, by tester. */
const active = new WeakMap<object, ReadonlyMap<string, string>>();

/**
 * Activates the replacements of a run's plan. The systems' handouts promise only ordinary inputs,
 * so other code than the reference implementation gets them only on request.
 */
export function activateReplacements(t: Tester<unknown, unknown>, isReference: boolean): void {
  const entry = t.clients.find(({ id }) => id === AWKWARD_INPUTS);
  if (entry === undefined || (t.plan.params['awkwardInputs'] ?? isReference) === false) return;
  active.set(t, new Map(t.intentsOf(entry, replacement).map(({ from, to }) => [from, to])));
  t.count(AWKWARD_INPUTS);
}

/** Returns true if the run of this tester uses awkward inputs. */
export function hasAwkwardInputs(t: object): boolean {
  return active.has(t);
}

/** Applies a run's replacements to the strings in JSON data, and to each component of a path. */
export function withReplacements<T>(t: object, data: T): T {
  const replacements = active.get(t);
  if (replacements === undefined) return data;
  const replace = (_: string, value: unknown): unknown =>
    typeof value === 'string'
      ? value.replaceAll(/[^/]+/g, (name) => replacements.get(name) ?? name)
      : value;
  return JSON.parse(JSON.stringify(data), replace) as T;
}
