/** Options and help of the commands that inspect a run. */
import type { Command, OptionValues } from 'commander';
import { SHIVIZ_REGEXP } from '../../framework/report/export/shiviz-regexp.ts';
import { topics } from '../../sim/trace/topic.ts';
import {
  collect,
  withPacks,
  withFixtureOptions,
  referenceOption,
} from '../options/fixture-options.ts';
import { RUN } from './shared.ts';
import { OutputOption } from '../options/output-options.ts';

const LAST_RUN = `${RUN} (default: the last saved run, as its report showed it)`;

const SEED = 'seed, if the run is given as a scenario (default: 1)';

const PERFETTO = 'export the trace for Perfetto instead of printing it';
const SHIVIZ = 'export the trace for ShiViz, with vector clocks';

const EXPORT_HELP = `
To view a file written by --perfetto, open it in ui.perfetto.dev or chrome://tracing.

To view a file written by --shiviz, upload it to ShiViz. If you paste the events
into ShiViz instead, also enter this regular expression, which parses them:
  ${SHIVIZ_REGEXP}`;

export function addReplay(root: Command): void {
  const command = root
    .command('replay')
    .description('repeat a run and print its trace or its failure')
    .argument('[run]', LAST_RUN)
    .option('--seed <seed>', SEED)
    .option('--from <ms>', 'hide the events before this simulated time')
    .option('--until <ms>', 'hide the events after this time, and print the state and the tasks')
    .option(
      '--node <id>',
      'show only the events and the state of this node; if repeated, show those of these nodes ' +
        'and the messages between them',
      collect,
    )
    .option(
      '--field <path>',
      'print only the changes of a field or variable, such as votedFor or next[1], each with ' +
        'its statement and cause',
    )
    .option(
      '--function <name>',
      'print only the last calls of a function in TypeScript or JavaScript, with their ' +
        'arguments, statements and results; --all prints up to 1000',
    )
    .option(
      '--grep <text>',
      'print only the lines of the timeline, or of --log, whose values or names contain this ' +
        'text, such as shard:11, and the faults',
    )
    .option('--topic <name,...>', `show only these topics: ${topics.join(', ')}`, collect)
    .option('--event <n|n..m>', 'show only these events, with their code, payloads and senders')
    .option(
      '--log [name]',
      'print only what your code prints, with the faults; in Go, first turn on its logging, as ' +
        '"test --log" does',
    )
    .option('--explain', 'print only the explanation of the failure')
    .option(
      '--more',
      'explain the failure in more detail, with more of your functions; with --event, fold no code',
    )
    .option(
      '--package <name>',
      'like --explain, and follow the cause into this npm package',
      collect,
    )
    .option('--why <event>', 'show only the chain of events that caused this event')
    .option('--state', 'print the state of the nodes at the end')
    .option(
      '--all',
      'also show timers and repeated messages; with --why, --field or --grep, fold nothing',
    )
    .option('--lines', 'print one line per record instead of one column per node')
    .option('--step', 'step through the run interactively (type "help" at the prompt)')
    .option('--debug', 'stop in your TypeScript or JavaScript, and wait for VS Code or Chrome')
    .option('--stop-at <time>', 'with --debug: stop at a virtual time (default: "failure")')
    .option('--server <name>', 'with --debug: stop in this node, such as s1')
    .option('--listen <port>', 'with --debug: the port for the debugger (default: 9229)')
    .option('--metrics', 'print message, latency and event metrics instead of the trace')
    .addOption(new OutputOption('--perfetto <file>', PERFETTO))
    .addOption(new OutputOption('--shiviz <file>', SHIVIZ))
    .option('--json', 'print one line of JSON per event')
    .addHelpText('after', EXPORT_HELP);
  withFixtureOptions(command).action(async (named, options) => {
    process.exitCode = await replay(named, options);
  });
}

