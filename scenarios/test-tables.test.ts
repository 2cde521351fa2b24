import { expect, test } from 'vitest';
import { runnableScenarios } from '../framework/pack/registry.ts';
import { rowName } from '../framework/pack/test-table.ts';
import { packs } from './catalogue.ts';

const labs = packs.filter(({ lab }) => lab !== undefined);

test('the tables name only scenarios of their own packs', () => {
  const unknown = packs.flatMap((pack) => {
    const known = new Set(runnableScenarios(pack).map(({ name }) => name));
    const graded = (pack.gradedTests ?? []).flatMap(([name, , , , options]) => [
      name,
      ...(options?.goScenarios ?? []),
    ]);
    return [...graded, ...Object.keys(pack.ungradedTests ?? {})].filter((one) => !known.has(one));
  });

  expect(unknown).toEqual([]);
});

test.each(labs)("the table of $name starts with all of the course's tests", (pack) => {
  const official = pack.scenarios.filter((one) => one.test !== undefined).map(({ name }) => name);

  expect(pack.gradedTests!.slice(0, official.length).map(rowName)).toEqual(official);
});

test.each(labs)('the table of $name has each test once, and covers exactly its parts', (pack) => {
  const rows = pack.gradedTests!;

  expect(new Set(rows.map(rowName)).size).toBe(rows.length);
  expect(new Set(rows.map(([, part]) => part))).toEqual(
    new Set(pack.labParts!.map(({ name }) => name)),
  );
});
