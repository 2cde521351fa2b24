/** An axis of a chart: its ticks, and the position of a value from 0 to 1. */
export interface Scale {
  readonly ticks: readonly number[];
  readonly isLogarithmic: boolean;
  shareOf(value: number): number;
}

/**
 * Returns a linear scale that starts at 0. Returns a logarithmic scale instead if the largest value
 * is at least `logarithmicFrom` times the smallest. The ticks enclose all values.
 * @param maxSteps the maximum number of intervals between the ticks of a linear scale
 */
export function scaleOf(
  values: readonly number[],
  logarithmicFrom: number,
  maxSteps: number,
): Scale {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  if (min > 0 && max / min >= logarithmicFrom) {
    const [low, high] = [Math.floor(Math.log10(min)), Math.ceil(Math.log10(max))];
    const ticks = Array.from({ length: high - low + 1 }, (_, i) => Number(`1e${low + i}`));
    const shareOf = (value: number): number => (Math.log10(value) - low) / (high - low);
    return { ticks, isLogarithmic: true, shareOf };
  }
  const top = max > 0 ? max : 1;
  const power = Number(`1e${Math.floor(Math.log10(top / maxSteps))}`);
  const nice = [1, 2, 5, 10].map((digit) => digit * power).find((size) => top / size <= maxSteps)!;
  const step = values.every(Number.isInteger) ? Math.max(1, nice) : nice;
  const count = Math.ceil(top / step - 1e-9);
  const ticks = Array.from({ length: count + 1 }, (_, i) => Number((i * step).toPrecision(12)));
  return { ticks, isLogarithmic: false, shareOf: (value) => value / (count * step) };
}

export function tickText(value: number, { ticks }: Scale): string {
  if (value >= 1_000_000) return `${value / 1_000_000}M`;
  return value >= 1000 && ticks.at(-1)! >= 10_000 ? `${value / 1000}k` : String(value);
}
