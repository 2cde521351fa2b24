import type { Trace } from '../../../sim/index.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { identityOf, type RunResult } from '../../definitions/judge/result.ts';
import { Alignment, type Counts, type Difference } from './alignment.ts';
import { compareOperations, type Operations } from './operations.ts';
import { planChanges, type PlanChange } from './plan-changes.ts';

/** One of the two runs of a comparison. */
export interface ComparedRun {
  /** The run's label in the output, such as `saved run`. */
  readonly name: string;
  /** Undefined if the worker died before the plan was drawn. */
  readonly plan: Plan | undefined;
  readonly result: RunResult;
  readonly trace: Trace;
  readonly history: readonly HistoryLine[];
}

/** The result of comparing two runs. */
export interface Comparison {
  readonly a: ComparedRun;
  readonly b: ComparedRun;
  /** True if the traces, digests, verdicts and reasons are all identical. */
  readonly isSame: boolean;
  readonly plans: readonly PlanChange[];
  readonly alignment: Alignment;
  readonly first: Difference | undefined;
  /** The first difference that is not merely one of timing or order. */
  readonly substance: Difference | undefined;
  readonly counts: Counts;
  readonly operations: Operations;
}

export function compareRuns(a: ComparedRun, b: ComparedRun): Comparison {
  const alignment = new Alignment(a.trace, b.trace);
  const first = alignment.first();
  return {
    a,
    b,
    isSame: first === undefined && identityOf(a.result) === identityOf(b.result),
    plans: a.plan === undefined || b.plan === undefined ? [] : planChanges(a.plan, b.plan),
    alignment,
    first,
    substance: first === undefined ? undefined : alignment.firstInSubstance(),
    counts: alignment.count(),
    operations: compareOperations(a.history, b.history),
  };
}
