/** Options and help strings that several commands share. */
import { Option, type Command } from 'commander';

export const SCENARIO =
  'name of a scenario or official test (see "faultlab list"), or a file that exports a scenario';

/** Help for an argument that identifies a single run. */
export const RUN = 'a plan file, the folder of a saved run, or a scenario';

export const REPORTERS =
  'output format: default, dot, json or github; junit=FILE and html=FILE also write a file ' +
  '(repeatable)';

export const JOBS = 'number of worker threads (default: up to one per core)';

/**
 * Adds `--seeds`, `--count` and `--seed` to a command that runs a range of seeds. `--seed N` is
 * passed to the command as `--seeds N`.
 */
export function withSeedRange(command: Command, defaultRange: string): Command {
  return command
    .option('--seeds <from..to>', `range of seeds, or PREFIX/FROM..TO (default: ${defaultRange})`)
    .option('--count <n>', 'use seeds 1 to n')
    .addOption(new Option('--seed <n>', 'use only this seed').conflicts(['seeds', 'count']))
    .hook('preAction', () => {
      const seed: unknown = command.getOptionValue('seed');
      if (seed !== undefined) command.setOptionValue('seeds', seed);
    });
}
