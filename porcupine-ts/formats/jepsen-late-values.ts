/** Handles the clients of Jepsen tests that choose a write's value only after its `:invoke`. */
import type { Operation } from '../history/operation.ts';
import { builtInOf } from '../model/built-in.ts';
import type { AnyModel } from '../model/model.ts';
import { fileLineOf, type WeakGuess } from '../reading/weak-guess.ts';
import type { HistoryWarning } from './annotated-history.ts';
import type { JepsenEvent } from './jepsen-events.ts';

type History = readonly Operation<unknown, unknown>[];

/**
 * Gives each write whose `:invoke` has nil the value of its completion, as Knossos does. If some
 * write has got its value in that way, `valueless` has the lines of the pending ones that lack one.
 */
export function withCompletedValues(
  given: readonly JepsenEvent[],
  model: AnyModel,
): { events: JepsenEvent[]; valueless: Set<number> } {
  const { shapes } = builtInOf(model) ?? {};
  const isWrite = (name: string = ''): boolean =>
    name === 'write' ||
    ['value', 'to', 'delta'].some((field) => field in (shapes?.[name]?.input ?? {}));
  const events = [...given];
  const open = new Map<unknown, number>();
  const valueless = new Set<number>();
  let hasLateValues = false;
  for (const [index, { process, type, name, value, line }] of given.entries()) {
    const start = open.get(process);
    open.delete(process);
    if (type === 'invoke' && lacksValue(value) && name !== 'txn' && isWrite(name)) {
      open.set(process, index);
      valueless.add(line);
    }
    if (start === undefined || type === 'invoke') continue;
    const call = events[start]!;
    const hasValue = !lacksValue(value) && (call.value === null || isPair(value));
    if (hasValue) events[start] = { ...call, value };
    if (hasValue || type !== 'info') valueless.delete(call.line);
    hasLateValues ||= hasValue && type === 'ok';
  }
  return { events, valueless: hasLateValues ? valueless : new Set() };
}

/** Returns the guess that the pending writes on some lines have written nil, if there are any. */
export function valueGuesses(lines: ReadonlySet<number>, warnings: HistoryWarning[]): WeakGuess[] {
  const [line] = lines;
  if (line === undefined) return [];
  const readings = 'this write may have written nil, or a value that no event records';
  const remedy = 'Record the value in its :invoke or :info';
  warnings.push({ line, message: `${readings}. ${remedy}` });
  const reread = (all: History): History => all.filter((one) => !lines.has(fileLineOf(one)!));
  return [{ lines, readings, remedy, reread }];
}

/** Returns true for nil, and for `[key nil]`. */
function lacksValue(value: unknown): boolean {
  return value === null || (isPair(value) && value[1] === null);
}

function isPair(value: unknown): value is unknown[] {
  return Array.isArray(value) && value.length === 2;
}
