/** A job in CI may be killed before a report ends, so its log gets the failure's command early. */
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';

/** A report that takes longer than this names the command to repeat its run in advance, in ms. */
const REMINDER_MS = 5000;

/** The timeline of a run with this many events may keep a timer from firing for seconds. */
const LONG_RUN_EVENTS = 200_000;

/**
 * Prints the command that repeats a failed run, unless the caller clears the returned timer first.
 * A terminal gets no such line.
 * @param activity the words before the command, which say what delays the report
 */
export function remindOfCommand(result: RunResult, activity: string): NodeJS.Timeout | undefined {
  if (process.stderr.isTTY || isAsExpected(result) || result.repro === '') return undefined;
  const remind = (): void => void process.stderr.write(`running: ${activity} ${result.repro}\n`);
  if (result.events < LONG_RUN_EVENTS) return setTimeout(remind, REMINDER_MS).unref();
  remind();
  return undefined;
}
