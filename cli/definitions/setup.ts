/** Options and help of the commands that set up a project, a machine or a shell. */
import { Argument, type Command } from 'commander';
import { templateNames } from '../commands/init/template-names.ts';
import { completionHelp, completionScripts, shells, type Shell } from '../completion/scripts.ts';

export function addInit(root: Command): void {
  const what =
    '"labs" for all five, one lab, a system of the reading list, or "system" for your own';
  root
    .command('init')
    .description(
      'create starter code for the labs, a system of the reading list or your own system',
    )
    // The command checks the name itself, because it also accepts the prefix of a system.
    .addArgument(new Argument('[lab]', what).choices(templateNames()).argParser(String))
    .argument('[folder]', 'a new or empty folder, or a clone of an empty repository')
    .option('--upgrade', 'move the project in the current folder to the installed Faultlab')
    .option('--json', 'print the list of created files as one line of JSON')
    .action(async (kind, folder, options) => {
      const { initCommand } = await import('../commands/init/init.ts');
      process.exitCode = initCommand(kind, folder, options);
    });
}

export function addDoctor(root: Command): void {
  root
    .command('doctor')
    .description('check tool versions and determinism on this machine')
    .option('--json', 'print the findings as one line of JSON')
    .action(async (options) => {
      const { doctorCommand } = await import('../commands/doctor/doctor.ts');
      process.exitCode = await doctorCommand(options);
    });
}

/** Adds `completion`, and the hidden `complete` command that the printed scripts call. */
export function addCompletion(root: Command): void {
  root
    .command('completion')
    .description('print a tab-completion script for your shell')
    .addArgument(new Argument('<shell>', 'your shell').choices(shells))
    .addHelpText('after', completionHelp)
    .action((shell: Shell) => {
      process.stdout.write(`${completionScripts[shell]}\n`);
    });
  root
    .command('complete', { hidden: true })
    .argument('[words...]')
    .action(async (words: readonly string[]) => {
      const { candidates } = await import('../completion/completion.ts');
      for (const word of candidates(root, words)) process.stdout.write(`${word}\n`);
    });
}
