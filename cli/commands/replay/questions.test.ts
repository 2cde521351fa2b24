import { afterEach, expect, test, vi } from 'vitest';
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { NO_RECORDING } from '../../../framework/definitions/recording/recording.ts';
import { Trace } from '../../../sim/index.ts';
import { viewOf } from '../../terminal/trace-view.ts';
import { printAnswer } from './questions.ts';

afterEach(() => void vi.restoreAllMocks());

test('--field rejects a misspelled name, but not one that only another time sets', async () => {
  const trace = new Trace();
  trace.record({ event: 1, cause: 0, timeUs: 0, node: 's', kind: 'start', label: 'start' });
  const write = { name: 'rf.next', field: 'next', old: '1', value: '2' };
  const dependencies = [{ id: 1, reads: [], writes: [write] }];
  const recording = {
    files: [{ path: 'raft.go', text: 'rf.next++' }],
    sites: [{ file: 0, line: 1, kind: 'assignment', text: 'rf.next++', within: 'Make' }],
    events: [{ event: 1, node: 's', steps: [[0]], dependencies }],
  };
  const report = { trace: trace.toColumns(), result: { events: 1 }, recording } as unknown;
  const ask = (field: string): Promise<void> =>
    printAnswer(report as JobReport, viewOf({ from: '5s' }), { field }, async () => ({
      ...NO_RECORDING,
      isPart: true,
    }));
  const written = vi.spyOn(process.stdout, 'write').mockReturnValue(true);

  await ask('next');
  expect(written.mock.calls.flat()).toEqual(['This part of the run has no change.\n']);
  await expect(ask('nxt')).rejects.toThrow('no node');
});
