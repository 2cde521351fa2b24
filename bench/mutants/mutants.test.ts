import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import type { RunResult } from '../../harness/judge/result.ts';
import { packageFile } from '../../harness/user-code/node-user-code.ts';
import { Hunt } from './hunt.ts';
import { instrument, type Mutant } from './instrument.ts';
import { rules } from './subjects.ts';
import { survivors } from './survivors.ts';

/** Returns the outcome of each mutant of a script that must return `expected`. */
async function fatesOf(source: string, expected: unknown): Promise<Record<string, string>> {
  const mutants: Mutant[] = [];
  const hunt = new Hunt();
  const work = runInNewContext(`(${instrument('a.js', source, mutants)})`, {
    ...hunt.hooks,
  }) as () => unknown;
  const run = async (): Promise<RunResult> => {
    const value = await Promise.resolve().then(work).catch(String);
    return { verdict: value === expected ? 'pass' : 'violation', events: 1 } as RunResult;
  };
  await hunt.learn({ test: 'it', seed: 1, run });
  const fates: Record<string, string> = {};
  for (const [id, { name }] of mutants.entries()) fates[name] = (await hunt.fateOf(id)).is;
  return fates;
}

test('a mutant is caught, never ends, makes no difference, or none that is noticed', async () => {
  const source = 'function f() { let n = 0; while (n < 3) n++; return Math.min(n, 3); }';

  expect(await fatesOf(source, 3)).toEqual({
    'f: n < 3 -> <=': 'unnoticed',
    'f: n < 3 -> true': 'endless',
    'f: n < 3 -> false': 'caught',
    'f: n++; -> left out': 'endless',
    'f: Math.min(n, 3) -> the first': 'idle',
    'f: Math.min(n, 3) -> the second': 'idle',
  });
});

test('no mutant is tried if the right code fails', async () => {
  await expect(fatesOf('function f() { return 1 + 1; }', 3)).rejects.toThrow('right code fails');
});

test('each reason is given for exactly one mutant of the rules as they are', () => {
  const mutants: Mutant[] = [];
  for (const file of Object.values(rules).flatMap(({ files }) => files)) {
    instrument(file, readFileSync(packageFile(file), 'utf8'), mutants);
  }
  const explained = mutants.map(({ name }) => name).filter((name) => survivors.has(name));

  expect(explained.toSorted()).toEqual([...survivors.keys()].toSorted());
});
