/**
 * Explains the tester's verdict "history is not linearizable", by checking the operations that it
 * has recorded with the same rules.
 */
import { explainViolation } from '../../../../framework/definitions/judge/explain-violation.ts';
import { MAX_STEPS } from '../../../../framework/definitions/judge/linearizable.ts';
import {
  checkOperations,
  HistoryError,
  appendModel,
  versionedKvLabModel,
  type AppendInput,
  type AppendOutput,
  type Model,
  type Operation,
  type Violation as CheckerViolation,
  type VersionedKvInput,
  type VersionedKvOutput,
  type VersionedPutOutput,
} from '../../../../porcupine-ts/index.ts';
import type { ClerkCall } from './clerk-calls.ts';
import type { RawRecord } from './raw-trace.ts';
import { errOf } from './rpcs.ts';

/** An operation in the tester's log, with the call of the clerk that has performed it. */
export interface ClerkOperation {
  readonly record: RawRecord<'operation'>;
  readonly call: ClerkCall | undefined;
}

/** Why a history is not linearizable. */
export interface HistoryFinding {
  readonly sentences: readonly string[];
  /** Undefined if the key's data is correct, and only the result of a put is wrong. */
  readonly key: string | undefined;
  /** The call that exposes the violation. */
  readonly call: ClerkCall | undefined;
  /** The other calls that the violation involves. */
  readonly involved: readonly ClerkCall[];
}

type KvOperation = Operation<VersionedKvInput, VersionedKvOutput>;

const PUT_RESULTS: readonly string[] = ['OK', 'ErrVersion', 'ErrNoKey', 'ErrMaybe'];

/** The number of operations that a finding shows. */
const MAX_OPERATIONS = 3;

const MAYBE_RULE =
  'The tester assumes that a put with ErrMaybe has taken effect if its version was current, ' +
  'so a clerk must retry until a server replies with OK, ErrVersion or ErrNoKey.';

const APPLIED_RULE = 'A put whose earlier attempt may have been applied must return ErrMaybe.';

/** Returns the contradiction in a history, or undefined if there is none. */
export function explainHistory(operations: readonly ClerkOperation[]): HistoryFinding | undefined {
  if (operations.some(({ record }) => !('Version' in record.input)))
    return explainAppends(operations);
  const history = operations.map(toOperation);
  const violation = forbiddenResult(history) ?? contradiction(versionedKvLabModel, history);
  if (violation === undefined) return undefined;
  const involved = [violation.index, ...violation.operations];
  const shown = [...new Set(involved)].slice(0, MAX_OPERATIONS);
  const hasMaybe = shown.some((index) => history[index]!.output!.err === 'ErrMaybe');
  // If a rejected put has had an effect, its result is wrong, and not that of the later operation.
  const applied = shown.find((index) => isDenied(operations[index]!));
  const culprit = applied ?? violation.index;
  const rule = applied === undefined ? hasMaybe && MAYBE_RULE : APPLIED_RULE;
  return {
    sentences: [`Contradiction: ${violation.reason}.`, ...(rule === false ? [] : [rule])],
    key:
      applied === undefined && PUT_RESULTS.includes(history[culprit]!.output!.err)
        ? history[violation.index]!.input.key
        : undefined,
    call: operations[culprit]!.call,
    involved: shown
      .filter((index) => index !== culprit)
      .flatMap((index) => operations[index]!.call ?? []),
  };
}

/** Returns true for a put that has returned ErrVersion, although a server had replied OK to it. */
function isDenied({ record, call }: ClerkOperation): boolean {
  const attempts = call?.rpcs.filter(({ method }) => method === 'Put') ?? [];
  return record.output.Err === 'ErrVersion' && attempts.some((rpc) => errOf(rpc) === 'OK');
}

/** Checks the gets, puts and appends of the editions until 2024. */
function explainAppends(operations: readonly ClerkOperation[]): HistoryFinding | undefined {
  // The tracer shortens long strings. Leaving out a result cannot make a history illegal.
  if (operations.some(({ record }) => record.input.Value.includes('…'))) return undefined;
  const exact = operations.map((operation): Operation<AppendInput, AppendOutput> => {
    const { Op, Key: key, Value: value } = operation.record.input;
    const read = operation.record.output.Value;
    const timed = toOperation(operation);
    if (Op !== 0)
      return { ...timed, input: { op: Op === 1 ? 'put' : 'append', key, value }, output: {} };
    return {
      ...timed,
      input: { op: 'get', key },
      output: read.includes('…') ? undefined : { value: read },
    };
  });
  // The earliest contradiction of any key is the least likely to follow from another bug.
  const [first] = [...Map.groupBy(exact, ({ input }) => input.key).values()]
    .flatMap((own) => {
      const violation = contradiction(appendModel, own);
      return violation === undefined ? [] : [{ own, violation, wrong: own[violation.index]! }];
    })
    .toSorted((a, b) => a.wrong.return! - b.wrong.return!);
  if (first === undefined) return undefined;
  const { call, record } = operations[exact.indexOf(first.wrong)]!;
  const sentences = [
    `Contradiction: ${explainViolation(appendModel, first.own, first.violation)}.`,
  ];
  return { sentences, key: record.input.Key, call, involved: [] };
}

interface Violation {
  readonly reason: string;
  readonly index: number;
  readonly operations: readonly number[];
}

/** Finds a put that has returned an error which only servers may use, such as ErrWrongGroup. */
function forbiddenResult(history: readonly KvOperation[]): Violation | undefined {
  const index = history.findIndex(({ output }) => !PUT_RESULTS.includes(output!.err));
  if (index === -1) return undefined;
  const reason = `Put returned "${history[index]!.output!.err}" to the tester`;
  return { reason, index, operations: [index] };
}

function contradiction<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
): CheckerViolation<I, O> | undefined {
  try {
    return checkOperations(model, history, { maxSteps: MAX_STEPS }).violation;
  } catch (error) {
    // An edited tester may record operations that the model does not define.
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}

function toOperation({ record, call }: ClerkOperation): KvOperation {
  const { client, callNs, returnNs, input, output } = record;
  const common = {
    clientId: call?.node ?? client,
    call: callNs,
    return: returnNs,
    metadata: { invokedUs: toWholeMs(callNs), completedUs: toWholeMs(returnNs) },
  };
  if (input.Op === 0) {
    // The tester ignores the error of a get.
    const result = { value: output.Value, version: output.Version, err: 'OK' } as const;
    return { ...common, input: { op: 'get', key: input.Key }, output: result };
  }
  const put = { op: 'put', key: input.Key, value: input.Value, version: input.Version } as const;
  return { ...common, input: put, output: { err: output.Err as VersionedPutOutput['err'] } };
}

/** Converts ns to µs, rounded to the precision with which the report prints times. */
function toWholeMs(ns: number): number {
  return Math.round(ns / 1e6) * 1000;
}
