/** Tests that a command with default settings passes only what it has tested. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { EXAMPLES, run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const example = (name: string): string => readFileSync(join(EXAMPLES, name), 'utf8');
const bank = example('deposits.scenario.ts').replace(/ {2}autoFaults.*\n/, '');
const wrongBank = bank.replace('./deposits.ts', './twice.ts');
const NAP = "world: { faults: [{ id: 'nap', kind: 'delay', extraMs: [1, 1], atMs: 0 }] },";

const FILES = {
  'deposits.ts': example('deposits.ts'),
  'twice.ts': example('deposits.ts').replace(/if \(number > .*\) \{/, 'if (true) {'),
  'correct.ts': bank,
  'wrong.ts': wrongBank,
  'own-faults.ts': wrongBank.replace('setup(t)', `autoFaults: false, ${NAP} $&`),
  'healed.ts': bank.replace('await t.clientsDone();', 't.heal(); $&'),
  'kv.ts': example('kv-async.ts'),
};

const cwd = scratchFolder('faultlab-earned-');
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);

/** Returns a command's exit code, and its output on one line. */
async function outcomeOf(line: string): Promise<[number | null, string]> {
  const { code, out, err } = await run(line, { cwd });
  return [code, (out + err).replaceAll(/\s+/g, ' ')];
}

const showing = (text: string): unknown => expect.stringContaining(text);

describe("a sweep of a user's scenario", () => {
  const sweep = (line: string): ReturnType<typeof outcomeOf> => outcomeOf(`sweep ${line} --jobs 1`);

  test('searches for faults, with 10 seeds', async () => {
    expect(await sweep('wrong.ts --bail')).toEqual([
      1,
      expect.stringMatching(/--seed 1\+\d+ --faults auto/),
    ]);
    expect(await sweep('correct.ts')).toEqual([
      0,
      expect.stringMatching(/10 seeds.* single faults/),
    ]);
  });

  test('skips the other scenarios with --bail', async () => {
    expect(await sweep('wrong.ts correct.ts --bail')).toEqual([
      1,
      expect.not.stringContaining(' 0 seeds'),
    ]);
  });

  test('does not search with --only-failed if the last sweep did not', async () => {
    const failing = FILES['own-faults.ts'].replace(
      'await t.clientsDone();',
      "t.expect('x', false);",
    );
    writeFileSync(join(cwd, 'edited.ts'), failing);
    await sweep('edited.ts --count 2');
    // A refused sweep leaves the saved one as it is.
    writeFileSync(join(cwd, 'edited.ts'), failing.replace('autoFaults: false,', ''));
    expect(await sweep('edited.ts')).toEqual([64, showing('has faults of its own')]);
    writeFileSync(join(cwd, 'edited.ts'), bank);

    expect(await sweep('edited.ts --only-failed')).toEqual([0, showing('ran 2 runs')]);
  });

  test.each(['wrong.ts --faults none', 'wrong.ts --latency 1ms --faults none', 'own-faults.ts'])(
    'does not search with %s',
    async (line) => {
      expect(await sweep(`${line} --count 3`)).toEqual([0, showing('ran 3 runs')]);
    },
  );

  test('is vacuous if the scenario ends the faults at once', async () => {
    expect(await sweep('healed.ts --count 1')).toEqual([2, showing('at 0 ms; call it later')]);
    expect(await sweep('healed.ts --count 1 --faults none')).toEqual([0, showing('pass')]);
  });
});

test.each([
  ['--seeds 3', ['1', '2', '3']],
  ['--seeds 3..3', ['3']],
  ['--seed 3', ['3']],
])('sweep %s runs the seeds %j', async (option, seeds) => {
  const [, text] = await outcomeOf(`sweep kv/reliable-put ${option} --jobs 1 --json`);
  expect(text.match(/(?<="seed":")\d+/g)).toEqual(seeds);
});

test.each([
  ['raft --time 2s --rate 5 --crash leader@0s', 'raft --time 2s --rate 5 --crash leader@1.5s'],
  ['mapreduce --set files=3 --crash w0@5s', 'mapreduce --set files=3 --crash w0'],
])('run %s is vacuous, because its fault meets nothing', async (idle, effective) => {
  expect(await outcomeOf(`run ${idle}`)).toEqual([2, showing('had no effect; change its time')]);
  expect(await outcomeOf(`run ${effective}`)).toEqual([0, showing('faults crash')]);
});

test('a loss that spares all messages makes only a sweep vacuous', async () => {
  const settings = 'kv --time 1s --rate 2 --loss 0.01%';

  expect(await outcomeOf(`run ${settings}`)).toEqual([0, showing('had no effect')]);
  expect(await outcomeOf(`sweep ${settings} --count 2 --jobs 1`)).toEqual([
    2,
    showing('no effect'),
  ]);
});

test('a crash without a time comes after the first writes', async () => {
  const line = 'run raft --servers 3 --time 4s --rate 10 --crash all';

  expect(await outcomeOf(`${line} --bug R4`)).toEqual([1, showing('VIOLATION')]);
  expect(await outcomeOf(line)).toEqual([0, showing('from 1 s')]);
});

test('the code under test must run, except in one of several scenarios', async () => {
  const [own, other] = ['kv/reliable-put', 'kvraft/chaos-3'];
  const options = '--impl kv.ts --count 1 --jobs 1';
  const vacuous = [2, showing('the code under test did not run')];

  expect(await outcomeOf(`run ${other} --impl kv.ts`)).toEqual(vacuous);
  expect(await outcomeOf(`sweep ${other} ${options}`)).toEqual(vacuous);
  expect(await outcomeOf(`sweep ${own} ${other} ${options}`)).toEqual([0, showing('pass')]);
});

test('a grade is vacuous if a lab that it was asked for is missing', async () => {
  const grade = 'grade examples/raft-async.ts --lab 3A --count 1 --jobs 1 --json';

  expect(await outcomeOf(`${grade} --lab 1`)).toEqual([2, showing('"verdict":"vacuous"')]);
  expect(await outcomeOf(grade)).toEqual([0, showing('"verdict":"pass"')]);
});
