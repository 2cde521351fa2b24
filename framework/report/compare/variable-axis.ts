/** Places and labels the values of a comparison's first variable. */
import { CHAR_WIDTH, type Axis } from '../figure/sheet.ts';
import { variedNumber } from '../export/varied-number.ts';

/** A range that spans this factor gets a logarithmic scale. */
export const LOGARITHMIC_FROM = 100;

/** Names that need more lines than this are numbered, and listed below the chart. */
const MAX_LINES = 3;

/** An axis for the indexes of some values. */
interface VariableAxis extends Axis {
  readonly isNumeric: boolean;
  /** Says what each label stands for, if the values are too long to be labels. */
  readonly key: readonly string[];
}

/** Numbers are placed to scale, and names evenly. No label is shortened, so all of them differ. */
export function variableAxis(
  title: string,
  values: readonly string[],
  width: number,
): VariableAxis {
  const numbers = values.map((value) => variedNumber(title, value));
  const targets = new Set(
    values.filter((_, i) => numbers[i] !== 0).map((value) => /^.*=/.exec(value)?.[0]),
  );
  const isNumeric =
    numbers.every(Number.isFinite) && new Set(numbers).size === values.length && targets.size <= 1;
  const least = Math.min(...numbers);
  const isLogarithmic = isNumeric && least > 0 && Math.max(...numbers) >= LOGARITHMIC_FROM * least;
  const places = isLogarithmic ? numbers.map(Math.log10) : isNumeric ? numbers : [...values.keys()];
  const [low, high] = [Math.min(...places), Math.max(...places)];
  const room = isNumeric ? 12 : Math.floor((0.95 * width) / values.length / CHAR_WIDTH);
  const folded = values.map((value) => linesOf(value, room));
  const fits =
    isNumeric ||
    folded.every(
      (lines) => lines.length <= MAX_LINES && lines.every(({ length }) => length <= room),
    );
  const labels = fits ? folded : values.map((_, i) => [`#${i + 1}`]);
  const labelShare = (CHAR_WIDTH * Math.max(...labels.flat().map(({ length }) => length))) / width;
  const margin = isNumeric ? Math.max(0.03, labelShare / 3) : 0.5 / values.length;
  const shareOf = (i: number): number =>
    high === low ? 0.5 : margin + ((1 - 2 * margin) * (places[i]! - low)) / (high - low);
  const ticks: number[] = [];
  for (const i of values.keys()) {
    if (ticks.every((other) => Math.abs(shareOf(i) - shareOf(other)) > labelShare)) ticks.push(i);
  }
  const key = fits ? [] : values.map((value, i) => `#${i + 1} ${value}`);
  return { title, ticks, isLogarithmic, isNumeric, key, shareOf, label: (i) => labels[i]! };
}

/** Breaks a value at its punctuation, into lines of `room` characters if that is possible. */
function linesOf(value: string, room: number): string[] {
  const lines: string[] = [];
  for (const part of value.split(/(?=@)|(?<=[=+/_ -])/)) {
    const fits = lines.length > 0 && lines.at(-1)!.length + part.length <= room;
    lines.push(fits ? lines.pop()! + part : part);
  }
  return lines;
}
