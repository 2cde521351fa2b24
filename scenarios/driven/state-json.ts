/** The JSON of each part of a state. States never change, and share their unchanged parts. */
const texts = new WeakMap<object, string>();

/** The JSON of the latest pair in which each object was the value of a map. */
const pairs = new WeakMap<object, { readonly key: unknown; readonly text: string }>();

/** Like `JSON.stringify`, for a frozen state of a node. A map becomes a list of pairs. */
export function stateJson(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  let text = texts.get(value);
  if (text === undefined) texts.set(value, (text = objectJson(value)));
  return text;
}

function objectJson(value: object): string {
  if (value instanceof Map) return mapJson(value);
  if (Array.isArray(value)) return `[${value.map(itemJson).join()}]`;
  const fields = Object.entries(value).flatMap(([name, one]) => {
    const text = stateJson(one);
    return text === undefined ? [] : `${JSON.stringify(name)}:${text}`;
  });
  return `{${fields.join()}}`;
}

function mapJson(map: ReadonlyMap<unknown, unknown>): string {
  const parts: string[] = [];
  map.forEach((value, key) => {
    let pair = pairs.get(value as object);
    if (pair === undefined || pair.key !== key) {
      pair = { key, text: `[${itemJson(key)},${itemJson(value)}]` };
      if (typeof value === 'object' && value !== null) pairs.set(value, pair);
    }
    parts.push(pair.text);
  });
  return `[${parts.join()}]`;
}

function itemJson(item: unknown): string {
  return stateJson(item) ?? 'null';
}
