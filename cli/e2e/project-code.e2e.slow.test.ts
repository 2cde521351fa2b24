/** Tests whose code the commands run in a project from `init`. */
import { beforeAll, expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab project-');
beforeAll(async () => {
  await run('init raft .', { cwd });
});

const TEST = 'TestInitialElection3A';

/** The project's Raft is an unwritten skeleton, so only the reference passes. */
async function passes(args: string): Promise<boolean> {
  const { code, err } = await run(args, { cwd });
  if (code === 64) throw new Error(err);
  return code === 0;
}

test.each([
  `run ${TEST} --no-shrink`,
  `sweep ${TEST} --count 1 --jobs 1 --no-shrink`,
  `sweep raft/initial* --count 1 --jobs 1 --no-shrink`,
  'explore raft --time 1s --loss 0 --messages 1 --jobs 1',
  'suite --lab 3A --jobs 1',
])("%s tests the project's code, unless it asks for the reference", async (args) => {
  expect(await passes(args)).toBe(false);
  expect(await passes(`${args} --impl reference`)).toBe(true);
});

test("verify runs the project's code in each of its ways", async () => {
  const { code, out } = await run(`verify ${TEST}`, { cwd });

  expect([code, out]).toEqual([0, expect.stringContaining('crash  in a main thread')]);
});

test('a suite without --lab has only the labs of the project', async () => {
  expect((await run('suite --jobs 1 --bail --json', { cwd })).out).toMatch(
    /^.*TestInitialElection3A/,
  );
});

test('the reference runs in a lab that the project lacks, even on top of Raft', async () => {
  expect(await passes('run kvraft --time 1s')).toBe(true);
});

test('a stored plan and a known bug keep their code', async () => {
  expect(await passes(`run ${TEST} --bug R13`)).toBe(true);
  const { out } = await run(`run ${TEST} --impl reference --json`, { cwd });
  const { folder, repro } = JSON.parse(out) as { folder: string; repro: string };

  expect(repro).toContain('--impl reference');
  expect(await passes(`run ${folder}`)).toBe(true);
});

test('--impl reference replaces the code of a stored plan', async () => {
  const { out } = await run(`run ${TEST} --seed 2 --json`, { cwd });
  const { folder, repro } = JSON.parse(out) as { folder: string; repro: string };

  expect(repro).toContain('--impl .');
  expect(await passes(`run ${folder} --impl reference`)).toBe(true);
});

test('a comparison of bugs or implementations has a row of the reference', async () => {
  const sweep = `sweep ${TEST} --count 1 --jobs 1 --no-shrink`;

  expect(await passes(`${sweep} --vary bug=none,R13`)).toBe(true);
  expect(await passes(`${sweep} --vary impl=reference`)).toBe(true);
  expect(await passes(`${sweep} --vary disk=perfect`)).toBe(false);
});
