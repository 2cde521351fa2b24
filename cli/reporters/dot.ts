import pc from 'picocolors';
import { isAsExpected } from '../../harness/judge/result.ts';
import type { Verdict } from '../../harness/judge/verdict.ts';
import { inItsColour, sweepBlock } from '../../report/text/run.ts';
import { print, textWidth } from '../terminal/output.ts';
import type { Reporter } from './reporter.ts';

const LETTERS: Readonly<Record<Verdict, string>> = {
  // A pass is normally printed as a dot. `P` marks a pass where the scenario expected a failure.
  pass: 'P',
  violation: 'V',
  crash: 'C',
  unknown: '?',
  vacuous: '0',
  nondeterministic: 'N',
};

/** Prints a dot per seed, or a letter if it did not end as expected, and then a summary. */
export function dotReporter(): Reporter {
  const width = textWidth();
  let column = 0;
  const put = (mark: string): void => {
    process.stdout.write(column++ % width === 0 && column > 1 ? `\n${mark}` : mark);
  };
  return {
    begin({ scenario, seeds }) {
      print(`${scenario}  ${seeds}`);
      column = 0;
    },
    result(result) {
      const { verdict } = result;
      put(isAsExpected(result) ? pc.dim('.') : inItsColour(verdict, LETTERS[verdict]));
    },
    end({ summary, folders }) {
      if (column > 0) print('');
      print(sweepBlock(summary, folders, width));
    },
  };
}
