/** Options and help of the commands that present measurements and saved results. */
import type { Command } from 'commander';
import { collect, withPacks } from '../options/fixture-options.ts';
import { JOBS, REPORTERS, RUNS_CSV } from './shared.ts';
import { OutputOption } from '../options/output-options.ts';

const SWEEPS = 'sweep files, or folders that contain them';

export function addFigure(root: Command): void {
  const command = root
    .command('figure')
    .description('reproduce a figure from a paper and compare the values')
    .argument('[name]', 'a figure, such as chain-replication/4; omit it to list the figures')
    .option('--runs <n>', 'number of runs to average per point (default: set by the figure)')
    .option('--bug <id>', 'enable a known bug, to see that it changes the figure')
    .option('--jobs <n>', JOBS)
    .option('--points', 'also print a table of the points of each curve')
    .addOption(new OutputOption('--svg <file>', 'also write the plot as SVG'))
    .addOption(new OutputOption('--csv <file>', 'also write a table with one row per point'))
    .addOption(new OutputOption('--html <file>', 'also write a page with the plot and the tables'))
    .option('--json', 'print all points as one line of JSON')
    .addHelpText(
      'after',
      '\nExit codes: 0 every curve is within its tolerance or as recorded, 1 otherwise.',
    );
  withPacks(command).action(async (name, options) => {
    const { figureCommand } = await import('../commands/figure/figure.ts');
    process.exitCode = await figureCommand(name, options);
  });
}

export function addReport(root: Command): void {
  const report = root.command('report').description('show or merge the results of saved sweeps');
  report
    .command('show')
    .description('print saved results again, in any format')
    .argument('[file...]', SWEEPS, ['.faultlab'])
    .option('--reporter <name>', REPORTERS, collect)
    .addOption(new OutputOption('--csv <file>', RUNS_CSV))
    .option('--json', 'print one line of JSON per seed, then a summary')
    .action(async (paths, options) => {
      const { showReport } = await import('../commands/report/report.ts');
      process.exitCode = await showReport(paths, options);
    });
  report
    .command('merge')
    .description('combine the shards of a sweep that ran on several machines')
    .argument('<file...>', SWEEPS)
    .requiredOption('--out <folder>', 'folder for the merged sweeps, laid out like .faultlab')
    .option('--reporter <name>', REPORTERS, collect)
    .addOption(new OutputOption('--csv <file>', RUNS_CSV))
    .option('--json', 'print one line of JSON per seed, then a summary')
    .action(async (paths, options) => {
      const { mergeReports } = await import('../commands/report/report.ts');
      process.exitCode = await mergeReports(paths, options);
    });
}
