/** Describes the values that a line of code saw. */
import type { CodeLine, NamedValue, Result } from '../../definitions/recording/explanation.ts';
import { capturedText, shortenedText } from '../../common/value-text.ts';

/** Describes a line's values, such as `false (3, 4); 7 -> 8`. Returns '' if they say nothing. */
export function valuesText(
  { results, times }: Pick<CodeLine, 'results' | 'times'>,
  room = 60,
): string {
  const words = results.map((result) => resultText(result, room)).filter((text) => text !== '');
  // `const isFree = a === b` has the same value twice.
  const distinct = words.filter((text, i) => words[i - 1]?.split(' ')[0] !== text);
  const omitted = `[${times - 1} earlier execution${times > 2 ? 's' : ''} omitted]`;
  return [distinct.join('; '), times > 1 ? omitted : ''].join(' ').trim();
}

function resultText({ site, values }: Result, room: number): string {
  const short = (text: string): string => shortenedText(capturedText(text), room, 0);
  const [first = '', ...others] = values;
  switch (site.kind) {
    case 'condition': {
      // An operand that the code spells out, such as `undefined` or `'leader'`, is not repeated.
      const unknown = others.filter((value) => !site.text.endsWith(` ${value}`));
      const shown = /^-?\d/.test(others[1] ?? '') ? others : unknown;
      return shown.length === 0 ? first : `${first} (${shown.map(short).join(', ')})`;
    }
    case 'assignment':
      return first === others[0] ? `stays ${short(first)}` : changeText(first, others[0]!, short);
    case 'function':
    case 'call': {
      const isKnown = values.every((value) => value === 'function' || site.text.includes(value));
      return isKnown ? '' : `(${values.map(short).join(', ')})`;
    }
    case 'variable':
    case 'return':
      return site.text.endsWith(` ${first}`) ? '' : short(first);
    case 'wait':
      return 'waits';
    case 'resume':
      return '';
  }
}

/** Two long values often differ only at their ends, so their common start is left out. */
export function changeText(old: string, now: string, short: (text: string) => string): string {
  let same = 0;
  while (same < old.length && old[same] === now[same]) same++;
  const from = same < 30 ? 0 : old.lastIndexOf(' ', same - 6) + 1;
  const rest = (text: string): string => (from === 0 ? '' : '…') + short(text.slice(from));
  return `${rest(old)} -> ${rest(now)}`;
}

/** The lengths to which values are shortened, in turn, until all of them fit. */
const VALUE_LENGTHS = [Infinity, 60, 48, 36];

/** The first value is shortened further if it does not fit alone, but not below this length. */
const LENGTH_MIN = 12;

/** A list with a longer text is shown by its end, because a log or a queue changes there. */
const LONG_LIST = 80;

/**
 * Formats as many values as fit into `room` characters, as in `commitIndex: 51 -> 101, n = 101`.
 * Long ones are shortened first.
 */
export function namedValuesText(named: readonly NamedValue[], room: number): string {
  // `this.` is left out unless a variable has the same name.
  const values = named.map((one) => {
    const name = one.name.replace(/("(?:[^"\\]|\\.)*")|\bthis\./g, '$1');
    const texts = { value: capturedText(one.value), old: one.old && capturedText(one.old) };
    return { ...one, ...texts, ...(named.every((other) => other.name !== name) && { name }) };
  });
  const whole = values.map((value) => namedValueText(value, Infinity)).join(', ');
  if (whole.length <= room || values.every(({ isCondition }) => isCondition)) return whole;
  // The result of a condition follows from its operands.
  const data = values.filter(({ isCondition }) => isCondition !== true);
  const candidates = VALUE_LENGTHS.map((max) => data.map((value) => namedValueText(value, max)));
  const all = candidates.map((texts) => texts.join(', ')).find(({ length }) => length <= room);
  if (all !== undefined) return all;
  let max = VALUE_LENGTHS.at(-1)!;
  while (max > LENGTH_MIN && namedValueText(data[0]!, max).length > room) max--;
  return data
    .map((value) => namedValueText(value, max))
    .reduce((text, next) => (text.length + next.length + 2 <= room ? `${text}, ${next}` : text));
}

function namedValueText(named: NamedValue, max: number): string {
  const { name, keys, value, kind, old, isReplaced, isCondition } = named;
  const plain = name.replace(/^await /, '');
  if (isCondition === true) return `${plain} is ${value}`;
  const label = plain.length > max ? plain.replace(/\([^()]{4,}\)/g, '(…)') : plain;
  const text = shortenedText(
    value,
    max,
    kind === 'list' && (value.length > LONG_LIST || value.startsWith('[…')) ? Infinity : 0,
  );
  if (old === undefined || (old === 'undefined' && keys !== undefined)) return `${label} = ${text}`;
  // Two objects can have the same short text and still differ.
  if (old === value) return `${label} ${kind !== undefined || isReplaced ? '=' : 'stays'} ${text}`;
  let same = 0;
  while (old[same] === value[same]) same++;
  return `${label}: ${shortenedText(old, max, same)} -> ${shortenedText(value, max, same)}`;
}
