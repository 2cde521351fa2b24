import { durationMs, timesOf } from '../../harness/experiment/amounts.ts';
import { faultOptionOf } from '../../harness/experiment/fault-options.ts';

/**
 * Reads a value of `--vary` as a number: a time in ms, a share from 0 to 1, or the middle of a
 * range. The target and the window of a fault are ignored. Returns NaN for a name.
 */
export function variedNumber(name: string, value: string): number {
  if (['impl', 'input', 'faults'].includes(name)) return NaN;
  const isFault = faultOptionOf(name)?.amount !== undefined;
  if (isFault && value === 'none') return 0;
  const amount = isFault ? value.replaceAll(/^.*=|@.*$/g, '') : value;
  const sign = isFault && amount.startsWith('-') ? -1 : 1;
  const size = isFault ? amount.replace(/^[+-]/, '') : amount;
  const timesMs = timesOf(size);
  const ends = timesMs.length > 0 ? timesMs : size.split('..').map(numberOf);
  return (sign * (ends[0]! + ends.at(-1)!)) / 2;
}

function numberOf(text: string): number {
  return durationMs(text) ?? Number(text.replace(/%$/, 'e-2').replace(/\/s$/, '') || NaN);
}
