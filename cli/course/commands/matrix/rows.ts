import { courseCatchOf, type Pack } from '../../../../framework/pack/pack.ts';
import type { KnownBug } from '../../../../framework/definitions/define/known-bug.ts';
import {
  isKilled,
  killOf,
  officialKillOf,
  type Kill,
  type MatrixRow,
  type OfficialPass,
} from '../../../../tools/grade/matrix/kill-matrix.ts';
import { inOrder } from '../../../../framework/loader/workers/in-order.ts';
import type { PackOptions } from '../../../options/fixture-options.ts';
import type { Cell } from './cells.ts';
import type { SearchLimits } from './hunt.ts';
import { MatrixWorker, BaselineCache } from './matrix-worker.ts';

/** The inputs for computing the bug matrix, which shows which scenarios catch which bugs. */
export interface MatrixJob extends SearchLimits, PackOptions {
  readonly packs: readonly Pack[];
  /** The units of work, such as one bug with one scenario. Those of one bug are adjacent. */
  readonly cells: readonly Cell[];
  /** Number of workers. */
  readonly jobs: number;
  /** Called after each cell. */
  done?(cell: Cell): void;
}

/** The result of one cell. */
type Outcome =
  | { readonly kind: 'kill'; readonly kill: Kill }
  | { readonly kind: 'official'; readonly pass: OfficialPass };

/** Yields one row per bug, in order, as soon as all of its cells are done. */
export async function* matrixRows(
  job: MatrixJob,
  interrupted: AbortSignal,
): AsyncGenerator<MatrixRow, void, void> {
  const { cells, jobs } = job;
  const baseline = new BaselineCache();
  const workers = Array.from(
    { length: jobs },
    () => new MatrixWorker(baseline, interrupted, job.pack),
  );
  const work = (worker: MatrixWorker, cell: Cell): Promise<Outcome | undefined> =>
    outcomeOf(worker, cell, job);
  try {
    let done = 0;
    let outcomes: Outcome[] = [];
    for await (const outcome of inOrder(workers, cells, work)) {
      // An undefined outcome always means that the command was interrupted.
      if (outcome === undefined) return;
      const { bug } = cells[done]!;
      outcomes.push(outcome);
      job.done?.(cells[done]!);
      done++;
      if (cells[done]?.bug === bug) continue;
      yield rowOf(job.packs, bug, outcomes);
      outcomes = [];
    }
  } finally {
    for (const worker of workers) await worker.close();
  }
}

async function outcomeOf(
  worker: MatrixWorker,
  cell: Cell,
  limits: SearchLimits,
): Promise<Outcome | undefined> {
  if (cell.kind === 'official') {
    const pass = await worker.pass(cell);
    return pass && { kind: 'official', pass };
  }
  const hunts = await worker.kill(cell, limits);
  return hunts && { kind: 'kill', kill: killOf(cell.scenario, cell.view, hunts) };
}

function rowOf(packs: readonly Pack[], bug: KnownBug, outcomes: readonly Outcome[]): MatrixRow {
  const kills = outcomes.flatMap((outcome) => (outcome.kind === 'kill' ? outcome.kill : []));
  const passes = outcomes.flatMap((outcome) => (outcome.kind === 'official' ? outcome.pass : []));
  const official = passes.length === 0 ? undefined : officialKillOf(passes);
  const { id, lab, title } = bug;
  const course = courseCatchOf(packs, bug);
  const killed = isKilled({ kills, official });
  return { format: 1, specimen: id, lab, title, killed, kills, official, course };
}
