/** Options and help of the commands that test a lab solution. */
import type { Command } from 'commander';
import { gradeHelp } from '../commands/grade/help.ts';
import { collect, withCodeOptions, withPacks } from '../options/target-options.ts';
import { JOBS, withSeedRange } from './shared.ts';

export function addGrade(root: Command): void {
  const command = root
    .command('grade')
    .description('test a lab solution, score it and explain failures')
    .argument('[file...]', 'solutions in Go or TypeScript: folders, files, archives or patterns')
    .option('--impl <file>', 'another way to name a solution (repeatable)', collect)
    .option(
      '--lab <lab>',
      'grade only this lab (3), part (3C) or system (repeatable; default: every lab that the ' +
        'solution implements)',
      collect,
    );
  withSeedRange(command, '1..10')
    .option('--only-failed', 'Go only: rerun what failed last time, then continue with new seeds')
    .option('--jobs <n>', JOBS)
    .option('--csv <file>', 'write a table with one row per solution')
    .option('--resume', 'continue an interrupted grading of several solutions')
    .option('--json', 'print one line of JSON per test and one per solution')
    .addHelpText('after', gradeHelp);
  withPacks(command).action(async (files, options) => {
    const { gradeCommand } = await import('../commands/grade/grade.ts');
    process.exitCode = await gradeCommand(files, options);
  });
}

export function addSuite(root: Command): void {
  const command = root
    .command('suite')
    .description("run the official tests and compare with the course's timings")
    .option('--lab <lab>', 'run only the tests of this lab (3) or part (3C)');
  withSeedRange(command, '1..1')
    .option('--set <key=value>', 'set a parameter of every test (repeatable)', collect)
    .option('--jobs <n>', JOBS)
    .option('--json', 'print one line of JSON per test, then a summary');
  withCodeOptions(command).action(async (options) => {
    const { suiteCommand } = await import('../commands/suite.ts');
    process.exitCode = await suiteCommand(options);
  });
}
