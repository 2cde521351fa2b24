/** Tests the output of `faultlab suite`. */
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { run, start, type Outcome, type StartOptions } from '../testing/built-command.ts';
import { jsonLines, type Json } from '../testing/json-lines.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-suite-');

/** Runs the built command in a new folder, unless a folder is given. */
function faultlab(
  line: string,
  { cwd = mkdtempSync(join(folder, 'run-')), ...rest }: Partial<StartOptions> = {},
): Promise<Outcome> {
  return run(line, { cwd, ...rest });
}

describe('suite', () => {
  test('shows a part of a lab as a table, and nothing on stderr', async () => {
    const { code, out, err } = await faultlab('suite --lab 3a');

    expect({ code, err }).toEqual({ code: 0, err: '' });
    const rows = ['TestInitialElection3A', 'TestReElection3A', 'TestManyElections3A'];
    const table = rows.map((name) => `^ ${name} +pass +pass( +\\d+(\\.\\d+)?){6}\\n`).join('');
    expect(out).toMatch(new RegExp(`${table} 3A: 3 of 3 pass`, 'm'));
    expect(out).toMatch(/ 19\.6 +1364$/m);
    expect(out).toMatch(/^3 of 3 tests pass: \d+ s of .* in .* s; the Go suite: 20 s$/m);
    for (const line of out.split('\n')) expect(line.length).toBeLessThanOrEqual(100);
  });

  test('prints one JSON line per test, and then the summary', async () => {
    const outcome = await faultlab('suite --lab 3A --seeds v1/1..2 --json');
    const lines = jsonLines(outcome);
    const { summary } = lines.pop() as { summary: Json };

    expect(outcome.code).toBe(0);
    expect(lines).toHaveLength(3);
    expect(lines[0]).toMatchObject({
      format: 1,
      test: 'TestInitialElection3A',
      scenario: 'raft/initial-election',
      lab: 3,
      part: '3A',
      verdict: 'pass',
      seeds: 2,
      passed: 2,
      simMs: expect.any(Number),
      calls: expect.any(Number),
      bytes: expect.any(Number),
      wallMs: expect.any(Number),
      course: { seconds: 3.6, calls: 106 },
      exitCode: 0,
    });
    expect(lines[0]?.['calls']).toBeGreaterThan(0);
    expect(lines[0]?.['bytes']).toBeGreaterThan(lines[0]?.['calls'] as number);
    expect(summary).toMatchObject({
      format: 1,
      verdict: 'pass',
      tests: 3,
      passed: 3,
      runs: 6,
      parts: [{ name: '3A', tests: 3, passed: 3 }],
      course: { seconds: 19.6, calls: 1364, tests: 3 },
      isInterrupted: false,
      exitCode: 0,
    });
  });

  test('runs each test exactly as the run command does', async () => {
    const [[alone], rows] = await Promise.all([
      faultlab('run TestBackup3B --seed 3 --json').then(jsonLines),
      faultlab('suite --lab 3B --seeds 3..3 --json').then(jsonLines),
    ]);
    const row = rows.find((line) => line['test'] === 'TestBackup3B');

    for (const figure of ['simMs', 'calls', 'bytes']) expect(row?.[figure]).toBe(alone?.[figure]);
  });

  test('has the same rows in the same order, however many workers share the tests', async () => {
    const [one, three] = await Promise.all(
      [1, 3].map((jobs) => faultlab(`suite --lab 3A --json --jobs ${jobs}`).then(jsonLines)),
    );
    const untimed = (rows: Json[] = []): Json[] =>
      rows.slice(0, -1).map((row) => ({ ...row, wallMs: 0 }));

    expect(one).toHaveLength(4);
    expect(untimed(three)).toEqual(untimed(one));
  });

  test('sets a param of every test', async () => {
    const set = '--set also=drift --seed';
    const [[alone], rows, table] = await Promise.all([
      faultlab(`run TestReElection3A ${set} 3 --json`).then(jsonLines),
      faultlab('suite --lab 3A --set also=drift --seeds 3..3 --json').then(jsonLines),
      faultlab('suite --lab 3A --set also=drift --seeds 3..3'),
    ]);
    const row = rows.find((line) => line['test'] === 'TestReElection3A');

    for (const figure of ['simMs', 'calls', 'bytes']) expect(row?.[figure]).toBe(alone?.[figure]);
    expect(table.out).toMatch(/^Official tests with also=drift, seed 3\. /);
  });

  test('rejects a parameter that a test does not have', async () => {
    const { code, out, err } = await faultlab('suite --lab 3A --set also=hail');

    expect({ code, out }).toEqual({ code: 64, out: '' });
    expect(err).toContain('invalid parameters for raft/initial-election: also: ');
  });

  test('exits with 0 if user code passes', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    writeFileSync(join(cwd, 'raft.ts'), `export { makeRaft } from 'faultlab/raft';`);
    const { code, out } = await faultlab('suite --lab 3A --impl raft.ts', { cwd });

    expect(code).toBe(0);
    expect(out).toMatch(/^3 of 3 tests pass/m);
  });

  test('exits with 1 if user code fails, and prints the reason and the rerun command', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    writeFileSync(join(cwd, 'raft.ts'), LEADERLESS);
    const { code, out } = await faultlab('suite --lab 3A --impl raft.ts', { cwd });

    expect(code).toBe(1);
    expect(out).toMatch(/^ TestInitialElection3A +VIOLATION /m);
    expect(out).toMatch(/^ {3}seed 1: no leader was elected/m);
    expect(out.replace(/\s+/g, ' ')).toContain(
      '(failed check: "a leader is elected within 5 s", the Limits table of lab 3A)',
    );
    expect(out).toMatch(
      /^ {3}npx faultlab run TestInitialElection3A --seed 1 --impl raft\.ts {2}# faultlab \S+$/m,
    );
    expect(out).toContain('\n 3A: 0 of 3 pass');
    expect(existsSync(join(cwd, '.faultlab', 'raft', 'initial-election', '1'))).toBe(true);
  });

  test('passes code that the course would pass, and also shows the stricter result', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    writeFileSync(join(cwd, 'raft.ts'), AHEAD);
    const [table, [row]] = await Promise.all([
      faultlab('suite --lab 3A --impl raft.ts', { cwd }),
      faultlab('suite --lab 3A --impl raft.ts --json', { cwd }).then(jsonLines),
    ]);

    expect(table.code).toBe(1);
    expect(table.out).toMatch(/^ TestInitialElection3A +pass +VIOLATION /m);
    expect(table.out).toMatch(/^3 of 3 tests pass \(0 with stricter checks\)/m);
    expect(row).toMatchObject({
      verdict: 'pass',
      exitCode: 1,
      stricter: { verdict: 'violation', failure: { check: expect.any(String) } },
    });
  });

  test('continues after user code kills its worker', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    const exits = 'Function("return process")().reallyExit(0)';
    const ending = LEADERLESS.replace('getState: () => (', `getState: () => (${exits}, `);
    writeFileSync(join(cwd, 'raft.ts'), ending);
    const rows = jsonLines(await faultlab('suite --lab 3A --impl raft.ts --json', { cwd }));

    expect(rows.slice(0, -1)).toMatchObject(
      [1, 2, 3].map(() => ({ verdict: 'crash', failure: { check: 'worker exited' } })),
    );
  });

  test('Ctrl-C keeps the rows that are done; exit 130', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    const { child, done } = start('suite --lab 3 --count 10', { cwd });
    child.stdout?.once('data', () => child.kill('SIGINT'));
    const { code, out } = await done;

    expect(code).toBe(130);
    expect(out).toMatch(/^ TestInitialElection3A +10\/10 +10\/10 /m);
    expect(out).toMatch(/^interrupted; these results are incomplete$/m);
    expect(out).not.toContain('TestSnapshotInit3D');
  });

  test('runs with a known bug, and marks the JSON summary as interrupted on Ctrl-C', async () => {
    const { child, done } = start('suite --bug KV1 --count 10 --json', { cwd: folder });
    child.stdout?.once('data', () => child.kill('SIGINT'));
    const lines = jsonLines(await done);

    expect(lines[0]).toMatchObject({ test: 'TestReliablePut', lab: 2 });
    expect(lines.at(-1)).toMatchObject({ summary: { isInterrupted: true, exitCode: 130 } });
  });
});

/** A correct Raft whose view reports a commit index beyond its log. */
const AHEAD = `
import { makeRaft as ours } from 'faultlab/raft';
export const makeRaft = Object.assign(
  (...args) => {
    const raft = ours(...args);
    const view = () => ({ ...raft.view(), commitIndex: raft.view().log.lastIndex + 1 });
    return { ...raft, view };
  },
  { isSynchronous: true },
);
`;

/** A Raft that never elects a leader. */
const LEADERLESS = `
export function makeRaft() {
  return {
    start: () => ({ index: -1, term: 0, isLeader: false }),
    getState: () => ({ term: 0, isLeader: false }),
    snapshot: () => {},
    handlers: {},
  };
}
`;
