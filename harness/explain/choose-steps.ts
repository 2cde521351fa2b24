/** Chooses the lines of code that a short story has room for. */
import { groupBy } from '../group-by.ts';
import { TESTER } from '../run/scenario-tester.ts';
import { codeLine, placeOf } from './code-lines.ts';
import type { Moment, Story, StoryKind } from './explanation.ts';
import type { SiteKind, Step } from './recording.ts';
import { isNodeStart, type RunEvent, type RunIndex } from './run-index.ts';

/** An event that a story wants to show. */
export interface Candidate extends Pick<Moment, 'times' | 'others' | 'state'> {
  readonly event: RunEvent;
  /** Returns a number to add to a step's interest. -Infinity hides the step. */
  readonly bonus?: ((step: Step) => number) | undefined;
}

/** A story whose lines are not chosen yet. */
export interface Draft {
  readonly kind: StoryKind;
  readonly title: string;
  readonly candidates: readonly Candidate[];
}

/** Decisions and changes tell the most. A function's name is already beside each of its lines. */
const INTEREST: Readonly<Record<SiteKind, number>> = {
  condition: 2.5,
  assignment: 2,
  call: 1.5,
  variable: 1.5,
  return: 1.5,
  function: -3,
  wait: -3,
  resume: -Infinity,
};

/** Each further line of one event is worth this much less, so that every event gets some. */
const DECAY = 0.1;

/** A line that an earlier choice already shows is worth this much less. */
const REPETITION = 2;

/** A line gets this share of the lead of its function's best line, to keep that line in context. */
const CONTEXT = 0.4;

/** Captures the first variable that a statement declares or sets. */
const DECLARED = /^(?:(?:const|let|var) )?([\w$]+)[\w$, ]* :?= /;

/** A line with a lower score is left out even if there is room. */
const SCORE_MIN = 1.5;

