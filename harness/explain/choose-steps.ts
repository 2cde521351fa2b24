/** Chooses the lines of code that a short story has room for. */
import { groupBy } from '../group-by.ts';
import { codeLine, placeOf } from './code-lines.ts';
import type { Moment, Story, StoryKind } from './explanation.ts';
import type { Site, SiteKind, Step } from './recording.ts';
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

/**
 * Choosing a line lowers the scores of the other lines of its event, so that every event gets some
 * room. Lines of the same function lose this amount, and the others lose half of it.
 */
const DECAY = 0.1;

/** A line that an earlier choice already shows is worth this much less. */
const REPETITION = 2;

/** Once an event shows a function, its lines are worth this much less in other events. */
const SCATTERING = 1;

/** A line that only passes on a value is worth this much less. */
const RELAYING = 2;

/** A line of a lower layer that seems to work is worth this much less. */
const LOWER_LAYER = 1.5;

/** A call is worth this much less than the best line of the function that it calls. */
const CALLER = 0.3;

/** A line gets this share of the lead of its function's best line, to keep that line in context. */
const CONTEXT = 0.4;

/** Captures the first variable that a statement declares or sets. */
const DECLARED = /^(?:(?:const|let|var) )?([\w$]+)[\w$, ]* :?= /;

/** A line with a lower score is left out even if there is room. */
const SCORE_MIN = 1.5;

