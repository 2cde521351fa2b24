import { expect, test } from 'vitest';
import { watchRaft } from '../../../../scenarios/lab3-raft/node-go-watch.ts';
import { NO_CODE } from '../../record/code-tables.ts';
import { convertTrace } from './convert-trace.ts';
import { failureFacts } from './failure-facts.ts';
import type { RawRecord } from './raw-trace.ts';
import { complaintOf } from './tester-messages.ts';

test.each([
  ['too many RPCs', 'cost'],
  ['too many shards have moved', 'result'],
  ['the Put did not complete', 'progress'],
  ['the number is too big', undefined],
])('"%s" is about %s', (message, complaint) => {
  expect(complaintOf(message)).toBe(complaint);
});

test("a failure about size gives each server's size", async () => {
  const site = { step: 1, stack: [] };
  const records = [1, 2].flatMap((owner): RawRecord[] => [
    { kind: 'start', ns: 0, owner, server: owner },
    { kind: 'save', ns: 0, owner, site, bytes: 5, snapshot: { size: 900 * owner, checksum: 1 } },
    { kind: 'save', ns: 0, owner, site, bytes: 70, snapshot: null },
  ]);
  const context = { module: 'labs', fields: undefined, watch: watchRaft, code: NO_CODE };
  const facts = failureFacts(await convertTrace(records, context), {
    outcome: { status: 'failed', reason: 'snapshot and state are too big', stack: [], blocked: [] },
    ...{ diagnoseStall: undefined, shardCount: undefined, isRaftTest: false, isTruncated: false },
  });

  expect(facts).toMatchObject({
    event: undefined,
    findings: ['Saved bytes (Raft state+snapshot): s1 70+900, s2 70+1800.'],
  });
});
