/** Collects the sweeps of `sweep --vary` into the table that the terminal and the page show. */
import type { ComparisonRow } from '../../harness/files/sweep-file.ts';
import { groupBy } from '../../harness/group-by.ts';
import { isOfKind, kindsDiffer, type Spread } from '../../harness/measure/quantities.ts';
import type { EndedSweep, SweepSummary } from '../../harness/sweep/summary.ts';
import { failureLine } from '../failed-check.ts';
import { storedReproLines } from '../repro.ts';
import { CLIENT_BOUND, rounded } from '../text/measurements.ts';
import { counted } from '../text/run.ts';
import { assumptionTexts, progressOfSweep, settingsText, sweepCaveats } from '../text/survival.ts';

export interface Row extends ComparisonRow, Pick<EndedSweep, 'summary' | 'header'> {
  /** The measurements of the runs that passed, by their keys. */
  readonly spreads: ReadonlyMap<string, Spread>;
}

export interface Comparison {
  readonly title: string;
  /** The names that are varied. */
  readonly variables: readonly string[];
  /** The finished rows. */
  readonly rows: readonly Row[];
  /** The number of rows that did not finish. */
  readonly missing: number;
  /** The quantities that any row has, each with its key and its heading. */
  readonly columns: readonly { readonly key: string; readonly heading: string }[];
}

/** Returns the comparisons to which any of the sweeps belong. */
export function comparisonsOf(sweeps: readonly EndedSweep[]): Comparison[] {
  const all = sweeps.flatMap(({ header, summary }): Row[] => {
    const spreads = new Map(summary.measured?.spreads.map((one) => [one.key, one]));
    return header.row === undefined ? [] : [{ ...header.row, header, summary, spreads }];
  });
  const groups = groupBy(all, ({ comparison, header }) => `${comparison} ${header.seeds}`);
  return [...groups.values()].map((group) => {
    const { title, values, of } = group[0]!;
    const rows = group
      .filter(({ summary }) => !summary.isInterrupted || summary.failures > 0)
      .toSorted((a, b) => a.number - b.number);
    // The row with the most quantities decides their order.
    const fullest = rows.toSorted((a, b) => b.spreads.size - a.spreads.size);
    const hasKinds = rows.some(({ spreads }) => kindsDiffer([...spreads.values()]));
    const columns = [...new Map(fullest.flatMap(({ spreads }) => [...spreads])).values()]
      .filter((one) => hasKinds || !isOfKind(one))
      .map(({ key, label, unit }) => ({ key, heading: unit === '' ? label : `${label}, ${unit}` }));
    return {
      title,
      variables: values.map(([name]) => name),
      rows,
      missing: of - rows.length,
      columns,
    };
  });
}

/** Names a row, as in `servers=3 loss=10%`. */
export function rowName({ values }: Pick<ComparisonRow, 'values'>): string {
  return values.map(([name, value]) => `${name}=${value}`).join(' ');
}

/** Returns a sweep's summary, whose scenario also names the row if the sweep is one. */
export function namedSummary({ summary, header: { row } }: EndedSweep): SweepSummary {
  if (row === undefined) return summary;
  return { ...summary, experiment: undefined, scenario: `${row.title} ${rowName(row)}` };
}

export function verdictCell({ summary }: Row): string {
  const { verdict, failures, seeds } = summary;
  if (failures > 0) return `${failures} of ${seeds} fail`;
  return verdict === 'pass' && limitsOf(summary).length > 0 ? 'pass*' : verdict;
}

/** Says what a row's passes have not shown. */
function limitsOf(summary: SweepSummary): string[] {
  const progress = progressOfSweep(summary, ['unserved', 'waived', 'excused']);
  return [...sweepCaveats(summary), ...progress.map((text) => `progress was ${text}`)];
}

