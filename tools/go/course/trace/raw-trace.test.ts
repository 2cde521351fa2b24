import { expect, test } from 'vitest';
import { watchRaft } from '../../../../scenarios/lab3-raft/node-go-watch.ts';
import { eventLines } from '../../../../framework/report/text/event.ts';
import { NO_CODE } from '../../record/code-tables.ts';
import { parseTestOutput } from '../test-output.ts';
import { convertTrace } from './convert-trace.ts';
import { failureFacts } from './failure-facts.ts';
import { parseRawTrace, type RawRecord } from './raw-trace.ts';

const printed = (ns: number): string => `\u001E{"kind":"print","ns":${ns},"size":2}\nhi\n`;

test("a server's crash is explained at its own event, not where the tester gives up", async () => {
  const output =
    `${printed(1e9)}panic: timed out\n\nfaultlab: process s0 ended with exit status 2\n` +
    `${printed(5e9)}no leader\nfaultlab: failed after 5000 ms\n\nfaultlab: test continues\n`;
  const module = '6.5840';
  const outcome = parseTestOutput(output, {
    test: 'TestElection',
    module,
    exit: 1,
    maxTurnMs: 20_000,
    maxRunMs: 90_000,
  });
  const { records } = parseRawTrace(Buffer.from(output), outcome);
  const code = NO_CODE;
  const traced = await convertTrace(records, { module, fields: undefined, watch: watchRaft, code });
  expect(
    failureFacts(traced, {
      outcome,
      diagnoseStall: undefined,
      isRaftTest: true,
      shardCount: undefined,
      isTruncated: false,
    }),
  ).toEqual({
    event: 1,
    findings: [],
    related: [],
  });
});

test('the trace of lab 1 says which worker got a task, and that it exited', async () => {
  const records = [
    { kind: 'start', owner: -1, server: 'coordinator' },
    { kind: 'start', owner: -2, server: 'worker2' },
    { kind: 'call', owner: -2, end: '', method: 'Coordinator.Ask', value: {}, stack: [] },
    { kind: 'handle', owner: -1 },
    { kind: 'reply', owner: -1, value: { Task: 3 } },
    { kind: 'return', owner: -2, ok: true },
    { kind: 'exit', owner: -2, code: 1, stack: ['6.5840/mr.Worker 6.5840/mr/worker.go:7'] },
  ].map((one) => ({ ...one, ns: 0, call: 1 }) as RawRecord);
  const context = { module: '6.5840', fields: undefined, watch: watchRaft, code: NO_CODE };
  const { trace } = await convertTrace(records, context);

  expect(trace.records.filter(({ kind }) => kind === 'answer' || kind === 'crash')).toMatchObject([
    { from: 'coordinator', to: 'worker2', payload: { task: 3 } },
    { node: 'worker2', label: 'exits with status 1 at mr/worker.go:7 (Worker)' },
  ]);
});

test('an event counts the elements of a list that the tracer has left out', async () => {
  const value = { Keys: ['', ...Array<string>(11).fill('k'), '', '', ''] };
  const records = [
    { kind: 'start', owner: -1, server: 'worker1' },
    { kind: 'call', owner: -1, end: '', method: 'Coordinator.Ask', value, stack: [] },
  ].map((one) => ({ ...one, ns: 0, call: 1 }) as RawRecord);
  const context = { module: '6.5840', fields: undefined, watch: watchRaft, code: NO_CODE };
  const { trace } = await convertTrace(records, context);
  const { event, payload } = trace.records.find(({ kind }) => kind === 'send')!;

  expect(payload).toHaveProperty('keys.length', 15);
  expect(eventLines(trace, event, event, 200).join('\n')).toContain(
    `{"keys":[""${',"k"'.repeat(11)},… 3 more]}`,
  );
});
