import { describe, expect, test } from 'vitest';
import { makeRaft, type StartResult } from '../../raft/index.ts';
import { closedRaft } from '../../raft/testing/closed-raft.ts';
import { Registry } from '../../framework/pack/registry.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { lab3 } from './pack.ts';

const rejoin = new Registry([lab3]).scenario('raft/rejoin');

/** Runs a scenario with the reference Raft, whose `start` returns an altered result. */
async function withStart(
  alter: (result: StartResult) => StartResult,
  params: Readonly<Record<string, string>> = {},
): Promise<RunResult> {
  const altered = closedRaft(makeRaft, (raft) => ({
    start: (command) => alter(raft.start(command)),
  }));
  const options = { layers: { makeRaft: altered }, params };
  return (await runScenario(rejoin, 1, options)).result;
}

describe('the result of start', () => {
  test.each<[string, (result: StartResult) => StartResult, RegExp]>([
    ['an earlier term', (r) => ({ ...r, term: r.term - 1 }), /but s\d was already in term/],
    ["another leader's term", (r) => ({ ...r, term: 99 }), /as the leader of term 99/],
  ])('must not have %s', async (_, alter, reason) => {
    const result = await withStart(alter);

    expect(result).toMatchObject({ verdict: 'violation' });
    expect(result.reason).toMatch(reason);
  });

  test('may have any term if the server is not the leader', async () => {
    const result = await withStart((r) => (r.isLeader ? r : { ...r, term: -1 }));

    expect(result.verdict).toBe('pass');
  });

  test("is not checked by the course's rules", async () => {
    const result = await withStart((r) => ({ ...r, term: 0 }), { rules: 'course' });

    expect(result.verdict).toBe('pass');
  });
});
