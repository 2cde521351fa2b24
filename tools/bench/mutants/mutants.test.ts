import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { MutantTester } from './mutant-tester.ts';
import { instrument, mutatedSource, type Mutant } from './instrument.ts';
import { rules, systems } from './subjects.ts';
import { survivors } from './survivors.ts';

/** Returns the outcome of each mutant of a script that must return `expected`. */
async function testMutants(source: string, expected: unknown): Promise<Record<string, string>> {
  const mutants: Mutant[] = [];
  const tester = new MutantTester();
  const work = runInNewContext(`(${instrument('a.js', source, mutants)})`, {
    ...tester.hooks,
  }) as () => unknown;
  const run = async (): Promise<RunResult> => {
    const value = await Promise.resolve().then(work).catch(String);
    return { verdict: value === expected ? 'pass' : 'violation', events: 1 } as RunResult;
  };
  await tester.recordOriginal({ test: 'it', seed: 1, run });
  const outcomes: Record<string, string> = {};
  for (const [id, { name }] of mutants.entries())
    outcomes[name] = (await tester.testMutant(id)).kind;
  return outcomes;
}

test('classifies mutants as caught, hung, unchanged or survived', async () => {
  const source = 'function f() { let n = 0; while (n < 3) n++; return Math.min(n, 3); }';

  expect(await testMutants(source, 3)).toEqual({
    'f: n < 3 -> <=': 'survived',
    'f: n < 3 -> true': 'hung',
    'f: n < 3 -> false': 'caught',
    'f: n++; -> left out': 'hung',
    'f: Math.min(n, 3) -> the first': 'unchanged',
    'f: Math.min(n, 3) -> the second': 'unchanged',
  });
});

test('writes each mutant as a source without instrumentation', () => {
  const source = 'if (b < 3) n = Math.max(a, b);';
  const mutants: Mutant[] = [];
  instrument('a.js', source, mutants);

  expect(mutants.map((mutant) => mutatedSource(source, mutant))).toEqual([
    'if (((b) <= (3))) n = Math.max(a, b);',
    'if (true) n = Math.max(a, b);',
    'if (false) n = Math.max(a, b);',
    'if (b < 3) n = ((a));',
    'if (b < 3) n = ((b));',
    'if (b < 3) {}',
  ]);
});

test('throws if the unmutated code fails', async () => {
  await expect(testMutants('function f() { return 1 + 1; }', 3)).rejects.toThrow(
    'unmutated code fails',
  );
});

test('each entry in survivors.ts matches exactly one mutant of the current rules', () => {
  const mutants: Mutant[] = [];
  for (const file of Object.values(rules).flatMap(({ files }) => files)) {
    instrument(file, readFileSync(packageFile(file), 'utf8'), mutants);
  }
  const explained = mutants.map(({ name }) => name).filter((name) => survivors.has(name));

  expect(explained.toSorted()).toEqual([...survivors.keys()].toSorted());
});

test('no protocol file of a system imports the framework, which tests it', () => {
  const files = Object.values(systems).flatMap((system) => system.files);
  const tests = (file: string): boolean =>
    /from '[./]*framework/.test(readFileSync(packageFile(file), 'utf8'));

  expect(files).toContain('systems/chain-replication/chain.ts');
  expect(files.filter(tests)).toEqual([]);
});
