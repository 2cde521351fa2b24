/** Options and help of `faultlab bugs`. */
import type { Command } from 'commander';
import { numberOfLab } from '../options/lab-names.ts';
import { collect, withPacks } from '../options/fixture-options.ts';
import { JOBS } from './shared.ts';
import { OutputOption } from '../options/output-options.ts';

export function addBugs(root: Command): void {
  const bugs = root
    .command('bugs')
    .description('list and explain the known bugs that --bug enables');
  addList(bugs);
  addShow(bugs);
  addMatrix(bugs);
}

function addList(bugs: Command): void {
  const command = bugs
    .command('list', { isDefault: true })
    .description('list the known bugs (the default)')
    .argument('[filter]', 'list only the bugs of a system (raft), or those whose title matches')
    .option('--lab <lab>', 'list only the bugs of this lab, such as raft', numberOfLab)
    .option('--json', 'print one line of JSON per bug');
  withPacks(command).action(async (filter, options) => {
    const { listBugs } = await import('../commands/bugs.ts');
    process.exitCode = listBugs(filter, options);
  });
}

function addShow(bugs: Command): void {
  const command = bugs
    .command('show')
    .description('explain a bug and show how to trigger it')
    .argument('<id>', 'ID of the bug, such as KV1 or LK3')
    .option('--json', 'print the bug as one line of JSON');
  withPacks(command).action(async (id, options) => {
    const { showBug } = await import('../commands/bugs.ts');
    process.exitCode = showBug(id, options);
  });
}

function addMatrix(bugs: Command): void {
  const command = bugs
    .command('matrix')
    .description('measure which scenarios catch each bug, and how quickly')
    .argument('[id...]', 'IDs of bugs, such as KV1 or LK3 (default: all, or all of --pack)')
    .option('--lab <lab>', 'measure only the bugs of this lab, such as raft', numberOfLab)
    .option(
      '--scenario <name>',
      `try this scenario or pattern ('raft/*') instead of the bug's own scenarios (repeatable)`,
      collect,
    )
    .option('--most <n>', 'maximum number of seeds to try per range', '60')
    .option('--ranges <n>', 'number of disjoint seed ranges, each an independent trial', '5')
    .option('--view', "only run with checks of the servers' internal state (default: both ways)")
    .option('--no-view', 'only run without those checks, where the scenario allows it')
    .option('--official', "also try the lab's official tests, without checks of internal state")
    .option('--passes <n>', 'number of passes over the official tests, one seed per pass', '3')
    .option('--jobs <n>', JOBS)
    .addOption(new OutputOption('--md <file>', 'also write the results as a Markdown table'))
    .option('--json', 'print one line of JSON per bug, then a summary')
    .addHelpText('after', '\nExit codes: 0 all bugs caught, 1 a bug was missed, 130 interrupted.');
  withPacks(command).action(async (ids, options) => {
    const { matrixCommand } = await import('../course/commands/matrix/matrix.ts');
    process.exitCode = await matrixCommand(ids, options);
  });
}