async function replay(named: string | undefined, options: OptionValues): Promise<number> {
  const { namedOrLastRun, noteShrunkReport } = await import('../options/last-report.ts');
  const what = namedOrLastRun(named);
  noteShrunkReport(what);
  if (['debug', 'stopAt', 'server', 'listen'].some((name) => options[name] !== undefined))
    return await (await import('../commands/debug/debug.ts')).debugCommand(what, options);
  if (options['step'] === true)
    return await (await import('../commands/replay/step.ts')).stepCommand(what, options);
  return await (await import('../commands/replay/replay.ts')).replayCommand(what, options);
}

export function addShrink(root: Command): void {
  const command = root
    .command('shrink')
    .description('reduce a failing run to the faults and operations that matter')
    .argument('[run]', LAST_RUN)
    .option('--seed <seed>', SEED)
    .option('--seeds <from..to>', 'shrink the first seed of this range that fails')
    .option('--count <n>', 'shrink the first of seeds 1 to n that fails')
    .option('--max-runs <n>', 'maximum number of runs to try (default: 1000)')
    .option('--save [name]', 'also save the shrunk plan as a regression test')
    .option('--json', 'print the sizes, the result and the plan as one line of JSON');
  withFixtureOptions(command).action(async (what, options) => {
    const { shrinkCommand } = await import('../commands/shrink/shrink.ts');
    const { namedOrLastRun } = await import('../options/last-report.ts');
    process.exitCode = await shrinkCommand(namedOrLastRun(what), options);
  });
}

export function addView(root: Command): void {
  const command = root
    .command('view')
    .description('show a run in the browser')
    .argument('[run]', RUN, '.faultlab/latest')
    .option('--seed <seed>', SEED)
    .addOption(
      new OutputOption(
        '--out <file>',
        'write the page to this file (default: a file in .faultlab)',
      ),
    )
    .option(
      '--window <from..to>',
      'draw only the events of this time, such as 30s..40s; the graphs cover the whole run',
    )
    .option('--serve', 'serve the page on localhost, where you can also change a run of your code')
    .option('--no-source', 'leave your source code and its recorded values out of the page')
    .option('--no-open', 'do not open a browser')
    .option('--json', "print the page's location as one line of JSON");
  withFixtureOptions(command).action(async (what, options) => {
    const { viewCommand } = await import('../commands/view/view.ts');
    process.exitCode = await viewCommand(what, options);
  });
}

export function addPlay(root: Command): void {
  const command = root
    .command('play')
    .description('open the playground, with lessons and challenges, or with your own code')
    .argument('[system]', 'a lab or system such as raft, a scenario, or a scenario file')
    .option('--impl <file>', 'play this file or folder (default: the project that "init" created)')
    .addOption(referenceOption())
    .option('--lessons', "inside a project, play Faultlab's code and its lessons instead of yours");
  withPacks(command)
    .option('--seed <seed>', 'the seed of the first run')
    .option('--set <key=value>', 'set a parameter of the first run (repeatable)', collect)
    .addOption(
      new OutputOption(
        '--out <file>',
        'write the page to this file (default: .faultlab/play.html)',
      ),
    )
    .option(
      '--serve',
      'serve the page on localhost instead of writing a file, as with your own code',
    )
    .option('--no-open', 'do not open a browser')
    .action(async (system: string | undefined, options) => {
      const { playCommand } = await import('../commands/play/play.ts');
      process.exitCode = await playCommand(system, options);
    });
}

export function addDiff(root: Command): void {
  const command = root
    .command('diff')
    .description('show where two runs diverge')
    .argument('<run...>', 'one or two plan files, saved runs, scenarios or sweep files')
    .option('--seed <seed>', `${SEED}; give it twice to compare two seeds`, collect)
    .option('--json', 'print all differences as one line of JSON')
    .addHelpText('after', '\nExit codes: 0 the runs are identical, 1 they differ, 64 bad input.');
  withFixtureOptions(command).action(async (runs, options) => {
    const { diffCommand } = await import('../commands/diff/diff.ts');
    process.exitCode = await diffCommand(runs, options);
  });
}
