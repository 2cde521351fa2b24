import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { gradesCsv } from './grade-csv.ts';
import { gradeOf } from '../score.ts';
import { unjudged, unloadable, type Grade } from '../grade-rows.ts';
import { VERSION } from '../../../framework/common/version.ts';

/** Returns an empty grade with the given fields overridden. */
function gradeWith(parts: Partial<Grade>): Grade {
  const empty = { outcomes: [], kinds: [], remarks: [], elapsedMs: 0 };
  const flags = { isInterrupted: false, isNondeterministic: false };
  return { ...gradeOf({ file: 'a.ts', code: undefined, ...empty, ...flags }), ...parts };
}

/** Parses CSV into rows of cells according to RFC 4180. */
function parsed(csv: string): string[][] {
  const rows: string[][] = [[]];
  for (const [, quoted, plain, end] of csv.matchAll(/(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r\n)/g)) {
    rows.at(-1)!.push(quoted === undefined ? plain! : quoted.replaceAll('""', '"'));
    if (end === '\r\n') rows.push([]);
  }
  expect(rows.pop()).toEqual([]);
  return rows;
}

describe('a table of grades', () => {
  test('has one row per file, one column per part, and the errors of ungraded files', () => {
    const parts = [
      { part: '3B', counted: 1, tests: 2 },
      { part: '3A', counted: 3, tests: 3 },
    ];
    const figures = { score: 80, counted: 4, tests: 5, parts, official: { counted: 2, tests: 3 } };
    const one = gradeWith({ file: 'one.ts', code: 'c0de', about: 'Go 1.26', ...figures });
    const other = gradeWith({
      file: 'two.ts',
      parts: [{ part: '2', counted: 0, tests: 1 }],
      remarks: ['odd'],
      isInterrupted: true,
    });

    const others = [unloadable('three.ts', 'no such file'), unjudged('four.ts', 'not begun')];
    expect(gradesCsv([one, other, ...others], '1..10').split('\r\n')).toEqual([
      'file,code,score,counted,tests,2,3A,3B,failures,remarks,error,about,' +
        'authorship,official score,seeds,version',
      `one.ts,c0de,80,4,5,,3 of 3,1 of 2,,,,Go 1.26,,66,1..10,${VERSION}`,
      `two.ts,,,0,0,0 of 1,,,,odd; interrupted,,,,,1..10,${VERSION}`,
      `three.ts,,,,,,,,,,no such file,,,,1..10,${VERSION}`,
      `four.ts,,not judged,,,,,,,not begun,,,,,1..10,${VERSION}`,
      '',
    ]);
  });

  test('keeps its rows and cells intact, whatever they contain', async () => {
    const text = fc.string({
      unit: fc.constantFrom('"', ',', '\r', '\n', ';', 'a', ' ', '名'),
    });
    await fc.assert(
      fc.property(fc.array(fc.tuple(text, text, text), { minLength: 1 }), (all) => {
        const grades = all.map(([file, remark, code]) => {
          return gradeWith({ file, remarks: [remark], code });
        });
        const [heading, ...rows] = parsed(gradesCsv(grades, '1..10'));

        const at = (name: string): number => heading!.indexOf(name);
        const shown = (cell: string): string => cell.replace(/^'(?=[\t\r])/, '');
        expect(
          rows.map((row) => ['file', 'remarks', 'code'].map((c) => shown(row[at(c)]!))),
        ).toEqual(all);
      }),
    );
  });

  test.each(['=1+1.ts', '+cmd.ts', '-2.ts', '@SUM(A1).ts', '\t=1.ts', '\r=1.ts'])(
    'has no formula in it: %j',
    (file) => {
      const [, row] = parsed(gradesCsv([gradeWith({ file, remarks: [file] })], '1..10'));

      for (const cell of row!) expect(cell).not.toMatch(/^[=+@\t\r-]/);
      expect(row![0]).toBe(`'${file}`);
    },
  );

  test.each(['007', '1-2', '12/24', '1e5', 'mar-3', 'Sep 1'])('escapes the name %j', (file) => {
    expect(parsed(gradesCsv([gradeWith({ file })], '1..10'))[1]![0]).toBe(`'${file}`);
  });

  test('names the test, the seed and the real message of a failure', () => {
    const smallest = { seed: '7', reason: 's1 voted twice in term 3' };
    const kind = { test: { name: 'TestReElection3A' }, smallest } as Grade['kinds'][number];
    const [, row] = parsed(gradesCsv([gradeWith({ kinds: [kind] })], '1..10'));

    expect(row).toContain('TestReElection3A, seed 7: s1 voted twice in term 3');
  });
});
