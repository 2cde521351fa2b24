/** The sentences about a checked history that both the `check` command and the page show. */
import {
  describeLevel,
  hasConsistencyLevels,
  type HistoryWarning,
  type LevelResult,
} from '../../../porcupine-ts/index.ts';
import {
  type HistoryOutcome,
  levelsOf,
  lineOf,
  MAX_OPERATIONS_FOR_LEVELS,
} from './check-history.ts';
import { describeUnchecked } from '../../../porcupine-ts/reading/unchecked.ts';

const STOP_REASONS: Readonly<Record<NonNullable<LevelResult['reason']>, string>> = {
  steps: 'the search reached --max-steps',
  memory: 'the search reached its memory limit',
  time: 'the search reached --timeout',
  aborted: 'the search was aborted',
  unreadable: 'a completed operation could not be checked',
  ambiguous: 'the verdict depends on how the history is read',
  duplicates: 'a read returned a value that was written twice, so it may have seen either write',
  untimed: 'the history has no :invoke events, so its real-time order is unknown',
};

function stopReason(reason: keyof typeof STOP_REASONS, levels: LevelResult | undefined): string {
  const isFork = reason === 'duplicates' && levels?.duplicates.length === 0;
  return isFork ? 'the verdict depends on which put has made a version' : STOP_REASONS[reason];
}

/** Explains why the verdict is `unknown`. Returns undefined for any other verdict. */
export function describeUnknown(outcome: HistoryOutcome): string | undefined {
  const { verdict, result, levels } = outcome;
  if (verdict !== 'unknown') return undefined;
  return `inconclusive: ${stopReason(levels?.reason ?? result.reason ?? 'steps', levels)}`;
}

/** Explains why the verdict is `vacuous`. Returns undefined for any other verdict. */
export function describeVacuity({ verdict, result, failed }: HistoryOutcome): string | undefined {
  if (verdict !== 'vacuous') return undefined;
  if (result.operations + failed === 0) return 'the history has no operations to check';
  return (
    'no completed operation could have contradicted the model. Record operations that return a ' +
    'result, such as reads'
  );
}

/** Returns the line on whose meaning the verdict or another level depends, if there is one. */
export function describeAmbiguity({ result, levels }: HistoryOutcome): string | undefined {
  const ambiguity = levels?.ambiguity ?? result.ambiguity;
  return ambiguity && describeWarning(ambiguity);
}

/** Describes what made the linearizability search expensive. Undefined if it did not give up. */
export function describeBottleneck({
  result,
  history,
  levels,
}: HistoryOutcome): string | undefined {
  if (result.bottleneck === undefined || levels !== undefined) return undefined;
  const { partition = '', operations, concurrency, pending, states } = result.bottleneck;
  const { hasLargeStates, duplicate } = result.bottleneck;
  const subject = partition === '' ? 'The history' : `Key ${JSON.stringify(partition)}`;
  const sentences = [
    `${subject} has ${operations} operations. Up to ${concurrency} completed ones overlap, ` +
      `${pending} never returned, and the search reached ${states} different states.`,
  ];
  if (hasLargeStates)
    sentences.push("The model's states are large, and they used most of the memory.");
  if (duplicate !== undefined) {
    const [first, second] = duplicate.map((index) => lineOf(history[index]!));
    sentences.push(
      `Lines ${first} and ${second} write the same value. With unique values, this model ` +
        'usually needs no search.',
    );
  }
  return sentences.join(' ');
}

/**
 * Returns a sentence that names the strongest consistency or isolation level that the history
 * satisfies. Returns undefined if that would add nothing to the verdict.
 */
export function describeStrongestLevel(outcome: HistoryOutcome): string | undefined {
  const { levels, verdict, model, requested } = outcome;
  if (verdict === 'vacuous' || (verdict === 'pass' && requested === levelsOf(model)[0]))
    return undefined;
  if (levels !== undefined) {
    const { reason } = levels;
    const isExplained = reason === undefined || verdict === 'unknown';
    const why = isExplained
      ? ''
      : ` The check is incomplete because ${stopReason(reason, levels)}.`;
    return describeLevel(levels) + why;
  }
  if (verdict !== 'violation' || !hasConsistencyLevels(model)) return undefined;
  return (
    `The history has more than ${MAX_OPERATIONS_FOR_LEVELS} operations, so weaker levels were ` +
    'not checked. Use --consistency to check one.'
  );
}

/**
 * Returns a warning for each value that was written twice, if that leaves a level undecided. The
 * warning names the lines of both writes in the history file.
 */
export function duplicateWarnings({ levels }: HistoryOutcome): HistoryWarning[] {
  if (levels?.reason === undefined) return [];
  const advice = levels.reason === 'duplicates' ? '; use unique values to decide every level' : '';
  return levels.duplicates.map(({ operations: [first, second], description }) => {
    const earlier =
      first === undefined
        ? 'which is also the initial value'
        : `as line ${lineOf(levels.operations[first]!)} does`;
    const message = `writes ${description}, ${earlier}${advice}`;
    return { line: lineOf(levels.operations[second]!), message };
  });
}

/** Returns a warning about the results that were not checked, if there are any. */
export function uncheckedWarnings({
  result: { unchecked },
  history,
}: HistoryOutcome): HistoryWarning[] {
  if (unchecked === undefined) return [];
  const line = lineOf(history[unchecked.first.index]!);
  return [{ message: describeUnchecked(unchecked, `line ${line}`) }];
}

/** Returns the checker's warnings, starting with the one about unchecked results. */
export function checkerWarnings(outcome: HistoryOutcome, runWarning?: string): HistoryWarning[] {
  const texts = new Set([outcome.result, outcome.levels].flatMap((one) => one?.warnings ?? []));
  if (typeof runWarning === 'string') texts.add(runWarning);
  return [...uncheckedWarnings(outcome), ...Array.from(texts, (message) => ({ message }))];
}

/** Joins the entries that only say how a file was read. Returns undefined if there are none. */
export function describeReading(entries: readonly HistoryWarning[]): string | undefined {
  const sentences = entries
    .filter(({ isDescription }) => isDescription)
    .map(({ message }) => `${message.replace(/^[a-z]/, (letter) => letter.toUpperCase())}.`);
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

/** Returns the entries that mean that the verdict may be wrong. */
export function doubtsIn(entries: readonly HistoryWarning[]): HistoryWarning[] {
  return entries.filter(({ isDescription }) => !isDescription);
}

/** Formats a warning with its line or range of lines. */
export function describeWarning({ line, lastLine = line, message }: HistoryWarning): string {
  if (line === undefined) return message;
  return `${line === lastLine ? `line ${line}` : `lines ${line}-${lastLine}`}: ${message}`;
}
