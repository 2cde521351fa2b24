import { expect, test } from 'vitest';
import { heightOf } from '../canvas/frame.ts';
import { runModel, type RunModel } from '../model/run-model.ts';
import { dataOf } from '../testing/recorded.ts';
import type { Row, RowChoices } from './row.ts';
import { rowParts, rowsOf } from './rows.ts';

/** Each of these nodes takes one step, 10 µs after the previous one. */
const NODES = ['a', 'b', 'c', 'd', 'e', 'f'];

const run = runModel(dataOf(NODES.map((node) => ({ node }))));

function rowsIn(model: RunModel, room: number, more: Partial<RowChoices> = {}): Row[] {
  const none = new Set<string>();
  const window = { fromUs: 0, untilUs: 100 };
  const sets = { folded: none, hiddenNodes: none, expanded: none, pinned: none };
  const choices = { ...sets, isByOwner: false, isDimmed: true, window, selected: -1, ...more };
  return rowsOf(model, rowParts(model, window), choices, room);
}

/** Returns the lanes of a failure whose lines mention b and f. Folded ones are in brackets. */
function lanesOf(room: number, more?: Partial<RowChoices>): string {
  const nodes = new Set(['f', 'b']);
  const focus = { nodes, numbers: new Map(), fields: [], data: [], spanRows: [] };
  return rowsIn({ ...run, focus }, room, more)
    .filter(({ kind }) => kind !== 'section')
    .map((row) =>
      row.kind === 'folded' ? `[${row.lanes.map((i) => NODES[i]).join('')}]` : row.title,
    )
    .join(' ');
}

test('a failure keeps the order of its lanes, and folds those with nothing in view', () => {
  expect(lanesOf(500)).toBe('a b c d e f');
  expect(lanesOf(500, { window: { fromUs: 45, untilUs: 100 } })).toBe('[a] b [cd] e f');
});

test('a failure folds the other lanes if they would push its own off the screen', () => {
  expect(lanesOf(130)).toBe('[a] b [cde] f');
  expect(lanesOf(130, { selected: 3 })).toBe('[a] b [c] d [e] f');
  expect(lanesOf(130, { isDimmed: false })).toBe('a b c d e f');
});

test('lanes with roles become lower if all of them then fit', () => {
  const strips = NODES.map(() => [{ fromUs: 0, untilUs: 60, value: 'follower', beside: '' }]);
  expect(heightOf(rowsIn({ ...run, strips }, 240))).toBe(240);
});
