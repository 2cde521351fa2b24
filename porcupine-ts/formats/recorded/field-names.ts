/** The table that maps the field names of other recorders to those of a flat operation. */
import { simplified } from '../../reading/outcomes.ts';

/** The meaning of a field, which is also the field's name in a flat operation. */
export type Role = 'client' | 'call' | 'return' | 'outcome' | 'output' | InputRole;
type InputRole = 'op' | 'key' | 'value' | 'version' | 'from' | 'to';

/** Builds one pattern for each list of names. Each name may be followed by `suffix`. */
const names = (suffix: string, ...lists: readonly string[]): readonly RegExp[] =>
  lists.map((list) => new RegExp(`^(?:${list.replaceAll(' ', '|')})${suffix}$`));

/** Builds the patterns of a time, which may have a prefix and a unit, as in `t_start_ns`. */
const times = (...lists: readonly string[]): readonly RegExp[] =>
  names(
    '(?:id|time|timestamp|ts|at|unix|mono|seq|tick|[num]?s|nanos?|micros?|millis?|secs?){0,3}',
    ...lists.map((list) => `(?:t|ts|time)?(?:${list})`),
  );

/**
 * The names of each role, without letter case and underscores. A role's second list applies only if
 * no field is in its first list. Roles take their fields in this order.
 */
const NAMES: Readonly<Record<Role, readonly RegExp[]>> = {
  client: names('(?:id|idx)?', 'client process proc', 'worker thread session clerk actor cid pid'),
  call: times('call inv invoke invoked start', 'called invocation started begin sent'),
  return: times(
    'return ret complete completed end',
    'returned completion ended finish finished response resp',
  ),
  op: names('(?:type|kind|name)?', 'op kind f type', 'operation method action cmd command'),
  key: names('', 'key k'),
  value: names('(?:val|value)?', 'value arg input', 'val v in write written'),
  version: names('', 'version'),
  from: names('(?:val|value)?', 'from expect expected old'),
  to: names('(?:val|value)?', 'to new'),
  outcome: names('', 'outcome status', 'result type'),
  output: names(
    '(?:val|value)?',
    'output out',
    'result res ret returned response read observed got',
  ),
};

/** The field of a file that has each role. */
export type Mapping = Partial<Record<Role, string>>;

/** The roles, in the order in which they take their fields. */
export const ROLES = Object.keys(NAMES) as readonly Role[];

/** Returns the fields that could have a role. A field with the role's own name excludes others. */
export function candidatesFor(role: Role, fields: readonly string[]): string[] {
  if (role !== 'outcome' && fields.includes(role)) return [role];
  const lists = NAMES[role].map((list) => fields.filter((name) => list.test(simplified(name))));
  return lists.find((found) => found.length > 0) ?? [];
}

const UNITS = [/ns$|nanos?$/, /us$|micros?$/, /ms$|millis?$/, /secs?$|[^a-z]s$/];

/** Returns true if the names of two times end with different units. */
export function haveOtherUnits(call: string, end: string): boolean {
  const [first, second] = [call, end].map((name) =>
    UNITS.findIndex((unit) => unit.test(name.toLowerCase().replace(/\W+$/, ''))),
  );
  return first !== -1 && second !== -1 && first !== second;
}
