/** Tests that every numbered rule of the handouts is checked by a test of its own part. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../harness/define/plan.ts';
import { Registry } from '../harness/define/registry.ts';
import { packageFile } from '../harness/files/node-package-file.ts';
import { gradedTests } from '../grade/grading.ts';
import { runScenario } from '../testing/run-scenario.ts';
import { packs } from './catalogue.ts';
import { courseLayers } from './lab-components.ts';
import { lab1Rules } from './lab1-mapreduce/rules.ts';
import { lab2Rules } from './lab2-kv/rules.ts';
import { lab3Rules } from './lab3-raft/rules.ts';
import { lab4Rules } from './lab4-kvraft/rules.ts';
import { lab5Rules } from './lab5-shardkv/rules.ts';
import { observers } from './stricter.ts';
import { loadChanged } from './testing/node-changed-example.ts';
import { brokenRules as edits } from './testing/broken-rules/broken-rules.ts';

const registry = new Registry(packs);
const lists = [lab1Rules, lab2Rules, lab3Rules, lab4Rules, lab5Rules].flat();
const rules = lists.flatMap(({ name, part, rules: numbered }) =>
  Object.keys(numbered).map((number) => ({ title: `rule ${number} of ${name}`, part })),
);

/** Returns the numbered lists of a handout, except for its suggested orders of work. */
function listsIn(file: string): { anchors: string[]; numbers: string[] }[] {
  const found: ReturnType<typeof listsIn> = [];
  let anchors: string[] = [];
  for (const line of readFileSync(packageFile(`docs/${file}`), 'utf8').split('\n')) {
    const heading = /^#+ (.*)/.exec(line)?.[1];
    if (heading !== undefined)
      anchors.push(
        heading
          .toLowerCase()
          .replaceAll(/[^\w ]/g, '')
          .replaceAll(' ', '-'),
      );
    const number = /^(\d+)\. /.exec(line)?.[1];
    if (number === '1') {
      found.push({ anchors, numbers: [] });
      anchors = [];
    }
    if (number !== undefined) found.at(-1)!.numbers.push(number);
  }
  return found.filter((list) => list.anchors.at(-1) !== 'suggested-order');
}

describe('the tables of rules', () => {
  const files = [...new Set(lists.map(({ handout }) => handout.split('#')[0]!))];

  test.each(files)('have exactly the numbered rules of %s', (file) => {
    const own = lists.filter(({ handout }) => handout.startsWith(`${file}#`));

    expect(listsIn(file)).toEqual(
      own.map(({ handout, rules: numbered }) => ({
        anchors: expect.arrayContaining([handout.split('#')[1]]),
        numbers: Object.keys(numbered),
      })),
    );
  });

  test('name only checks that exist', () => {
    // Another test makes sure that the hints name only existing checks, and all of them.
    const hinted = new Set(
      packs.flatMap(({ hints = [] }) => hints.flatMap(({ checks }) => checks)),
    );
    const named = lists.flatMap(({ rules: numbered, limits = [] }) => [
      ...Object.values(numbered).flatMap((checks) => checks.map((check) => [check].flat()[0]!)),
      ...limits,
    ]);

    expect([...named, ...observers].filter((check) => !hinted.has(check))).toEqual([]);
  });

  test('have an edit that breaks each rule', () => {
    expect(edits.map(({ rule }) => rule)).toEqual(rules.map(({ title }) => title));
  });
});

test.each(edits)(
  '$rule: $bug',
  async ({ rule, file, changes, shows: [name, seed], cites = rule, isAdvice }) => {
    const { part } = rules.find(({ title }) => title === rule)!;
    const graded = gradedTests(packs, [part], courseLayers).find((one) => one.name === name)!;
    const params: JsonObject = Object.fromEntries([
      ...graded.set
        .map((setting) => setting.split('='))
        .map(([key, value]) => [key, Number(value)]),
      // An official test costs a point only if it fails by the course's own rules.
      ...(graded.isOfficial ? [['rules', 'course']] : []),
    ]);
    const implementation = await loadChanged(file, changes);
    const scenario = registry.scenario(graded.scenario);
    const { result } = await runScenario(scenario, seed, { implementation, params });

    expect(seed).toBeLessThanOrEqual(Math.ceil(10 * graded.weight));
    const [ignored] = result.advice ?? [];
    const broken =
      isAdvice === true ? scenario.ruleOf!(ignored!.check, ignored!.subject) : result.rule;
    expect([result.verdict, broken?.title ?? null]).toEqual([
      isAdvice === true ? 'pass' : 'violation',
      cites,
    ]);
  },
);
