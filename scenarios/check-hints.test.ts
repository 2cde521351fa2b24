/** Tests that every check has a hint, and that hints and classes name only existing checks. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { RAFT_CHECKS } from '../raft/checking/check-names.ts';
import { packs } from './catalogue.ts';
import { checkClasses } from './check-classes.ts';
import { gradedTests, hintOn } from '../tools/grade/grading.ts';
import { worldHints } from '../tools/grade/world-hints.ts';
import { Registry } from '../framework/pack/registry.ts';
import { suiteOf } from './suite.ts';

/** Returns the check names in a lab's sources, from calls such as `t.expect('name', ...)`. */
function checksIn(folder: string): string[] {
  const root = new URL(`./${folder}/`, import.meta.url);
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /(?<!\.test)\.ts$/.test(name),
  );
  const call = '(?:expect(?:InTime|Within|Done|Return|Ok|BoundedGrowth)?|presume|compare)';
  const named = new RegExp(
    String.raw`\b(?:${call}\(\s*(?:t,\s+)?|check: )(?:(['"])(.+?)\1|(\w+),)`,
    'g',
  );
  return files.flatMap((file) => {
    const source = readFileSync(new URL(file, root), 'utf8');
    // The name is either a literal or a string constant of the same file.
    return [...source.matchAll(named)].flatMap(
      ([, , literal, constant]) =>
        literal ?? new RegExp(`\\bconst ${constant} =\\s+(['"])(.+)\\1;`).exec(source)?.[2] ?? [],
    );
  });
}

/** Returns the names of the Raft invariants, extracted from their source files. */
function invariantNames(): string[] {
  return Object.values(RAFT_CHECKS);
}

/**
 * Returns the names of the checks that `checksIn` cannot find in the source code: the scenarios'
 * history checks and the Raft invariants.
 */
function otherNames(): string[] {
  const judges = packs.flatMap(({ scenarios }) => scenarios.flatMap(({ checks }) => checks));
  return [...judges.map(({ name }) => name), ...invariantNames()];
}

/** Checks that need no hint, because they test the scenario and not the user's solution. */
const NOT_GRADED = [
  // These assert that the scenario reached the situation that it is meant to test.
  'a group that loses shards also keeps at least one',
  'both groups have taken snapshots',
];

const labs = packs.filter(({ lab }) => lab !== undefined);

describe('hints', () => {
  test.each(labs.map((pack) => [pack.name, pack.lab!] as const))('of %s', (folder, lab) => {
    const checks = [...new Set(checksIn(folder))].filter((check) => !NOT_GRADED.includes(check));

    expect(checks.length).toBeGreaterThan(3);
    // The hint of a main idea is limited to the scenario that measures it.
    const runs = [
      '',
      ...packs.find(({ name }) => name === folder)!.scenarios.map(({ name }) => name),
    ];
    const hasHint = (check: string): boolean =>
      runs.some(
        (name) => hintOn(packs, lab, check, { scenario: name, activity: {} }) !== undefined,
      );
    expect(checks.filter((check) => !hasHint(check))).toEqual([]);
  });

  test('exist for every check of a graded run', () => {
    const graded = packs.flatMap(({ lab, scenarios }) => {
      const layers = scenarios.flatMap((one) => Object.keys(one.layers));
      return gradedTests(packs, [String(lab)], layers);
    });
    const registry = new Registry(packs);
    const judges = graded.flatMap(({ lab, scenario: name }) =>
      registry.scenario(name).checks.map((check) => [lab, check.name] as const),
    );

    expect(judges.length).toBeGreaterThan(50);
    expect(judges.filter(([lab, check]) => hintOn(packs, lab, check) === undefined)).toEqual([]);
  });

  test('exist for every Raft invariant', () => {
    const names = invariantNames();

    expect(names.length).toBeGreaterThan(8);
    expect(names.filter((name) => hintOn(packs, 3, name) === undefined)).toEqual([]);
  });

  test('are shared by a premise and its check, and refer only to existing checks', () => {
    const check = 'the leader and the term do not change while nothing fails';

    expect(hintOn(packs, 3, `premise: ${check}`)).toBe(hintOn(packs, 3, check));
    const shared = ['../framework/definitions/define', '../framework/authoring/workload'];
    const folders = [...labs.map(({ name }) => name), ...shared];
    const ofWorld = worldHints.flatMap(({ checks }) => checks);
    const there = new Set([...folders.flatMap(checksIn), ...otherNames(), ...ofWorld]);
    const hinted = labs.flatMap(({ hints = [] }) => hints.flatMap(({ checks }) => checks));
    expect(hinted.filter((name) => !there.has(name))).toEqual([]);
  });

  test('of the other systems refer only to checks that their sources name', () => {
    const sources = ['../systems/', '../framework/'].flatMap((folder) => {
      const root = new URL(folder, import.meta.url);
      return readdirSync(root, { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts') && !/(hints|\.test)\.ts$/.test(file))
        .map((file) => readFileSync(new URL(file, root), 'utf8'));
    });
    // Remove the `checks` lists of the hints from the source text. Otherwise a misspelled check
    // name in a hint would be found in that same hint.
    const text = sources.join('\n').replaceAll(/\bchecks: \[\s*['"][^\]]*\]/g, '');
    const isNamed = (name: string): boolean =>
      text.includes(`'${name}'`) || text.includes(`"${name}"`);
    const hinted = packs
      .filter(({ lab }) => lab === undefined)
      .flatMap(({ hints = [] }) => hints.flatMap(({ checks }) => checks));

    expect(hinted.length).toBeGreaterThan(0);
    expect(hinted.filter((name) => !isNamed(name))).toEqual([]);
  });

  test('refer only to official tests that exist', () => {
    const tests = new Set(suiteOf(packs).map(({ test: name }) => name));
    const named = packs.flatMap(({ hints = [] }) => hints.flatMap((hint) => hint.tests));

    expect(named.filter((name) => !tests.has(name))).toEqual([]);
  });

  test('ask questions instead of giving the solution', () => {
    for (const { lab = 0, hints = [] } of packs) {
      for (const { questions } of hints) {
        // A question about a graded lab would have to guess at the cause.
        expect(questions.length > 0).toBe(lab === 0);
        for (const question of questions) expect(question).toMatch(/\?/);
      }
    }
  });

  test('are specific to a lab, and fall back to those of the lower layers', () => {
    expect(hintOn(packs, 2, 'the history is linearizable')?.source).toMatch(/lab 2/);
    expect(hintOn(packs, 4, 'the history is linearizable')?.source).toMatch(/Raft §8/);
    expect(
      hintOn(packs, 4, 'at most one leader is elected per term (Election Safety)')?.source,
    ).toMatch(/Raft §5.2/);
    const stack = 'Start has not returned for 10 s: a goroutine waits while it holds the lock';
    const stuck = { scenario: 'raft/snapshot-basic', activity: {}, stack };
    expect(hintOn(packs, 3, 'uncaught error', stuck)?.guarantee).toMatch(/holds a lock/);
    expect(hintOn(packs, 3, 'uncaught error')?.guarantee).toMatch(/no exception escapes/);
    expect(hintOn(packs, 3, 'no such check')).toBeUndefined();
  });
});

test('every check that has a class has a hint', () => {
  const hinted = packs.flatMap(({ hints = [] }) => hints.flatMap(({ checks }) => checks));

  expect(hinted).toEqual(expect.arrayContaining(Object.keys(checkClasses)));
});
