import { Command, CommanderError } from 'commander';
import { ExitCode, exitCodeOfError } from '../framework/definitions/judge/exit-code.ts';
import { visible } from '../framework/report/fold.ts';
import { VERSION } from '../framework/common/version.ts';
import { onBuildProgress } from '../tools/go/build/node-build-progress.ts';
import { addBugs } from './definitions/bugs.ts';
import { addCheck, addVerify } from './definitions/checking.ts';
import { addDiff, addPlay, addReplay, addShrink, addView } from './definitions/debugging.ts';
import { addGrade, addSuite, addTest } from './definitions/grading.ts';
import { addFigure, addReport } from './definitions/reporting.ts';
import { addDemo, addExplore, addList, addRun, addSweep } from './definitions/running.ts';
import { addCompletion, addDoctor, addInit } from './definitions/setup.ts';
import { UnknownOptionError } from './options/experiment-options.ts';
import { projectVersionNote } from './options/project-version.ts';
import { type PackOptions, rejectRepeatedOptions } from './options/fixture-options.ts';
import { formatHelp, formatShortHelp, HELP_ALL } from './short-help.ts';
import { forgetNotes } from './terminal/output.ts';
import { overrideProgress, setIdle, watchTerminal } from './terminal/progress.ts';
import { isUsage, UsageError } from '../framework/common/usage-error.ts';
import { drawRandomSeed } from './definitions/shared.ts';
import { checkOutputOptions } from './options/output-options.ts';

/** The commands, grouped as the help shows them. */
const GROUPS: Readonly<Record<string, readonly ((root: Command) => void)[]>> = {
  'Find and debug a failure:': [addRun, addSweep, addReplay, addShrink, addView, addCheck, addDiff],
  'Do or teach the labs:': [addInit, addTest, addGrade, addPlay, addSuite],
  'Browse the systems:': [addList, addBugs, addFigure, addDemo],
  'More ways to test:': [addExplore, addVerify, addReport],
  'Setup:': [addDoctor, addCompletion],
};

const DESCRIPTION = `Test distributed systems in a deterministic simulator that injects faults.

  Run an experiment:       faultlab run kvraft --loss 10% --partition random
  Write a property test:   withCluster, from faultlab/testing/labs
  Replay a failing seed:   faultlab replay`;

/**
 * Builds the command-line parser. The files in `definitions/` declare only options and help. Each
 * imports its implementation when the command runs, so that small commands start quickly.
 */
export function program(isHelpComplete: boolean): Command {
  const root = new Command('faultlab')
    .description(DESCRIPTION)
    .version(VERSION, '-V, --version', 'print the version number')
    .helpOption('-h, --help', 'show this help')
    .configureHelp({ formatHelp: isHelpComplete ? formatHelp : formatShortHelp })
    .showSuggestionAfterError(true)
    .showHelpAfterError('(run "faultlab help" for all commands, or add --help to a command)')
    .addHelpText(
      'after',
      '\nFor the options and examples of a command, run "faultlab help COMMAND".',
    );
  for (const [heading, commands] of Object.entries(GROUPS)) {
    root.commandsGroup(heading);
    for (const addCommand of commands) addCommand(root);
  }
  root.commandsGroup('Setup:').helpCommand('help [command]', 'show the help of a command');
  root.hook('preAction', async (_root, command) => {
    watchTerminal(`running faultlab ${command.name()}`);
    checkOutputOptions(command);
    drawRandomSeed(command);
    const note = ['init', 'complete'].includes(command.name()) ? undefined : projectVersionNote();
    if (note !== undefined) process.stderr.write(`Note: ${note}\n`);
    const { pack } = command.opts<PackOptions>();
    if (pack !== undefined) await (await import('./load-packs.ts')).loadPacks(pack);
  });
  for (const command of [root, ...root.commands, ...root.commands.flatMap((c) => c.commands)]) {
    // Make commander throw instead of exiting, so that a usage error gets our exit code.
    command.exitOverride();
    rejectRepeatedOptions(command);
  }
  return root;
}

