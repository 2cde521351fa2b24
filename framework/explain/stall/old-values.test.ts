import { expect, test } from 'vitest';
import type { TraceRecord } from '../../../sim/index.ts';
import type { Recording } from '../../harness/record/recording.ts';
import { originText } from '../../report/trace/code-words.ts';
import { DependencyGraph } from '../code/graph.ts';
import { oldValues } from './old-values.ts';

/** Returns the origin of a role that is set at 1 s, and that a condition reads at 9 s and 10 s. */
function originOfRole(path: string, droppedUntil?: number): string[] {
  const trace = Array.from({ length: 10 }, (_, i): TraceRecord => {
    return { event: i + 1, cause: 0, timeUs: (i + 1) * 1e6, node: 'a', kind: 'timer', label: '' };
  });
  const role = { name: 'role', value: 'leader' };
  const recording: Recording = {
    files: [{ path, text: '' }],
    sites: [
      { kind: 'assignment', file: 0, line: 1, within: 'win', text: 'role = leader' },
      { kind: 'condition', file: 0, line: 2, within: 'tick', text: 'role == leader' },
    ],
    events: [1, 9, 10].map((id) => ({
      event: id,
      steps: [[Number(id > 1)]],
      dependencies: [{ id, reads: id > 1 ? [{ ...role, from: 1 }] : [], writes: [] }],
    })),
    droppedUntil,
  };
  return oldValues(new DependencyGraph(trace, recording), trace, new Set(), false).map(originText);
}

test('a write before a gap in a recording of Go is not given as the only origin', () => {
  expect(originOfRole('a.go', 6)).toEqual(['set at 1.000 by a.go:1, or unrecorded before 7.000']);
  expect(originOfRole('a.go')).toEqual(['set at 1.000 by a.go:1']);
  expect(originOfRole('a.ts', 6)).toEqual(['set at 1.000 by a.ts:1']);
});
