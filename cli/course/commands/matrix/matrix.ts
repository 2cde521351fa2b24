import { ownPacks, packs } from '../../../../scenarios/loaded-packs.ts';
import { Registry } from '../../../../framework/pack/registry.ts';
import { writeFile } from '../../../../framework/common/node-write-file.ts';
import { summariseMatrix, type MatrixRow } from '../../../../tools/grade/matrix/kill-matrix.ts';
import { markdownMatrix } from '../../../../tools/grade/matrix/markdown-matrix.ts';
import { headline, MatrixTable } from '../../../../tools/grade/matrix/text-matrix.ts';
import { UsageError } from '../../../../framework/common/usage-error.ts';
import { onInterrupt } from '../../../terminal/interrupt.ts';
import { jobsFor, type JobsOption } from '../../../options/jobs.ts';
import { cellsOf, type Cell } from './cells.ts';
import { matrixRows } from './rows.ts';
import { print, printJson } from '../../../terminal/output.ts';
import { ProgressLine } from '../../../terminal/progress.ts';
import { pageWidth } from '../../../../framework/report/text/node-width.ts';
import type { PackOptions } from '../../../options/fixture-options.ts';
import { scenariosLike } from '../../../options/scenario-names.ts';
import { parseCount } from '../../../options/seeds.ts';
import {
  RENAMED_CHECKS,
  RENAMED_COMMON_CHECKS,
} from '../../../../framework/definitions/define/stored-check-names.ts';

export interface MatrixCommandOptions extends PackOptions, JobsOption {
  readonly lab?: string;
  readonly scenario?: readonly string[];
  readonly most: string;
  readonly ranges: string;
  /** Whether checks may inspect the servers' internal state. Undefined to run both ways. */
  readonly view?: boolean;
  readonly official?: boolean;
  readonly passes: string;
  readonly json?: boolean;
  readonly md?: string;
}

/** The maximum number of seeds per range. With more, consecutive ranges would overlap. */
const MAX_SEEDS_PER_RANGE = 100_000;
const MAX_RANGES = 1000;

/** `bugs matrix`: measures which scenarios catch each bug, and how quickly. */
export async function matrixCommand(
  ids: readonly string[],
  options: MatrixCommandOptions,
): Promise<number> {
  const { json = false, md, lab, view } = options;
  const most = atMost('--most', options.most, MAX_SEEDS_PER_RANGE);
  const ranges = atMost('--ranges', options.ranges, MAX_RANGES);
  const passes = atMost('--passes', options.passes, MAX_RANGES);
  const scenarios = options.scenario && (await scenariosLike(options.scenario));
  const wanted = ids.length === 0 && lab === undefined ? userBugIds() : ids;
  const chosen = {
    ids: wanted,
    lab,
    scenarios,
    view,
    passes: options.official === true ? passes : 0,
  };
  const registry = new Registry(packs);
  const cells = cellsOf(registry, chosen);
  if (cells.length === 0) throw new UsageError(nothingToDo(options));
  const jobs = Math.min(cells.length, jobsFor(options, cells.length * ranges));
  const interrupted = onInterrupt();
  const startedMs = performance.now();
  const rows: MatrixRow[] = [];
  // The matrix stores checks under their stable names. A user's own check may have such a name too.
  const renamed = options.pack?.length ? RENAMED_COMMON_CHECKS : RENAMED_CHECKS;
  const table = new MatrixTable(pageWidth(), most, cells.flatMap(scenarioOf), (name) => ({
    ...renamed,
    ...registry.scenario(name).checkTitles,
  }));
  const status = new ProgressLine();
  let count = 0;
  const done = (cell: Cell): void => {
    const left = cells[++count];
    const next = left === undefined ? '' : `  ${left.bug.id} ${scenarioOf(left).join('')}`;
    const alive = rows.filter(({ killed }) => !killed).length;
    status.show(
      `${count} of ${cells.length} trials done, last bug ${cell.bug.id}, ${alive} bugs ` +
        `missed${next}`,
    );
  };
  for await (const row of matrixRows(
    { packs, pack: options.pack, cells, jobs, most, ranges, done },
    interrupted,
  )) {
    rows.push(row);
    status.stop();
    if (json) printJson(row);
    else print(table.add(row));
  }
  status.stop();
  const summary = summariseMatrix(rows, performance.now() - startedMs, interrupted.aborted);
  if (json) printJson({ summary });
  else print(table.end(summary));
  if (md !== undefined) {
    const text = [...headline(summary).map((line) => `- ${line}`), '', markdownMatrix(rows, most)];
    writeFile(md, `${text.join('\n')}\n`);
  }
  return summary.exitCode;
}

/** Returns the IDs of the bugs in the user's packs, or [] if `--pack` was not given. */
function userBugIds(): readonly string[] {
  const named = ownPacks();
  const ids = named.flatMap((pack) => pack.bugs).map(({ id }) => id);
  if (ids.length > 0 || named.length === 0) return ids;
  const names = named.map(({ name }) => name).join(', ');
  throw new UsageError(`--pack: ${names} has no known bugs; add one to its "bugs" list`);
}

function scenarioOf(cell: Cell): string[] {
  return cell.kind === 'kill' ? [cell.scenario] : [];
}

function atMost(option: string, text: string, most: number): number {
  const value = parseCount(option, text);
  if (value <= most) return value;
  throw new UsageError(`${option}: ${text} is too large; the maximum is ${most}`);
}

function nothingToDo({ lab, scenario }: MatrixCommandOptions): string {
  if (scenario !== undefined) {
    return (
      `--scenario: none of ${scenario.join(', ')} belongs to the same lab or system as the ` +
      'selected bugs'
    );
  }
  return `--lab: none of the selected bugs belongs to lab ${lab}`;
}
