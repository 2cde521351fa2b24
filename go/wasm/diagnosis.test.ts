import { expect, test } from 'vitest';
import type { HistoryLine } from '../../harness/define/history.ts';
import type { RunResult } from '../../harness/judge/result.ts';
import { Trace } from '../../sim/index.ts';
import { diagnose, PROCESS_STARTED, STARTS_FROM_SNAPSHOT } from './diagnosis.ts';

type Step = readonly [node: string, text: string, cause?: number];

/** Diagnoses a run with one event per second. Each writes one line, and the last one fails. */
function diagnoseSteps(
  steps: readonly Step[],
  result: Partial<RunResult>,
  history: Partial<HistoryLine>[] = [],
): string[] {
  const trace = new Trace();
  for (const [i, [node, text, cause = 0]] of steps.entries()) {
    const common = { event: i + 1, timeUs: (i + 1) * 1e6, node };
    trace.record({ ...common, cause, kind: 'timer', label: 'timer' });
    trace.record({ ...common, cause: i + 1, kind: 'log', label: 'log', text });
  }
  return diagnose({
    trace: trace.toColumns(),
    result: {
      event: steps.length,
      simMs: steps.length * 1000,
      class: 'safety',
      ...result,
    } as RunResult,
    history: history as HistoryLine[],
  });
}

test('shows the causal chain and the other server that a violation names', () => {
  const steps: Step[] = [
    ['s1', 'at raft.go:20: role 1 -> 2'],
    ['s4', 'at raft.go:10: term 2 -> 3'],
    ['s2', 'at raft.go:99: commitIndex 4 -> 5'],
    ['s4', 'at raft.go:20: role 1 -> 2', 2],
  ];
  const result = {
    check: 'Election Safety',
    reason: 'two leaders in term 3: s1 and s4',
  };
  expect(diagnoseSteps(steps, result)).toEqual([
    '1.000 s s1 at raft.go:20: role 1 -> 2',
    '2.000 s s4 at raft.go:10: term 2 -> 3',
    '4.000 s s4 at raft.go:20: role 1 -> 2',
  ]);
});

test('points to an erased snapshot only if the server later needs it', () => {
  const erased: Step = ['s0', 'at raft.go:89: saved an empty snapshot'];
  const sent: Step = ['s0', 's1 Raft.InstallSnapshot {Data:0} replied {} (called at rpc.go:4)'];
  const advice = /raft\.go:89: saved an empty snapshot; every Save must/;
  const result = { check: 'data is intact' };
  expect(diagnoseSteps([erased, sent], result).join('\n')).toMatch(advice);
  expect(diagnoseSteps([erased], result).join('\n')).not.toMatch(advice);
});

test('points to a failed Decode and to the restart of the group that gave a wrong reply', () => {
  const steps: Step[] = [
    ['g2.s0', STARTS_FROM_SNAPSHOT],
    ['g2.s0', 'at server.go:7: Decode failed: type mismatch'],
    ['g1.s0', STARTS_FROM_SNAPSHOT],
    ['g2.s1', 'KVServer.Get {Key:k} answers {Err:ErrNoKey}'],
    ['c0', 'g2.s1 KVServer.Get {Key:k} replied {Err:ErrNoKey} (called at client.go:5)', 4],
  ];
  expect(diagnoseSteps(steps, { check: 'data is intact' })).toEqual([
    '5.000 s c0 at client.go:5: KVServer.Get on g2.s1 returned {Err:ErrNoKey}',
    expect.stringMatching('g2.s0 at server.go:7: Decode failed: type mismatch'),
    expect.stringMatching(/^g2\.s0 of group 2 restarted from a snapshot .*Snapshot and Restore/),
  ]);
});

test('shows the call that a stuck clerk repeats', () => {
  const call: Step = ['c0', 's0 KVServer.Get {Key:k} got no reply (called at client.go:5)'];
  const pending = { status: 'pending', client: 'c0', invokedUs: 0, input: { op: 'get' } } as const;
  const steps = Array.from({ length: 12 }, () => call);
  expect(diagnoseSteps(steps, { class: 'liveness' }, [pending])).toEqual([
    'c0 is stuck in its get: at client.go:5 it has called KVServer.Get on s0 12 times, ' +
      'without a reply',
  ]);
});

test('points to a save that dropped the snapshot only if that server restarted afterwards', () => {
  const save: Step = ['s1', 'at raft.go:30: saved an empty snapshot'];
  const result = {
    check: 'apply order',
    reason: 's1 applied index 12 after index 0',
  };
  const advice = expect.stringMatching('raft.go:30: .* every Save must pass the current snapshot');
  expect(diagnoseSteps([save, ['s1', PROCESS_STARTED]], result)).toEqual([advice]);
  expect(diagnoseSteps([save, ['s2', PROCESS_STARTED]], result)).toEqual([]);
});

test('does not call a worker stuck if it stopped calling long before the run ended', () => {
  const call: Step = ['w0', '/tmp/mr Master.Ask {} replied {Task:2} (called at worker.go:5)'];
  const steps = Array.from({ length: 12 }, () => call);
  expect(diagnoseSteps(steps, { class: 'liveness' })).toEqual([
    expect.stringMatching('w0 is stuck'),
  ]);
  expect(diagnoseSteps(steps, { class: 'liveness', simMs: 60_000 })).toEqual([]);
});

test('the first wrong step is the change in the failing event, and replaces advice on Make', () => {
  const steps: Step[] = [
    ['s1', STARTS_FROM_SNAPSHOT],
    ['s2', 'at raft.go:70: log 9 entries -> 1 entries, base 0 -> 4 (in Raft.InstallSnapshot)'],
  ];
  const result = { check: 'Log Matching', reason: 's1 and s2 differ' };
  const lines = diagnoseSteps(steps, result);
  expect(lines[0]).toBe(
    'First wrong step: event 2 at 2.000 s on s2, in Raft.InstallSnapshot (raft.go:70)',
  );
  expect(lines.join()).not.toContain('Make');
});
