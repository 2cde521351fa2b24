import { appendModel } from '../models/append.ts';
import { isRecord } from '../model/shape.ts';
import type { Operation } from '../history/operation.ts';
import type { ReadOperation } from './history-line.ts';
import type { JsonLine } from './json-fields.ts';

/**
 * Parses a line in the flat key/value format that other tools use: `{client, call, return, op, key,
 * value, version, output: {value, version, error}}`.
 *
 * An operation without `return` is pending, and an absent or empty `error` means OK. The
 * `append` model ignores versions and errors. For all other models, the line is read as a versioned
 * key/value operation.
 *
 * @throws HistoryError with the line number and field
 */
export function readFlatKvLine(line: JsonLine, modelName: string): ReadOperation {
  const { fields } = line;
  const returned = line.has('return');
  if (returned && !isRecord(fields['output'])) throw line.unexpected('output', 'an object');
  const output = isRecord(fields['output']) ? fields['output'] : {};
  const convert = modelName === appendModel.name ? appendOutput : versionedOutput;
  const operation: Operation<unknown, unknown> = {
    clientId: line.identity('client'),
    input: inputOf(fields),
    call: line.timestamp('call', 'start'),
    ...(returned
      ? { output: convert(fields['op'], output), return: line.timestamp('return', 'end') }
      : {}),
    metadata: line.has('id') ? { line: line.number, id: fields['id'] } : { line: line.number },
  };
  return { operation, counts: true };
}

type Fields = Readonly<Record<string, unknown>>;

function inputOf({ op, key, value, version }: Fields): Fields {
  if (op === 'get') return { op, key };
  return version === undefined ? { op, key, value } : { op, key, value, version };
}

function appendOutput(op: unknown, { value }: Fields): Fields {
  return op === 'get' ? { value } : {};
}

function versionedOutput(op: unknown, { value, version, error }: Fields): Fields {
  const err = error === undefined || error === '' ? 'OK' : error;
  return op === 'get' ? { value, version, err } : { err };
}
