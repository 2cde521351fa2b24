/** The required type of each field of a result, as `typeof` names it, or `array`. */
export type FieldTypes = Readonly<Record<string, string>>;

/**
 * Validates the result of a method of the code under test before a check or a script reads it.
 * Call it on the node that ran the method, so that the error is reported as a crash of that node.
 * @param type the type of the result, or of each of its fields
 * @throws TypeError if the result has another type, for example because the method returned nothing
 */
export function checkedResult<T>(method: string, result: T, type: string | FieldTypes): T {
  if (typeof type === 'string') {
    if (typeOf(result) === type) return result;
    const article = /^[aeiou]/.test(type) ? 'an' : 'a';
    throw new TypeError(`${method}() must return ${article} ${type}, not ${describe(result)}`);
  }
  const fields = typeOf(result) === 'object' ? (result as Record<string, unknown>) : undefined;
  for (const name in type) {
    if (typeOf(fields?.[name]) === type[name]) continue;
    const found = fields === undefined ? describe(result) : `${name}: ${typeOf(fields[name])}`;
    throw new TypeError(`${method}() must return {${Object.keys(type).join(', ')}}, not ${found}`);
  }
  return result;
}

function typeOf(value: unknown): string {
  if (typeof value !== 'object') return typeof value;
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return typeof (value as { then?: unknown }).then === 'function' ? 'promise' : 'object';
}

function describe(value: unknown): string {
  const type = typeOf(value);
  if (type === 'promise') return 'a promise';
  return type === 'object' || type === 'array' ? `an ${type}` : String(value);
}
