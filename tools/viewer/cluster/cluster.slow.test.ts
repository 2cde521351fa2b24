import { describe, expect, test } from 'vitest';
import type { FaultAction } from '../../../sim/index.ts';
import { describeFault } from '../../../sim/faults/kinds.ts';
import { clusterView } from '../../../framework/pack/cluster-view.ts';
import type { DataTable } from '../../../framework/pack/panels.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { executeSpec } from '../../../framework/loader/live/execute-spec.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { clusterData } from '../../../framework/report/cluster/cluster-data.ts';
import { PageFile } from '../../../framework/report/page/page-file.ts';
import { faultSpans, type FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import { upgradedTrace } from '../../../framework/explain/trace/stored-trace.ts';
import { runPage } from '../../../framework/report/page/run-page.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { cutsOf, sidesOf } from '../../../framework/report/trace/cuts.ts';
import { RunData } from '../model/run-data.ts';
import { runModel } from '../model/run-model.ts';
import { dataOf } from '../testing/recorded.ts';
import { pinnedMessages } from './emphasis.ts';
import { arrange } from './layout.ts';
import { placeGraph, placeTree } from './panels/graph-layout.ts';
import { Scene } from './scene.ts';
import { wallsOf, type Site } from './walls.ts';

/** @param oldText the fault's description in a trace of version 0.4.0, which has no action */
function spansOf(fields: object, oldText?: string): FaultSpan[] {
  const action = { id: 'f', atMs: 0, ...fields } as FaultAction;
  const text = oldText ?? describeFault(action);
  const payload = oldText === undefined ? action : undefined;
  const fault = {
    event: 1,
    cause: 0,
    timeUs: 0,
    kind: 'fault',
    label: 'f',
    text,
    payload,
  } as const;
  return faultSpans(upgradedTrace([fault], 'simulator'));
}

const registry = new Registry(packs);

async function sceneOf(scenario: string, more: Partial<RunSpec> = {}): Promise<Scene> {
  const platform = { host: nodeHost(), clockMs: () => 0 };
  const spec = { scenario, seed: '1', ...more };
  const { report } = await executeSpec(registry, spec, 'picture', platform);
  const page = runPage(report, registry.viewsOf(scenario));
  return new Scene(runModel(new RunData(new PageFile(page))));
}

test('an operation has the label that its view gives it', async () => {
  const { model, notes } = await sceneOf('raft/bank');
  const { text } = model.operations.all[0]!;

  expect(text).toMatch(/^(deposit|withdraw) \$\d+$/);
  expect(notes.map((note) => note.text)).toContain(`c0 started “${text}”.`);
});

describe('pacing', () => {
  test('an election of one millisecond plays for longer than the idle time before it', async () => {
    const { pacing } = await sceneOf('raft/quiet');
    const [start, end] = [pacing.positionAt(468_999), pacing.positionAt(470_000)];
    expect(end - start).toBeGreaterThan(start);
  });

  test('every delivered message that is not routine is on screen for a second', async () => {
    const { pacing, messages } = await sceneOf('raft/chaos-3');
    const spans = messages
      .filter(({ isBackground }) => !isBackground)
      .map((message) => pacing.spanOf(message));
    expect(spans.length).toBeGreaterThan(20);
    expect(Math.min(...spans.map(([from, until]) => until - from))).toBeGreaterThan(1);
  });

  test('a time converts to a position and back', async () => {
    const { pacing } = await sceneOf('raft/quiet');
    for (const us of [0, 1234, 469_000, 469_300, 2_000_001]) {
      expect(pacing.timeAt(pacing.positionAt(us))).toBeCloseTo(us, 2);
    }
  });
});

test.each<[object, string]>([
  [{ kind: 'partition', groups: [['a'], ['b', 'c']] }, 'b c | a'],
  [{ kind: 'partition', groups: [['a'], ['b']] }, 'a b c'],
  [{ kind: 'cut', between: ['b'] }, 'a c | b'],
  [{ kind: 'cut', between: [['a', 'b'], 'c'] }, 'a b | c'],
  [{ kind: 'cut', from: 'a' }, 'a b c'],
  [{ kind: 'cut', between: ['b'], types: ['get'] }, 'a b c'],
])('the sides of %j are %s', (fields, expected) => {
  const cuts = cutsOf(spansOf(fields));
  expect(
    sidesOf(['a', 'b', 'c'], cuts)
      .map((side) => side.join(' '))
      .join(' | '),
  ).toBe(expected);
});

test.each(['ring', 'chain', 'groups', 'regions'] as const)(
  'the %s layout keeps nodes inside and apart',
  (layout) => {
    for (const count of [1, 2, 3, 5, 9, 16]) {
      for (const size of [
        { width: 590, height: 620 },
        { width: 350, height: 380 },
      ]) {
        const servers = Array.from({ length: count }, (_, i) => ({
          id: `s${i}`,
          group: `g${i % 3}`,
          place: i,
        }));
        const { width, height, places } = arrange(
          layout,
          [...servers, { id: 'master' }],
          [{ id: 'c0' }, { id: 'c1' }],
          size,
        );
        const all = [...places.values()];
        const margins = all.flatMap(({ x, y, radius }) =>
          [x, y, width - x, height - y].map((d) => d - radius),
        );
        const gaps = all.flatMap((a, i) =>
          all.slice(i + 1).map((b) => Math.hypot(a.x - b.x, a.y - b.y) - a.radius - b.radius),
        );
        expect(all).toHaveLength(count + 3);
        expect(
          Math.min(...margins, ...gaps),
          `${count} servers at ${size.width} px`,
        ).toBeGreaterThan(0);
      }
    }
  },
);

test('a graph with a cycle is placed in columns', () => {
  const vertices = ['a', 'b', 'c'].map((id) => ({ id }));
  const edges = ['ab', 'bc', 'ca', 'ax'].map(([from = '', to = '']) => ({ from, to }));
  const placed = placeGraph({ vertices, edges });
  expect(placed.vertices.map(({ column }) => column).toSorted((a, b) => a - b)).toEqual([0, 1, 2]);
  expect(placed.edges).toHaveLength(3);
});

test('a deep tree keeps its fork, and counts the levels that it leaves out', () => {
  const items = ['a', 'ba', 'xa', 'cb', 'dc', 'ed'].map(([id = '', parent]) => ({ id, parent }));
  const { vertices, edges } = placeTree({ items }, 3);
  expect(vertices.map(({ id }) => id)).toEqual(['a', 'b', 'e', 'x']);
  expect(edges).toContainEqual({ from: 'b', to: 'e', label: '+2' });
});

describe('the wall of a partition', () => {
  const frame = { width: 300, height: 100 };
  const rowOf = (...sides: number[]): Site[] =>
    sides.map((side, i) => ({ side, boxes: [{ x: 50 + 100 * i, y: 50, width: 40, height: 40 }] }));

  test('is one straight line if that separates the sides', () => {
    const [wall, ...others] = wallsOf(rowOf(1, 0, 0), frame);
    expect(others).toEqual([]);
    expect(wall!.line.map(({ x, y }) => [Math.round(x), y])).toEqual([
      [100, 0],
      [100, 100],
    ]);
    expect(Math.max(...wall!.area.map(({ x }) => x))).toBeCloseTo(100);
  });

  test.each([
    [[0, 1, 0], 1],
    [[1, 0, 1], 2],
  ])('surrounds the minority of the row %j with %i rectangles', (sides, count) => {
    const walls = wallsOf(rowOf(...sides), frame);
    expect(walls.map(({ isClosed }) => isClosed)).toEqual(
      Array.from({ length: count }, () => true),
    );
  });
});

test('a deep tree keeps its last levels, and a fork gets its own row', () => {
  const items = ['a', 'ba', 'cb', 'dc', 'ec'].map(([id = '', parent]) => ({ id, parent }));
  const placed = placeTree({ items }, 2).vertices.map(
    ({ id, column, row }) => `${id}${column}${row}`,
  );
  expect(placed).toEqual(['c00', 'd10', 'e11']);
});

describe("a pack's cluster view", () => {
  const records = [{ kind: 'state', node: 's0', payload: { role: 'head', epoch: 2 } }] as const;

  test('defaults to the role and a table of the fields', () => {
    const { nodes, panels } = dataOf(records).cluster;
    expect(JSON.parse(nodes[0]!.looks.values.at(-1)!)).toEqual({ role: 'head' });
    expect(JSON.parse(panels[0]!.contents.values.at(-1)!)).toMatchObject({
      columns: ['node', 'role', 'epoch'],
      rows: [{ id: 's0', cells: ['head', '2'] }],
    });
  });

  test("defaults to the clients' operations if no node shows a field", async () => {
    const spec = { scenario: 'kv/chaos', seed: '1', params: { clients: 1, operations: 2 } };
    const platform = { host: nodeHost(), clockMs: () => 0 };
    const { report } = await executeSpec(registry, spec, 'picture', platform);
    const [panel] = clusterData(report, []).panels;
    const { columns, rows } = JSON.parse(panel!.contents.values.at(-1)!) as DataTable;
    expect(columns).toEqual(['client', 'operation', 'result']);
    expect(rows[0]).toEqual({
      id: 'c0',
      cells: [expect.stringMatching(/^(get|put) \{.*key:/), expect.stringContaining('err:')],
    });
  });

  test('is reported if one of its functions throws', () => {
    const view = clusterView({
      node() {
        throw new Error('no such field');
      },
    });
    expect(dataOf(records, {}, [view]).about.remarks).toEqual([
      'In the cluster view, node() failed at 0 ms: Error: no such field.',
    ]);
  });
});

test.each<[object, string]>([
  [{ kind: 'cut', from: ['a', 'b'], types: ['Vote'] }, 'cut Vote of a b > all'],
  [{ kind: 'cut', between: [['a'], ['b']] }, 'cut a - b'],
])('the fault %j is read from its description in an old trace', (action, oldText) => {
  expect(spansOf(action, oldText)[0]!.action).toEqual(action);
});

test('captions use the words of the report for faults and operations', async () => {
  const { run } = packs
    .flatMap(({ lessons = [] }) => lessons)
    .find(({ name }) => name === 'snapshots')!;
  const moves = [{ do: 'partition', sides: [['s0', 's1'], ['s2']], atMs: 1 }] as const;
  const { notes, model } = await sceneOf(run.scenario, {
    ...run,
    moves: [...(run.moves ?? []), ...moves],
  });
  const captions = notes.map(({ text }) => text);
  expect(captions).toContain('A fault started: partition s0 s1 | s2.');
  expect(captions).toContain('c0 started “deposit $50”.');
  expect(model.operations.all[0]!.text).toBe('deposit $50');
});

test('a failure lists the partition, but no message that was only far away', async () => {
  const { run, bug, solution } = packs
    .flatMap(({ lessons = [] }) => lessons)
    .find(({ name }) => name === 'photo-and-album')!.challenge!;
  const { model } = await sceneOf(run.scenario, { ...run, bug, moves: solution });
  const faults = model.failure!.causes.filter(({ kind }) => kind === 'fault');
  expect(faults.map(({ text }) => text)).toEqual(['partition us0 | eu0']);
});

test('highlighted messages are numbered in order, and a repeated highlight goes back', async () => {
  const { run, steps } = packs
    .flatMap(({ lessons = [] }) => lessons)
    .find(({ name }) => name === 'err-maybe')!;
  const { change } = steps.find(({ name }) => name === 'lost-reply')!;
  const scene = await sceneOf(run.scenario, { ...run, ...change });
  const highlights = ['put.reply', 'put.reply', 'put'].map((message) => ({ message }));
  const pinned = pinnedMessages(scene, { highlights, fromUs: 0, untilUs: 152_000 });
  expect(pinned.map(({ order, label, message }) => [order, label, message.fate])).toEqual([
    [1, 'OK', 'lost'],
    [3, 'ErrVersion', 'delivered'],
    [2, 'put k0, version 0', 'delivered'],
  ]);
});
