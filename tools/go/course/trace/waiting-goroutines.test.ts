import { expect, test } from 'vitest';
import { describeBlocked } from '../explain.ts';
import type { BlockedGoroutines } from '../test-output.ts';
import { waitingGoroutines } from './waiting-goroutines.ts';

function blocked(owner: number, name: string, waitedMs: number): BlockedGoroutines {
  const stack = [{ function: name, file: 'rsm.go', line: 1 }];
  return { count: 1, servers: [`#${owner}`], reason: 'select', waitedMs, stack };
}

test('lists awaited calls and stopped goroutines, but not working or crashed ones', () => {
  const waiting = waitingGoroutines(
    [
      blocked(1, 'reader', 5000),
      blocked(2, 'reader', 9000),
      blocked(1, 'ticker', 50),
      blocked(1, 'RSM.Submit', 50),
    ],
    { actorOf: (n) => ({ node: `s${n}`, incarnation: 1, isServer: true, isUp: n === 1 }) },
  );

  expect(describeBlocked(waiting).slice(1)).toEqual([
    '  1 on s1 in a select at rsm.go:1 (RSM.Submit)',
    'Waiting, but possibly just idle: rsm.go:1 (reader) on s1',
  ]);
});

test('an applier is blocked if it cannot send, but not if it waits for work', () => {
  const headingOf = (reason: string): string | undefined =>
    describeBlocked([{ ...blocked(1, 'Raft.applier', 5000), reason }])[0];

  expect(headingOf('chan send')).toContain('blocked');
  expect(headingOf('sync.Cond.Wait')).toContain('idle');
});
