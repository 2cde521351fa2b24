import { expect, test } from 'vitest';
import type { HistoryLine } from '../define/history.ts';
import { subjectOfMessage } from './subject-of-message.ts';

const nodes = ['auditor', 'c0', 'us-a0'];
const history = [{ input: { op: 'read', key: 'k4' } }] as unknown as HistoryLine[];

test.each([
  [
    'auditor\'s read of /log found no data at offset 4, where "c1.1:0" was acknowledged',
    { node: 'auditor', value: ['/log', 'c1.1:0'], offset: 4 },
  ],
  ['c0 read an old value of k4 from us-a0.', { node: ['c0', 'us-a0'], key: 'k4' }],
  ['the payment #2 is not in the chain', { value: '#2' }],
  ['the throughput was 3.3 MB/s after 2000 ms', undefined],
])('the subject of "%s"', (message, subject) => {
  expect(subjectOfMessage(message, nodes, history)).toEqual(subject);
});
