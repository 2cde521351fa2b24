import { appendModel } from '../models/append.ts';
import { models } from '../models/index.ts';
import { isRecord } from '../model/shape.ts';
import type { Operation } from '../history/operation.ts';
import type { ReadOperation } from './history-line.ts';
import type { JsonLine } from './json-fields.ts';

/** The models whose fields are exactly those of the flat format. */
const KV_MODELS = new Set(['versioned-kv', 'versioned-kv-lab', appendModel.name]);

/** The fields of a line that are not arguments of its operation. */
const FRAMING = new Set(['id', 'client', 'call', 'return', 'output']);

/**
 * Parses a line in the flat key/value format that other tools use: `{client, call, return, op, key,
 * value, version, output: {value, version, error}}`.
 *
 * An operation without `return` is pending, and an absent or empty `error` means OK. The
 * `append` model ignores versions and errors. A model that is not a key/value store also receives
 * the line's other arguments and results, such as `from` and `to`.
 *
 * @throws HistoryError with the line number and field
 */
export function readFlatKvLine(line: JsonLine, modelName: string): ReadOperation {
  const { fields } = line;
  const returned = line.has('return');
  if (returned && !isRecord(fields['output']))
    throw line.unexpected('output', 'an object with the results, or {} if there are none');
  const output = isRecord(fields['output']) ? fields['output'] : {};
  const convert = modelName === appendModel.name ? appendOutput : versionedOutput;
  const isKv = KV_MODELS.has(modelName);
  if (!isKv && Object.hasOwn(models, modelName) && errorOf(output) !== 'OK') {
    const advice = 'Write a general operation with the status "failed" or "pending".';
    throw line.error(`the model ${modelName} has no errors. ${advice}`, 'output.error');
  }
  const result = convert(fields['op'], output);
  const operation: Operation<unknown, unknown> = {
    clientId: line.identity('client'),
    input: isKv ? inputOf(fields) : { ...argumentsOf(fields), ...inputOf(fields) },
    call: line.timestamp('call', 'start'),
    ...(returned
      ? {
          output: isKv ? result : { ...otherResultsOf(fields['op'], output), ...result },
          return: line.timestamp('return', 'end'),
        }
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

/** The three fields of a get's or a put's output are converted, and not passed on as they are. */
function otherResultsOf(op: unknown, output: Fields): Fields {
  const { value: _value, version: _version, error: _error, ...others } = output;
  return op === 'get' || op === 'put' ? others : output;
}

function argumentsOf(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !FRAMING.has(name)));
}

function errorOf({ error }: Fields): unknown {
  return error === undefined || error === '' ? 'OK' : error;
}

function appendOutput(op: unknown, { value }: Fields): Fields {
  return op === 'get' ? { value } : {};
}

function versionedOutput(op: unknown, output: Fields): Fields {
  const { value, version } = output;
  const err = errorOf(output);
  return op === 'get' ? { value, version, err } : { err };
}
