import { expect, test } from 'vitest';
import { explainHistory, type ClerkOperation } from './history.ts';
import type { Rpc } from './rpcs.ts';

/** Returns an operation on the key `k` that runs during the given second. A get has no version. */
function operation(second: number, Value: string, Version?: number, Err = 'OK'): ClerkOperation {
  const isGet = Version === undefined;
  const [callNs, returnNs] = [second * 1e9, (second + 0.5) * 1e9];
  return {
    record: {
      ...{ kind: 'operation', ns: returnNs, owner: 0, client: 0, callNs, returnNs },
      input: { Op: isGet ? 0 : 1, Key: 'k', Value: isGet ? '' : Value, Version: Version ?? 0 },
      output: { Value: isGet ? Value : '', Version: 0, Err },
    },
    call: { node: 'c1', method: isGet ? 'Clerk.Get' : 'Clerk.Put', startNs: callNs, rpcs: [] },
  };
}

test('a stale read is named with its key and its call', () => {
  const puts = [operation(1, 'a', 0), operation(2, 'b', 1)];
  expect(explainHistory([...puts, operation(3, 'b')])).toBeUndefined();
  const finding = explainHistory([...puts, operation(3, 'a')])!;
  expect(finding.sentences[0]).toMatch(/^Contradiction: client c1 read .*called at 3 s/);
  expect(finding).toMatchObject({ key: 'k', call: { startNs: 3e9 } });
});

test("an ErrMaybe without an effect is explained with the tester's rule", () => {
  const history = [operation(1, 'a', 0), operation(2, 'b', 1, 'ErrMaybe'), operation(3, 'a')];
  expect(explainHistory(history)!.sentences.at(-1)).toContain('a clerk must retry until');
});

test('an error that only a server may return is named', () => {
  const { sentences } = explainHistory([operation(1, 'a', 0, 'ErrWrongGroup')])!;
  expect(sentences).toEqual(['Contradiction: Put returned "ErrWrongGroup" to the tester.']);
});

test("a read of a rejected put's value is explained at the put, if it was applied", () => {
  const history = [operation(1, 'a', 0), operation(2, 'b', 1, 'ErrVersion'), operation(3, 'b')];
  expect(explainHistory(history)!.call).toBe(history[2]!.call);
  history[1]!.call!.rpcs.push({ method: 'Put', reply: { err: 'OK' } } as Rpc);
  expect(explainHistory(history)!.call).toBe(history[1]!.call);
});

test('a history without versions is checked too, except for the values that were shortened', () => {
  const history = [operation(1, 'a', 0), operation(2, 'long…'), operation(3, 'NoKey')];
  for (const { record } of history) Reflect.deleteProperty(record.input, 'Version');
  expect(explainHistory(history.slice(0, 2))).toBeUndefined();
  expect(explainHistory(history)!.call).toBe(history[2]!.call);
});
