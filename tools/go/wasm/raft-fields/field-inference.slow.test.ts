import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  explained,
  fixedLeader,
  hasGo,
  open,
  run,
  withFiles,
} from '../../testing/node-solutions.ts';

const FIXTURES = path.join(import.meta.dirname, '../../testing/log-layouts');
const SOURCE = readFileSync(path.join(FIXTURES, 'raft.go'), 'utf8');
const SCENARIO = 'raft/snapshot-basic';
const JOB = { from: { seed: '1' }, isTraced: false };

type Edit = readonly [from: string | RegExp, to: string];

/** Returns a copy of the fixture with the given edits and extra files. */
function variant(edits: readonly Edit[], files: Record<string, string> = {}): string {
  const source = edits.reduce((text, [from, to]) => {
    expect(text).toMatch(from);
    return text.replace(from, to);
  }, SOURCE);
  return withFiles(fixedLeader, { 'raft1/raft.go': source, ...files });
}

function constant(name: string, value: number | boolean): Edit {
  return [new RegExp(`${name} += \\S+`), `${name} = ${value}`];
}

function config(raftFields: unknown): Record<string, string> {
  return { 'faultlab.json': JSON.stringify({ raftFields }) };
}

/** Runs a module, and returns the verdict with the notes about checks that are off. */
async function outcome(module: string): Promise<{ verdict: string; notes: string[] }> {
  const target = await open(module, SCENARIO);
  const { result } = await target.run(JOB);
  return { verdict: result.verdict, notes: target.info.remarks!.slice(1) };
}

describe.skipIf(!hasGo)("inference of Raft's fields", { timeout: 300_000 }, () => {
  test.each<[string, Edit[]]>([
    ['a placeholder entry and a second mutex around applyCh', []],
    [
      'no placeholder and a 0-based commit index',
      [
        constant('placeholdersBefore', 0),
        constant('placeholdersAfter', 0),
        constant('commitOffset', -1),
      ],
    ],
    [
      'a placeholder and a snapshot index of -1 until the first snapshot',
      [constant('placeholdersAfter', 0), constant('noSnapshot', -1)],
    ],
    ['a commit index relative to the snapshot', [constant('isCommitRelative', true)]],
  ])('keeps all checks on for a log with %s', async (_layout, edits) => {
    expect(await outcome(variant(edits))).toEqual({ verdict: 'pass', notes: [] });
  });

  test('finds a violation that only the fields show', async () => {
    const corrupt = 'if state.last() > 40 { s.log[len(s.log)-1].Term = 0 }\n\tvar w';
    const result = await run(variant([['var w', corrupt]]), SCENARIO);
    expect(result).toMatchObject({ verdict: 'violation' });
    expect(result.check).toMatch(/^(Leader Append-Only|Commit Rule|Log Matching)$/);
  });

  test('turns off the log checks if a field is wrong after a restart', async () => {
    const stale: Edit = ['go s.apply(', 'if saved.Base > 0 { s.snapshotIndex = 0 }\n\tgo s.apply('];
    const { verdict, notes } = await outcome(variant([stale]));
    expect(verdict).toBe('pass');
    expect(notes).toEqual([expect.stringMatching('not checked in runs with snapshots, because')]);
  });

  test.each([
    [true, [expect.stringMatching('log kept its length when a new leader overwrote entries')]],
    [false, []],
  ])('notices whether overwritten entries stay in the slice: %s', async (stays, notes) => {
    const takeover = readFileSync(path.join(FIXTURES, 'takeover.go'), 'utf8');
    const edits: Edit[] = [
      ['Base, Commit int', 'Base, Commit, Term int'],
      ['State{state.Base, state.Commit,', 'State{state.Base, state.Commit, 0,'],
      ['go s.apply(', 'go s.takeOver(peers, me)\n\tgo s.apply('],
      [
        'sent := s.get(); peer.Call("Server.Copy", &sent, new(int))',
        'sent, ok := s.send(peer); ok',
      ],
      ['s.log = append(make', `old := s.log\n\tdefer s.keepTail(old, ${stays})\n\t$&`],
    ];
    const { info } = await open(variant(edits, { 'raft1/takeover.go': takeover }), SCENARIO);
    expect(info.remarks!.slice(1)).toEqual(notes);
  });

  test('uses a field that faultlab.json names', async () => {
    const renamed: Edit[] = [[/commitIndex/g, 'durable']];
    expect((await outcome(variant(renamed))).notes.join()).toMatch('matched "commitIndex"');
    const named = variant(renamed, config({ commitIndex: 'durable' }));
    expect(await outcome(named)).toEqual({ verdict: 'pass', notes: [] });
  });

  test('is disabled by faultlab.json', async () => {
    const { notes } = await outcome(variant([], config(false)));
    expect(notes.join()).toMatch('because faultlab.json sets "raftFields" to false');
  });

  test.each([
    [{ term: 'epoch' }, /raftFields\.term: Server has no field "epoch".*one of: currentTerm/],
    [{ trem: 'term' }, /raftFields: unknown key "trem"\. The keys are term, role/],
    [{ log: 3 }, /raftFields\.log: expected a field name, got 3/],
    [true, /raftFields: expected an object or false, got true/],
  ])('rejects the configuration %j', async (fields, message) => {
    await expect(open(variant([], config(fields)), SCENARIO)).rejects.toThrow(message);
  });

  test('reports an emptied snapshot with the line that saved it', async () => {
    const module = variant([
      ['Save(w.Bytes(), state.Snapshot)', 'Save(w.Bytes(), nil)'],
      ['sent := s.get(); peer', 'sent := withoutSnapshot(s.get()); peer'],
      [/$/, 'func withoutSnapshot(s State) State { s.Snapshot = nil; return s }'],
    ]);
    const target = await open(module, 'raft/only-snapshot');
    const report = await target.run({ ...JOB, isTraced: true });
    expect(report.result.reason).toMatch(/^s\d delivered an empty snapshot$/);
    expect(await explained(target)).toMatch(/at raft1\/raft\.go:\d+: saved an empty snapshot/);
  });
});
