import { describe, expect, test } from 'vitest';
import { Trace, type TraceRecord } from '../../sim/index.ts';
import { validateView, viewData, viewLines, viewOf, type ViewOptions } from './trace-view.ts';

const trace = new Trace();
for (const [i, node] of ['a', 'b', 'a'].entries()) {
  const event = i + 1;
  trace.record({
    event,
    cause: i,
    timeUs: event * 1000,
    kind: 'log',
    node,
    label: '',
    text: `t${event}`,
  });
}

const data = (options: ViewOptions): object[] => [...viewData(trace, viewOf(options))];
const events = (options: ViewOptions): unknown[] =>
  data(options).map((item) => (item as TraceRecord).event);

describe('selecting part of a trace', () => {
  test.each<[ViewOptions, unknown[]]>([
    [{}, [1, 2, 3]],
    [{ node: ['b'] }, [2]],
    [{ node: ['a', 'b'] }, [1, 2, 3]],
    [{ topic: ['disk,log'] }, [1, 2, 3]],
    [{ topic: ['disk', 'state'] }, []],
    [{ from: '2' }, [2, 3]],
    [{ from: '0.002s' }, [2, 3]],
    [{ event: '2' }, [2]],
    [{ event: '2..3' }, [2, 3]],
    [{ why: '2' }, [1, 2]],
    [{ why: '3', node: ['a'] }, [1, 3]],
    [{ why: '3', node: ['b'] }, [2, 3]],
  ])('%j', (options, expected) => {
    expect(events(options)).toEqual(expected);
  });

  test('--why with --node counts the causes on other nodes', () => {
    const text = [...viewLines(trace, viewOf({ why: '3', node: ['a'] }), 80)].join('\n');
    expect(text).toMatch(/t1.*\n.* 1 event on b.*\n.*t3/);
  });

  test('--until ends with the state of the nodes at that time', () => {
    const all = data({ until: '1.5', state: true });
    expect(all).toHaveLength(2);
    expect(all[1]).toMatchObject({
      kind: 'state',
      atMs: 1.5,
      nodes: [{ node: 'a', status: 'up' }],
    });
    const text = [...viewLines(trace, viewOf({ until: '1.5' }), 80)].join('\n');
    expect(text).toContain('Node state at 1.500 ms');
  });

  test('the state is shown as of the selected event', () => {
    expect(data({ why: '2', state: true }).at(-1)).toMatchObject({ kind: 'state', atMs: 2 });
    expect(data({ event: '1..3', state: true }).at(-1)).toMatchObject({ atMs: 3 });
    expect(data({ state: true }).at(-1)).toMatchObject({ atMs: 3 });
  });

  test('no state is shown by default', () => {
    for (const options of [{}, { from: '1' }, { why: '2', until: '3' }]) {
      expect([...viewLines(trace, viewOf(options), 80)].join('\n')).not.toContain('Node state at');
    }
  });
});

describe('invalid selections', () => {
  test.each<[ViewOptions, string]>([
    [{ from: '5', until: '4' }, '--until 4 is before --from 5'],
    [{ from: '-1' }, '--from: expected milliseconds'],
    [{ until: 'x' }, '--until: expected milliseconds'],
    [{ until: '' }, '--until: expected milliseconds'],
    [
      { topic: ['network,nose'] },
      '--topic: unknown topic "nose"; choose one of network, node, timer',
    ],
    [{ event: '0' }, '--event: expected an event number'],
    [{ event: '3..2' }, '--event: expected N or N..M'],
    [{ event: '1..2..3' }, '--event: expected N or N..M'],
    [{ why: '1.5' }, '--why: expected an event number'],
    [{ why: '1', event: '1' }, '--why cannot be combined with --event'],
  ])('%j is rejected', (options, message) => {
    expect(() => viewOf(options)).toThrow(message);
  });

  test.each<[ViewOptions, string]>([
    [{ node: ['a', 'z'] }, '--node: unknown node "z"; choose one of a, b'],
    [{ why: '4' }, '--why: expected the number of an event from 1 to 3, not 4'],
    [{ event: '4..9' }, '--event: expected the number of an event from 1 to 3, not 4'],
  ])('%j is rejected once the run is known', (options, message) => {
    expect(() => validateView(viewOf(options), trace, 3)).toThrow(message);
  });
});

test('a time without a unit that selects nothing is said to be in ms', () => {
  const textOf = (options: ViewOptions): string =>
    [...viewLines(trace, viewOf(options), 80)].join();

  expect(textOf({ from: '900' })).toContain('900 was read as ms. For seconds, write 900s.');
  expect(textOf({ from: '900ms' }) + textOf({ until: '900' })).not.toContain('read as');
  expect(() => viewOf({ from: '1s', until: '2' })).toThrow(
    /--until 2 is before --from 1s\n2 was read/,
  );
});
