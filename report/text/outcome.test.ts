import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { Trace, type TraceRecord } from '../../sim/index.ts';
import type { RunResult } from '../../harness/judge/result.ts';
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

function textOf(result: RunResult, maxFaultLines?: number): string {
  const trace = new Trace();
  trace.record({ event: 1, cause: 1, timeUs: 1000, kind: 'fault', label: 'f1', text: 'crash s0' });
  for (const record of [drop(2, 'c1', 0), drop(3, 'c2', 0), drop(4, 'c2', 1), drop(6, 'c3', 0)]) {
    trace.record(record);
  }
  const report = { result, trace: trace.toColumns() };
  return stripVTControlCharacters(outcomeText(report, { width: 100, maxFaultLines }));
}

test('a failure lists the faults and drops that preceded it, but no later ones', () => {
  expect(textOf(FAILURE).split('\n').slice(2, 8)).toEqual([
    '       0.001 s  fault   crash s0 (f1)',
    '       0.002 s  c1      put #0 to server was dropped',
    '       0.003 s  c2      2 put messages to server were dropped, starting with #0',
    '       0.005 s  c2      acquire  <- here',
    '   failed check: "mutual exclusion"',
    expect.stringContaining('event 5 of 9'),
  ]);
});

test('a failure with too many faults to list counts them', () => {
  const text = textOf(FAILURE, 2);

  expect(text).toContain('1 fault and 3 dropped messages preceded the failure');
  expect(text).not.toContain('crash s0');
  // The run has no folder, like that of a Go test.
  expect(text).not.toContain('Shrink');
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
