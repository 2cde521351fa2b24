/** The histories that the check page offers as examples. */

export interface Example {
  readonly title: string;
  readonly text: string;
  /** The level to check, or `''` for the strongest one. */
  readonly level: string;
}

function example(title: string, lines: readonly string[], level: string = ''): Example {
  return { title, text: `${lines.join('\n')}\n`, level };
}

export const EXAMPLES: readonly Example[] = [
  example('Overlapping operations', [
    '# C3 still reads 1 while C2 already reads 2. Is there an order that explains both?',
    'C1: |--Wx1--|  |------Wx2------|',
    'C2:              |----Rx2----|',
    'C3:                 |--Rx1--|',
  ]),
  example('A stale read', [
    '# C3 starts to read only after C2 has seen the new value.',
    'C1: |--Wx1--|  |-----------Wx2-----------|',
    'C2:              |--Rx2--|',
    'C3:                          |--Rx1--|',
  ]),
  example(
    'Causal, not sequential',
    [
      '# P3 and P4 see two independent writes in opposite orders.',
      'P1: W(x)a',
      'P2:        W(x)b',
      'P3:               R(x)a  R(x)b',
      'P4:               R(x)b  R(x)a',
    ],
    'sequential',
  ),
  example('JSON lines', [
    '{"client": "A", "call": 0, "return": 10, "op": "put", "key": "x", "value": "a", ' +
      '"version": 0, "output": {}}',
    '{"client": "B", "call": 20, "return": 30, "op": "get", "key": "x", ' +
      '"output": {"value": "a", "version": 1}}',
    '{"client": "B", "call": 40, "return": 50, "op": "get", "key": "x", ' +
      '"output": {"error": "ErrNoKey", "value": "", "version": 0}}',
  ]),
  example('Write skew in Jepsen', [
    '; Each transaction reads the key that the other one writes, and finds it empty.',
    '{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}',
    '{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append :x 1]]}',
    '{:process 0, :type :ok, :f :txn, :value [[:r :x []] [:append :y 1]]}',
    '{:process 1, :type :ok, :f :txn, :value [[:r :y []] [:append :x 1]]}',
    '{:process 2, :type :invoke, :f :txn, :value [[:r :x nil] [:r :y nil]]}',
    '{:process 2, :type :ok, :f :txn, :value [[:r :x [1]] [:r :y [1]]]}',
  ]),
];
