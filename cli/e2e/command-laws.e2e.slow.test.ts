/** Tests that no command loses a failure on the way to its exit code and its files. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { run, start } from '../testing/built-command.ts';

let cwd = '';
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'faultlab-laws-'));
  return () => rmSync(cwd, { recursive: true });
});

const write = (file: string, text: string): void => writeFileSync(join(cwd, file), text);
const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
const codeOf = async (line: string): Promise<number | null> => (await run(line, { cwd })).code;

function writeScenario(fields: string, head: string = ''): void {
  write(
    'own.ts',
    `import { defineScenario } from 'faultlab';
    ${head}
    export default defineScenario({
      name: 'own',
      description: 'made for a test',
      setup: (t) => t.addNodes(['a', 'b'], () => {}),
      run: (t) => t.sleep(10).then(() => t.expect('holds', true)),
      ...{ ${fields} },
    });`,
  );
}

const BAD_LOCK = 'export const makeLock = () => ({ async acquire() {}, async release() {} });';

describe('a saved result counts only for the code that produced it', () => {
  test.each(['own.ts', 'main.js', 'data.txt'])('after an edit of %s', async (edited) => {
    // The two shards load different sets of programs.
    writeScenario(
      `setup(t) {
        t.addNode('a', nodeProgram('./main.js', { copy: ['data.txt'] }));
        if (t.plan.seed === '2') t.addNode('b', nodeProgram('./other.js'));
      }`,
      "import { nodeProgram } from 'faultlab/nodejs';",
    );
    for (const file of ['main.js', 'other.js', 'data.txt'])
      write(file, `setTimeout(() => '${file}', 99);`);
    const shard = (i: number): string => `sweep own.ts --count 2 --jobs 1 --shard ${i}/2`;
    const reuse = async (out: string): Promise<unknown[]> => [
      await codeOf(shard(2)),
      await codeOf(`${shard(1)} --resume`),
      await codeOf(`report merge .faultlab --out ${out}`),
    ];
    await codeOf(shard(1));
    expect(await reuse('before')).toEqual([0, 0, 0]);
    write(edited, `${read(edited)}\nMath.abs(Math.max());`);
    expect(await reuse('after')).toEqual([0, 64, 64]);
  });

  const BAD = 'lock/chaos --impl bad.ts';
  test.each([
    [[`${BAD} --count 2`], 'lock/chaos', 64],
    [[`${BAD} --count 2`], 'lock/chaos --impl ./bad.ts', 1],
    [[`${BAD} --count 2`], 'lock/chaos --impl fixed.ts', 0],
    [['lock/chaos --count 1'], BAD, 64],
    [['lock/chaos --count 1', `${BAD} --count 4 --shard 1/2`], BAD, 1],
    [[1, 2].map((i) => `own.ts --count 2 --shard ${i}/2`), 'own.ts', 1],
    [['kv --impl bad.ts --count 12'], 'kv/chaos --impl bad.ts', 64],
  ])('after %j, --only-failed of %s exits with %i', async (sweeps, again, code) => {
    write('bad.ts', `export { makeKvServer, makeKvClerk } from 'faultlab/kvsrv';${BAD_LOCK}`);
    write('fixed.ts', "export { makeLock } from 'faultlab/kvsrv';");
    writeScenario("run: async (t) => t.expect('holds', t.plan.seed !== '1')");
    for (const sweep of sweeps) await codeOf(`sweep ${sweep} --jobs 1 --json`);
    expect(await codeOf(`sweep ${again} --only-failed --jobs 1 --json`)).toBe(code);
  });
});

test.each([
  "checks: [{ name: 'c', judge: () => [1].forEach(async () => { throw new Error('x'); }) }]",
  `clients: () => [{ id: 'a', settings: {}, intents: [{ op: 'x', n: Infinity, m: 5n }] }],
  run: async (t) => t.expect('finite', t.clients[0]?.intents[0]?.n !== Infinity)`,
])('every command repeats a failure: %#', async (fields) => {
  writeScenario(fields);
  const lines = [
    'sweep own.ts --count 2 --jobs 1',
    'run own.ts',
    'replay',
    'shrink --save',
    'run regressions',
  ];
  for (const line of lines) expect([line, await codeOf(line)]).toEqual([line, 1]);
});

/** A counter in a closure, which unlike a variable of the module survives a run. */
const COUNT_RUN = 'const countRun = ((runs) => () => ++runs)(0);';

