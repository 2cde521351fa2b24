import { randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import {
  annotations,
  caseAnnotations,
  casesMarkdown,
  limitAnnotations,
  markdown,
} from '../../framework/report/export/github.ts';
import { orFileError } from '../../framework/report/store/node-file-errors.ts';
import { shortenMiddle } from '../../framework/common/shorten.ts';
import { print } from '../terminal/output.ts';
import { textWidth } from '../../framework/report/text/node-width.ts';
import type { Reporter } from './reporter.ts';
import { namedSummary } from '../../framework/report/compare/comparison.ts';
import { firstFailureText, sweepBlock } from '../../framework/report/text/sweep.ts';

/** GitHub drops a summary of more than 1 MiB, and a character has up to three bytes. */
const MAX_SUMMARY_LENGTH = 340_000;

/**
 * Prints GitHub Actions annotations, and writes the job summary if the workflow provides a file.
 */
export function githubReporter(hasMetrics: boolean = false): Reporter {
  const resume = suspendWorkflowCommands();
  return {
    onFirstFailure: (result, isContinued) =>
      print(firstFailureText(result, isContinued, textWidth())),
    onSweepEnd: (sweep) =>
      print(sweepBlock(namedSummary(sweep), sweep.folders, textWidth(), hasMetrics)),
    onClose({ sweeps, tests, notes }) {
      resume();
      const summaries = sweeps.map(namedSummary);
      const all = [
        ...summaries.flatMap((summary) => annotations(summary)),
        ...caseAnnotations(tests),
      ];
      for (const line of limitAnnotations(all)) print(line);
      if (sweeps.length > 0) appendJobSummary(markdown(summaries));
      else if (tests.length > 0) appendJobSummary(casesMarkdown(tests, notes));
    },
  };
}

/**
 * Makes GitHub ignore workflow commands, so that a run's output cannot inject one, until the
 * returned function is called.
 */
function suspendWorkflowCommands(): () => void {
  const token = randomBytes(8).toString('hex');
  print(`::stop-commands::${token}`);
  return () => print(`::${token}::`);
}

/** Adds Markdown to the job summary, if the workflow provides a file for it. */
function appendJobSummary(text: string): void {
  const file = process.env['GITHUB_STEP_SUMMARY'];
  if (file === undefined || file === '') return;
  orFileError(file, () => appendFileSync(file, shortenMiddle(text, MAX_SUMMARY_LENGTH)));
}
