import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { VersionedKvOperation } from '../exact/versioned-kv/operation.ts';
import type { AnyModel } from '../model/model.ts';
import { versionedKvModel } from '../models/versioned-kv.ts';
import { randomSource, type RandomSource } from '../testing/random-source.ts';
import { harmedHistory } from '../testing/versioned-kv-history.ts';
import { parseAnnotatedJsonl } from './jsonl.ts';
import { LineShapes, operationOf } from './kv-line.ts';
import { siftJsonl } from './sift-jsonl.ts';

const model = versionedKvModel as AnyModel;
const passes = (operations: readonly VersionedKvOperation[]): boolean =>
  checkOperations(versionedKvModel, operations).verdict === 'ok';

/** Formats an operation as a line, with its fields in normal or reversed order. */
function lineOf(operation: VersionedKvOperation, id: unknown, isReversed: boolean): string {
  const { clientId: client, call: invoked, return: completed, input, output } = operation;
  const status = completed === undefined ? 'pending' : 'ok';
  const fields = Object.entries({ id, client, invoked, completed, status, input, output });
  return JSON.stringify(Object.fromEntries(isReversed ? fields.toReversed() : fields));
}

/** Generates a JSONL history whose lines vary in layout, and that sometimes has invalid lines. */
function randomFile(random: RandomSource): string {
  const variety = { keys: 3, values: random.chance(50) ? 3 : 50, flavour: 'strict' } as const;
  const loop = { operations: 5 + random.below(60), clients: 1 + random.below(5) };
  const history = harmedHistory(variety, { ...loop, pendingPercent: random.below(2) * 10 }, random);
  const [isReversed, isSpaced, isNamed] = [1, 2, 3].map(() => random.chance(50));
  const lines = history.map((operation, index) => {
    const id = isNamed ? `op ${index}` : random.chance(1) ? 0 : index;
    const line = lineOf(operation, id, isReversed!);
    return isSpaced ? line.replaceAll(/([:,])/g, '$1 ') : line;
  });
  return lines.join('\n');
}

const messageOf = (read: () => unknown): string | undefined => {
  try {
    read();
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
};

test('siftJsonl returns the first failing key, and the same errors as the parser', () => {
  const count = { ok: 0, illegal: 0, unknown: 0, wrong: 0 };
  for (let seed = 0; seed < 300; seed++) {
    const text = randomFile(randomSource(seed));
    const problem = messageOf(() => parseAnnotatedJsonl(text, model));
    if (problem !== undefined) {
      count.wrong++;
      expect(messageOf(() => siftJsonl(text, passes))).toBe(problem);
      continue;
    }
    const { history } = parseAnnotatedJsonl(text, model);
    const { verdict, operations, partitions, violation } = checkOperations(model, history);
    count[verdict]++;
    const left = siftJsonl(text, passes);
    const again = checkOperations(model, left.history);
    expect(left.size ?? again).toMatchObject({ operations, partitions });
    expect(again.violation?.reason).toBe(violation?.reason);
    expect(again.violation?.operation).toEqual(violation?.operation);
  }
  expect(count.ok).toBeGreaterThan(40);
  expect(count.illegal).toBeGreaterThan(40);
  expect(count.wrong).toBeGreaterThan(40);
});

describe('lines of a known shape skip JSON parsing', () => {
  const input = { op: 'put', key: 'x', value: 'a', version: 3 } as const;
  const put: VersionedKvOperation = {
    ...{ clientId: 'c1', input, call: 10, output: { err: 'OK' }, return: 20 },
    metadata: { line: 1, id: 7 },
  };
  const first = lineOf(put, 7, false);
  const shapes = new LineShapes();
  shapes.learn({ number: 1, text: first, isEnded: true }, put);
  const read = (text: string) => shapes.read({ number: 1, text, isEnded: true });

  test('and give the same operation as the parser', () => {
    const other = first.replace('"a"', '""').replace('"OK"', '"ErrMaybe"').replace('20', '4000');
    expect(operationOf(read(other)!)).toEqual(parseAnnotatedJsonl(other, model).history[0]);
  });

  test.each([
    ['an escape', '"a"', '"\\n"'],
    ['a control character', '"a"', '"\t"'],
    ['a number that is none in JSON', '"version":3', '"version":03'],
    ['a version below 0', '"version":3', '"version":-3'],
    ['a fraction', '10', '10.5'],
    ['an unknown error', '"OK"', '"Ok"'],
    ['a return before the call', '20', '5'],
    ['one more field', '"input"', '"session":1,"input"'],
    ['another status', '"ok"', '"failed"'],
  ])('but lines with %s do not match the shape', (_what, from, to) => {
    expect(first).toContain(from);
    expect(read(first.replace(from, to))).toBeUndefined();
  });
});
