/**
 * Tests that black-box checks find bugs which show only if logs diverge in rare ways. The bugs are
 * inserted into an example Raft that exposes no internal state.
 */
import { describe, expect, test } from 'vitest';
import type { Change } from '../../source-changes.ts';
import { failedCheck, loadChanged } from '../../testing/node-changed-example.ts';
import { lab3 } from '../pack.ts';
import { BATCHED_DESIGN } from './batched-raft.ts';

const SLOW = { timeout: 600_000 };

async function failedCheckWith(name: string, ...changes: Change[]): Promise<string | undefined> {
  const raft = await loadChanged('examples/raft-async.ts', [...BATCHED_DESIGN, ...changes]);
  return await failedCheck(lab3, name, raft);
}

describe('without access to internal state', () => {
  test.each([
    'raft/log-shapes',
    'raft/snapshot-shapes',
    'raft/snapshot-ahead',
    'raft/endless-elections',
    'raft/forgotten-election',
  ])('%s accepts a correct Raft', SLOW, async (name) => {
    expect(await failedCheckWith(name)).toBeUndefined();
  });

  test.each<{ bug: string; change: Change; scenario: string; check: string }>([
    {
      bug: 'a follower commits up to its own last index',
      change: ['leaderCommit, prevLogIndex + entries.length)', 'leaderCommit, log.lastIndex)'],
      scenario: 'raft/log-shapes',
      check: 'all servers apply the same commands',
    },
    {
      bug: 'entries after an installed snapshot are kept despite a conflict',
      change: ['isPrefix ? this.from(index + 1) : [];', 'this.from(index + 1);'],
      scenario: 'raft/snapshot-shapes',
      check: "a candidate's lastLogTerm is at least the term of the last entry that it applied",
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
      bug: 'a request that starts inside the snapshot is rejected',
      change: ['prevLogIndex >= log.snapshotIndex && xTerm', 'xTerm'],
      scenario: 'raft/snapshot-ahead',
      check: 'a reconnected server catches up',
    },
    {
      bug: 'the new entries of a request that starts inside the snapshot are skipped',
      change: ['return first + i > log.snapshotIndex', 'return first > log.snapshotIndex'],
      scenario: 'raft/snapshot-ahead',
      check: 'all servers apply the same commands',
    },
    {
      bug: 'a restarted follower accepts a snapshot that is older than its own',
      change: ['    this.commitIndex = log.snapshotIndex;\n', ''],
      scenario: 'raft/snapshot-ahead',
      check: 'entries are applied in index order, without gaps',
    },
    {
      bug: 'installing a snapshot does not raise the commit index',
      change: ['this.persist(data);\n      this.commitIndex = index;', 'this.persist(data);'],
      scenario: 'raft/snapshot-ahead',
      check: 'Raft delivers each index once, and in order',
    },
    {
      bug: "the service's snapshot replaces a newer one from the leader",
      change: ['if (index <= this.log.snapshotIndex || index > this.lastApplied) return;', ''],
      scenario: 'raft/snapshot-ahead',
      check: 'a reconnected server catches up',
    },
    {
      bug: 'a late heartbeat lowers the commit index',
      change: ['    if (index <= this.commitIndex) return;\n', ''],
      scenario: 'raft/snapshot-ahead',
      check: 'Raft delivers each index once, and in order',
    },
    {
      bug: 'a candidate does not persist its own vote',
      change: ['this.votedFor = this.me;\n    this.persist();', 'this.votedFor = this.me;'],
      scenario: 'raft/forgotten-election',
      check: 'a server persists its state before others depend on it',
    },
    {
      bug: 'the term of a heartbeat is not persisted',
      change: ["this.role = 'follower';\n    this.persist();", "this.role = 'follower';"],
      scenario: 'raft/forgotten-election',
      check: 'a server persists its state before others depend on it',
    },
  ])('$scenario finds that $bug', SLOW, async ({ change, scenario, check }) => {
    expect(await failedCheckWith(scenario, change)).toBe(check);
  });
});
