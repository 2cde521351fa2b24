/**
 * Words the parts of a failure's report, except its excerpts and its timeline. The terminal, the
 * viewer and the course's page all show these paragraphs, so a part that is added here reaches all.
 */
import { ANSWERED_LATE, type RunResult } from '../../definitions/judge/result.ts';
import type {
  Explanation,
  ReplyPath,
  StackFrame,
} from '../../definitions/recording/explanation.ts';
import type { Task, TaskDump } from '../../definitions/recording/task.ts';
import { timeText } from '../../explain/timeline/fact.ts';
import {
  indented,
  linkTo,
  paragraph,
  type CodeLink,
  type Paragraph,
  type Piece,
} from './paragraph.ts';
import {
  bugParagraphs,
  detailParagraphs,
  lateParagraphs,
  warningParagraphs,
} from './result-parts.ts';
import { taskParagraphs } from './tasks.ts';

/** The facts about a failure's code that are worded here. A page stores them as they are. */
export type CodeFacts = Partial<Omit<Explanation, 'excerpts' | 'trail'>> & {
  /** The suspended tasks of a stall. Default: they were not looked for. */
  readonly tasks?: TaskDump | undefined;
};

/** A stack shows this many of its innermost frames. */
const FRAMES_MAX = 3;

/** The path of a reply shows this many of its first functions, and as many of its last. */
const PATH_END = 6;

/** Returns all paragraphs for a page. The `notes` say what could not be recorded. */
export function failureParts(
  result: RunResult,
  facts: CodeFacts,
): { readonly parts: Paragraph[]; readonly notes: Paragraph[] } {
  const { origin, notes } = detailParagraphs(result);
  const tasks = taskParagraphs(facts.tasks, undefined, result);
  return {
    parts: [
      ...origin,
      ...notes,
      ...bugParagraphs(result),
      ...warningParagraphs(result.warnings),
      ...lateParagraphs(result.activity[ANSWERED_LATE]),
      ...codeParagraphs(withoutWaits(facts, tasks.shown)),
      ...tasks.paragraphs,
    ],
    notes: noteParagraphs(facts.limits),
  };
}

/** Returns the paragraphs that precede the excerpts: replies, findings and pending calls. */
export function codeParagraphs(facts: CodeFacts): Paragraph[] {
  const { findings = [], replies = [], stacks = [] } = facts;
  return [
    ...replies.flatMap(replyParagraphs),
    ...findings.map((finding) => paragraph('finding', finding)),
    ...stacks.flatMap(({ title, frames }) => {
      // A stack that was cut off is completed, because its title names the outermost function.
      const rest = frames.slice(FRAMES_MAX);
      return [
        paragraph('fact', title),
        ...frameParagraphs(frames, 'at'),
        ...(rest.length > 1 ? [indented(paragraph('place', '...'))] : []),
        ...frameParagraphs(rest.slice(-1), 'at'),
      ];
    }),
  ];
}

function replyParagraphs(path: ReplyPath): Paragraph[] {
  const { server, client, request, timeUs, events, functions } = path;
  const places = functions.map((one) => placePieces({ ...one, node: server, timeUs }));
  const omitted = places.length - 2 * PATH_END;
  if (omitted > 1) places.splice(PATH_END, omitted, [`${omitted} more`]);
  const span = events.length > 1 ? `events ${events[0]} to ${events.at(-1)}` : `event ${events[0]}`;
  const when = `at ${timeText(timeUs)} s (${span})`;
  return [
    paragraph('fact', `${server} replied to ${client}'s ${request} ${when}, after running:`),
    indented(paragraph('task', ...places.flatMap((one, i) => (i === 0 ? one : ['; ', ...one])))),
  ];
}

export function noteParagraphs(limits: readonly string[] = []): Paragraph[] {
  return limits.map((limit) => paragraph('note', `Note: ${limit}.`));
}

/** Lists the innermost frames of a stack, each after a word such as `at`. */
export function frameParagraphs(frames: readonly StackFrame[], word: string): Paragraph[] {
  return frames
    .slice(0, FRAMES_MAX)
    .map((frame) => indented(paragraph('place', `${word} `, ...placePieces(frame))));
}

/** Names a line and its function, as in `kv.ts:12 in put`. */
export function placePieces(frame: StackFrame & Omit<CodeLink, 'text'>): Piece[] {
  return [linkTo(frame), frame.within === '' ? '' : ` in ${frame.within}`];
}

/** Leaves out the pending calls whose waiting line one of some tasks names. */
export function withoutWaits<T extends CodeFacts>(facts: T, tasks: readonly Task[]): T {
  const named = tasks.flatMap(({ frames }) => frames);
  const stacks = (facts.stacks ?? []).filter(
    ({ frames: [wait] }) =>
      !named.some(({ path, lines }) => path === wait?.path && lines.includes(wait.line)),
  );
  // The last entry has no frames, and only adds to the others.
  return { ...facts, stacks: stacks.some(({ frames }) => frames.length > 0) ? stacks : [] };
}
