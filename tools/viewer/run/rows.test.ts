import { expect, test } from 'vitest';
import { runModel } from '../model/run-model.ts';
import { dataOf, reportOf } from '../testing/recorded.ts';
import { rowParts, rowsOf } from './rows.ts';

/** Returns the lanes of a run in which each node takes one step, and the last one fails. */
function lanesOf(nodes: readonly string[]): string[] {
  const records = nodes.map((node) => ({ node }));
  const subject = { node: nodes.at(-1)! };
  const result = {
    ...reportOf([]).result,
    verdict: 'violation',
    event: nodes.length,
    subject,
  } as const;
  const model = runModel(dataOf(records, { result }));
  const none = new Set<string>();
  const choices = {
    folded: none,
    hiddenNodes: none,
    expanded: none,
    pinned: none,
    isByOwner: false,
  };
  return rowsOf(model, rowParts(model), choices, 0).flatMap(({ kind, title }) =>
    kind === 'lane' ? [title] : [],
  );
}

test('the nodes of a failure come first only if there are more than five', () => {
  expect(lanesOf(['a', 'b', 'c', 'd', 'e'])).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(lanesOf(['a', 'b', 'c', 'd', 'e', 'f'])).toEqual(['f', 'a', 'b', 'c', 'd', 'e']);
});
