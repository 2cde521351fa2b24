/** Answers why a statement had its values, and why it ran. */
import type { NamedValue } from '../../../framework/definitions/recording/explanation.ts';
import type { DependencyGraph, GraphStep } from '../../../framework/explain/code/graph.ts';
import { LineValues } from '../../../framework/explain/code/line-values.ts';
import { namedValuesText } from '../../../framework/report/trace/code-words.ts';

/** A step that the user has reached, and the question that led there. */
export interface Visit {
  readonly step: GraphStep;
  /** Undefined for the start of a trail. */
  readonly question?: string | undefined;
}

export interface TracedValue extends NamedValue {
  /** True if the line has read the value, and false if it has computed it. */
  readonly isRead: boolean;
  /** The step that produced a value which was read or returned. Undefined if not recorded. */
  readonly source: GraphStep | undefined;
}

/** A step without which another one would not have run. */
export interface Reason {
  readonly step: GraphStep;
  readonly text: string;
}

/** The number of earlier conditions that are listed for a step. */
const MAX_CONDITIONS = 3;

/** The maximum length of the values of a line in a list, in characters. */
const TEXT_ROOM = 200;

export class Why {
  readonly graph: DependencyGraph;
  private readonly values: LineValues;

  constructor(graph: DependencyGraph) {
    this.graph = graph;
    this.values = new LineValues(graph);
  }

  stepsAt(event: number): readonly GraphStep[] {
    return this.graph.stepsOf(this.graph.index.at(event));
  }

  /** Returns the last step of each execution of a line in an event. */
  linesAt(event: number): GraphStep[] {
    return this.stepsAt(event).filter(({ site }, i, steps) => {
      const next = steps[i + 1]?.site;
      return next === site || next?.line !== site.line || next.file !== site.file;
    });
  }

  /** Returns the values of a step's line as text. */
  textOf(step: GraphStep): string {
    return namedValuesText(this.namedValuesOf(step), TEXT_ROOM);
  }

  /** Returns the values of one execution of a line, as the text report shows them. */
  valuesOf(step: GraphStep): TracedValue[] {
    const steps = this.values.executionOf(step);
    const reads = steps.flatMap((reader) => reader.reads.map((read) => ({ reader, read })));
    // A parameter is written by the function's entry, but its value comes from the caller.
    if (step.site.kind === 'function') {
      reads.push(...step.writes.map((one) => ({ reader: step, read: { ...one, from: step.id } })));
    }
    return this.namedValuesOf(step).map((value) => {
      const named = reads.find(({ read }) => read.name === value.name);
      // A line that stores the result of a call shows that value only under its new name.
      const found =
        named ??
        reads.findLast(
          ({ read }) =>
            read.name.endsWith(')') && read.value === value.value && value.isCondition !== true,
        );
      const source = found && this.graph.sourceOf(found.reader, found.read);
      const sender = source === step ? this.graph.triggerOf(step.event) : source;
      return { ...value, isRead: named !== undefined, source: sender };
    });
  }

  /** Returns the last conditions before a step in its call, and the step that led to the call. */
  reasonsOf(step: GraphStep): Reason[] {
    const { graph } = this;
    const siblings = graph.siblingsOf(step);
    const conditions = siblings
      .filter(({ order, site }) => order < step.order && site.kind === 'condition')
      .slice(-MAX_CONDITIONS)
      .toReversed()
      .map((one) => ({ step: one, text: `${one.site.text} was ${one.value}` }));
    const [entry] = siblings;
    const caller = entry?.site.kind === 'function' ? graph.step(entry.parent) : undefined;
    const trigger = graph.triggerOf(step.event);
    const reasons: Reason[] = conditions;
    if (caller !== undefined) reasons.push({ step: caller, text: `a call in ${placeOf(caller)}` });
    if (trigger !== undefined && trigger.event.node !== step.event.node) {
      reasons.push({ step: trigger, text: `${placeOf(trigger)} on ${trigger.event.node}` });
    }
    return reasons;
  }

  /** Returns true if a step is a wait that does not end at once. */
  isBlocked(step: GraphStep): boolean {
    const next = this.graph.steps[step.order + 1];
    return step.site.kind === 'wait' && (next?.event !== step.event || next.parent !== step.parent);
  }

  private namedValuesOf(step: GraphStep): readonly NamedValue[] {
    if (step.site.kind !== 'function') return this.values.of(step);
    return step.writes.filter(({ kind }) => kind !== 'opaque');
  }
}

function placeOf({ site }: GraphStep): string {
  return site.within || `line ${site.line}`;
}