/** Runs the command in this process's arguments and sets the exit code. */
export async function main(): Promise<void> {
  // A closed pipe, as with `| head`, is not an error. Keep the verdict's exit code if there is one
  // already, and otherwise exit as interrupted.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') process.exit(process.exitCode ?? ExitCode.interrupted);
    // Use the internal-error code, so that lost output is not mistaken for a verdict.
    process.stderr.write(`faultlab: cannot write the output: ${error.message}\n`);
    process.exit(ExitCode.internal);
  });
  // If stderr is broken, the exit code still reports the failure.
  process.stderr.on('error', () => {});
  onBuildProgress(overrideProgress);
  forgetNotes();
  try {
    const given = process.argv.slice(2);
    const isHelpComplete = given.includes(HELP_ALL);
    const root = program(isHelpComplete);
    const words = given.map((word) => (word === HELP_ALL ? '--help' : word));
    rejectUnknownHelpTopic(root, words);
    await addScenarioHelp(root, words, isHelpComplete);
    await root.parseAsync(words, { from: 'user' });
  } catch (error) {
    process.exitCode = await fail(error);
  }
  setIdle(true);
}

/**
 * Throws for `faultlab help NAME` if NAME is not a command. Commander would otherwise print the
 * general help and exit with 0.
 */
function rejectUnknownHelpTopic(root: Command, [first, name = 'help']: readonly string[]): void {
  const names = root.commands.flatMap((command) => [command.name(), ...command.aliases()]);
  if (first !== 'help' || name.startsWith('-') || [...names, 'help'].includes(name)) return;
  throw new UsageError(`unknown command "${name}"; run "faultlab help" to list the commands`);
}

/** Extends the help of `run` and `sweep`. The scenarios are loaded only if one may be named. */
async function addScenarioHelp(
  root: Command,
  [first, ...rest]: readonly string[],
  isComplete: boolean,
): Promise<void> {
  const isHelp = rest.includes('--help') || rest.includes('-h');
  if ((first !== 'run' && first !== 'sweep') || !isHelp || rest.length === 1) return;
  const { scenarioHelp } = await import('./scenario-help.ts');
  root.commands
    .find((command) => command.name() === first)!
    .addHelpText('after', ({ command }) =>
      command.args
        .map((name) => scenarioHelp(name, isComplete))
        .filter(Boolean)
        .join('\n'),
    );
}

async function fail(error: unknown): Promise<number> {
  const exitCode = await printError(error);
  // The arguments are searched as text, because they may not have been parsed.
  const [command, ...words] = process.argv.slice(2);
  const results = words
    .map((word) => /^(?:--reporter=)?gradescope=(.+)/s.exec(word)?.[1])
    .find(Boolean);
  if (command === 'grade' && results !== undefined && exitCode !== ExitCode.asExpected) {
    const { writeGradescopeError } = await import('./course/gradescope-error.ts');
    writeGradescopeError(results, words, error instanceof Error ? error.message : String(error));
  }
  return exitCode;
}

async function printError(error: unknown): Promise<number> {
  // Commander has already printed its message. Help and version requests are not errors, and
  // neither is `faultlab` alone, which prints the help.
  if (error instanceof CommanderError) {
    return error.exitCode === 0 || process.argv.length === 2 ? 0 : ExitCode.usage;
  }
  if (error instanceof UnknownOptionError) {
    const { unknownOptionText } = await import('./options/unknown-option.ts');
    const usage = await unknownOptionText(error).then(
      (text) => new UsageError(text),
      (loadError: unknown) => loadError,
    );
    return printError(usage);
  }
  // The command was interrupted before it produced a result.
  if (error instanceof Error && error.name === 'WorkersClosed') return ExitCode.interrupted;
  if (isUsage(error)) process.stderr.write(`faultlab: ${visible(error.message)}\n`);
  else {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const { inOwnSources } = await import('../framework/loader/workers/node-own-sources.ts');
    process.stderr.write(`faultlab: ${visible(inOwnSources(text))}\n`);
    process.stderr.write('This is a bug in Faultlab: please report it.\n');
  }
  return exitCodeOfError(error);
}