/** Returns the parameters that an experiment prints, as far as all rows agree on them. */
function sharedSettings(rows: readonly Row[]): string[] {
  const all = rows
    .map(({ summary }) => summary.survival?.settings)
    .filter((one) => one !== undefined);
  const shared = Object.entries(all[0] ?? {})
    .filter(([name, value]) => all.every((other) => other[name] === value))
    .filter(([name]) => !rows[0]!.values.some(([varied]) => varied === name));
  return shared.length === 0 ? [] : [settingsText({ settings: Object.fromEntries(shared) })];
}

/** Says what all rows have in common, and what the numbers are. */
export function captionOf({ rows, columns }: Comparison): string {
  if (rows.length === 0) return '';
  const rates = requestedRates(rows);
  const seeds = `seeds ${rows[0]!.header.seeds}`;
  const hasFailures = rows.some(({ summary }) => summary.failures > 0);
  return [
    columns.length === 0
      ? seeds
      : `median (range) of ${hasFailures ? 'the passes among ' : ''}${seeds}`,
    ...(rows.every(({ summary }) => summary.isFaultless) ? ['no faults'] : []),
    ...(rates.size === 0 ? [] : [`${[...rates].join(' or ')} operations/s requested`]),
    ...sharedSettings(rows),
  ].join('; ');
}

function requestedRates(rows: readonly Row[]): Set<number> {
  return new Set(rows.flatMap(({ summary }) => summary.measured?.requestedRate ?? []).map(rounded));
}

/** Returns the caveats of a comparison. One that several rows share appears once. */
export function notesOf({ rows, missing, variables }: Comparison): string[] {
  const caveats = rows.flatMap((row) => caveatsOf(row).map((text) => ({ text, row })));
  const notes = [...groupBy(caveats, ({ text }) => text)].map(([text, same]) => {
    const where = rowsName(
      same.map(({ row }) => row),
      rows,
    );
    return `${where}: ${text}`;
  });
  if (rows.some(({ spreads }) => [...spreads.values()].some(({ isAtLeast }) => isAtLeast)))
    notes.push('≥ marks a lower bound, because operations were unfinished at the end or given up');
  if (requestedRates(rows).size > 1 && !variables.includes('rate'))
    notes.push('the rows request different rates; to give all the same load, add --rate');
  if (missing > 0)
    notes.push(`${counted(missing, 'row')} did not finish; to continue, add --resume`);
  return notes;
}

/** Names some rows briefly: by one value if exactly these rows have it. */
function rowsName(some: readonly Row[], all: readonly Row[]): string {
  if (some.length === all.length) return 'every row';
  const shared = some[0]!.values.find(([, value], i) =>
    all.every((row) => some.includes(row) === (row.values[i]![1] === value)),
  );
  return shared === undefined ? some.map(rowName).join(', ') : rowName({ values: [shared] });
}

function caveatsOf({ summary }: Row): string[] {
  const { measured, idleFaults = [], unchecked = [], warning, drift } = summary;
  return [
    ...(measured?.isClientBound === true ? [CLIENT_BOUND] : []),
    ...limitsOf(summary).map((text) => `${text} (*)`),
    ...assumptionTexts({ brokenAssumptions: summary.survival?.brokenAssumptions }),
    ...(summary.failures === 0 ? summary.tooLow : []),
    ...idleFaults.map((fault) => `${fault} had no effect in any seed`),
    ...unchecked.map((check) => `not checked: ${check}`),
    ...(warning === undefined ? [] : [`warning: ${warning.text}`]),
    ...(drift === undefined ? [] : [drift]),
  ];
}

/** Returns the most frequent failure of each failing row, and the command that repeats it. */
export function failuresOf({ rows }: Comparison): { text: string; command: string }[] {
  return rows.flatMap((row) =>
    row.summary.groups.slice(0, 1).map(({ smallest }) => ({
      text: `${rowName(row)}, seed ${smallest.seed}: ${failureLine(smallest)}`,
      command: storedReproLines(row.header)(smallest.seed),
    })),
  );
}
