/** The JSON of each part of a state. States never change, and share their unchanged parts. */
const texts = new WeakMap<object, string>();

/** Like `JSON.stringify`, for a frozen state of a node. A map becomes a list of pairs. */
export function stateJson(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  let text = texts.get(value);
  if (text === undefined) texts.set(value, (text = objectJson(value)));
  return text;
}

function objectJson(value: object): string {
  const item = (one: unknown): string => stateJson(one) ?? 'null';
  if (value instanceof Map)
    return `[${Array.from(value, ([key, one]) => `[${item(key)},${item(one)}]`).join()}]`;
  if (Array.isArray(value)) return `[${value.map(item).join()}]`;
  const fields = Object.entries(value).flatMap(([name, one]) => {
    const text = stateJson(one);
    return text === undefined ? [] : `${JSON.stringify(name)}:${text}`;
  });
  return `{${fields.join()}}`;
}
