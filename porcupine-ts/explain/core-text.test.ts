import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';
import { counterModel, type CounterInput, type CounterOutput } from '../models/counter.ts';
import { registerModel, type RegisterInput, type RegisterOutput } from '../models/register.ts';
import { done, pending } from '../testing/build-history.ts';
import { describeMinimal, type DescribeMinimalOptions } from './core-text.ts';
import { drawIntervals } from './interval-diagram.ts';
import { minimise } from './minimise.ts';

type RegisterOperation = Operation<RegisterInput, RegisterOutput>;

const write = (client: string, call: number, end: number, value: string): RegisterOperation =>
  done(client, call, end, { op: 'write', value }, {});
const read = (client: string, call: number, end: number, value: string): RegisterOperation =>
  done(client, call, end, { op: 'read' }, { value });

function explainedBy<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  options?: DescribeMinimalOptions,
): string[] {
  const { violation } = checkOperations(model, history);
  const minimal = minimise(model, history, violation!);
  return describeMinimal(model, history, minimal, options).split('\n');
}

const explained = (
  history: readonly RegisterOperation[],
  options?: DescribeMinimalOptions,
): string[] => explainedBy(registerModel, history, options);

describe('describeMinimal', () => {
  const stale = [write('w', 0, 1, 'a'), write('w', 2, 5, 'b'), read('reader', 7, 9, 'a')];

  test('lists the contradicting operations with their details, and counts the rest', () => {
    expect(explained(stale)).toEqual([
      'These 3 results contradict each other:',
      '               operation  client  when',
      '  |-|          0          w       [0, 1]  write("a")',
      '      |-|      1          w       [2, 5]  write("b")',
      '          |-|  2          reader  [7, 9]  read() -> "a"',
    ]);
    const more = [...stale, pending('x', 0, { op: 'write', value: 'x' } as const)];
    expect(explained(more).at(-1)).toBe(
      'This holds regardless of whether and when 1 other operation took effect.',
    );
    expect(explained([...more, write('y', 0, 3, 'y')]).at(-1)).toBe(
      'This holds regardless of whether and when 2 other operations took effect.',
    );
  });

  test('shows the locations that the caller provides', () => {
    const lines = explained(stale, { placeOf: (index) => index + 10, placeName: 'line' });
    expect(lines[1]).toMatch(/^ +line {2}client {2}when$/);
    expect(lines[2]).toMatch(/ 10 {4}w {7}\[0, 1\] /);
  });

  test('calls a single result impossible', () => {
    expect(explained([read('c', 0, 1, 'never')])).toEqual([
      'This result is impossible:',
      '       operation  client  when',
      '  |-|  0          c       [0, 1]  read() -> "never"',
    ]);
  });

  test('shows large timestamps relative to the first call', () => {
    const origin = 1_732_000_000_000_000;
    const late = stale.map((each) => ({
      ...each,
      call: origin + each.call,
      return: origin + each.return!,
    }));
    expect(explained(late)[4]).toContain('[+7, +9]');
  });

  test('shortens long values in the middle', () => {
    const [, , line = ''] = explained([read('c', 0, 1, 'x'.repeat(1000))]);
    expect(line).toMatch(/read\(\) -> "x+ \.\.\. x+"$/);
    expect(line.length).toBeLessThan(220);
  });

  test('omits writes that finished earlier, even if their value repeats', () => {
    const writes = Array.from({ length: 30 }, (_, i) =>
      write('w', 10 * i, 10 * i + 5, i % 2 === 0 ? 'same' : 'other'),
    );
    const history = [...writes, write('w', 1000, 1001, 'b'), read('r', 1002, 1003, 'same')];
    expect(explained(history)).toEqual([
      'These 2 results contradict each other:',
      '           operation  client  when',
      '  |-|      30         w       [1000, 1001]  write("b")',
      '      |-|  31         r       [1002, 1003]  read() -> "same"',
      'This holds regardless of what the 30 earlier operations did.',
    ]);
  });

  test('lists only the last operations of a large contradiction, without bars', () => {
    const adds = Array.from({ length: 31 }, (_, i) =>
      done<CounterInput, CounterOutput>('c', 10 * i, 10 * i + 5, { op: 'add', delta: 1 }, {}),
    );
    const history = [
      ...adds,
      done<CounterInput, CounterOutput>('r', 1002, 1003, { op: 'read' }, { value: 30 }),
    ];
    const lines = explainedBy(counterModel, history);
    expect(lines[0]).toBe('These 32 results contradict each other:');
    expect(lines[2]).toMatch(/^ {2}12 /);
    expect(lines.length).toBe(23);
    expect(lines.at(-1)).toBe('  and 12 earlier ones');
  });
});

describe('interval bars', () => {
  const interval = (call: number, end?: number): RegisterOperation => ({
    clientId: call,
    call,
    input: { op: 'read' },
    ...(end === undefined ? {} : { return: end }),
  });

  test('overlap exactly where the closed intervals do', () => {
    expect(drawIntervals([interval(0, 10), interval(5, 20), interval(20, 30)])).toEqual([
      '|---|      ',
      '  |-----|  ',
      '      |---|',
    ]);
  });

  test('extend to the end for a pending operation', () => {
    expect(drawIntervals([interval(0), interval(1, 2)])).toEqual(['|-...', '  |-|']);
  });
});
