import { printJson } from '../terminal/output.ts';
import type { Reporter } from './reporter.ts';

/** Prints one line of JSON per seed, and one for the summary. */
export function jsonReporter(): Reporter {
  return {
    result: (result) => printJson(result),
    end: ({ summary }) => printJson({ summary }),
  };
}
