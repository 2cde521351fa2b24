import { durationMs, timesOf } from '../../harness/experiment/settings.ts';

/**
 * Reads a value of `--vary` as a number: a time in ms, a share from 0 to 1, or the middle of a
 * range. The target and the window of a loss or latency are ignored. Returns NaN for a name.
 */
export function variedNumber(name: string, value: string): number {
  if (['impl', 'input', 'faults'].includes(name)) return NaN;
  const isFault = name === 'loss' || name === 'latency';
  if (isFault && value === 'none') return 0;
  const amount = isFault ? value.replaceAll(/^.*=|@.*$/g, '') : value;
  const timesMs = timesOf(amount);
  const ends = timesMs.length > 0 ? timesMs : amount.split('..').map(numberOf);
  return (ends[0]! + ends.at(-1)!) / 2;
}

function numberOf(text: string): number {
  return durationMs(text) ?? Number(text.replace(/%$/, 'e-2').replace(/\/s$/, '') || NaN);
}
