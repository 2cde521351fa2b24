/** Checks that the explanations leave out what a trace does not establish. */
import { describe, expect, test } from 'vitest';
import { watchRaft } from '../../../../scenarios/node-user-modules.ts';
import type { Frame } from '../../stacks.ts';
import { convertTrace } from '../convert-trace.ts';
import type { RawRecord, Scalar } from '../raw-trace.ts';
import type { Rpc } from '../rpcs.ts';
import { explainReply, explainService } from './explain-service.ts';
import type { Invocation, ServiceTrace } from './service-trace.ts';
import { describeShard, shardCountIn } from './shards.ts';

const clerk = { node: 'c0', incarnation: 1, isServer: false, isUp: true };
const server = { ...clerk, node: 'g1.s0', isServer: true };
const frame = { function: 'Clerk.Get', file: 'kv/client.go', line: 9 };

function rpcOf(changes: Partial<Rpc>): Rpc {
  const sent = { caller: clerk, to: server.node, method: 'Get', args: {}, stack: [], sentNs: 15 };
  return { ...sent, invocation: 0, n: 0, callerEvent: 1, ...changes };
}

/** Returns a call that starts at 10 ns and returns at 20 ns. */
function callOf(values: Scalar[], rpcs: Rpc[] = [], method = 'Clerk.Get'): Invocation {
  const result = { frame, values, ns: 20, rpc: undefined };
  return { method, args: [], startNs: 10, rpcs, nested: [], result };
}

function traceOf(changes: Partial<ServiceTrace>, ...calls: Invocation[]): ServiceTrace {
  const empty = { rpcs: [], starts: new Map(), downSinceNs: new Map() };
  return { ...empty, module: 'labs', invocations: new Map(calls.entries()), endNs: 30, ...changes };
}

function explain(trace: ServiceTrace, reason = 'wrong value', stack: Frame[] = []): string {
  return explainService(trace, { status: 'failed', reason, stack, blocked: [] }, false).join('\n');
}

describe('the last call', () => {
  test('is not said to have made no RPC if an older goroutine has made one meanwhile', () => {
    expect(explain(traceOf({}, callOf([])))).toContain('made no RPC');
    expect(explain(traceOf({ rpcs: [rpcOf({})] }, callOf([])))).not.toContain('made no RPC');
  });

  test('has as its last RPC one that was sent before the return, which may be in flight', () => {
    const rpcs = [rpcOf({}), rpcOf({ method: 'Put', sentNs: 25 })];
    expect(explain(traceOf({ rpcs }, callOf([], rpcs)))).toContain(
      'Its last RPC, Get on g1.s0, is still in flight',
    );
  });

  test("has none of Raft's RPCs if it is a Submit", () => {
    const rpcs = [rpcOf({ caller: server, method: 'AppendEntries' })];
    expect(explain(traceOf({ rpcs }, callOf([], rpcs, 'RSM.Submit')))).not.toContain('RPC');
  });

  test('has another title if it was chosen for its Err and another call has returned since', () => {
    const trace = traceOf({}, callOf(['ErrNoKey']), callOf(['OK']));
    expect(explain(trace, 'err ErrNoKey')).toMatch(/^Last call with this Err .* "ErrNoKey"/);
  });
});

test("an operation without an RPC does not get the previous operation's RPC", () => {
  const common = { ns: 0, owner: 1, call: 1, stack: [] };
  const operationOf = (invocation: number): RawRecord[] => [
    { ...common, kind: 'result', invocation, isNested: false, line: 9, values: [] },
    {
      ...{ ...common, kind: 'operation', client: 0, callNs: 0, returnNs: 0 },
      input: { Op: 0, Key: 'k', Value: '', Version: 0 },
      output: { Value: '', Version: 0, Err: 'OK' },
    },
  ];
  const records: RawRecord[] = [
    { ...common, kind: 'call', invocation: 1, cause: 0, end: 'e', method: 'KV.Get', value: {} },
    ...[1, 2].flatMap(operationOf),
  ];
  const context = { module: 'labs', fields: undefined, watch: watchRaft };
  const { operations } = convertTrace(records, context);
  expect(operations.map(({ rpc }) => rpc?.method)).toEqual(['Get', undefined]);
});

describe('an unregistered type', () => {
  const reason = 'gob: type not registered for interface: rpc.Err';
  const startsIn = (...files: string[]): ServiceTrace => {
    const starts = files.map((file) => ({ ns: 0, frame: { function: 'Start', file, line: 1 } }));
    return traceOf({ starts: new Map(starts.map((start) => [{ ...server }, start])) });
  };

  test('has a place only if there is one kind of server', () => {
    expect(explain(startsIn('a/server.go', 'a/server.go'), reason)).toContain('a/server.go:1');
    expect(explain(startsIn('a/server.go', 'b/server.go'), reason)).not.toContain('server.go');
  });

  test('has no place in a server if a clerk has encoded it', () => {
    expect(explain(startsIn('a/server.go'), reason, [frame])).not.toContain('server.go');
  });
});

describe("a shard's steps", () => {
  const stepOf = (args: object, ns = 0): Rpc =>
    rpcOf({
      ...{ method: 'InstallShard', args, reply: { err: 'OK' } },
      replier: { server, ns, origin: [] },
    });

  test("are those of the key's shard under the solution's own number of shards", () => {
    const rpcs = [stepOf({ shard: 10, num: 2 }), stepOf({ shard: 0, num: 2 })];
    const get = rpcOf({ args: { key: 'k0' } });
    const linesWith = (shardCount?: number): string[] =>
      explainReply(traceOf({ rpcs, shardCount }), get);
    expect(linesWith(12)[0]).toContain('for shard 10:');
    expect(linesWith(2)[0]).toContain('for shard 0:');
    expect(linesWith()).toEqual([]);
  });

  test('need a Key2Shard that uses the hash function of the course', () => {
    const source = 'const NShards = 32 // shards\nfunc Key2Shard(key string) { fnv.New32a() }';
    expect(shardCountIn(source)).toBe(32);
    expect(shardCountIn(source.replace('fnv.New32a', 'ownHash'))).toBeUndefined();
  });

  test('are left out if their requests have no field Num', () => {
    expect(describeShard(traceOf({ rpcs: [stepOf({ shard: 1 })] }), 1, 30)).toEqual([]);
  });

  test('do not point out an outdated number if the line that chose OK is unknown', () => {
    const rpcs = [stepOf({ shard: 1, num: 3 }), stepOf({ shard: 1, num: 2 }, 1)];
    expect(describeShard(traceOf({ rpcs }), 1, 30)).toHaveLength(1);
  });
});
