/** Tests that every numbered rule of the handouts has checks, and an edit that breaks it. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { packageFile } from '../framework/common/node-package-file.ts';
import { packs } from './catalogue.ts';
import { observers } from './stricter.ts';
import { lists, partsOfRules } from './testing/rule-lists.ts';
import { wrongEdits } from './testing/wrong-solutions/table.ts';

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
    expect(wrongEdits.flatMap(({ rule }) => rule ?? [])).toEqual([...partsOfRules.keys()]);
  });
});
