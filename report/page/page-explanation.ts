/** Converts the explanation of a failure to the form that a page stores. */
import { explain } from '../../harness/explain/explain.ts';
import type { Moment } from '../../harness/explain/explanation.ts';
import type { JobReport } from '../../harness/run/job.ts';
import { describeThrown, Trace } from '../../sim/index.ts';
import { valuesText } from '../trace/code-words.ts';
import { momentWords } from '../trace/moment-words.ts';

/** A line of code that the explanation quotes. */
export interface PageLine {
  readonly path: string;
  readonly line: number;
  readonly text: string;
  readonly values: string;
}

/** One event of a story. */
export interface PageMoment extends Pick<Moment, 'times' | 'others'> {
  /** The event's number in the trace. */
  readonly event: number;
  readonly node: string;
  readonly words: string;
  readonly code: readonly PageLine[];
}

export interface PageExplanation {
  readonly findings: readonly string[];
  readonly stories: readonly { readonly title: string; readonly moments: readonly PageMoment[] }[];
}

const NO_EXPLANATION: PageExplanation = { findings: [], stories: [] };

/** The maximum length of a quoted line, in characters. Generated code can have very long lines. */
const MAX_LINE_LENGTH = 200;

/** Explains a failed run. Never throws, because the page is useful without an explanation. */
export function pageExplanation({ result, trace, recording }: JobReport): PageExplanation {
  if (result.verdict !== 'violation' && result.verdict !== 'crash') return NO_EXPLANATION;
  try {
    const { findings, stories } = explain({ result, trace: Trace.from(trace), recording });
    return {
      findings,
      stories: stories.map(({ title, moments }) => ({ title, moments: moments.map(pageMoment) })),
    };
  } catch (error) {
    const finding = `No explanation: internal error: ${describeThrown(error).message}.`;
    return { findings: [finding], stories: [] };
  }
}

function pageMoment(moment: Moment): PageMoment {
  const { event, times, others } = moment;
  const code = moment.code.map((one): PageLine => {
    const { path, line, text } = one;
    return { path, line, text: text.slice(0, MAX_LINE_LENGTH), values: valuesText(one) };
  });
  const words = momentWords(moment);
  return { event: event.event, node: event.node ?? '', words, code, times, others };
}
