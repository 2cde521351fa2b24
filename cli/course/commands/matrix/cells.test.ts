import { describe, expect, test } from 'vitest';
import { packs } from '../../../../scenarios/catalogue.ts';
import { Registry } from '../../../../framework/pack/registry.ts';
import { cellsOf, type Cell, type MatrixChoice } from './cells.ts';

const registry = new Registry(packs);
const cells = (choice: Partial<MatrixChoice>): readonly Cell[] =>
  cellsOf(registry, { ids: [], passes: 0, ...choice });
const told = (choice: Partial<MatrixChoice>): string[] =>
  cells(choice).map((cell) => {
    const { bug } = cell;
    return cell.kind === 'kill'
      ? `${bug.id} ${cell.scenario} ${cell.view}`
      : `${bug.id} official ${cell.pass}`;
  });

describe('the cells of a matrix', () => {
  test('cover the scenarios of a bug, with and without state checks', () => {
    expect(told({ ids: ['r13', 'KV1', 'R13'] })).toEqual([
      'KV1 kv/unreliable-net null',
      'KV1 kv/chaos null',
      'R13 raft/figure-8-by-hand true',
      'R13 raft/figure-8-by-hand false',
      'R13 raft/chaos-5 true',
      'R13 raft/chaos-5 false',
      'R13 raft/hunt-5 true',
      'R13 raft/hunt-5 false',
    ]);
  });

  test('cover all bugs by default, grouped by bug', () => {
    const ids = cells({}).map(({ bug }) => bug.id);
    const changes = ids.filter((id, i) => id !== ids[i - 1]);

    expect(changes).toEqual(registry.bugs.map(({ id }) => id));
  });

  test('can be limited to one lab or one view setting', () => {
    expect(new Set(cells({ lab: '5' }).map(({ bug }) => bug.lab))).toEqual(new Set([5]));
    expect(told({ ids: ['R37'], view: false })).toEqual([
      'R37 raft/snapshot-overtaken false',
      'R37 raft/chaos-5 false',
    ]);
  });

  test('can use other scenarios of the same lab', () => {
    const scenarios = ['raft/chaos-3', 'kv/chaos', 'TestBasicAgree3B'];

    expect(told({ ids: ['R13', 'S1'], scenarios, view: true })).toEqual([
      'R13 raft/chaos-3 true',
      'R13 raft/basic-agree true',
    ]);
  });

  test('run official tests as black-box tests, and measure memory in one pass only', () => {
    const [first, second] = cells({ ids: ['KV5'], passes: 2 }).filter(
      (cell) => cell.kind === 'official',
    );
    const raft = cells({ ids: ['R13'], passes: 1 }).find((cell) => cell.kind === 'official');

    expect(first?.tests.length).toBeGreaterThan(second?.tests.length ?? Infinity);
    expect(raft?.tests).toHaveLength(28);
    expect(raft?.tests.every(({ view }) => view === false)).toBe(true);
  });

  test('an unknown id or scenario is rejected', () => {
    expect(() => cells({ ids: ['R99'] })).toThrow(/unknown bug "R99"/);
    expect(() => cells({ scenarios: ['raft/chaos-4'] })).toThrow(/unknown scenario/);
  });
});
