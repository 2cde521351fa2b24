import { expect, test } from 'vitest';
import type { Excerpt } from '../../definitions/recording/explanation.ts';
import type { Recording } from '../../definitions/recording/recording.ts';
import { explanationLines } from '../../report/text/explanation.ts';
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

function lastExcerpt(recording: Recording): Excerpt {
  const timer = { event: 1, cause: 1, timeUs: 0, node: 'a', kind: 'timer', label: 'tick' } as const;
  const graph = new DependencyGraph([timer], recording);
  return new Excerpts(graph).of({ step: graph.steps.at(-1)! });
}

test('an excerpt has the else around its statement, but not one that has ended', () => {
  const recording: Recording = {
    files: [{ path: 'leader.ts', text: SOURCE }],
    sites: [{ kind: 'variable', file: 0, line: 11, within: '', text: 'match = next' }],
    events: [{ event: 1, steps: [[0, '5']] }],
  };
  const { lines } = lastExcerpt(recording);

  expect(lines.filter(({ text }) => text.includes('else'))).toMatchObject([{ line: 3 }]);
});

test('a line of a caller has its function, and the values of the call that is shown', () => {
  const dependencies = [
    { id: 1, reads: [{ name: 'peer', value: '2' }] },
    { id: 2, reads: [{ name: 'peer', value: '1' }] },
    { id: 3, parent: 2, reads: [] },
    { id: 4, parent: 3, reads: [{ name: 'count', value: '5', from: 1 }] },
  ].map((step) => ({ ...step, reads: [...step.reads, { name: 'term', value: '3' }], writes: [] }));
  const excerpt = lastExcerpt({
    files: [{ path: 'leader.ts', text: 'send(peer);\nfunction send() {\n  return count;\n}' }],
    sites: [
      { kind: 'call', file: 0, line: 1, within: 'tick', text: 'send(peer)' },
      { kind: 'function', file: 0, line: 2, within: 'send', text: 'send' },
      { kind: 'return', file: 0, line: 3, within: 'send', text: 'return count' },
    ],
    events: [{ event: 1, steps: [[0], [0], [1], [2, '5']], dependencies }],
  });
  const rest = {
    findings: [],
    stacks: [],
    replies: [],
    trail: [],
    missing: [],
    limits: [],
    trailLimits: [],
  };
  const text = explanationLines({ ...rest, excerpts: [excerpt] }, 100);

  expect(text.filter((line) => line.includes('(in '))).toEqual([
    expect.stringMatching(/send\(peer\);.*\(in tick\)/),
  ]);
  expect(excerpt.lines[0]!.values[0]).toMatchObject({ name: 'peer', value: '1' });
});

test.each([
  [3, 'f0 f1 f2'],
  [4, 'f0 f1 f2 f3'],
  [6, 'f0 f1 f2 ... f5'],
])('a stack of %i frames ends with the call that its title names', (length, expected) => {
  const frames = Array.from({ length }, (_, line) => ({ path: 'a.ts', line, within: `f${line}` }));
  const rest = { findings: [], excerpts: [], trail: [], missing: [], limits: [], trailLimits: [] };
  const [, ...lines] = explanationLines(
    { ...rest, replies: [], stacks: [{ title: 'A call:', frames }] },
    100,
  );

  expect(lines.map((line) => line.split(' ').at(-1)).join(' ')).toBe(expected);
});
