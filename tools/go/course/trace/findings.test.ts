import { describe, expect, test } from 'vitest';
import { failureTimeline } from '../../../../framework/explain/timeline/timeline.ts';
import type { RunResult } from '../../../../framework/definitions/judge/result.ts';
import { NO_RECORDING } from '../../../../framework/definitions/recording/recording.ts';
import { watchRaft } from '../../../../scenarios/lab3-raft/node-go-watch.ts';
import { NO_CODE } from '../../record/code-tables.ts';
import type { RaftFields } from '../../wasm/raft-fields/raft-fields.ts';
import type { ClerkCall } from './clerk-calls.ts';
import { convertTrace, type ConvertedTrace } from './convert-trace.ts';
import { explainComplaint } from './raft-complaints.ts';
import type { RawRecord } from './raw-trace.ts';
import { LOG_RECOVERY } from './restarts.ts';
import { suspectCall } from './suspect-calls.ts';

const traceWith = (parts: object): ConvertedTrace =>
  ({ recording: NO_RECORDING, ...parts }) as ConvertedTrace;

describe("a complaint about Raft's RPCs", () => {
  const explain = (reason: string, ...rpcs: object[]): unknown =>
    explainComplaint(traceWith({ rpcs }), reason)?.findings[0];
  const rpc = (node: string, method: string, args: object): object => ({
    ...{ caller: { node }, to: 's2', method, args: { term: 3, ...args } },
    ...{ sentNs: 0 },
  });

  test('counts requests and copies of an entry', () => {
    const rpcs = [[1], [1, 2], []].map((entries) =>
      rpc('s0', 'AppendEntries', { prevLogIndex: 4, entries }),
    );
    expect(explain('too many RPC bytes', ...rpcs)).toContain('entry at index 5 in 2 requests');
    expect(explain('too many RPCs', ...rpcs)).toMatch(/last 3 AppendEntries .* 1 of them without/);
  });
});

describe('a Raft that has committed index 1', () => {
  const index = (name: string): RaftFields['commitIndex'] => ({
    name,
    offset: 0,
    isRelative: false,
  });
  const fields: RaftFields = {
    ...{ term: 'term', role: { name: 'role', leader: 2, follower: 0 } },
    ...{ commitIndex: index('commit'), lastApplied: index('applied') },
    ...{ log: 'log', placeholders: 0, locks: [], isValidAfterRestart: true },
    snapshot: { index: 'base', offset: 0, initial: 0, placeholders: 0, terms: [] },
  };
  const site = { step: 1, stack: ['labs/raft.f labs/raft/raft.go:1'] };
  const set = (owner: number, values: object, entries: object[] = []): object => {
    const scalars = Object.entries({ term: 1, role: 0, commit: 0, applied: 0, base: 0, ...values });
    const changes = [
      ...scalars.map(([name, value]) => ({ name, value })),
      { name: 'log', from: 0, entries },
    ];
    return { kind: 'fields', owner, held: [], site, changes };
  };
  const start = (owner: number, values: object = {}): object[] => [
    { kind: 'start', owner, server: 0 },
    set(owner, values),
  ];
  const apply = (CommandIndex: number): object => ({
    kind: 'apply',
    site,
    value: { CommandValid: true, CommandIndex, Command: 7 },
  });
  const run = (...rest: object[]): Promise<ConvertedTrace> => runWith(watchRaft, rest);
  function runWith(watch: typeof watchRaft, rest: object[]): Promise<ConvertedTrace> {
    const all = [...start(1), set(1, { commit: 1 }, [{ Term: 1, $command: 7 }]), ...rest];
    const records = all.map((one) => ({ ns: 0, owner: 1, ...one }) as RawRecord);
    return convertTrace(records, { module: 'labs', fields, watch, code: NO_CODE });
  }

  test('must apply it first', async () => {
    expect((await run(apply(1))).violations).toEqual([]);
    expect((await run(apply(2))).violations).toMatchObject([
      { message: 's0 applied index 2 first' },
    ]);
  });

  test('gets no advice about a rule that it has also broken', async () => {
    const watch: typeof watchRaft = (t, ids) => {
      for (const check of [LOG_RECOVERY, 'other']) t.advise!(check, () => 'harmless');
      return watchRaft(t, ids);
    };
    const checks = (await runWith(watch, start(2))).advice.map(({ check }) => check);

    expect(checks).toContain('other');
    expect(checks).not.toContain(LOG_RECOVERY);
  });

  test('is blamed for a missing save only if there was none', async () => {
    const loss = async (...before: object[]): Promise<unknown> =>
      (await run(...before, ...start(2))).violations.find(({ rule }) => rule === LOG_RECOVERY)
        ?.action;
    expect(await loss()).toBe('had not saved its state after changing log');
    const changes = [{ name: 'log', from: 1, entries: [{ Term: 1 }] }];
    const later = { kind: 'fields', held: [], site: { ...site, step: 2 }, changes };
    expect(await loss({ kind: 'save', site, snapshot: null }, later)).toBe(
      'had last saved its state',
    );
  });

  test('may restart with the entry in its snapshot', async () => {
    expect((await run(...start(2, { base: 1 }))).violations).toEqual([]);
  });
});

test("a killed server's RPCs are in the timeline if they are delivered", async () => {
  const call = (id: number, term: number): object => {
    const method = 'Raft.AppendEntries';
    return { kind: 'call', owner: 1, call: id, method, end: 'e', value: { term }, stack: [] };
  };
  const records = [
    ...[0, 1].map((server) => ({ kind: 'start', owner: server + 1, server })),
    { kind: 'end', owner: 0, name: 'e', value: 1 },
    { kind: 'crash', owner: 0, name: 0 },
    call(1, 7),
    { kind: 'return', owner: 1, call: 1, ok: false },
    call(2, 8),
    { kind: 'handle', owner: 2, call: 2 },
  ].map((one, i) => ({ ns: i * 1e6, ...one }) as RawRecord);
  const context = { module: 'labs', fields: undefined, watch: watchRaft, code: NO_CODE };
  const trace = (await convertTrace(records, context)).trace.toColumns();
  const result = { verdict: 'violation' } as RunResult;

  expect(failureTimeline({ result, trace }).lines.slice(1)).toMatchObject([
    { nodes: ['s1'], text: 'receives AppendEntries {term:8} from s0 (sent after its crash)' },
  ]);
});

describe('a wrong result of a clerk', () => {
  function explain(reason: string, ...attempts: [seq: number, isAnswered: boolean][]): unknown {
    const rpcs = attempts.map(([seq, isAnswered]) => ({
      method: 'Append',
      to: 's0',
      args: { key: 'k', value: 'b', seq },
      isAnswered,
    }));
    const call = {
      node: 'c0',
      method: 'Clerk.Append',
      startNs: 0,
      returned: { ns: 0, event: 1 },
      rpcs,
    } as ClerkCall;
    return suspectCall(traceWith({ calls: [call] }), call, reason)?.findings.join(' ');
  }

  test('leads to the append that was resent with another number', () => {
    expect(explain('wanted: ab, got abb', [4, false], [5, true])).toMatch(
      /^"b" is duplicated.* had seq 4, and its last 5/,
    );
    expect(explain('wanted: ab, got aab', [4, false], [5, true])).toBeUndefined();
  });

  test('is found in either wording of the tester', () => {
    expect(explain('Get(k): expected: ab received: abb', [4, true])).toMatch(/^"b" is duplicated/);
  });
});
