import pc from 'picocolors';
import { clean, widthOf } from '../fold.ts';
import { spreadText } from '../text/measurements.ts';
import { inItsColour, verdictText, wrap } from '../text/run.ts';
import { alignColumns } from '../text/table.ts';
import {
  captionOf,
  failuresOf,
  notesOf,
  verdictCell,
  verdictOf,
  type Comparison,
} from './comparison.ts';

/** A heading, and then one cell per row. */
type Column = readonly string[];

/** Formats a comparison as a table, followed by its caveats and the commands of its failures. */
export function comparisonText(comparison: Comparison, width: number): string {
  const { title, rows } = comparison;
  const verdict = verdictOf(comparison);
  const word = verdict === undefined ? pc.yellow('incomplete') : verdictText(verdict);
  const blocks = [
    [
      `${word}  ${clean(title)}`,
      ...captionOf(comparison).flatMap((line) => wrap(line, '  ', width)),
    ],
    ...(rows.length === 0 ? [] : tablesOf(comparison, width)),
    notesOf(comparison).flatMap((note) => wrap(note, '  ', width).map(pc.yellow)),
    ...failuresOf(comparison).map(({ text, command }) => [
      ...wrap(text, '  ', width),
      `    ${command}`,
    ]),
  ];
  return blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

/** Returns the lines of the table. Columns that do not fit continue in a further table. */
function tablesOf({ variables, rows, columns }: Comparison, width: number): string[][] {
  const names = variables.map((name, i) => [name, ...rows.map(({ values }) => values[i]![1])]);
  const tables: Column[][] = [[...names, ['verdict', ...rows.map(verdictCell)]]];
  for (const { key, heading } of columns) {
    const cells = rows.map(({ spreads }) =>
      spreads.has(key) ? spreadText(spreads.get(key)!) : '-',
    );
    const column = [heading, ...cells];
    const fits = linesOf([...tables.at(-1)!, column]).every((line) => widthOf(line) <= width);
    if (fits) tables.at(-1)!.push(column);
    else tables.push([...names, column]);
  }
  return tables.map((table) =>
    linesOf(table).map((line, i) => {
      const verdict = rows[i - 1]?.summary.verdict;
      if (verdict === undefined) return pc.dim(line);
      return verdict === 'pass' ? line : inItsColour(verdict, line);
    }),
  );
}

function linesOf(columns: readonly Column[]): string[] {
  const cells = columns[0]!.map((_, i) => columns.map((column) => clean(column[i]!)));
  return alignColumns(cells).map((line) => `  ${line}`);
}