/** Matches a statement that only copies, imports or prints something, such as `{ log } = this`. */
const COPY = /^(return|[^=]+ =) ([\w$.#]+|"[^"]*"|require\(.*)$|^console\.|^[\w.]+\.on\(/;

/** One source line in one event. */
interface Line {
  readonly owner: Candidate;
  readonly place: string;
  readonly steps: readonly Step[];
  score: number;
}

/** Fills the drafts with the most interesting code, so that they take about `room` lines. */
export function chooseSteps(index: RunIndex, drafts: readonly Draft[], room: number): Story[] {
  const candidates = drafts.flatMap((draft) => draft.candidates);
  const scenario = scenarioFile(index);
  const lines = candidates.flatMap((one) => linesOf(index, one, scenario));
  const count = Math.max(room - drafts.length - candidates.length, candidates.length);
  const chosen = bestOf(lines, count);
  const hasNoCode = chosen.size === 0;
  const stories = drafts.map(({ kind, title, candidates: own }) => {
    const moments = own.map((candidate): Moment => {
      const { event, times, others, state } = candidate;
      const code = lines
        .filter((line) => line.owner === candidate && chosen.has(line))
        .map(({ steps }) => codeLine(index.recording, steps));
      const { record, node, notes } = event;
      return { event: { ...record, node }, notes, code, times, others, state };
    });
    return { kind, title, moments: moments.filter((one) => hasNoCode || isTelling(one)) };
  });
  return stories.filter(({ moments }) => moments.length > 0);
}

/** Returns the file of the test, if the code under test is in other files. */
function scenarioFile(index: RunIndex): number | undefined {
  const step = index.events.find(({ node, steps }) => node === TESTER && steps.length > 0)
    ?.steps[0];
  return step && index.recording.files.length > 1 ? index.siteOf(step).file : undefined;
}

/** An event without code is kept only if it says something by itself. */
function isTelling({ event, notes, code, state }: Moment): boolean {
  const isNotable = notes.some(({ kind }) => kind === 'crash' || kind === 'completion');
  const hasCall = notes.some(({ kind }) => kind === 'invocation');
  const isStart = isNodeStart(event) && (event.timeUs > 0 || hasCall);
  return code.length > 0 || state !== undefined || isNotable || isStart;
}

function bestOf(lines: readonly Line[], count: number): Set<Line> {
  const left = new Set(lines.filter(({ score }) => score >= SCORE_MIN));
  const chosen = new Set<Line>();
  while (chosen.size < count && left.size > 0) {
    const best = [...left].reduce((a, b) => (b.score > a.score ? b : a));
    left.delete(best);
    chosen.add(best);
    for (const line of left) {
      if (line.owner === best.owner) line.score -= DECAY;
      else if (line.place === best.place) line.score -= REPETITION;
    }
  }
  return chosen;
}

/** Returns the lines that an event ran, in the order of their first step. */
function linesOf(index: RunIndex, owner: Candidate, scenario: number | undefined): Line[] {
  const scoreOf = (step: Step): number =>
    interestOf(index, step) +
    (owner.bonus?.(step) ?? 0) -
    3 * Number(index.siteOf(step).file === scenario);
  // A wait that ends at once, such as one for a free lock, is not worth a line.
  const isInstant = (step: Step, i: number, all: readonly Step[]): boolean =>
    index.siteOf(step).kind === 'wait' &&
    all[i + 1]?.[0] === step[0] + 1 &&
    index.siteOf(all[i + 1]!).kind === 'resume';
  const shown = owner.event.steps.filter((...step) => !isInstant(...step));
  const byPlace = groupBy(shown, (step) => placeOf(index.siteOf(step)));
  const lines = [...byPlace].map(([place, steps]): Line => {
    // `codeLine` shows the last step of each site, so the most interesting one goes last.
    const sites = [...groupBy(steps, ([site]) => site).values()];
    const ranked = sites.flatMap((own) => own.toSorted((a, b) => scoreOf(a) - scoreOf(b) || 0));
    return { owner, place, steps: ranked, score: Math.max(...steps.map(scoreOf)) };
  });
  // An empty function has no other line that could name it.
  if (shown.length === 1 && index.siteOf(shown[0]!).kind === 'function')
    lines[0]!.score = SCORE_MIN;
  for (const own of groupBy(lines, ({ steps }) => index.siteOf(steps[0]!).within).values()) {
    shareWithInputs(index, own);
    const best = Math.max(...own.map(({ score }) => score));
    for (const line of own) if (line.score > -Infinity) line.score += CONTEXT * (best - line.score);
  }
  return lines;
}

/**
 * Raises the lines of a function that an interesting line depends on: the condition before it, and
 * the variables that it mentions.
 */
function shareWithInputs(index: RunIndex, lines: readonly Line[]): void {
  const described = lines.map((line) => {
    const { text } = codeLine(index.recording, line.steps);
    return {
      line,
      names: new Set(text.match(/(?<![.\w$])[\w$]+/g)),
      declared: COPY.test(text) ? undefined : DECLARED.exec(text)?.[1],
      isDecision: /^(} )?(else )?(if|case|while)\b/.test(text),
    };
  });
  for (const [i, { line, names, isDecision }] of [...described.entries()].toReversed()) {
    const earlier = described.slice(0, i).filter((one) => one.line.score > -Infinity);
    const guard = isDecision ? undefined : earlier.findLast((one) => one.isDecision);
    for (const { line: one } of earlier.filter((e) => e === guard || names.has(e.declared ?? '')))
      one.score = Math.max(one.score, line.score);
  }
}

/** A step is more interesting if it changes a field, and if its outcome is rare in the run. */
function interestOf(index: RunIndex, step: Step): number {
  const { kind, text } = index.siteOf(step);
  const rarity = 1 - Math.log(index.countOf(step)) / Math.log(index.events.length + 1);
  // A constructor that stores a function or a service tells nothing about the data.
  const isWiring =
    kind !== 'condition' && /^(function|[A-Z]\w*)$|: function\b/.test(step.at(-1) as string);
  const isCopy = kind !== 'assignment' && kind !== 'condition' && COPY.test(text);
  const change = isWiring || isCopy ? -2.5 : Number(index.isChange(step));
  return INTEREST[kind] + change + 3 * rarity;
}
