/** Breaks one rule at a time in the solution in FAULTLAB_GO_SOLUTIONS. */
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { edited, hasGo, run, solutions } from '../testing/node-solutions.ts';

const RAFT = 'raft1/raft.go';
const CTRLER = 'shardkv1/shardctrler/shardctrler.go';
const PERSISTED = 'a server persists its state before others depend on it';
const INSTALL = 'err = to.InstallShard(shard, state, next.Num)';
/** Saves are demanded only once a server has restarted, so this edit skips them in later terms. */
const UNSAVED_ENTRIES = [
  RAFT,
  'rf.persist()\n\t\tbreak',
  'if rf.term < 2 { rf.persist() }; break',
] as const;

type Edit = readonly [file: string, from: string, to: string];

describe.skipIf(solutions === undefined || !hasGo)('observers of a solution in Go', () => {
  const right = path.join(solutions ?? '', 'right');

  const bugs: [bug: string, scenario: string, edit: Edit, check: string, seed?: string][] = [
    ['unsaved entries', 'raft/persist-1', UNSAVED_ENTRIES, PERSISTED],
    ['unsaved entries below a service', 'kvraft/persist-one-client', UNSAVED_ENTRIES, PERSISTED],
    [
      'an unsaved term',
      'raft/chaos-5',
      [RAFT, 'rf.role = follower\n\t\trf.persist()', 'rf.role = follower'],
      PERSISTED,
      '2',
    ],
    [
      'an erased snapshot below a service',
      'kvraft/snapshot-size',
      [RAFT, 'Save(w.Bytes(), rf.snapshot)', 'Save(w.Bytes(), rf.snapshot); rf.snapshot = nil'],
      'a saved snapshot is replaced only by another snapshot',
    ],
    [
      'a delete before the install',
      'shardkv/join-basic',
      [CTRLER, INSTALL, `from.DeleteShard(shard, next.Num); ${INSTALL}`],
      'a controller deletes a shard only after its install has succeeded',
    ],
    [
      'a configuration that becomes current before its installs',
      'shardkv/join-basic',
      [
        CTRLER,
        `if err == rpc.OK {\n\t\t${INSTALL}`,
        `if err == rpc.OK {\n\t\t_, _ = to, state; return true`,
      ],
      'a configuration becomes current only after its shards have moved',
    ],
  ];
  // One bug of Raft and one of a controller reach both ways in which Go code is observed.
  const sample = bugs.filter(([bug]) =>
    /^(unsaved entries|a delete before the install)$/.test(bug),
  );

  test.each(process.env['FAULTLAB_DEEP'] === '1' ? bugs : sample)(
    'stop at %s',
    async (_bug, scenario, edit, check, seed = '1') => {
      const wrong = edited(right, ...edit);
      expect((await run(wrong, scenario, {}, seed)).check).toBe(check);
      expect((await run(wrong, scenario, { params: { checkRules: false } }, seed)).check).not.toBe(
        check,
      );
    },
  );

  test('are turned off for a controller that numbers its requests differently', async () => {
    const numbered = ['FreezeShard(shard, ', 'state, ', 'DeleteShard(shard, '].reduce(
      (module, call) => edited(module, CTRLER, `${call}next.Num)`, `${call}next.Num+1)`),
      right,
    );
    const { verdict, unchecked } = await run(numbered, 'shardkv/join-basic');
    expect(verdict).toBe('pass');
    expect(unchecked).toContainEqual(expect.stringContaining("a controller's requests"));
  });
});