describe('a failure is not lost when its run is repeated or skipped', () => {
  const CHANGE = 'Math.cbrt = () => 1';
  const failOnce = (nth: number, statement: string): void =>
    writeScenario(`setup(t) { if (countRun() === ${nth}) ${statement}; }`, COUNT_RUN);

  test.each([
    ['Function("return process")().reallyExit(0)', 1],
    [CHANGE, 64],
  ])('in a chunk of seeds: %s', async (statement, code) => {
    failOnce(30, statement);
    expect(await codeOf('sweep own.ts --count 40 --jobs 1 --json')).toBe(code);
  });

  test('near a regression', async () => {
    writeScenario("run: async (t) => t.expect('holds', false)");
    await codeOf('shrink own.ts --save --json');
    failOnce(3, "throw new Error('once')");
    expect(await codeOf('run regressions --json')).toBe(1);
    failOnce(3, CHANGE);
    expect(await codeOf('run regressions --json')).toBe(64);
  });

  test('in an experiment', async () => {
    write(
      'once.ts',
      `import * as kv from 'faultlab/kvsrv';
      export function makeKvServer(...args) {
        if (Math.hasFailed) return kv.makeKvServer(...args);
        Math.hasFailed = true;
        throw new Error('once');
      }`,
    );
    expect(await codeOf('run kv/chaos --impl once.ts --time 200ms --json')).toBe(1);
  });

  test("in one of a lab's other tests", async () => {
    const lock = BAD_LOCK.replace('{}', `{ ${CHANGE}; }`);
    write('bad.ts', `export { makeKvServer, makeKvClerk } from 'faultlab/kvsrv';${lock}`);
    expect(await codeOf('sweep kv --impl bad.ts --count 12 --jobs 1 --json')).toBe(64);
  });
});

describe('the exit code and the report files agree with the verdict', () => {
  const FILES = '--reporter junit=r.xml --reporter html=r.html';
  const SWEEP = 'sweep kv/chaos --jobs 1';
  const COMPARE = 'sweep kv --time 200ms --count 1 --jobs 1 --vary loss=0,1%';
  beforeEach(() => ['r.xml', 'r.html'].forEach((file) => write(file, 'earlier')));

  /** Returns true if the files are new, and report a failure. */
  function filesFail(): boolean {
    expect([read('r.xml'), read('r.html')]).not.toContain('earlier');
    return /<(failure|error)/.test(read('r.xml'));
  }

  test.each([
    [`${SWEEP} --count 1`, 'pass', 0],
    ['sweep lock/chaos --impl bad.ts --count 2 --jobs 1', 'violation', 1],
    [`${SWEEP} --duration 0.001ms`, 'vacuous', 2],
  ])('%s, and its saved report', async (sweep, verdict, exitCode) => {
    write('bad.ts', BAD_LOCK);
    for (const line of [sweep, 'report show .faultlab']) {
      const { code, out } = await run(`${line} --json ${FILES}`, { cwd });
      expect(JSON.parse(out.trim().split('\n').at(-1)!)).toMatchObject({
        summary: { verdict, exitCode },
      });
      expect([code, filesFail()]).toEqual([exitCode, exitCode !== 0]);
    }
  });

  test('a comparison that fails late, or lacks a row', async () => {
    expect([await codeOf(`${COMPARE} --measure nothing ${FILES}`), filesFail()]).toEqual([
      64,
      true,
    ]);
    const [comparison] = readdirSync(join(cwd, '.faultlab/kv/chaos'));
    const row = `.faultlab/kv/chaos/${comparison}/1`;
    for (const line of [`report show ${row}`, `report merge ${row} --out merged`])
      expect([await codeOf(`${line} ${FILES}`), filesFail()]).toEqual([2, true]);
  });

  test.each([
    `${SWEEP} --count 9999 --json`,
    'suite --lab 2 --jobs 1 --reporter dot',
    'grade bad.ts --jobs 1',
  ])('%s into a closed pipe', async (line) => {
    write('bad.ts', BAD_LOCK);
    const { child, done } = start(`${line} ${FILES}`, { cwd });
    child.stdout!.destroy();
    expect([(await done).code, filesFail()]).toEqual([130, true]);
  });

  test('verify, if the first difference is a fault', async () => {
    writeScenario(
      "run(t) { const n = countRun(); t.partition([n % 2 ? 'b' : 'a']); return t.sleep(n); }",
      COUNT_RUN,
    );
    expect(await codeOf('verify own.ts')).toBe(3);
  });
});
