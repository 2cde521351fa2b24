/** Formats the failures at the end of a grade's report. */
import pc from 'picocolors';
import type { FailureKind } from '../grade-rows.ts';
import { failureLine, failureTitle } from '../../../framework/report/failed-check.ts';
import { counted, wrap } from '../../../framework/report/text/run.ts';

/** The maximum number of kinds of failure that are listed without an explanation. */
const MAX_LISTED = 5;
/** The maximum number of tests that are named in one line. */
const MAX_TESTS = 2;

/** Names the first few tests, and counts the rest. */
export function testNames(names: readonly string[]): string {
  const more = names.length > MAX_TESTS ? ` and ${names.length - MAX_TESTS} more` : '';
  return names.slice(0, MAX_TESTS).join(', ') + more;
}

/**
 * Lists the later kinds of failure, and then explains the first ones, so that the explanation
 * is still on the screen when the report ends.
 * @param explained the number of kinds to explain
 */
export function failureLines(
  kinds: readonly FailureKind[],
  explained: number,
  width: number,
): string[] {
  const detailed = kinds.slice(0, explained).flatMap((kind, i) => {
    const firstWithHint = kinds.findIndex(
      ({ hint, smallest }) =>
        smallest.rule === undefined && hint?.guarantee === kind.hint?.guarantee,
    );
    return [...kindLines(kind, i + 1, firstWithHint + 1, width), ''];
  });
  const quiet = kinds[0]?.baseline;
  if (quiet !== undefined) {
    const advice = `${quiet} fails without any fault, as it does for unfinished code. Start there.`;
    detailed.unshift(...wrap(advice, ' ', width).map(pc.bold), '');
  }
  const others = kinds.slice(explained);
  if (others.length === 0) return detailed;
  const listed = others.slice(0, MAX_LISTED).flatMap(({ test, smallest, where }) => {
    const place = where === undefined ? '' : ` (${where})`;
    const text = `${test.name}, seed ${smallest.seed}: ${failureLine(smallest)}${place}`;
    const [first = '', ...rest] = wrap(text, '     ', width);
    return [`   ${first.trimStart()}`, ...rest];
  });
  const advice = explained <= 1 ? ' (--verbose explains more)' : '';
  return [
    ` ${counted(others.length, 'kind')} of failure to look at later${advice}:`,
    ...listed,
    ...(others.length > MAX_LISTED ? [`   and ${others.length - MAX_LISTED} more`] : []),
    '',
    ...detailed,
  ];
}

/**
 * Formats a failure kind: the symptom, the violated guarantee, and the commands to reproduce it.
 * @param hintedAt the number of the first kind that has the same hint
 */
function kindLines(kind: FailureKind, number: number, hintedAt: number, width: number): string[] {
  const { count, tests, smallest, test, where, hint } = kind;
  const reason = oneLine(kind.shrunkReason ?? smallest.reason ?? smallest.verdict);
  const isOther = (kind.shrunkReason ?? smallest.reason) !== smallest.reason;
  const run = `seed ${smallest.seed}${isOther ? ', after shrinking' : ''}`;
  const what = `${test.name}, ${run}: ${reason}`;
  const [first = '', ...rest] = wrap(what, '    ', width);
  const lines = [
    ...[` ${number}  ${first.trimStart()}`, ...rest].map((line) => pc.bold(pc.red(line))),
    ...wrap(failureTitle(smallest), '    ', width),
    ...field('seen in', `${counted(count, 'seed')} of ${testNames(tests)}`, width),
  ];
  if (where !== undefined) lines.push(...field('at', where, width));
  const read = kind.handout === undefined ? [] : field('read', kind.handout, width);
  if (smallest.rule !== undefined) {
    // A hint is shared by several checks and guesses at their cause, but the cited rule is a fact.
    lines.push(...read);
  } else if (hint !== undefined && hintedAt < number) {
    lines.push(...field('must hold', `see failure ${hintedAt}`, width));
  } else if (hint !== undefined) {
    lines.push(
      ...field('must hold', hint.guarantee, width),
      ...field('source', hint.source, width),
      ...read,
      ...(hint.tests.length > 0 && !test.isOfficial
        ? field('tested by', hint.tests.join(', '), width)
        : []),
      ...hint.questions.flatMap((text, i) => field(i === 0 ? 'consider' : '', text, width)),
    );
  }
  if (kind.shrinkError !== undefined) {
    lines.push(...field('not saved', oneLine(kind.shrinkError), width));
  }
  return [
    ...lines,
    ...(kind.advice ?? []).flatMap((text) => wrap(text, '    ', width)).map(pc.yellow),
    ...(kind.explanation ?? []).map((line) => ` ${line}`.trimEnd()),
    `    rerun    ${smallest.repro}`,
  ];
}

function field(name: string, text: string, width: number): string[] {
  const [first = '', ...rest] = wrap(text, ' '.repeat(15), width);
  return [`    ${name.padEnd(10)} ${first.trimStart()}`, ...rest];
}

function oneLine(text: string): string {
  return text.split('\n')[0]!;
}
