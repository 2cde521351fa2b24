/** The operations that {@link causalWorkload} records, and the checks on their history. */
import { type ConsistencyLevel, registerModel } from '../../../porcupine-ts/index.ts';
import { type HistoryLine, sessionOf } from '../../definitions/define/history.ts';
import type { JsonObject } from '../../definitions/define/plan.ts';
import type { Check } from '../../definitions/define/check.ts';
import { consistent } from '../../definitions/judge/levels.ts';
import { subjectOfOperations } from '../../definitions/judge/subject.ts';

/** The input of a recorded operation. A snapshot reads several keys at once. */
export type CausalInput =
  | { readonly op: 'read'; readonly key: string }
  | { readonly op: 'write'; readonly key: string; readonly value: string }
  | { readonly op: 'snapshot'; readonly keys: readonly string[] };

/** The output of a recorded operation: `value` for a read, and `values` for a snapshot. */
export interface CausalOutput {
  readonly value?: string | null;
  readonly values?: readonly (string | null)[];
}

/** The name of the check that {@link satisfiesLevel} returns. */
export const LEVEL_CHECK = 'the history satisfies the promised consistency level';

/**
 * Returns a check that the history satisfies a consistency level. Snapshots are checked too, but
 * only the levels `causal` and `causal+` are meaningful for them.
 * @param levelOf returns the level for a run's parameters, or undefined if no level is promised.
 *   Even then, a read must return null or a value that a client has written to its key
 */
export function satisfiesLevel(
  levelOf: (params: JsonObject) => ConsistencyLevel | undefined,
): Check {
  return {
    name: LEVEL_CHECK,
    description: 'the reads and writes satisfy the promised consistency level',
    judge(run, cluster) {
      const level = levelOf(run.plan.params);
      const history = withSnapshotsAsReads(run.history);
      if (level === undefined) return unwrittenRead(history);
      return consistent(registerModel, level).judge({ ...run, history }, cluster);
    },
  };
}

/** Returns a violation for the first read of a value that no client wrote to the key. */
function unwrittenRead(history: readonly HistoryLine[]): ReturnType<Check['judge']> {
  const written = new Set<string>();
  for (const line of history) {
    const input = line.input as CausalInput;
    if (input.op === 'write') written.add(JSON.stringify([input.key, input.value]));
  }
  for (const [i, line] of history.entries()) {
    const input = line.input as CausalInput;
    const value = (line.output as CausalOutput | undefined)?.value ?? null;
    if (input.op !== 'read' || value === null) continue;
    if (written.has(JSON.stringify([input.key, value]))) continue;
    const text = JSON.stringify(value);
    return {
      verdict: 'violation',
      class: 'safety',
      kind: 'a value that no client wrote',
      message: `${line.client} read ${text}, which no client wrote to ${input.key}`,
      event: line.event,
      subject: subjectOfOperations(history, [i]),
    };
  }
  return undefined;
}

/**
 * Replaces each snapshot with two consecutive rounds of reads that return its values. The first
 * round adds all of the values to the client's causal past. The second round therefore violates
 * causal consistency if one value depends on a newer version of another key of the snapshot.
 */
function withSnapshotsAsReads(history: readonly HistoryLine[]): readonly HistoryLine[] {
  const keysOf = ({ input }: HistoryLine): readonly string[] =>
    (input as { keys?: readonly string[] }).keys ?? [];
  const scale = 4 * history.reduce((most, line) => Math.max(most, keysOf(line).length), 0);
  if (scale === 0) return history;
  return history.flatMap((line): HistoryLine[] => {
    const keys = keysOf(line);
    const invoked = scale * line.invoked;
    if (line.completed === undefined) return keys.length > 0 ? [] : [{ ...line, invoked }];
    const completed = scale * line.completed;
    if (keys.length === 0) return [{ ...line, invoked, completed }];
    const { values = [] } = line.output as CausalOutput;
    return [...keys, ...keys].map((key, i) => ({
      ...line,
      invoked: completed + 2 * i,
      completed: completed + 2 * i + 1,
      input: { op: 'read', key },
      output: { value: values[i % keys.length] },
    }));
  });
}

/**
 * Returns why `value` cannot be the final value of a key, or undefined if it can. It cannot if no
 * client wrote it, or if a client that had written or read it wrote the key again.
 */
export function finalValueProblem(
  history: readonly HistoryLine[],
  key: string,
  value: string | null,
): string | undefined {
  const observers = new Set<string>();
  let isWritten = value === null;
  for (const line of history) {
    const [client, { status }] = [sessionOf(line), line];
    const input = line.input as CausalInput;
    if (input.op === 'snapshot' || input.key !== key) continue;
    if (input.op === 'read') {
      if ((line.output as CausalOutput | undefined)?.value === value) observers.add(client);
    } else if (input.value === value) {
      isWritten = true;
      observers.add(client);
    } else if (status === 'ok' && (value === null || observers.has(client))) {
      const final = JSON.stringify(value);
      const overwrite = `${client} overwrote it with "${input.value}"`;
      return `the final value of ${key} is ${final}, although ${overwrite}`;
    }
  }
  if (isWritten) return undefined;
  return `the final value of ${key} is ${JSON.stringify(value)}, which no client wrote`;
}
