/** Converts the timeline and the explanation of a failure to the form that a page stores. */
import { explain } from '../../explain/code/explain.ts';
import type { Excerpt, Explanation } from '../../definitions/recording/explanation.ts';
import type { JobReport } from '../../harness/job/job.ts';
import { describeThrown, Trace } from '../../../sim/index.ts';
import {
  failureTimeline,
  stallStartUs,
  type TimelineLine,
  type TimelineState,
} from '../../explain/timeline/timeline.ts';
import { footnoteOf, withLines } from '../../explain/timeline/lines.ts';
import { lastEventAt } from '../step/run-events.ts';
import type { CodeFacts } from '../text/failure-parts.ts';
import { namedValuesText } from '../trace/code-words.ts';

/** A statement that the explanation quotes. */
export interface PageLine {
  readonly path: string;
  readonly line: number;
  readonly text: string;
  readonly values: string;
}

/** A line of the timeline, or a statement of the user's code. */
export interface PageMoment extends TimelineLine {
  /** The ID of the statement's step. */
  readonly step?: number | undefined;
  readonly code?: PageLine | undefined;
}

export interface PageExplanation extends CodeFacts {
  /** See {@link stallEventOf}. */
  readonly stallEvent?: number | undefined;
  /** The sentences that introduce the names in the timeline. Default: none. */
  readonly introductions?: readonly string[];
  /** The timeline and the excerpts, in the order of time. The loop of a stall follows its stem. */
  readonly moments: readonly PageMoment[];
  /** Says what the timeline leaves out. Default: nothing. */
  readonly footnote?: string;
  readonly states: readonly TimelineState[];
  /** The other code on which the failure depends, the nearest first. */
  readonly trail: readonly PageMoment[];
}

const NONE: PageExplanation = {
  moments: [],
  states: [],
  trail: [],
};

/** The maximum length of a quoted line, in characters. Generated code can have very long lines. */
const MAX_LINE_LENGTH = 200;

/** The gaps of a page's timeline can be opened to this many lines in total. */
const HIDDEN_LINES = 3000;

/** Returns the last event before a run has stalled. Undefined if it has not stalled. */
export function stallEventOf(report: JobReport): number | undefined {
  const us = stallStartUs(report);
  return us === undefined ? undefined : lastEventAt(Trace.from(report.trace), us);
}

/** Explains a failed run. Never throws, because the page is useful without an explanation. */
export function pageExplanation(report: JobReport): PageExplanation {
  const { result, explanation, taskDump: tasks } = report;
  const reported = { ...(typeof explanation === 'object' && factsOf(explanation)), tasks };
  if (result.verdict !== 'violation' && result.verdict !== 'crash') return NONE;
  // The causes of a failure may lie outside a window.
  if (report.picture?.window) return { ...NONE, ...reported };
  try {
    const timeline = failureTimeline(report, { hiddenLines: HIDDEN_LINES });
    const { lines, states, introductions } = timeline;
    const own = explainCode(report);
    const { excerpts = [], trail = [] } = own;
    const hasLoop = lines.some(({ startsLoop }) => startsLoop);
    const stallEvent = hasLoop ? stallEventOf(report) : undefined;
    const statements = excerpts.map(excerptMoment);
    const late = statements.filter(({ event }) => event > (stallEvent ?? Infinity));
    const moments = withLines<PageMoment>(
      lines.map((line) => ({ ...line, laterEvents: undefined })),
      statements.filter((one) => !late.includes(one)),
    ).concat(late);
    return {
      ...factsOf(own),
      ...reported,
      stallEvent,
      introductions,
      moments,
      footnote: footnoteOf(timeline),
      states,
      trail: trail.map(excerptMoment),
    };
  } catch (error) {
    const finding = `No explanation: internal error: ${describeThrown(error).message}.`;
    return { ...NONE, findings: [finding] };
  }
}

/** The playground's worker records no code, so its build drops the call of `explain`. */
function explainCode(report: JobReport): Partial<Explanation> {
  return report.recording ? explain({ ...report, trace: Trace.from(report.trace) }) : {};
}

function factsOf(explanation: Partial<Explanation>): CodeFacts {
  const { excerpts: _excerpts, trail: _trail, ...facts } = explanation;
  return facts;
}

function excerptMoment({ event, step, remark, path, line, within, lines }: Excerpt): PageMoment {
  const { text, values } = lines.find((one) => one.line === line)!;
  const place = within === '' ? `line ${line}` : `${within}, line ${line}`;
  return {
    ...{ event: event.event, timeUs: event.timeUs, nodes: [event.node ?? ''], cause: '', step },
    text: remark === undefined ? place : `${place}: ${remark}`,
    code: {
      ...{ path, line, text: text.trim().slice(0, MAX_LINE_LENGTH) },
      values: namedValuesText(values, MAX_LINE_LENGTH),
    },
  };
}
