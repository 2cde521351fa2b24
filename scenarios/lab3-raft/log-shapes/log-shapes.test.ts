/** Bugs that need a rare log shape, in an independent Raft that exposes no internal state. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Implementation } from '../../../harness/define/implementation.ts';
import { packageFile } from '../../../harness/files/node-package-file.ts';
import { loadUserCode } from '../../../harness/user-code/node-user-code.ts';
import { runScenario } from '../../../testing/run-scenario.ts';
import { userModules } from '../../node-catalogue.ts';
import { lab3 } from '../pack.ts';
import { BATCHED_DESIGN, type Change, withChanges } from './batched-raft.ts';

const FILE = 'examples/raft-async.ts';
const SLOW = { timeout: 600_000 };

/** The seeds that `grade` runs for each unit of a scenario's weight. */
const GRADED_SEEDS = 10;

function raftWith(...changes: Change[]): Promise<Implementation> {
  const original = readFileSync(packageFile(FILE), 'utf8');
  const code = withChanges(original, [...BATCHED_DESIGN, ...changes]);
  const edit = { file: FILE, find: original, replace: code };
  return loadUserCode(packageFile(FILE), userModules, edit);
}

/** Runs the seeds that `grade` runs, and returns the check that fails first. */
async function failedCheck(name: string, implementation: Implementation): Promise<unknown> {
  const scenario = lab3.scenarios.find((one) => one.name === name)!;
  const { weight = 1 } = lab3.beyond!.find((one) => one.scenario === name)!;
  for (let seed = 1; seed <= GRADED_SEEDS * weight; seed++) {
    const { result } = await runScenario(scenario, seed, { implementation });
    if (result.verdict !== 'pass') return result.check ?? result.reason;
  }
  return undefined;
}

describe('without access to internal state', () => {
  test.each(['raft/log-shapes', 'raft/snapshot-shapes', 'raft/endless-elections'])(
    '%s accepts a correct Raft',
    SLOW,
    async (name) => {
      expect(await failedCheck(name, await raftWith())).toBeUndefined();
    },
  );

  test.each<{ bug: string; change: Change; scenario: string; check: string }>([
    {
      bug: 'a follower commits up to its own last index',
      change: ['leaderCommit, prevLogIndex + entries.length)', 'leaderCommit, log.lastIndex)'],
      scenario: 'raft/log-shapes',
      check: 'agreement',
    },
    {
      bug: 'entries after an installed snapshot are kept despite a conflict',
      change: ['isPrefix ? this.from(index + 1) : [];', 'this.from(index + 1);'],
      scenario: 'raft/snapshot-shapes',
      check: 'a candidate advertises what it has applied',
    },
    {
      bug: 'a follower with a longer log ignores a snapshot',
      change: [
        '&& index > this.commitIndex)',
        '&& index > this.commitIndex && index >= this.log.lastIndex)',
      ],
      scenario: 'raft/snapshot-shapes',
      check: 'a reconnected server catches up',
    },
    {
      bug: 'granting a vote does not reset the election timer',
      change: ['      this.persist();\n      this.restartElectionTimer();\n', 'this.persist();\n'],
      scenario: 'raft/endless-elections',
      check: 'who has voted waits',
    },
  ])('$scenario finds that $bug', SLOW, async ({ change, scenario, check }) => {
    expect(await failedCheck(scenario, await raftWith(change))).toBe(check);
  });
});
