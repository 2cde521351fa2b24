import { expect, test } from 'vitest';
import { watchRaft } from '../../../scenarios/lab3-raft/node-go-watch.ts';
import { NO_CODE } from '../../record/code-tables.ts';
import { parseTestOutput } from '../test-output.ts';
import { convertTrace } from './convert-trace.ts';
import { failureFacts } from './failure-facts.ts';
import { parseRawTrace } from './raw-trace.ts';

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
