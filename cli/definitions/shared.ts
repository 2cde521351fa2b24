/** Options and help strings that several commands share. */
import { Option, type Command } from 'commander';
import { randomInt } from 'node:crypto';
import {
  isSeedRange,
  parseSeedRange,
  rangeText,
} from '../../framework/definitions/define/seed-range.ts';
import { GRADE_ONLY, gradescopeFile, parseReporters } from '../options/reporters.ts';
import { collect } from '../options/fixture-options.ts';
import { UsageError } from '../../framework/common/usage-error.ts';

export const SCENARIO =
  'a lab (mapreduce, kv, raft, kvraft, shardkv), a system, a scenario or an official test ' +
  '(see "faultlab list"), or a file that exports a scenario';

/** Help for an argument that identifies a single run. */
export const RUN = 'a plan file, the folder of a saved run, or a scenario';

export const REPORTERS =
  'output format: default, dot, json or github; junit=FILE and html=FILE also write a file ' +
  '(repeatable)';

export const JOBS = 'number of worker threads (default: up to one per core)';

/** Returns the option of the commands that shrink a failure before they explain it. */
export function noShrinkOption(): Option {
  const help =
    'explain a failure as it was found, without shrinking it first (or set FAULTLAB_NO_SHRINK=1)';
  return new Option('--no-shrink', help).default(process.env['FAULTLAB_NO_SHRINK'] !== '1');
}

/**
 * Adds `--seeds`, `--count` and `--seed` to a command that runs a range of seeds. `--seed N` is
 * passed to the command as `--seeds N..N`.
 */
export function withSeedRange(command: Command, defaultRange: string): Command {
  return command
    .option(
      '--seeds <from..to>',
      `number or range of seeds, or PREFIX/FROM..TO (default: ${defaultRange})`,
    )
    .option('--count <n>', 'use seeds 1 to n')
    .addOption(
      new Option('--seed <n>', 'use only this seed, or "random" for a new one').conflicts([
        'seeds',
        'count',
      ]),
    )
    .hook('preAction', () => {
      const { seed } = command.opts<{ seed?: string }>();
      if (seed === undefined) return;
      if (!isSeedRange(seed)) {
        throw new UsageError(
          `--seed: ${command.name()} expects a number, PREFIX/NUMBER or "random", not "${seed}"`,
        );
      }
      command.setOptionValue('seeds', rangeText(parseSeedRange(seed)));
    });
}

/** Replaces `--seed random` with a new seed before any command runs, and prints that seed. */
export function drawRandomSeed(command: Command): void {
  const draw = (seed: string): string => {
    if (seed !== 'random') return seed;
    const drawn = String(randomInt(10_000_000, 100_000_000));
    process.stderr.write(`Using --seed ${drawn}\n`);
    return drawn;
  };
  const { seed } = command.opts<{ seed?: string | string[] }>();
  if (seed !== undefined)
    command.setOptionValue('seed', Array.isArray(seed) ? seed.map(draw) : draw(seed));
}

/**
 * Adds the options that all commands which run tests share. `--reporter json` is passed to the
 * command as `--json`.
 * @param jsonHelp the help of `--json`, whose format depends on the command
 */
export function withResultOptions(command: Command, jsonHelp: string): Command {
  // Commander gives an optional value the next word, even if that is a scenario or a file.
  const parseOptions = command.parseOptions.bind(command);
  const isOperand = (word = '-'): boolean => !/^(-|\d[\d.]*$)/.test(word);
  command.parseOptions = (words) =>
    parseOptions(
      words.map((word, i) => (word === '--bail' && isOperand(words[i + 1]) ? '--bail=1' : word)),
    );
  return command
    .option('--bail [n]', 'stop after the first failure, or after n failures')
    .option('--reporter <name>', REPORTERS, collect)
    .option('--json', jsonHelp)
    .hook('preAction', () => {
      if (command.name() !== 'grade' && gradescopeFile(command.opts()) !== undefined)
        throw new UsageError(GRADE_ONLY);
      if (parseReporters(command.opts()).printer === 'json') command.setOptionValue('json', true);
    });
}

export const RUNS_CSV = 'also write a table with one row per run';
