import { alignColumns } from '../../../framework/report/text/table.ts';
import type { Figure } from '../../../framework/pack/figure.ts';
import type { Pack } from '../../../framework/pack/pack.ts';
import { inOrder } from '../../../framework/loader/workers/in-order.ts';
import { WorkersClosed } from '../../../framework/loader/workers/node-workers.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import {
  isExpected,
  type FigureRuns,
  measuredCurves,
  runsOf,
} from '../../../framework/report/figure/measured.ts';
import { figurePage } from '../../../framework/report/figure/page.ts';
import { figureSvg } from '../../../framework/report/figure/svg.ts';
import { figureCsv, figureText } from '../../../framework/report/figure/text.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';
import { listedPacks, packs } from '../../../scenarios/loaded-packs.ts';
import { jobsFor, type JobsOption } from '../../options/jobs.ts';
import { parseCount } from '../../options/seeds.ts';
import type { PackOptions } from '../../options/fixture-options.ts';
import { Runs } from '../../runs.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { print, printJson } from '../../terminal/output.ts';
import { ProgressLine } from '../../terminal/progress.ts';

export interface FigureOptions extends JobsOption, PackOptions {
  readonly runs?: string;
  readonly bug?: string;
  readonly svg?: string;
  readonly csv?: string;
  readonly html?: string;
  readonly points?: boolean;
  readonly json?: boolean;
}

/** `figure`: reproduces a figure from a paper and compares it with the paper's values. */
export async function figureCommand(
  name: string | undefined,
  options: FigureOptions,
): Promise<number> {
  if (name === undefined) return listFigures(options);
  const figure = figureOf(name);
  const { svg, csv, html, json = false } = options;
  const count = options.runs === undefined ? undefined : parseCount('--runs', options.runs);
  const samples = await measure(figure, count, options);
  if (samples === undefined) return ExitCode.interrupted;
  const curves = measuredCurves(figure, samples);
  if (svg !== undefined) writeFile(svg, figureSvg(figure, curves));
  if (csv !== undefined) writeFile(csv, figureCsv(curves));
  if (html !== undefined) writeFile(html, figurePage(figure, curves));
  if (json) printJson({ format: 1, figure: name, kind: figure.kind, bug: options.bug, curves });
  else print(figureText(figure, curves, options.points === true, options.bug));
  return curves.every(isExpected) ? ExitCode.asExpected : ExitCode.violation;
}

function allFigures(of: readonly Pack[] = packs): { name: string; figure: Figure }[] {
  return of.flatMap(({ name, figures = [] }) =>
    figures.map((figure) => ({ name: `${name}/${figure.name}`, figure })),
  );
}

function listFigures({ json = false }: FigureOptions): number {
  const all = allFigures(listedPacks());
  if (json) {
    for (const { name, figure } of all) {
      printJson({ format: 1, figure: name, title: figure.title, source: figure.source });
    }
  } else {
    print(alignColumns(all.map(({ name, figure }) => [name, figure.title])).join('\n'));
  }
  return ExitCode.asExpected;
}

function figureOf(name: string): Figure {
  const found = allFigures().find((one) => one.name === name);
  if (found !== undefined) return found.figure;
  const there = allFigures().map((one) => one.name);
  throw new UsageError(`unknown figure "${name}"; choose one of ${there.join(', ')}`);
}

/** A batch of runs for one worker. */
interface Batch extends FigureRuns {
  readonly index: number;
  readonly seeds: readonly string[];
}

/** The number of seeds per batch. Small batches let all workers finish at about the same time. */
const BATCH = 20;

function batchesOf(figure: Figure, wanted: number | undefined): Batch[] {
  return runsOf(figure).flatMap((runs, index) => {
    const count = wanted ?? runs.curve.runs ?? figure.runs;
    if (!(count >= 1)) {
      throw new UsageError(`figure "${figure.name}": "runs" must be at least 1, but is ${count}`);
    }
    const seeds = Array.from({ length: count }, (_, i) => String(i + 1));
    return Array.from({ length: Math.ceil(count / BATCH) }, (_, i) => {
      return { ...runs, index, seeds: seeds.slice(i * BATCH, (i + 1) * BATCH) };
    });
  });
}

/** Runs a figure and returns the values of each group of runs, or undefined if interrupted. */
async function measure(
  figure: Figure,
  count: number | undefined,
  options: FigureOptions,
): Promise<number[][] | undefined> {
  const { pack, bug } = options;
  const batches = batchesOf(figure, count);
  const interrupted = onInterrupt();
  const lanes = Array.from({ length: jobsFor(options, batches.length * BATCH) }, () => {
    return { runs: undefined as Runs | undefined };
  });
  const status = new ProgressLine();
  const samples: number[][] = runsOf(figure).map(() => []);
  let done = 0;
  try {
    const work = async (lane: (typeof lanes)[number], batch: Batch): Promise<number[]> => {
      const set = Object.entries(batch.params).map(([key, value]) => `${key}=${String(value)}`);
      const target = { set, pack, ...(bug !== undefined && { bug }) };
      lane.runs = await Runs.next(lane.runs, figure.scenario, target, interrupted);
      return await valuesOf(figure, lane.runs, batch);
    };
    for await (const values of inOrder(lanes, batches, work)) {
      const { index, curve } = batches[done++]!;
      samples[index]!.push(...values);
      status.show(`${done} of ${batches.length}  ${curve.name}`);
    }
  } catch (error) {
    if (error instanceof WorkersClosed) return undefined;
    throw error;
  } finally {
    status.stop();
    for (const { runs } of lanes) await runs?.close();
  }
  return samples;
}

async function valuesOf(figure: Figure, runs: Runs, { seeds }: Batch): Promise<number[]> {
  const values: number[] = [];
  for await (const result of runs.results(seeds)) {
    if (result === undefined) throw new WorkersClosed();
    if (!isAsExpected(result)) {
      throw new UsageError(
        `cannot measure the figure, because a run failed: ${result.reason}\n${result.repro}`,
      );
    }
    const value = result.activity[figure.measure];
    if (value === undefined) {
      const there = Object.keys(result.activity).join(', ');
      const why = `${figure.scenario} has no counter "${figure.measure}"; it has ${there}`;
      throw new UsageError(`figure ${figure.name}: "measure": ${why}`);
    }
    values.push(value);
  }
  return values;
}
