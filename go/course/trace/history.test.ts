import { expect, test } from 'vitest';
import { explainHistory, type ClerkOperation } from './history.ts';
import type { ServiceTrace } from './service/service-trace.ts';

const service: ServiceTrace = {
  module: 'labs',
  invocations: new Map(),
  rpcs: [],
  starts: new Map(),
  downSinceNs: new Map(),
  endNs: 0,
};

/** Returns an operation on the key `k` that runs during the given second. A get has no version. */
function operation(second: number, Value: string, Version?: number, Err = 'OK'): ClerkOperation {
  const isGet = Version === undefined;
  const [callNs, returnNs] = [second * 1e9, (second + 0.5) * 1e9];
  const method = isGet ? 'Get' : 'Put';
  return {
    record: {
      ...{ kind: 'operation', ns: returnNs, owner: 0, client: 0, callNs, returnNs },
      input: { Op: isGet ? 0 : 1, Key: 'k', Value: isGet ? '' : Value, Version: Version ?? 0 },
      output: { Value: isGet ? Value : '', Version: 0, Err },
    },
    rpc: {
      caller: { node: 'c1', incarnation: 1, isServer: false, isUp: true },
      ...{ method, args: {}, reply: { err: 'OK' }, to: 's2', isAnswered: true, n: 0 },
      stack: [`labs/kv.(*Clerk).${method} labs/kv/client.go:${second}`],
      invocation: 0,
      sentNs: callNs,
      callerEvent: second * 10,
    },
  };
}

test('a stale read names its RPC, its line and its event', () => {
  const puts = [operation(1, 'a', 0), operation(2, 'b', 1)];
  expect(explainHistory([...puts, operation(3, 'b')], service)).toBeUndefined();
  const { lines, event } = explainHistory([...puts, operation(3, 'a')], service)!;
  expect(lines[0]).toMatch(/^Contradiction: client c1 read .*called at 3 s/);
  expect(lines.slice(-2)).toEqual([
    '    Its last RPC, Get on s2, returned {"err":"OK"} (event 30)',
    '    at kv/client.go:3 (Clerk.Get)',
  ]);
  expect(event).toBe(30);
});

test("an ErrMaybe without an effect is explained with the tester's rule", () => {
  const history = [operation(1, 'a', 0), operation(2, 'b', 1, 'ErrMaybe'), operation(3, 'a')];
  expect(explainHistory(history, service)!.lines.at(-1)).toContain('a clerk must retry until');
});

test('an error that only a server may return is named', () => {
  const { lines } = explainHistory([operation(1, 'a', 0, 'ErrWrongGroup')], service)!;
  expect(lines[0]).toBe('Contradiction: Put returned "ErrWrongGroup" to the tester');
});

test('a read of a value whose put was rejected names that put', () => {
  const history = [operation(1, 'a', 0), operation(2, 'b', 1, 'ErrVersion'), operation(3, 'b')];
  expect(explainHistory(history, service)!.lines).toContain('    at kv/client.go:2 (Clerk.Put)');
});
