/** Plants bugs, and measures how often the report that `run` prints shows the faulty line. */
import { resolve } from 'node:path';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { medianBy, withTempFolder } from '../measure.ts';
import type { Cell, Table } from '../table.ts';
import type { Bug, Program } from './bugs.ts';
import { goBugs } from './go-bugs.ts';
import { labBugs } from './lab-bugs.ts';
import { programBugs } from './program-bugs.ts';
import { placesIn, runPlanted } from './reports.ts';

export const PROGRAMS: readonly Program[] = [...labBugs, ...programBugs, ...goBugs];

interface Measurement {
  readonly group: string;
  readonly name: string;
  /** The number of lines of code in the report. */
  readonly code: number;
  readonly isShown: boolean;
  readonly lines: number;
  readonly columns: number;
}

export async function run({
  build,
  only = '',
}: {
  build?: string;
  only?: string;
}): Promise<Table[]> {
  const command =
    build === undefined ? packageFile('cli/faultlab.js') : resolve(build, 'cli/faultlab.js');
  const all: Measurement[] = [];
  const notes: string[] = [];
  for (const program of PROGRAMS) {
    for (const bug of program.bugs.filter(([name]) => `${program.group} ${name}`.includes(only))) {
      const one = await withTempFolder((folder) => measure(command, program, bug, folder));
      if (one === undefined) notes.push(`"${bug[0]}" is left out, because its run did not fail.`);
      else all.push(one);
    }
  }
  return [
    {
      title: 'The reports',
      columns: ['bug', 'group', 'faulty line', 'lines of code', 'lines', 'columns'],
      rows: all.map(({ name, group, isShown, code, lines, columns }) => [
        ...[name, group, isShown ? 'shown' : ''],
        ...[code, lines, columns],
      ]),
    },
    {
      title: 'The number of reports that show the faulty line, and their size',
      columns: [
        'group',
        'bugs',
        'with code',
        'with the faulty line',
        'median lines',
        'max lines',
        'max columns',
      ],
      rows: [...Map.groupBy(all, ({ group }) => group), ['all', all] as const].map(([group, own]) =>
        summary(group, own),
      ),
      notes,
    },
  ];
}

function summary(group: string, all: readonly Measurement[]): Cell[] {
  return [
    group,
    all.length,
    all.filter(({ code }) => code > 0).length,
    all.filter(({ isShown }) => isShown).length,
    medianBy(all, ({ lines }) => lines),
    Math.max(...all.map(({ lines }) => lines)),
    Math.max(...all.map(({ columns }) => columns)),
  ];
}

function measure(
  command: string,
  program: Program,
  bug: Bug,
  cwd: string,
): Measurement | undefined {
  const { report, faulty } = runPlanted(command, program, bug, cwd);
  if (report === undefined) return undefined;
  const places = placesIn(report);
  return {
    group: program.group,
    name: bug[0],
    code: places.length,
    isShown: places.some((place) => faulty.has(place)),
    lines: report.length,
    columns: Math.max(...report.map(({ length }) => length)),
  };
}
