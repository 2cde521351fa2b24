import { expect, test } from 'vitest';
import type { Recording } from '../../harness/record/recording.ts';
import { Excerpts } from './excerpts.ts';
import { DependencyGraph } from './graph.ts';

const SOURCE = `if (isRejected) {
  backUp();
} else {
  if (isQuiet) {
    skip();
  } else {
    log();
  }
  count();
  save();
  match = next;
}`;

test('an excerpt has the else around its statement, but not one that has ended', () => {
  const recording: Recording = {
    files: [{ path: 'leader.ts', text: SOURCE }],
    sites: [{ kind: 'variable', file: 0, line: 11, within: '', text: 'match = next' }],
    events: [{ event: 1, steps: [[0, '5']] }],
  };
  const timer = { event: 1, cause: 1, timeUs: 0, node: 'a', kind: 'timer', label: 'tick' } as const;
  const graph = new DependencyGraph([timer], recording);
  const { lines } = new Excerpts(graph).of({ step: graph.steps[0]! });

  expect(lines.filter(({ text }) => text.includes('else'))).toMatchObject([{ line: 3 }]);
});
