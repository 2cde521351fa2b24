import {
  isTransactional,
  lineOf,
  type HistoryOutcome,
} from '../../../framework/definitions/judge/check-history.ts';
import {
  checkOperations,
  rwRegisterModel,
  type HistoryWarning,
} from '../../../porcupine-ts/index.ts';
import { withoutGuesses } from '../../../porcupine-ts/reading/weak-guess.ts';

/** Suggests `--initial` if a store that was not empty at the start could explain a violation. */
export function initialNotes({ model, history, result, levels }: HistoryOutcome): HistoryWarning[] {
  const advice = 'If the store was not empty at the start, pass its state with --initial';
  if (isTransactional(model)) {
    const [read] =
      levels?.anomalies.find(({ kind }) => kind === 'unwritten value')?.operations ?? [];
    if (read === undefined || model !== rwRegisterModel) return [];
    const message = `no transaction wrote a value that this one read. ${advice}`;
    return [{ line: lineOf(levels!.operations[read]!), message }];
  }
  const { violation } = result;
  if (violation === undefined) return [];
  const own = withoutGuesses(history).filter(
    ({ input }) => model.partitionKey?.(input) === violation.partition,
  );
  // A failed compare-and-set neither changes the state nor reveals it.
  const [first] = own
    .filter(({ output }) => output !== undefined && Reflect.get(Object(output), 'ok') !== false)
    .toSorted((a, b) => a.return! - b.return!);
  if (first === undefined) return [];
  const start = own
    .filter(({ call }) => call <= first.return!)
    .map((one, clientId) =>
      one.return! <= first.return!
        ? { ...one, clientId }
        : { clientId, input: one.input, call: one.call },
    );
  if (checkOperations(model, start, { maxSteps: 100_000 }).verdict !== 'illegal') return [];
  return [{ line: lineOf(first), message: `no earlier operation explains this result. ${advice}` }];
}
