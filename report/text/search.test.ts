import { expect, test } from 'vitest';
import { extentText } from './search.ts';

test('distinguishes the faults that were left out from those that had no effect', () => {
  const singleFaults = { tried: 12, total: 12, ineffective: 1, excluded: ['client crashes'] };

  expect(extentText({ runs: 1500, singleFaults, combinations: 3 }).split('. ')).toEqual([
    '1,500 runs tried all 12 single faults of one schedule, and 3 combinations of faults',
    'The single faults leave out client crashes',
    'The count omits 1 fault that had no effect',
  ]);
});
