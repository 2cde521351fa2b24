// Explains a violation that probably comes from the way in which a file spells a value.

import type { Operation } from '../history/operation.ts';
import { shown } from '../model/excerpt.ts';
import { isRecord } from '../model/shape.ts';
import { fileLineOf } from './weak-guess.ts';

type AnyOperation = Operation<unknown, unknown>;

const NUMBER = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;

/**
 * Returns a warning if an operation has read a value that no operation wrote, but that differs
 * from a written one only in spaces, in quotes or as a number's spelling.
 * @param involved - the indices of the operations that contradict each other
 */
export function misspellingWarnings(
  history: readonly AnyOperation[],
  involved: readonly number[],
): string[] {
  let writers: ReturnType<typeof writersBySpelling> | undefined;
  for (const reader of involved.map((index) => history[index]!)) {
    const line = fileLineOf(reader);
    const read = valueRead(reader);
    if (line === undefined || !isScalar(read)) continue;
    writers ??= writersBySpelling(history);
    const plain = plainSpelling(read);
    const alike = writers.get(JSON.stringify([fieldOf(reader.input, 'key'), plain]));
    const [writer] = alike === undefined || alike.has(read) ? [] : alike.values();
    if (writer === undefined) continue;
    const written = valueWritten(writer);
    const difference = NUMBER.test(plain) ? 'as the spelling of a number' : 'in spaces or quotes';
    const place = fileLineOf(writer) ? `in line ${fileLineOf(writer)}` : 'of the initial state';
    return [
      `line ${line}: no operation wrote ${shown(read)}, but it differs only ${difference} from ` +
        `the value ${shown(written)} ${place}. If they are the same value, write both in the ` +
        'same way',
    ];
  }
  return [];
}

/** Returns the first writer of each value, grouped by its key and its plain spelling. */
function writersBySpelling(
  history: readonly AnyOperation[],
): Map<string, Map<unknown, AnyOperation>> {
  const groups = new Map<string, Map<unknown, AnyOperation>>();
  for (const operation of history) {
    const value = valueWritten(operation);
    if (!isScalar(value)) continue;
    const name = JSON.stringify([fieldOf(operation.input, 'key'), plainSpelling(value)]);
    const group = groups.get(name) ?? new Map<unknown, AnyOperation>();
    if (!group.has(value)) groups.set(name, group.set(value, operation));
  }
  return groups;
}

function valueRead({ input, output }: AnyOperation): unknown {
  return fieldOf(output, 'value') ?? (fieldOf(output, 'ok') ? fieldOf(input, 'from') : undefined);
}

function valueWritten({ input }: AnyOperation): unknown {
  if (/^(read|get|dequeue)$/.test(String(fieldOf(input, 'op')))) return undefined;
  return fieldOf(input, 'to') ?? fieldOf(input, 'value');
}

function fieldOf(fields: unknown, name: string): unknown {
  return isRecord(fields) ? fields[name] : undefined;
}

function isScalar(value: unknown): value is string | number {
  return typeof value === 'string' || typeof value === 'number';
}

/** Removes spaces and quotes, and spells a number as digits and an exponent without rounding it. */
function plainSpelling(value: string | number): string {
  const text = String(value).replaceAll(/[\s"]/g, '');
  const [, sign, whole, fraction = '', power = '0'] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return text;
  const digits = (whole + fraction).replace(/^0+/, '');
  const significant = /^\d*[1-9]/.exec(digits)?.[0];
  if (significant === undefined) return '0';
  const exponent = Number(power) - fraction.length + digits.length - significant.length;
  return `${sign === '-' ? sign : ''}${significant}e${exponent}`;
}
