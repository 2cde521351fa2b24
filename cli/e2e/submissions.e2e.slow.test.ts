/** Tests submissions that arrive wrapped or that crash, and the results for Gradescope. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { sum } from '../../framework/common/sum.ts';
import { zipOf } from '../testing/archives.ts';
import { EXAMPLES, run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-submissions-');

const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
const OPTIONS = '--lab 2 --count 1 --jobs 1';

const stub = (statement: string): string => `const stop = () => { ${statement} };
export const makeKvServer = stop;
export const makeKvClerk = stop;
export const makeLock = stop;`;

test('a submission that aborts V8 gets a row, and the class is finished', async () => {
  mkdirSync(join(cwd, 'class'));
  writeFileSync(join(cwd, 'class/anna.ts'), stub("'a'.repeat(2 ** 28).split('');"));
  const project = zipOf([{ name: 'my labs/kv.ts', text: stub("throw Error('x'.repeat(1e5));") }]);
  writeFileSync(join(cwd, 'class/ben'), zipOf([{ name: 'upload/labs.zip', text: project }]));
  await run(`grade class/* ${OPTIONS} --csv grades.csv --reporter junit=junit.xml`, { cwd });

  expect(read('grades.csv')).toMatch(/^class\/anna\.ts,.*the code ran out of memory/m);
  expect(read('grades.csv')).toMatch(/^class\/ben,.*x \[\d+ characters omitted\] x/m);
  const report = read('.faultlab/grade/class/ben/report.txt');
  expect(report).toContain('--impl kv.ts');
  expect(report.length).toBeLessThan(30_000);
  expect(read('junit.xml')).toMatch(/name="TestReliablePut" time="(?!0\.000)/);
});

interface Results {
  readonly score?: number;
  readonly output: string;
  readonly tests: readonly { score: number; max_score: number; output: string }[];
}

async function resultsOf(source: string): Promise<Results> {
  mkdirSync(join(cwd, 'submission'), { recursive: true });
  writeFileSync(join(cwd, 'submission/kv.ts'), source);
  // The timeout ends the long tests of memory use, whose results do not matter here.
  await run(`grade submission ${OPTIONS} --timeout 200ms --reporter gradescope=results.json`, {
    cwd,
  });
  return JSON.parse(read('results.json')) as Results;
}

test("Gradescope's tests share 100 points, and explain their failures", async () => {
  const solution = readFileSync(join(EXAMPLES, 'kv-async.ts'), 'utf8');
  const { score, tests } = await resultsOf(
    `${solution.replace(/export (?=\w+ makeLock)/, '').replace('makeLock', 'unused')}
export const makeLock = () => { throw Error('unfinished'); };`,
  );

  expect(score).toBeGreaterThan(0);
  expect(Math.floor(sum(tests, (one) => one.score))).toBe(score);
  expect(sum(tests, (one) => one.max_score)).toBeCloseTo(100);
  expect(tests.filter((one) => one.score === 0).map((one) => one.output)).toContainEqual(
    expect.stringMatching(/unfinished[^]*--impl kv\.ts/),
  );
});

test.each([
  ['--lab 12', '12'],
  ['--no-such-option', '--no-such-option'],
  ['--pack nowhere.ts', 'nowhere.ts'],
])('Gradescope gets valid results that name the error of %s', async (option, cause) => {
  await run(`grade . ${option} --reporter gradescope=error.json`, { cwd });

  expect(JSON.parse(read('error.json'))).toMatchObject({
    output: expect.stringContaining(cause),
    tests: [],
  });
});

test('code that does not compile scores 0 on Gradescope, with the error', async () => {
  expect(await resultsOf(`${stub('')} )`)).toMatchObject({
    score: 0,
    output: expect.stringContaining('kv.ts:4'),
  });
});
