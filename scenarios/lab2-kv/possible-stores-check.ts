/** Checks the history of a run in which keys may expire, or operations choose. */
import type { VersionedKvInput, VersionedKvOutput } from '../../porcupine-ts/index.ts';
import { callText } from '../../framework/common/value-text.ts';
import type { Check, FinishedRun } from '../../framework/definitions/define/check.ts';
import {
  linearizable,
  type LinearizableOptions,
} from '../../framework/definitions/judge/linearizable.ts';
import type { PossibleStores } from './possible-stores.ts';
import { timesOf, withTimes, type TimedInput } from './timed-input.ts';

export const TOO_MANY_STORES: string =
  'too many states of the store are possible, so let fewer timers run at once, as with ' +
  '--set keys=3, give them a finite latest time, or let an operation choose among fewer options';

/** @param create returns a new model, because each check has its own limits */
export function possibleStoresCheck(
  create: () => PossibleStores,
  options: LinearizableOptions<VersionedKvInput, VersionedKvOutput>,
): Pick<Required<Check>, 'judge' | 'picture' | 'watch'> {
  const reading: LinearizableOptions<TimedInput, VersionedKvOutput>['reading'] = (run) => {
    const read = options.reading?.(run);
    const lines = new Map(run.history.map((line) => [line.input, line]));
    return (operation) => ({
      ...(read?.(operation) ?? operation),
      input: withTimes(operation.input, lines.get(operation.input)!),
    });
  };
  const checkOf = ({ model }: PossibleStores, maxSteps = options.maxSteps!): Check =>
    linearizable(model, { ...options, reading, maxSteps });
  return {
    judge(run, cluster) {
      const stores = create();
      const found = checkOf(stores).judge(withLabels(run), cluster);
      if (found === undefined || !stores.hasOverflowed()) return found;
      return { verdict: 'unknown', kind: 'too many possible stores', message: TOO_MANY_STORES };
    },
    picture(run, cluster) {
      const stores = create();
      const picture = checkOf(stores).picture!(run, cluster);
      // A search that stops at once shows the history as undecided.
      return stores.hasOverflowed() ? checkOf(create(), 1).picture!(run, cluster) : picture;
    },
    watch(run, violated) {
      const stores = create();
      const check = linearizable(stores.model, options as never);
      const watcher = check.watch!(run, () => stores.hasOverflowed() || violated());
      const inputs: TimedInput[] = [];
      return {
        called: (line) =>
          watcher.called({ ...line, input: (inputs[line.id] = withTimes(line.input, line)) }),
        settled(line) {
          // The online checker applies an operation only after it has been settled.
          Object.assign(inputs[line.id]?.times ?? {}, timesOf(line));
          watcher.settled(line);
        },
      };
    },
  };
}

/** Labels each line with its call, so that a message does not quote the times in its input. */
function withLabels(run: FinishedRun): FinishedRun {
  const history = run.history.map((line) => ({ label: callText(line.input), ...line }));
  return { ...run, history };
}
