import { expect, test } from 'vitest';
import { missingExcerpts, updatedSample } from './samples.ts';

const HEAD = 'pass  raft  seed 1  digest bb\n';
const SERVICE = '  service  98 operations/s, call p50 3 ms,\n           outage 7 ms\n';
const OUTPUT = `${HEAD}  ran      5 servers; simulated in 0.4 s\n  faults\n${SERVICE}  view\n`;

test('an update keeps the omissions, takes whole rows and leaves out the measured time', () => {
  const sample =
    'pass  raft  seed 1  digest aa\n  ran      3 servers; simulated in ...\n  ...\n' +
    '  service  97 operations/s, call p50 3 ms\n  ...\n';

  const updated = updatedSample(sample, OUTPUT);

  expect(updated).toBe(`${HEAD}  ran      5 servers; simulated in ...\n  ...\n${SERVICE}  ...\n`);
  expect(missingExcerpts(updated, OUTPUT)).toEqual([]);
});

test('an excerpt that resembles nothing in the output is left for a person', () => {
  const sample = '   order ann-0 is stored 2 times\n';

  expect(missingExcerpts(updatedSample(sample, OUTPUT), OUTPUT)).toEqual([sample]);
});
