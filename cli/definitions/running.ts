/** Options and help of the commands that run and list scenarios. */
import { Option, type Command } from 'commander';
import { traceLevels } from '../../sim/trace/level.ts';
import { numberOfLab } from '../options/lab-names.ts';
import { withPacks, collect, withFixtureOptions } from '../options/fixture-options.ts';
import {
  JOBS,
  RUNS_CSV,
  noShrinkOption,
  SCENARIO,
  withSeedRange,
  withResultOptions,
} from './shared.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { OutputOption } from '../options/output-options.ts';

export function addRun(root: Command): void {
  const command = root
    .command('run')
    .description('run a lab, system or scenario once, and save the run')
    .argument('<scenario>', `${SCENARIO}; or a plan file, a regression or a folder of regressions`)
    .option('--seed <seed>', 'any string or number, or "random" for a new seed (default: 1)')
    .option('--seeds <from..to>', 'run and save each seed of a range (sweep is faster)')
    .option('--count <n>', 'run and save seeds 1 to n')
    .addOption(
      new Option(
        '--trace <level>',
        'level of detail of the saved trace (default: full, but off if an experiment passes)',
      ).choices(traceLevels),
    )
    .option('--metrics', 'also print all counters, checks and metrics (with --json: on line 2)')
    .addOption(noShrinkOption())
    .option('--nearby <n>', 'number of variations of a passing regression to try (default: 200)')
    .option('--update', "replace a regression's plan with a variation that still fails")
    .option('--out <folder>', 'write the output files of the job to this new or empty folder')
    .option('--json', 'print the result as one line of JSON');
  withFixtureOptions(command).action(async (scenario, options) => {
    const { runCommand } = await import('../commands/run/run.ts');
    process.exitCode = await runCommand(scenario, options);
  });
}

export function addSweep(root: Command): void {
  const command = root
    .command('sweep')
    .description('run many seeds and report the ones that fail')
    .argument('<scenario...>', `${SCENARIO}; or a quoted pattern such as 'raft/*'`);
  withSeedRange(command, "1..100, or 1..10 if your scenario's faults are searched by default")
    .option('--duration <time>', 'run each scenario for this long: 500ms, 60s, 5m, 1h')
    .option('--fresh', 'use new seeds, by giving them a random prefix')
    .option('--jobs <n>', JOBS)
    .option('--resume', 'continue an interrupted sweep that had the same options')
    .addOption(noShrinkOption())
    .option(
      '--vary <name=a,b,c>',
      'print a table with one row per value (repeatable). All rows run the same 10 seeds, or the ' +
        'default seeds of your own scenario. The name is an option such as servers, loss, ' +
        'faults, disk, impl or bug, or a parameter of --set. ' +
        'Write none for no fault or bug, reference for the built-in code, and s0+s1 for two nodes',
      collect,
    )
    .option(
      '--measure <names>',
      'choose the columns and charts of --vary from the numbers of --csv, such as ' +
        'throughput,callP99Ms,outageMs,elections',
      (text, before?: string[]) => [
        ...(before ?? []),
        ...text.split(',').map((name) => name.trim()),
      ],
    )
    .option('--metrics', 'also print all counters, measurements and probes, and the digest')
    .addOption(new OutputOption('--csv <file>', RUNS_CSV))
    .option('--only-failed', 'rerun only the seeds that failed in the last sweep')
    .option('--watch', 'sweep again whenever one of your files changes, until Ctrl-C')
    .option(
      '--shard <i/n>',
      'split the seeds over n machines and run part i; "auto" or "auto/n" reads the shard ' +
        'index from the CI or Slurm environment',
    );
  withResultOptions(command, 'print one line of JSON per seed, then a summary');
  withFixtureOptions(command).action(async (scenarios, options) => {
    if (options.measure !== undefined && options.vary === undefined)
      throw new UsageError('--measure chooses the columns of a comparison, so it needs --vary');
    const { sweepCommand } = await import('../commands/sweep/sweep.ts');
    process.exitCode = await sweepCommand(scenarios, options);
  });
}

const EXPLORE_HELP = `
This command takes n consecutive messages of a run (see --messages and --after),
and tries every combination of delivering them on time, delaying them and dropping
them. That takes at most 3^n runs. The combinations that change the fewest messages
run first, and the search stops at the first failure.`;

export function addExplore(root: Command): void {
  const command = root
    .command('explore')
    .description('try every way to delay or drop a few messages')
    .argument('<run>', `${SCENARIO}; or a plan file`)
    .option('--seed <seed>', 'seed of the scenario (default: 1)')
    .option('--seeds <from..to>', 'explore each seed of a range')
    .option('--count <n>', 'explore seeds 1 to n')
    .option('--messages <n>', 'number of consecutive messages to vary', '5')
    .option('--after <n>', 'do not change the first n messages (default: 0)')
    .option(
      '--late <time>',
      'extra delay of a late message; also how long a link stays down after a drop',
      '500ms',
    )
    .option(
      '--crash [time]',
      'also crash one node at each step, for this long (default: 100ms); ' +
        'with nodes instead of a time, crash those as "run" does',
    )
    .option('--jobs <n>', JOBS)
    .option('--json', 'print the result as one line of JSON')
    .addHelpText('after', EXPLORE_HELP);
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (words) => {
    const parsed = parseOptions(words);
    const { crash } = command.opts<{ crash?: string | true }>();
    // In `explore --crash kv`, commander has given the scenario to the option.
    const startsWithOption = root.args[1]?.startsWith('-') === true;
    const isName = typeof crash === 'string' && !/^\d/.test(crash);
    if (startsWithOption && parsed.operands.length === 0 && isName) {
      parsed.operands.push(crash);
      command.setOptionValue('crash', true);
    }
    return parsed;
  };
  withFixtureOptions(command).action(async (what, options) => {
    const { exploreCommand } = await import('../commands/explore.ts');
    const { crash } = options as { crash?: string | true };
    const isTime = crash === true || /^\d/.test(crash ?? '');
    const crashes = isTime && { crash: undefined, downtime: crash };
    process.exitCode = await exploreCommand(what, { ...options, ...crashes });
  });
}

export function addList(root: Command): void {
  const command = root
    .command('list')
    .description('list the labs and systems, or their scenarios')
    .argument('[filter]', 'list the scenarios of a system (raft), or those whose name matches')
    .option('--all', 'list every scenario')
    .option('--lab <lab>', 'list the scenarios of this lab, such as raft', numberOfLab)
    .option('--params', 'also show the parameters that --set can change, and example operations')
    .option('--profiles', 'list the network, disk, clock and hardware profiles instead')
    .option('--json', 'print one line of JSON per scenario or profile');
  withPacks(command).action(async (filter, options) => {
    const { listCommand } = await import('../commands/list.ts');
    process.exitCode = listCommand(filter, options);
  });
}

export function addDemo(root: Command): void {
  root
    .command('demo')
    .description('test the labs, then find and explain a bug (npm start)')
    .option('--all', 'also run the official tests and every system, which takes about a minute')
    .action(async (options) => {
      const { demoCommand } = await import('../commands/demo.ts');
      process.exitCode = await demoCommand(options);
    });
}
