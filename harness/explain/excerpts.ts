/** Turns recorded steps into excerpts of the source, and into stacks. */
import { groupBy } from '../group-by.ts';
import { sourceLines } from './code-lines.ts';
import type { Excerpt, ExcerptLine, StackFrame } from './explanation.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';
import { LineValues } from './line-values.ts';
import type { Lead } from './trail.ts';

/** A step that a report shows, with a fact about it for the heading. */
export interface CitedStep {
  readonly step: GraphStep;
  readonly remark?: string | undefined;
}

const TRAIL_EXCERPTS_MAX = 12;

/** An excerpt has this many lines above and below its statement, within the function. */
const LINES_ABOVE = 6;
const LINES_BELOW = 1;

export class Excerpts {
  private readonly graph: DependencyGraph;
  private readonly values: LineValues;

  constructor(graph: DependencyGraph) {
    this.graph = graph;
    this.values = new LineValues(graph);
  }

  /**
   * Returns a statement with the lines around it, and the values that they had in the same call.
   * @param others further steps of that call whose lines are shown
   */
  of({ step, remark }: CitedStep, others: readonly GraphStep[] = []): Excerpt {
    const { graph } = this;
    const { event, site } = step;
    const source = sourceLines(graph.recording.files[site.file]!);
    const call = graph.siblingsOf(step);
    const ran = new Map<number, GraphStep>();
    // Going back ends where a loop has repeated, so that all values belong to one iteration.
    for (const one of call.slice(0, call.indexOf(step) + 1).toReversed()) {
      if (one.site.kind === 'function' || ran.get(one.site.line)?.site === one.site) break;
      if (one.site.line <= site.line && !ran.has(one.site.line)) ran.set(one.site.line, one);
    }
    for (const one of others) if (!ran.has(one.site.line)) ran.set(one.site.line, one);
    const start = call[0]!.site.kind === 'function' ? call[0]!.site.line : 1;
    const from = Math.min(site.line, Math.max(start, site.line - LINES_ABOVE));
    const to = Math.max(site.line, Math.min(source.length, site.line + LINES_BELOW));
    const around = Array.from({ length: to - from + 1 }, (_, i) => from + i);
    const numbers = new Set([...around, ...others.map((one) => one.site.line)]);
    const lines = [...numbers]
      .toSorted((a, b) => a - b)
      .map((line): ExcerptLine => {
        const one = ran.get(line);
        const text = source[line - 1] || (one?.site.text ?? '');
        if (one === undefined) return { line, text, values: [] };
        return { line, text, values: this.values.of(one), timeUs: one.event.record.timeUs };
      });
    const [frame, ...callers] = this.framesOf([step, ...graph.callersOf(step)]);
    const record = { ...event.record, node: event.node };
    return { ...frame!, event: record, step: step.id, remark, lines, callers };
  }

  /** Returns one excerpt for each function on a trail, the nearest first. */
  ofTrail(trail: readonly Lead[], shown: readonly CitedStep[]): Excerpt[] {
    const functionOf = ({ site }: GraphStep): string => `${site.file} ${site.within}`;
    const steps = trail
      .map(({ step }) => step)
      .filter(({ site }) => site.kind !== 'function' && site.kind !== 'resume')
      .filter((step) => shown.every((one) => one.step.parent !== step.parent));
    return [...groupBy(steps, functionOf).values()].slice(0, TRAIL_EXCERPTS_MAX).map((same) => {
      const others = same.filter(({ parent }) => parent === same[0]!.parent);
      return this.of({ step: same[0]! }, others);
    });
  }

  framesOf(steps: readonly GraphStep[]): StackFrame[] {
    const { files } = this.graph.recording;
    const frames = steps.map(({ site: { file, line, within } }) => ({
      path: files[file]!.path,
      line,
      within,
    }));
    // A callback on the line of its caller adds nothing to a stack.
    return frames.filter(
      ({ path, line }, i) => path !== frames[i - 1]?.path || line !== frames[i - 1]!.line,
    );
  }
}
