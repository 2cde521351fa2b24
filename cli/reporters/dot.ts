import pc from 'picocolors';
import { isAsExpected } from '../../framework/definitions/judge/result.ts';
import type { Verdict } from '../../framework/definitions/define/verdict.ts';
import { caseCounts } from '../../framework/report/export/test-case.ts';
import { clean, visible } from '../../framework/report/fold.ts';
import { inItsColour } from '../../framework/report/text/run.ts';
import { print } from '../terminal/output.ts';
import { textWidth } from '../../framework/report/text/node-width.ts';
import type { Ending, Reporter } from './reporter.ts';
import { firstFailureText, sweepBlock } from '../../framework/report/text/sweep.ts';

const LETTERS: Readonly<Record<Verdict, string>> = {
  // A pass is normally printed as a dot. `P` marks a pass where the scenario expected a failure.
  pass: 'P',
  violation: 'V',
  crash: 'C',
  unknown: '?',
  vacuous: '0',
  nondeterministic: 'N',
};

/** Prints one character per result, in lines of the terminal's width. */
class Dots {
  private column = 0;

  /** @param outcome the unexpected verdict, or undefined if the result is as expected */
  add(outcome: Verdict | 'skipped' | undefined): void {
    if (this.column >= textWidth()) this.end();
    this.column++;
    if (outcome === undefined) process.stdout.write(pc.dim('.'));
    else process.stdout.write(outcome === 'skipped' ? '-' : inItsColour(outcome, LETTERS[outcome]));
  }

  /** Ends the current line, if it has any result. */
  end(): void {
    if (this.column > 0) print('');
    this.column = 0;
  }
}

/** Prints a dot per seed or test, or a letter if it did not end as expected, and then a summary. */
export function dotReporter(hasMetrics: boolean = false): Reporter {
  const dots = new Dots();
  return {
    onSweepStart: ({ scenario, seeds }) => print(`${scenario}  ${seeds}`),
    onRun: (result) => dots.add(isAsExpected(result) ? undefined : result.verdict),
    onFirstFailure(result, isContinued) {
      dots.end();
      print(firstFailureText(result, isContinued, textWidth()));
    },
    onSweepEnd({ summary, folders }) {
      dots.end();
      print(sweepBlock(summary, folders, textWidth(), hasMetrics));
    },
    onTests(tests) {
      for (const { failure, skipped } of tests)
        dots.add(skipped === undefined ? failure?.verdict : 'skipped');
    },
    onClose(ending) {
      dots.end();
      if (!ending.hasError && ending.tests.length > 0) printFailures(ending);
    },
  };
}

function printFailures({ sweeps, tests, notes }: Ending): void {
  for (const { suite, name, failure } of tests) {
    if (failure === undefined) continue;
    print(`\n${clean(`FAIL  ${suite}  ${name}`)}`);
    print(visible(failure.text).replaceAll(/^/gm, '      '));
  }
  if (sweeps.length > 0) return;
  print(['', ...notes.map((note) => clean(note)), caseCounts(tests)].join('\n'));
}
