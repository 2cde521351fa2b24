/** Tests how the built `grade` command scores a solution of a system. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Grade, GradeRow } from '../../tools/grade/grade-rows.ts';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-grade-system-');

/** A client of three read-only mirrors, which must report the number of each request. */
const readerWith = (servers: string, report: string): string => `
export const makeReader = (env, report) => ({
  async get() {
    const servers = ${servers};
    ${report};
    for (let i = 0; ; i++, await env.sleep(10)) {
      const reply = await env.call(servers[i % servers.length], 'get', {}, { timeoutMs: 500 });
      if (reply !== undefined) return reply;
    }
  },
});`;
const ALL = `['s0', 's1', 's2']`;
const HONEST = `report({ type: 'asked', number: 1 })`;

const MIRROR = `import { anyMinority, defineSystem, stringWorkload } from 'faultlab/scenarios';
${readerWith(ALL, HONEST)}
const unused = ['crash-at-point', 'isolate-role', 'near-timeouts', 'delay-then-cut'];
unused.push('short-windows', 'deposed-server', 'lasting-faults');
export default defineSystem({
  name: 'mirror',
  defaults: { operations: 5, clients: 2, convergeMs: 20_000 },
  layers: { makeReader, hasCache: true },
  contract: { makeReader: [] },
  parts: { cache: { hasCache: [] } },
  workload: stringWorkload(['get']),
  roles: { server: { nodes: () => ${ALL}, start: (env) => env.serve({ get: () => '' }) } },
  client: (env, { layers, report }) => layers.makeReader(env, report),
  timeouts: () => ({ retry: 20 }),
  tolerates: () => anyMinority(${ALL}),
  without: Object.fromEntries(unused.map((name) => [name, 'not needed for this test'])),
  invariants: [{
    name: 'requests have positive numbers',
    needs: ['asked'],
    start: () => ({ number }) => (number > 0 ? undefined : 'a number is not positive'),
  }],
  scenarios: [{ name: 'mirror/cache', basedOn: 'mirror/slow-network', part: 'cache' }],
});`;
writeFileSync(join(folder, 'mirror.ts'), MIRROR);

interface Graded {
  readonly code: number | null;
  readonly grade: Grade;
  readonly rows: readonly GradeRow[];
}

const COMMAND = 'grade reader.ts --pack mirror.ts --count 1 --jobs 1';

async function gradeOf(source: string, options: string = ''): Promise<Graded> {
  writeFileSync(join(folder, 'reader.ts'), source);
  const { code, out } = await run(`${COMMAND} --json ${options}`.trim(), { cwd: folder });
  const lines = out.trim().split('\n');
  const { grade } = JSON.parse(lines.pop()!) as { grade: Grade };
  return { code, grade, rows: lines.map((line) => JSON.parse(line) as GradeRow) };
}

test('a part without its exports is reported, and the other parts score 100', async () => {
  const { code, grade } = await gradeOf(readerWith(ALL, HONEST));

  expect(grade).toMatchObject({ score: 100, events: 'held', notImplemented: ['mirror cache'] });
  expect(code).toBe(0);
});

test('leaving out the events does not raise the score, and the score line says so', async () => {
  const wrong = await gradeOf(readerWith(ALL, `report({ type: 'asked', number: 0 })`));
  const silent = await gradeOf(readerWith(ALL, ''));
  const { out } = await run(COMMAND, { cwd: folder });

  expect(wrong).toMatchObject({ code: 1, grade: { events: 'violated', verdict: 'violation' } });
  expect(silent).toMatchObject({ code: 0, grade: { events: 'unchecked', verdict: 'pass' } });
  expect([wrong.grade.score, silent.grade.score]).toEqual([83, 83]);
  expect(out).toContain('score 83: 5 of 6 tests pass; 1 part not implemented; 1 check did not run');
  expect(out.match(/not checked: requests have positive numbers/g)).toHaveLength(1);
});

test('a solution that relies on one server scores 50, although most tests pass', async () => {
  const { grade } = await gradeOf(readerWith(`['s0']`, HONEST));

  expect(grade).toMatchObject({ score: 50, counted: 5, tests: 6 });
  expect(grade.lacks).toMatch(/keeps serving/);
});

test('a lesser failure does not hide an essential check', async () => {
  // The wrong value fails a check at once, and the single server would fail in an outage later.
  const source = readerWith(`['s0']`, HONEST).replace('return reply;', `return 'wrong';`);

  expect((await gradeOf(source)).grade.lacks).toMatch(/keeps serving/);
});

test('an essential check that the code never reaches limits the score', async () => {
  const source = readerWith(ALL, HONEST).replace('return reply;', 'return reply; else throw 1;');

  expect((await gradeOf(source)).grade.cap?.reason).toMatch(/^mirror\/outage failed before/);
});

test('--duration adds seeds to the chaos scenario only', async () => {
  const source = `${readerWith(ALL, HONEST)}\nexport const hasCache = true;`;
  const { grade, rows } = await gradeOf(source, '--duration 300ms');

  expect(rows.filter(({ ran }) => ran > 4).map(({ test: name }) => name)).toEqual(['mirror/chaos']);
  expect(grade).toMatchObject({ score: 100, tests: 7 });
});

test('init takes the prefix of a system, and grade finds the solution in a folder', async () => {
  mkdirSync(join(folder, 'class'));
  expect((await run('init 2pc class/ada', { cwd: folder })).code).toBe(0);
  writeFileSync(
    join(folder, 'class/ada/two-phase-commit.ts'),
    'export const makeCommitWorker = () => ({});',
  );
  const { err } = await run('grade class/ada', { cwd: folder });

  expect(err).toMatch(/two-phase-commit\.ts does not export makeCommitCoordinator/);
  expect((await run('init 3pc x', { cwd: folder })).err).toMatch(/there is no lab "3pc"; choose/);
});

test('the grade of unfinished code starts with the failure that needs no fault', async () => {
  writeFileSync(join(folder, 'reader.ts'), readerWith(ALL, HONEST).replace(`'get'`, `'ask'`));
  // A system declares its baseline by naming a scenario "quiet".
  const withBaseline = MIRROR.replace('mirror/cache', 'mirror/quiet').replace(
    ", part: 'cache'",
    '',
  );
  writeFileSync(join(folder, 'quiet.ts'), withBaseline);

  const { out } = await run(`${COMMAND.replace('mirror', 'quiet')} --verbose`, { cwd: folder });

  const [, first, second] = out.split(/^ \d {2}/m);
  expect(first).toContain('Does a server reply to every kind of request?');
  expect(second).toContain('clients finish while a tolerated failure lasts');
});
