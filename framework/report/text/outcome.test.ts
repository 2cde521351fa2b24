import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { Trace, type TraceRecord } from '../../../sim/index.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { outcomeText } from './outcome.ts';

const FAILURE: RunResult = {
  ...{ format: 1, scenario: 'lock/chaos', seed: '5', verdict: 'violation', expected: 'pass' },
  ...{ check: 'mutual exclusion', reason: 'two holders', event: 5, digest: 'd', events: 9 },
  ...{ simMs: 9, wallMs: 0, operations: 2, messages: 4, calls: 4, bytes: 0, repro: 'again' },
  story: [{ timeUs: 5000, who: 'c2', text: 'acquire', isCulprit: true }],
  ...{ latency: {}, activity: {}, probes: {} },
};

function drop(event: number, from: string, n: number): TraceRecord {
  const message = { from, to: 'server', label: 'put', n };
  return { event, cause: event, timeUs: event * 1000, kind: 'lost', node: from, ...message };
}

function textOf(result: RunResult): string {
  const trace = new Trace();
  for (const record of [drop(2, 'c1', 0), drop(3, 'c2', 0), drop(4, 'c2', 1), drop(6, 'c3', 0)]) {
    trace.record(record);
  }
  const report = { result, trace: trace.toColumns() };
  return stripVTControlCharacters(outcomeText(report, { width: 100 }));
}

test('a failure starts with what happened, and ends with one command', () => {
  expect(textOf(FAILURE).split('\n')).toEqual([
    'VIOLATION  lock/chaos  seed 5  digest d',
    '   two holders',
    '   failed check: "mutual exclusion"',
    '',
    '    time event   node    what happened (* = related to the failure)',
    '   0.002     2   server  misses put from c1 (lost)',
    '   0.003     3   server  misses put from c2 (lost; 2 times until 0.004)',
    '   0.005     4 * c2      acquire',
    '',
    '   rerun    again',
  ]);
});

test('an expected violation says that it was expected, and why it is a violation', () => {
  const text = textOf({ ...FAILURE, expected: 'violation' });

  expect(text).toMatch(/^VIOLATION \(expected\) .*\n {3}two holders\n/);
  expect(text).toContain('failed check: "mutual exclusion"');
});

test.each(['pass', 'violation'] as const)('a %s names the bug that is enabled', (verdict) => {
  expect(textOf({ ...FAILURE, verdict, bug: 'LK1' })).toContain('Known bug LK1 is enabled');
  expect(textOf({ ...FAILURE, verdict })).not.toContain('Known bug');
});
