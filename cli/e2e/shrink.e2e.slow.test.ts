import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { EXAMPLES, run, SHRINKING, start, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-shrink-');

const home = (): string => mkdtempSync(join(folder, 'home-'));

const faultlab = (line: string, cwd: string): Promise<Outcome> => run(line, { cwd });

/** The output of `shrink --json`. */
interface Told extends RunResult {
  readonly isShrunk: boolean;
  readonly isInterrupted: boolean;
  readonly isMinimal: boolean;
  readonly runs: number;
  readonly before: Record<string, number>;
  readonly after: Record<string, number>;
  readonly folder: string;
  readonly saved?: string;
  readonly plan: Plan;
}
const told = ({ out }: Outcome): Told => JSON.parse(out) as Told;

const SHRINK = 'shrink lock/chaos --bug LK5 --seed 1';

describe('shrink', () => {
  test('of a seed prints the sizes and the remaining plan, and saves the failure', async () => {
    const cwd = home();
    const { code, out, err } = await faultlab(SHRINK, cwd);
    const shrunk = join(cwd, '.faultlab', 'lock', 'chaos', '1-shrunk');

    expect(err).toBe('');
    expect(code).toBe(1);
    expect(out).toMatch(/^ {3}Shrunk lock\/chaos seed 1 in \d+ runs \(limit: 1000\)$/m);
    expect(out).toMatch(/^ {5}operations +36 +[1-9]$/m);
    expect(out).toMatch(/^ {5}events +\d{3} +\d\d$/m);
    expect(readFileSync(join(shrunk, 'plan.json'), 'utf8')).toMatch(/"profile": "\S*steady"/);
    expect(out).not.toContain('loses messages at random');
    expect(out).toMatch(
      /^VIOLATION {2}lock\/chaos {2}shrunk from seed 1 {2}digest \w+\n.* acquired lock /,
    );
    expect(out).toContain('npx faultlab view .faultlab/lock/chaos/1-shrunk\n');
    expect(readdirSync(shrunk).toSorted()).toEqual([
      'history.jsonl',
      'original.json',
      'plan.json',
      'result.json',
      'trace.ndjson',
    ]);
    expect(realpathSync(join(cwd, '.faultlab', 'latest'))).toBe(realpathSync(shrunk));
    const { digest } = JSON.parse(readFileSync(join(shrunk, 'result.json'), 'utf8')) as RunResult;
    const replay = await faultlab('replay .faultlab/latest', cwd);
    expect(replay).toMatchObject({ code: 1, err: '' });
    expect(replay.out).toContain(`digest ${digest}`);
    for (const line of out.split('\n').filter((text) => !text.includes('rerun'))) {
      expect(line.length).toBeLessThanOrEqual(100);
    }
  });

  test('lists the remaining faults and message faults, one per line', async () => {
    const storm = await faultlab('shrink lock/chaos --bug KV9 --seed 10', home());
    const lost = await faultlab('shrink kv/unreliable-net --bug KV1 --seed 1', home());

    expect(storm.out).toMatch(/^ {3}Remaining faults:\n {5}\w+ +0-\d+ ms {2}crash server$/m);
    expect(lost.out).toMatch(/message faults:\n {5}put.reply #0 from server to c0 is dropped$/m);
  });

  test('gives the same plan for a result folder and for its plan file', async () => {
    const cwd = home();
    const bySeed = told(await faultlab(`${SHRINK} --json`, cwd));
    await faultlab('run lock/chaos --bug LK5 --seed 1', cwd);
    const byFolder = told(await faultlab('shrink .faultlab/latest --json', cwd));
    const again = told(await faultlab(`shrink ${bySeed.folder}/plan.json --json`, cwd));

    expect(bySeed).toMatchObject({ isShrunk: true, isMinimal: true, isInterrupted: false });
    expect(byFolder.plan).toEqual(bySeed.plan);
    expect(byFolder.digest).toBe(bySeed.digest);
    expect(byFolder.before['intents']).toBe(36);
    expect(again.plan).toEqual(bySeed.plan);
    expect(again.after).toEqual(again.before);
  });

  test('is suggested for a run with several faults, but not once it is shrunk', async () => {
    const cwd = home();
    const command = 'run lock/chaos --bug KV9 --seed 10';
    const suggestion = /^ {3}shrink +npx faultlab (.*)$/m;
    const [, suggested] = suggestion.exec((await faultlab(command, cwd)).out) ?? [];
    expect(suggested).toBe('shrink .faultlab/lock/chaos/10');

    // One run removes nothing, so these plans still have several faults.
    const shrunk = await faultlab(`${suggested} --max-runs 1`, cwd);
    const replayed = await faultlab('run .faultlab/lock/chaos/10-shrunk/plan.json', cwd);
    const automatic = await run(command, { cwd, env: SHRINKING });

    expect(automatic.out).toContain('This is a shrunk run');
    for (const { out } of [shrunk, replayed, automatic]) {
      expect(out).toContain('what happened');
      expect(out).not.toMatch(suggestion);
    }
  });

  test('reports a plan that does not fail, creates no folder and exits with 0', async () => {
    const cwd = home();
    const text = await faultlab('shrink kv/reliable-put', cwd);
    const json = await faultlab('shrink kv/reliable-put --json', cwd);

    expect(text).toMatchObject({ code: 0, err: '' });
    expect(text.out).toContain('The run does not fail, so there is nothing to shrink.');
    expect(told(json)).toMatchObject({ isShrunk: false, verdict: 'pass' });
    expect(existsSync(join(cwd, '.faultlab'))).toBe(false);
  });

  test('reports when --max-runs is used up', async () => {
    const few = await faultlab('shrink kv/chaos --bug KV1 --seed 7 --max-runs 5', home());
    const one = told(
      await faultlab('shrink kv/chaos --bug KV1 --seed 7 --max-runs 1 --json', home()),
    );

    expect(few.code).toBe(1);
    expect(few.out).toContain('All 5 runs were used. Try --max-runs 25');
    expect(one).toMatchObject({ runs: 1, isMinimal: false, verdict: 'violation' });
    expect(one.after).toEqual(one.before);
  });

  test('of user code prints a replay command that uses that code', async () => {
    const cwd = home();
    const wrong = readFileSync(`${EXAMPLES}kv-async.ts`, 'utf8').replace(
      '      // The mutex must stay locked from the version check to the write.\n',
      '      this.mutex.unlock();\n      await this.mutex.lock();\n',
    );
    writeFileSync(join(cwd, 'wrong.ts'), wrong);
    const shrunk = told(
      await faultlab('shrink kv/put-concurrent-reliable --impl wrong.ts --json', cwd),
    );

    expect(shrunk.after).toMatchObject({ clients: 2, overrides: 0 });
    expect(await faultlab('replay .faultlab/latest', cwd)).toMatchObject({ code: 1, err: '' });
  });
});

describe('a regression', () => {
  test('is saved, and fails again in every command that takes a plan', async () => {
    const cwd = home();
    const saved = await faultlab(`${SHRINK} --save`, cwd);
    const file = 'regressions/lock-chaos-LK5.json';

    expect(saved.code).toBe(1);
    expect(saved.out).toMatch(/^VIOLATION[^]*what happened[^]*State at [^]*Shrunk lock[^]*rerun /);
    expect(saved.out.trimEnd().split('\n').at(-1)).toBe(`   saved in ${file}`);
    expect(JSON.parse(readFileSync(join(cwd, file), 'utf8'))).toMatchObject({
      format: 1,
      kind: 'regression',
      plan: { kind: 'plan', scenario: 'lock/chaos', seed: '1', code: { specimen: 'LK5' } },
      expected: { verdict: 'violation', signature: 'mutual exclusion: acquire fits nowhere' },
    });
    const run = await faultlab(`run ${file}`, cwd);
    expect(run).toMatchObject({ code: 1, err: '' });
    expect(run.out).toContain('the same failure as when the regression was saved');
    expect(existsSync(join(cwd, '.faultlab', 'lock', 'chaos', 'lock-chaos-LK5'))).toBe(true);
    expect(await faultlab(`replay ${file}`, cwd)).toMatchObject({ code: 1, err: '' });
    expect(told(await faultlab(`shrink ${file} --json`, cwd)).isShrunk).toBe(true);
  });

  test('passes with correct code, and reports that the failure is gone', async () => {
    const cwd = home();
    await faultlab('shrink kv/chaos --bug KV5 --seed 2 --save mine', cwd);
    const { code, out } = await faultlab(
      `run regressions/mine.json --impl examples/kv-async.ts`,
      cwd,
    );

    expect(code).toBe(0);
    expect(out).toMatch(/^pass {2}kv\/chaos/);
    expect(out).toContain('The saved failure no longer occurs.');
  });

  test('refers to nearby code by a relative path', async () => {
    const cwd = home();
    const text =
      'const never = async () => {};\n' +
      'export const makeLock = () => ({ acquire: never, release: never });';
    writeFileSync(join(cwd, 'lock.ts'), text);
    const { saved } = told(
      await faultlab('shrink lock/chaos --impl lock.ts --save none --json', cwd),
    );

    expect(saved).toBe('regressions/none.json');
    const { plan } = JSON.parse(readFileSync(join(cwd, saved ?? ''), 'utf8')) as { plan: Plan };
    expect(plan.code).toEqual({ impl: 'lock.ts' });
    expect(await faultlab(`run ${saved}`, cwd)).toMatchObject({ code: 1, err: '' });
  });

  test('does not overwrite another one', async () => {
    const cwd = home();
    mkdirSync(join(cwd, 'regressions'));
    writeFileSync(join(cwd, 'regressions/mine.json'), '');
    const { code, out, err } = await faultlab(`${SHRINK} --save mine`, cwd);

    expect({ code, out }).toEqual({ code: 64, out: '' });
    expect(err).toContain('--save: regressions/mine.json already exists; choose another');
  });
});

describe('runs that cannot be shrunk are rejected', () => {
  test.each([
    ['shrink none.json', /none.json: cannot be read/],
    ['shrink ./nothing', /no such file or folder/],
    ['shrink kv/chaos --max-runs many', /--max-runs: expected .*, not "many"/],
    [`${SHRINK} --save ../mine`, /--save: .* is not a valid name/],
    ['shrink kv/memory-many-clerks', /is a single measurement/],
  ])('%s', async (line, message) => {
    const { code, out, err } = await faultlab(line, home());

    expect(err).toMatch(message);
    expect({ code, out }).toEqual({ code: 64, out: '' });
    expect(err).not.toMatch(/^ +at |bug in Faultlab/m);
  });

  test.each([
    ['a newer regression', { kind: 'regression', format: 9 }, /has format 9, but/],
    ['a regression without a plan', { kind: 'regression', format: 1 }, /plan: /],
    ['neither plan nor regression', { kind: 'history' }, /not a plan/],
  ])('%s', async (_what, value, message) => {
    const cwd = home();
    writeFileSync(join(cwd, 'file.json'), JSON.stringify(value));
    const { code, err } = await faultlab('shrink file.json', cwd);

    expect(err).toMatch(message);
    expect(err).toContain('file.json: ');
    expect(code).toBe(64);
  });

  test('a plan with unknown nodes', async () => {
    const cwd = home();
    await faultlab('run kv/reliable-put', cwd);
    const file = join(cwd, '.faultlab/latest/plan.json');
    const plan = JSON.parse(readFileSync(file, 'utf8')) as Plan;
    const fault = { id: 'x', kind: 'crash', atMs: 1, node: 'nobody' };
    writeFileSync(join(cwd, 'odd.json'), JSON.stringify({ ...plan, faults: [fault] }));
    const { code, err } = await faultlab('shrink odd.json', cwd);

    expect(err).toMatch(/^faultlab: odd.json: faults\[0\].*"nobody"/);
    expect(code).toBe(64);
  });

  test('code that kills its worker', async () => {
    const cwd = home();
    const text = 'export const makeKvServer = () => Function("return process")().reallyExit(0);';
    writeFileSync(join(cwd, 'exits.ts'), text);
    const { code, err } = await faultlab('shrink kv/reliable-put --impl exits.ts', cwd);

    expect(err).toMatch(/server#1 .*ended its worker.*cannot be shrunk/);
    expect(code).toBe(64);
  });
});

test('Ctrl-C saves and prints the smallest plan so far, exit 130', async () => {
  const cwd = home();
  const line = 'shrink lock/chaos --bug LK7 --set convergeMs=2000 --json';
  const { child, done } = start(line, { cwd });
  const shrunk = join(cwd, '.faultlab', 'lock', 'chaos', '1-shrunk');
  // `shrink` creates its output folder when it starts to try smaller plans. Wait for that folder,
  // so that the signal arrives while the command is shrinking.
  while (!existsSync(shrunk) && child.exitCode === null) {
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  child.kill('SIGINT');
  const outcome = await done;

  expect(outcome).toMatchObject({ code: 130, err: '' });
  expect(told(outcome)).toMatchObject({ isShrunk: true, isInterrupted: true, isMinimal: false });
  expect(readdirSync(shrunk)).toContain('plan.json');
  expect((await faultlab('replay .faultlab/latest --until 0', cwd)).code).toBe(1);
});
