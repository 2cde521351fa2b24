/** Converts the timeline and the explanation of a failure to the form that a page stores. */
import { explain } from '../../explain/code/explain.ts';
import type { CallStack, Excerpt, Explanation } from '../../definitions/recording/explanation.ts';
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

export interface PageExplanation {
  readonly findings: readonly string[];
  readonly stacks: readonly CallStack[];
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
  findings: [],
  stacks: [],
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
  const { result } = report;
  if (result.verdict !== 'violation' && result.verdict !== 'crash') return NONE;
  // The causes of a failure may lie outside a window.
  if (report.picture?.window) return NONE;
  try {
    const timeline = failureTimeline(report, { hiddenLines: HIDDEN_LINES });
    const { lines, states, introductions } = timeline;
    const { findings, stacks, excerpts, trail } = explainCode(report);
    const hasLoop = lines.some(({ startsLoop }) => startsLoop);
    const stallEvent = hasLoop ? stallEventOf(report) : undefined;
    const statements = excerpts.map(excerptMoment);
    const late = statements.filter(({ event }) => event > (stallEvent ?? Infinity));
    const moments = withLines<PageMoment>(
      lines.map((line) => ({ ...line, laterEvents: undefined })),
      statements.filter((one) => !late.includes(one)),
    ).concat(late);
    return {
      findings,
      stacks,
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
function explainCode(
  report: JobReport,
): Pick<Explanation, 'findings' | 'stacks' | 'excerpts' | 'trail'> {
  if (report.recording) return explain({ ...report, trace: Trace.from(report.trace) });
  return { findings: [], stacks: [], excerpts: [], trail: [] };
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
