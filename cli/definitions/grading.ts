/** Options and help of the commands that test a lab solution. */
import type { Command } from 'commander';
import { gradeHelp } from '../course/commands/grade/help.ts';
import {
  collect,
  referenceOption,
  withCodeOptions,
  withPacks,
} from '../options/fixture-options.ts';
import { JOBS, noShrinkOption, withSeedRange, withResultOptions } from './shared.ts';
import { OutputOption } from '../options/output-options.ts';

const TESTS =
  'use the test files of this clean copy of the course instead of those in the solution';

export function addGrade(root: Command): void {
  const command = root
    .command('grade')
    .description('test a lab solution, score it and explain failures')
    .argument(
      '[file...]',
      'solutions in Go or TypeScript: folders, files, archives or patterns ' +
        '(default: the project that "init" created)',
    )
    .option('--impl <file>', 'another way to name a solution (repeatable)', collect)
    .addOption(referenceOption())
    .option(
      '--lab <lab>',
      'grade only this lab (raft), part (3C) or system (repeatable; default: every lab that ' +
        'the solution implements; required for several solutions)',
      collect,
    );
  withSeedRange(command, '1..10')
    .option(
      '--duration <time>',
      'spend this much extra time on the scenarios with random faults: 60s, 5m',
    )
    .option('--tests <folder>', `Go only: ${TESTS}`)
    .option('--quick', 'Go only: one seed per official test and no score, also with --json')
    .option('--only-failed', 'rerun what failed last time; for Go, then continue with new seeds')
    .option('--watch', 'grade again whenever one of your files changes, until Ctrl-C')
    .option(
      '--timeout <time>',
      "fail a run after this much virtual time (default: 150s for the course's Go tests)",
    )
    .option('--jobs <n>', JOBS)
    .option('--verbose', 'explain up to five kinds of failure instead of only the first')
    .addOption(noShrinkOption())
    .addOption(new OutputOption('--csv <file>', 'write a table with one row per solution'))
    .option('--resume', 'continue an interrupted grading of several solutions');
  withResultOptions(command, 'print one line of JSON per test and one per solution').addHelpText(
    'after',
    gradeHelp,
  );
  withPacks(command).action(async (files, options) => {
    const { gradeCommand } = await import('../course/commands/grade/grade.ts');
    process.exitCode = await gradeCommand(files, options);
  });
}

const TEST_HELP = `
Each test runs in its own process, with a seeded scheduler and a virtual clock. The same seed
always gives the same run, even after you add print statements.

The tests that failed last time run first. If several runs fail in the same way, one of them is
explained and saved with its trace, which you can open with "faultlab view" or "faultlab replay".
Nothing is written to the tested folder.

Exit codes: 0 all tests pass, 1 a test fails, 2 a test is inconclusive, 64 the code does not
compile or the arguments are invalid, 130 interrupted.`;

export function addTest(root: Command): void {
  const command = root
    .command('test')
    .description("run the course's own Go tests quickly and reproducibly")
    .argument('[folder]', 'your copy of the labs, from 2020 to 2026', '.')
    .option(
      '--lab <lab>',
      'run only this lab (raft), or this part (3C) or package of your edition (repeatable)',
      collect,
    )
    .option('--run <regex>', 'run only the tests whose name matches')
    .option('--seed <seed>', 'run with this seed, or "random" for a new one (default: 1)')
    .option('--count <n>', 'run with seeds 1 to n')
    .option('--seeds <range>', 'run with a range of seeds, such as 101..200')
    .option('--tests <folder>', TESTS)
    .option('--stress', 'schedule goroutines at random, to find races that Go rarely exposes')
    .option('--race', "run under Go's race detector")
    .option('--no-vet', 'run the tests even if "go vet" finds a problem')
    .option(
      '--log [name]',
      "save your code's whole log of a failure, with the tested lab's switches such as Debug " +
        'and VERBOSE on; name a lower package to add it, or another switch as NAME or ' +
        'NAME=VALUE, or both as in raft,Level=2',
    )
    .option('--debug', 'run one test with one seed in the debugger Delve')
    .option(
      '--stop-at <time>',
      'with --debug: stop at a virtual time, or at the first "wrong-step"',
    )
    .option('--server <name>', 'with --debug: stop in this server process, such as s1 or g2.s0')
    .option('--listen <port>', 'with --debug: wait for an editor instead of using the terminal')
    .option('--only-failed', 'rerun only the tests and seeds that failed when they last ran')
    .option('--watch', 'test again whenever one of your files changes, until Ctrl-C')
    .option('--timeout <time>', 'fail a test after this much virtual time (default: 150s)')
    .option('--jobs <n>', 'number of tests to run at a time (default: one per core)')
    .option('--verbose', 'print the output of every run');
  withResultOptions(command, 'print one line of JSON per test')
    .addHelpText('after', TEST_HELP)
    .action(async (folder, options) => {
      const { testCommand } = await import('../course/commands/test/test.ts');
      process.exitCode = await testCommand(folder, options);
    });
}

export function addSuite(root: Command): void {
  const command = root
    .command('suite')
    .description("run the official tests and compare with the course's timings")
    .option(
      '--lab <lab>',
      'run only the tests of this lab (raft) or part (3C) (repeatable)',
      collect,
    );
  withSeedRange(command, '1..1')
    .option('--set <key=value>', 'set a parameter of every test (repeatable)', collect)
    .option('--jobs <n>', JOBS);
  withResultOptions(command, 'print one line of JSON per test, then a summary');
  withCodeOptions(command).action(async (options) => {
    const { suiteCommand } = await import('../course/commands/suite.ts');
    process.exitCode = await suiteCommand(options);
  });
}
