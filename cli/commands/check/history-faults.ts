/** Reads the faults of a saved run, so that the page of its history can show them. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Annotation, HistoryLineMetadata, Operation } from '../../../porcupine-ts/index.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { readText } from '../../../framework/common/node-read-text.ts';
import { parseTrace } from '../../../framework/definitions/files/trace-file.ts';
import { faultSpans } from '../../../framework/explain/trace/fault-spans.ts';
import { upgradedTrace } from '../../../framework/explain/trace/stored-trace.ts';

/** The name of the row in which the page shows faults. */
const TAG = 'faults';

/**
 * Returns the faults in the trace that was saved next to a history, or [] if there is no trace.
 * @throws FileError if the trace is damaged or belongs to another run
 */
export function faultsBeside(
  file: string,
  history: readonly Operation<unknown, unknown>[],
): Annotation[] {
  const trace = join(dirname(file), 'trace.ndjson');
  if (basename(file) !== 'history.jsonl' || !existsSync(trace)) return [];
  const { header, records } = parseTrace(readText(trace), trace);
  const { scenario, seed } = headOf(file);
  if (header.scenario !== scenario || header.seed !== seed) {
    throw new FileError(trace, 'belongs to a different run than the history next to it');
  }
  const stampAt = clockOf(history);
  if (stampAt === undefined) return [];
  return faultSpans(upgradedTrace(records, 'simulator')).map(({ id, text, fromUs, untilUs }) => ({
    tag: TAG,
    start: stampAt(fromUs),
    end: stampAt(untilUs),
    description: text,
    details: id,
  }));
}

/** Returns the scenario and seed from a history's header line, or {} if it has no header. */
function headOf(file: string): { readonly scenario?: unknown; readonly seed?: unknown } {
  const [line = ''] = readText(file).split('\n', 1);
  try {
    return (JSON.parse(line) ?? {}) as { scenario?: unknown; seed?: unknown };
  } catch {
    return {};
  }
}

/**
 * Returns a function that converts a virtual time in µs to the history's own timestamps, by
 * interpolating between calls and returns. Returns undefined if the history has no virtual times.
 */
function clockOf(
  history: readonly Operation<unknown, unknown>[],
): ((us: number) => number) | undefined {
  const known: [us: number, stamp: number][] = [];
  for (const { call, return: end, metadata } of history) {
    const { invokedUs, completedUs } = (metadata ?? {}) as Partial<HistoryLineMetadata>;
    if (invokedUs !== undefined) known.push([invokedUs, call]);
    if (completedUs !== undefined && end !== undefined) known.push([completedUs, end]);
  }
  known.sort(([, a], [, b]) => a - b);
  const [first, last] = [known[0], known.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  return (us) => {
    // Clamp times before the first call or after the last return to just outside the history.
    if (us < first[0]) return first[1] - 1;
    const next = known.findIndex(([at]) => at > us);
    if (next < 0) return us > last[0] ? last[1] + 1 : last[1];
    const [before, after] = [known[next - 1] ?? first, known[next]!];
    return before[1] + ((us - before[0]) / (after[0] - before[0])) * (after[1] - before[1]);
  };
}
