/** Reads a file of puts and gets without versions, in the forms that people write unaided. */
import type { AnyModel } from '../model/model.ts';
import { isRecord } from '../model/shape.ts';
import { appendModel } from '../models/append.ts';
import { registerModel } from '../models/register.ts';
import { failureIn } from '../reading/reported-failure.ts';
import type { AnnotatedHistory } from './annotated-history.ts';
import { type LineAdapter, parseAnnotatedJsonl } from './jsonl.ts';

type Fields = Record<string, unknown>;

/** A history file of a key/value store without versions. */
export interface PlainStore {
  readonly model: AnyModel;
  /** @throws HistoryError with the number of the first invalid line */
  parse(): AnnotatedHistory<unknown, unknown>;
}

const GET = /"op"\s*:\s*"get"/;
const PUT = /"op"\s*:\s*"put"/;
const APPEND = /"op"\s*:\s*"append"/;
const OUTPUT = /"output"\s*:\s*\{[^}]*\}/;
const VERSION = /"version"\s*:(?!\s*null)/;
const EMPTY_VALUE = /"value"\s*:\s*""/;

/**
 * Returns undefined unless a file has puts or gets, and no put has a version.
 * @param chunks - the file in chunks of complete lines. It is read up to the first versioned put
 * @param seen - receives the chunks that were read
 */
export function plainStoreOf(
  chunks: Iterator<string>,
  seen: string[] = [],
): PlainStore | undefined {
  let putsEmpty = false;
  for (let next = chunks.next(); next.done !== true; next = chunks.next()) {
    seen.push(next.value);
    for (const [line] of next.value.matchAll(/[^\r\n]+/g)) {
      const put = PUT.test(line) ? line.replace(OUTPUT, '') : '';
      if (VERSION.test(put)) return undefined;
      putsEmpty ||= EMPTY_VALUE.test(put);
    }
  }
  const has = (pattern: RegExp): boolean => seen.some((chunk) => pattern.test(chunk));
  if (!has(PUT) && (has(VERSION) || !has(GET) || !has(/"value"/))) return undefined;
  const model: AnyModel = has(APPEND) ? appendModel : registerModel;
  const message =
    'no put has a version, so the file was checked as a plain store with the model ' +
    `${model.name}, in which a get of null${putsEmpty ? '' : ' or ""'} means an absent key`;
  return {
    model,
    parse() {
      const parsed = parseAnnotatedJsonl(seen, model, adapterFor(model, putsEmpty));
      return { ...parsed, warnings: [{ message }, ...(parsed.warnings ?? [])] };
    },
  };
}

function adapterFor(model: AnyModel, putsEmpty: boolean): LineAdapter {
  return (fields, read) => {
    const input: Fields = isRecord(fields['input']) ? fields['input'] : fields;
    const { op, key } = input;
    if (typeof key === 'number') input['key'] = String(key);
    if (model === registerModel && op === 'put') input['op'] = 'write';
    if (model === registerModel && op === 'get') input['op'] = 'read';
    if ((fields['return'] ?? fields['completed'] ?? undefined) === undefined) return read();
    const { output } = fields;
    if (op !== 'get') {
      if (!isRecord(output)) fields['output'] = { result: output };
      return read();
    }
    const bare = output === undefined ? fields['value'] : output;
    const result: Fields = isRecord(output) ? output : { value: bare };
    const { value } = result;
    const isMissing = [result, fields].some((one) => (one['error'] ?? one['err']) === 'ErrNoKey');
    const isAbsent = value === null || (isMissing && !value) || (value === '' && !putsEmpty);
    fields['output'] = isAbsent ? { ...result, value: model.init() } : result;
    const { operation, counts } = read();
    // The empty value of a get that has failed says nothing about the key.
    const hasFailed = !value && failureIn(result, { value }) !== undefined;
    const isUnknown = hasFailed || (!isAbsent && value === undefined);
    return { operation: isUnknown ? { ...operation, output: undefined } : operation, counts };
  };
}
