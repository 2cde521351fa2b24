import { expect, test } from 'vitest';
import { optionWords } from '../../../framework/report/repro.ts';
import type { FixtureOptions } from '../../options/fixture-options.ts';
import { combinationsOf, optionsOfRow, parseVariables } from './variables.ts';

function rowsOf(words: readonly string[], fixed: FixtureOptions = {}): string[] {
  const rows = combinationsOf(parseVariables(words, fixed), 1);
  return rows.map((values) => optionWords(optionsOfRow(fixed, values)).join(' '));
}

test('each combination of values becomes the options of one sweep', () => {
  expect(rowsOf(['crash=none,s0+s1@2s', 'impl=reference,c++'])).toEqual([
    '--impl reference',
    '--impl c++',
    '--crash s0,s1@2s --impl reference',
    '--crash s0,s1@2s --impl c++',
  ]);
  expect(rowsOf(['a=[1,2], "x,y"'])).toEqual(['--set a=[1,2]', '--set a="x,y"']);
});

test.for([
  [['servers'], 'expected a name and values'],
  [['servers=3,'], 'expected a name and values'],
  [['servers=3,3'], 'has the value 3 twice'],
  [['rate=1', 'rate=2'], 'varied twice'],
  [['time=1s,2s'], 'leave out --time'],
  [['keys=1,2'], 'leave out --set keys'],
  [['a', 'b', 'c', 'd', 'e'].map((name) => `${name}=1,2,3,4`), 'at most 1000 rows, not 1024'],
] as const)('%j is rejected', ([words, message]) => {
  expect(() => rowsOf(words, { time: '1s', set: ['keys=1'] })).toThrow(message);
});

test('a plus stays the sign of a drift, and a parameter wins over a newer option', () => {
  expect(rowsOf(['clock=s0+s1=+5%', 'disk-error=all=1%'])).toEqual([
    '--clock s0,s1=+5% --disk-error all=1%',
  ]);
  expect(optionsOfRow({}, [['pause', '5']], ['pause'])).toEqual({ set: ['pause=5'] });
});
