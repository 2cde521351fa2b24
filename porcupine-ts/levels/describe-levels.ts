/** Formats the results of `checkConsistency` and `checkTransactions` as text. */
import { describeCall } from '../explain/describe.ts';
import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';
import type { Anomaly, LevelResult } from './level-result.ts';

/** The description of an operation is truncated to this many characters. */
const MAX_CHARACTERS = 200;
/** The maximum number of operations that are listed for a dependency cycle. */
const MAX_LISTED = 24;

/** Returns a sentence that names the strongest level that holds, and any levels left undecided. */
export function describeLevel({ level, verdicts }: LevelResult): string {
  const levels = Object.keys(verdicts);
  const undecided = levels.filter((each) => verdicts[each] === 'unknown').join(', ');
  if (level === 'none') return `No weaker level holds either, not even ${levels.at(-1)}.`;
  if (level === 'unknown') return `No level could be confirmed (undecided: ${undecided}).`;
  if (undecided !== '') return `The history satisfies at least ${level} (undecided: ${undecided}).`;
  // No level above this one was checked, so a stronger level may hold too. The message therefore
  // must not call this level the strongest one that holds.
  if (level === levels[0]) return `The history satisfies the level ${level}.`;
  return `The strongest level that holds is ${level}.`;
}

/**
 * Lists the operations of an anomaly, one per line. If they form a cycle, the dependencies appear
 * between them, and an arrow leads from the last back to the first.
 *
 * @param history - the checked operations, followed by the failed ones if the check was given any
 * @param placeOf - formats the location of an operation, such as `line 12`
 */
export function describeAnomaly<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  { cycle, operations }: Anomaly,
  placeOf: (index: number) => string = (index) => `operation ${index}`,
): string[] {
  const describe = (index: number): string => {
    const call = describeCall(model, history[index]!);
    const text = call.length > MAX_CHARACTERS ? `${call.slice(0, MAX_CHARACTERS)} ...` : call;
    return `${placeOf(index)}, client ${history[index]!.clientId}: ${text}`;
  };
  if (cycle.length === 0) return operations.slice(0, MAX_LISTED).map(describe);
  const lines = cycle
    .slice(0, MAX_LISTED)
    .flatMap(({ from, kind, reason }, place) => [
      `${place === 0 ? '+->' : '|  '} ${describe(from)}`,
      `|     | ${kind}: ${reason}`,
    ]);
  if (cycle.length > MAX_LISTED) lines.push(`|   ... ${cycle.length - MAX_LISTED} more operations`);
  const others = operations.filter((index) => !cycle.some(({ from }) => from === index));
  const evidence = others.slice(0, MAX_LISTED).map((index) => `see also ${describe(index)}`);
  return [...lines, '+-----+', ...evidence];
}
