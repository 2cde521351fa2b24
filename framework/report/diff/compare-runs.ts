import { Trace } from '../../../sim/index.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { identityOf, type RunResult } from '../../definitions/judge/result.ts';
import { traceUntil } from '../../definitions/recording/settled-event.ts';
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
  /** Set if the trace ends with this event, because the run then only repeats itself. */
  readonly lastEvent?: number | undefined;
}

/** The result of comparing two runs. */
export interface Comparison {
  readonly a: ComparedRun;
  readonly b: ComparedRun;
  /** True if the traces, digests, verdicts and reasons are all identical. */
  readonly isSame: boolean;
  /** Set if only the events up to this one were compared, because a trace ends there. */
  readonly lastEvent: number | undefined;
  readonly plans: readonly PlanChange[];
  readonly alignment: Alignment;
  readonly first: Difference | undefined;
  /** The first difference that is not merely one of timing or order. */
  readonly substance: Difference | undefined;
  readonly counts: Counts;
  readonly operations: Operations;
}

/** Compares two runs. If a trace lacks the loop of a hang, both are compared up to its end. */
export function compareRuns(runA: ComparedRun, runB: ComparedRun): Comparison {
  const lastEvent =
    runA.lastEvent && runB.lastEvent
      ? Math.min(runA.lastEvent, runB.lastEvent)
      : (runA.lastEvent ?? runB.lastEvent);
  const [a, b] = [until(runA, lastEvent), until(runB, lastEvent)];
  const alignment = new Alignment(a.trace, b.trace);
  const first = alignment.first();
  return {
    a,
    b,
    isSame: first === undefined && identityOf(a.result) === identityOf(b.result),
    lastEvent,
    plans: a.plan === undefined || b.plan === undefined ? [] : planChanges(a.plan, b.plan),
    alignment,
    first,
    substance: first === undefined ? undefined : alignment.firstInSubstance(),
    counts: alignment.count(),
    operations: compareOperations(a.history, b.history),
  };
}

function until(run: ComparedRun, lastEvent: number | undefined): ComparedRun {
  if (lastEvent === undefined) return run;
  return { ...run, trace: Trace.from(traceUntil(run.trace.toColumns(), lastEvent)) };
}
