/** Words the parts of a failure's report that need only its result. */
import { WRAPPED_IN } from '../../../sim/index.ts';
import type { FailureDetails, RunIdentity } from '../../definitions/judge/result.ts';
import { indented, paragraph, withFrameLinks, type Paragraph } from './paragraph.ts';
import { seconds } from './words.ts';

/** The maximum number of signs of trouble in the report of a failure. */
const MAX_ADVICE = 2;

/** Returns the stack of an error, which precedes the failed check, and the notes that follow it. */
export function detailParagraphs(
  result: FailureDetails,
  maxFrames: number = 6,
): { readonly origin: Paragraph[]; readonly notes: Paragraph[] } {
  const { stack, note, excusingAssumptions } = result;
  const notes = (note?.split('\n') ?? []).map((line) =>
    indented(paragraph('text', ...withFrameLinks(line.trimStart())), Number(line.startsWith(' '))),
  );
  // The reader must know that the code may be correct before seeing any line of it.
  const excuses = stack !== undefined && excusingAssumptions ? notes.splice(0) : [];
  return {
    origin: [...excuses, ...(stack === undefined ? [] : originParagraphs(stack, maxFrames))],
    notes: [...notes, ...adviceParagraphs(result)],
  };
}

/** Lists the first advice that the code ignored, which often precedes a violation as its cause. */
export function adviceParagraphs(result: FailureDetails): Paragraph[] {
  const { verdict, check: failed, checkTitle, advice = [] } = result;
  if (verdict !== 'violation' && verdict !== 'crash') return [];
  // A check may report a harmless case as advice before it fails.
  const others = advice.filter(({ check }) => check !== failed && check !== checkTitle);
  return others.slice(0, MAX_ADVICE).map(({ check, message, timeUs }, i) => {
    const sign = `${i === 0 ? 'First' : 'Next'} sign of trouble, at ${seconds(timeUs / 1000)}`;
    return paragraph('text', `${sign}: ${message} (advice "${check}", which alone fails no run)`);
  });
}

/** Returns the frames of an error's innermost cause, and the place of the outermost wrapper. */
function originParagraphs(stack: string, maxFrames: number): Paragraph[] {
  const [cause = '', ...wrappers] = stack.split(WRAPPED_IN);
  const frames = stackParagraphs(cause).slice(0, maxFrames);
  if (wrappers.length === 0 || maxFrames === 0) return frames;
  return [
    paragraph('text', `caused by ${cause.split('\n')[0]}`),
    ...frames,
    ...stackParagraphs(wrappers.at(-1)!, 'wrapped at ').slice(0, 1),
  ];
}

/** Returns the stack frames of the code under test, without the simulator's frames. */
export function stackParagraphs(stack: string, at: string = 'at '): Paragraph[] {
  // The frames of a page's own scripts say nothing to its reader.
  const frames = stack.split('\n').filter((line) => /^\s+(at|in) (?!.*(blob|https?):)/.test(line));
  const own = frames.filter(
    (line) =>
      !/node:internal|(<faultlab>|faultlab\/dist)\/(framework\/)?nodejs\/|\/(sim|scenarios)\//.test(
        line,
      ),
  );
  return (own.length > 0 ? own : frames).map((line) =>
    paragraph('frame', ...withFrameLinks(line.trim().replace('at ', at))),
  );
}

export function bugParagraphs({ bugDescription }: RunIdentity): Paragraph[] {
  if (bugDescription === undefined) return [];
  const { title, file } = bugDescription;
  return [paragraph('text', `The bug: ${title}${file === undefined ? '' : ` (${file})`}`)];
}

export function warningParagraphs(warnings: readonly string[] = []): Paragraph[] {
  const lines = warnings.flatMap((warning) => `warning: ${warning}`.split('\n'));
  return lines.map((line) => paragraph('warning', line));
}

/** Warns about RPCs that timed out too early, which otherwise looks like heavy packet loss. */
export function lateParagraphs(calls: number = 0): Paragraph[] {
  if (calls === 0) return [];
  const text =
    `warning: ${calls} replies arrived after their RPC had timed out. An RPC uses the ` +
    "network profile's timeout unless it sets its own, as in { timeoutMs: 500 }";
  return [paragraph('note', text)];
}