/** Matches a statement that only copies or prints something, such as `{ log } = this`. */
const COPY = /^(return|[^=]+ =) ([\w$.#]+|"[^"]*")$|^console\.|^[\w.]+\.on\(/;

/** One source line in one event. */
interface Line {
  readonly story: Draft;
  readonly owner: Candidate;
  /** Equal for two events in which the line had the same outcomes. */
  readonly path: string;
  readonly within: string;
  readonly steps: readonly Step[];
  score: number;
}

/** Fills the drafts with the most interesting code, so that they take about `room` lines. */
export function chooseSteps(index: RunIndex, drafts: readonly Draft[], room: number): Story[] {
  const lines = drafts.flatMap((draft) =>
    draft.candidates.flatMap((one) => linesOf(index, draft, one)),
  );
  const chosen = bestOf(lines, room);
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
  return stories.filter(({ kind, moments }) =>
    moments.some(({ code }) => hasNoCode || kind !== 'restart' || code.length > 0),
  );
}

/** An event without code is kept only if it says something by itself. */
function isTelling({ event, notes, code, state, times }: Moment): boolean {
  const isNotable = notes.some(({ kind }) => kind === 'crash' || kind === 'completion');
  const hasCall = notes.some(({ kind }) => kind === 'invocation');
  const isStart = isNodeStart(event) && (event.timeUs > 0 || hasCall);
  return code.length > 0 || (state !== undefined && times === undefined) || isNotable || isStart;
}

function bestOf(lines: readonly Line[], room: number): Set<Line> {
  const left = new Set(lines.filter(({ score }) => score >= SCORE_MIN));
  const chosen = new Set<Line>();
  // Each story, event and state also takes a line.
  const headings = new Set<object>();
  const functions = new Set<string>();
  while (chosen.size + headings.size < room && left.size > 0) {
    const best = [...left].reduce((a, b) => (b.score > a.score ? b : a));
    left.delete(best);
    chosen.add(best);
    headings
      .add(best.story)
      .add(best.owner)
      .add(best.owner.state ?? best.owner);
    const isSibling = ({ owner, within }: Line): boolean =>
      owner === best.owner && within === best.within;
    const together = new Set(
      functions.has(best.within) ? [] : lines.filter(isSibling).map(({ path }) => path),
    );
    for (const line of left) {
      if (line.owner === best.owner) line.score -= isSibling(line) ? DECAY : DECAY / 2;
      else if (line.path === best.path) line.score -= REPETITION;
      else if (together.has(line.path)) line.score -= SCATTERING;
    }
    functions.add(best.within);
  }
  return chosen;
}

/** Returns the lines that an event ran, in the order of their first step. */
function linesOf(index: RunIndex, story: Draft, owner: Candidate): Line[] {
  const relayed = relayingSteps(index, owner.event.steps);
  const scoreOf = (step: Step): number =>
    interestOf(index, step) +
    (owner.bonus?.(step) ?? 0) -
    3 * Number(index.isTestCode(step)) -
    LOWER_LAYER * Number(index.isLowerLayer(step)) -
    RELAYING * Number(relayed.has(step));
  // A wait that ends at once, such as one for a free lock, is not worth a line.
  const isInstant = (step: Step, i: number, all: readonly Step[]): boolean =>
    index.siteOf(step).kind === 'wait' &&
    all[i + 1]?.[0] === step[0] + 1 &&
    index.siteOf(all[i + 1]!).kind === 'resume';
  const shown = owner.event.steps.filter((...step) => !isInstant(...step));
  const byPlace = groupBy(shown, (step) => placeOf(index.siteOf(step)));
  const lines = [...byPlace.values()].map((steps): Line => {
    // `codeLine` shows the last step of each site, so the most interesting one goes last.
    const sites = [...groupBy(steps, ([site]) => site).values()];
    const ranked = sites.flatMap((own) => own.toSorted((a, b) => scoreOf(a) - scoreOf(b) || 0));
    const within = index.functionOf(steps[0]!);
    const path = [...new Set(steps.map((step) => index.outcomeOf(step)))].join();
    return {
      story,
      owner,
      path,
      within,
      steps: ranked,
      score: Math.max(...steps.map(scoreOf)) + intricacyOf(codeLine(index.recording, steps).text),
    };
  });
  // An empty function has no other line that could name it.
  if (shown.length === 1 && index.siteOf(shown[0]!).kind === 'function')
    lines[0]!.score = SCORE_MIN;
  for (const own of groupBy(lines, ({ within }) => within).values()) {
    shareWithInputs(index, own);
    const best = Math.max(...own.map(({ score }) => score));
    for (const line of own) if (line.score > -Infinity) line.score += CONTEXT * (best - line.score);
  }
  shareWithCallers(index, lines);
  return lines;
}

/**
 * Returns the steps that only pass on an object, such as a reply, that an earlier step has shown.
 */
function relayingSteps(index: RunIndex, steps: readonly Step[]): Set<Step> {
  const seen = new Set<unknown>();
  return new Set(
    steps.filter((step) => {
      const { kind } = index.siteOf(step);
      if ((kind !== 'variable' && kind !== 'return') || !/^[{(]/.test(step[1] ?? '')) return false;
      return seen.size === seen.add(step[1]).size;
    }),
  );
}

/** Raises the line that computed the arguments of an interesting function. */
function shareWithCallers(index: RunIndex, lines: readonly Line[]): void {
  for (const own of groupBy(lines, ({ within }) => within).values()) {
    const name = /\w+$/.exec(index.siteOf(own[0]!.steps[0]!).within)?.[0];
    if (name === undefined) continue;
    const call = new RegExp(String.raw`\b${name}\([^)]*[-+({]`);
    const best = Math.max(...own.map(({ score }) => score));
    const caller = lines.findLast(
      (line) =>
        !own.includes(line) && line.steps.some((step) => call.test(index.siteOf(step).text)),
    );
    if (caller !== undefined && caller.score > -Infinity)
      caller.score = Math.max(caller.score, best - CALLER);
  }
}

/**
 * Raises the lines of a function that an interesting line depends on: the condition before it, the
 * variables that it mentions, and the comparisons on its statement's continuation lines.
 */
function shareWithInputs(index: RunIndex, lines: readonly Line[]): void {
  const described = lines.map((line) => {
    const { text } = codeLine(index.recording, line.steps);
    return {
      line,
      text,
      site: index.siteOf(line.steps[0]!),
      names: new Set(text.match(/(?<![.\w$])[\w$]+/g)),
      declared: COPY.test(text) ? undefined : DECLARED.exec(text)?.[1],
      isDecision: /^(} )?(else )?(if|case|while)\b/.test(text),
    };
  });
  for (const [i, { line, text, site, names, isDecision }] of [
    ...described.entries(),
  ].toReversed()) {
    const earlier = described.slice(0, i).filter((one) => one.line.score > -Infinity);
    const guard = isDecision ? undefined : earlier.findLast((one) => one.isDecision);
    const isPart = (other: Site): boolean =>
      other.kind === 'condition' && other.line > site.line && text.includes(other.text);
    const inputs = earlier.filter(
      (one) => one === guard || names.has(one.declared ?? '') || isPart(one.site),
    );
    for (const { line: one } of inputs) one.score = Math.max(one.score, line.score);
  }
}

/** A step is more interesting if it changes a field, and if its outcome is rare in the run. */
function interestOf(index: RunIndex, step: Step): number {
  const { kind, text } = index.siteOf(step);
  if (kind === 'variable' && /= require\(/.test(text)) return -Infinity;
  // A constructor that stores a function or a service tells nothing about the data.
  const isWiring =
    kind !== 'condition' && /^(function|[A-Z]\w*)$|: function\b/.test(step.at(-1) as string);
  const isCopy = kind !== 'assignment' && kind !== 'condition' && COPY.test(text);
  const change = isWiring || isCopy ? -2.5 : 0.5 * Number(index.isChange(step));
  return INTEREST[kind] + change + 2.5 * index.rarityOf(step);
}

/**
 * Returns 0 for a line without operators, and 1 for one with several, which is easy to get wrong.
 */
function intricacyOf(text: string): number {
  const operators = text.match(
    / ([<>]=?|[!=]==?|&&|\|\||\?\??) |[\w)\]] ?[-+*%]=? ?[\w(]|\b(min|max|slice)\(/g,
  );
  return Math.min(operators?.length ?? 0, 3) / 3;
}
