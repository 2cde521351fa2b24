import type { Command, Option } from 'commander';
import { RULES } from '../../framework/definitions/define/rules.ts';
import { schedules } from '../../framework/definitions/define/world-choices.ts';
import { packs } from '../../scenarios/loaded-packs.ts';
import { labsAndParts, suiteOf } from '../../scenarios/suite.ts';
import {
  clockProfiles,
  diskProfiles,
  hardwareProfiles,
  profiles,
  topics,
} from '../../sim/index.ts';

/** A special candidate that tells the shell script to complete file names. */
export const FILES = ':files';

const scenarios = (): string[] => packs.flatMap((pack) => pack.scenarios.map(({ name }) => name));
const bugIds = (): string[] => packs.flatMap((pack) => pack.bugs.map(({ id }) => id));

/** The completions for the values of options that have no fixed list of choices. */
const VALUES: Readonly<Record<string, () => readonly string[]>> = {
  '--allow': () => Object.keys(RULES),
  '--bug': bugIds,
  '--scenario': scenarios,
  '--profile': () => [...profiles.keys()],
  '--disk': () => [...diskProfiles.keys()],
  '--clocks': () => [...clockProfiles.keys()],
  '--hardware': () => [...hardwareProfiles.keys()],
  '--schedule': () => schedules,
  '--topic': () => topics,
  '--faults': () => ['none', FILES],
  '--lab': () => labsAndParts(suiteOf(packs)),
  '--impl': () => [FILES],
  '--input': () => [FILES],
  '--out': () => [FILES],
  '--csv': () => [FILES],
  '--html': () => [FILES],
  '--md': () => [FILES],
  '--perfetto': () => [FILES],
  '--shiviz': () => [FILES],
};

/** The completions for positional arguments, by the argument's name in the help. */
const ARGUMENTS: Readonly<Record<string, () => readonly string[]>> = {
  scenario: () => [...scenarios(), FILES],
  run: () => [...scenarios(), FILES],
  file: () => [FILES],
  files: () => [FILES],
  folder: () => [FILES],
  id: bugIds,
};

/**
 * Returns the completions of the last word.
 * @param words the arguments after `faultlab`, up to the cursor
 */
export function candidates(root: Command, words: readonly string[]): string[] {
  const last = words.at(-1) ?? '';
  const { command, before } = commandOf(root, words.slice(0, -1));
  const option = command.options.find((one) => before !== '' && names(one).includes(before));
  const all = isAwaiting(option) ? valuesOf(option) : wordsOf(command, last);
  return all.filter((word) => word === FILES || word.startsWith(last));
}

/** Returns the subcommand that the words select, and the word before the one being completed. */
function commandOf(root: Command, words: readonly string[]): { command: Command; before: string } {
  let command = root;
  for (const word of words) {
    const inner = command.commands.find((one) => one.name() === word);
    if (inner === undefined) break;
    command = inner;
  }
  return { command, before: words.at(-1) ?? '' };
}

function isAwaiting(option: Option | undefined): option is Option {
  return option !== undefined && (option.required || option.optional);
}

function valuesOf(option: Option): readonly string[] {
  return option.argChoices ?? VALUES[option.long ?? '']?.() ?? [];
}

/** Returns the options if the word starts with a hyphen, and otherwise subcommands or arguments. */
function wordsOf(command: Command, last: string): readonly string[] {
  if (last.startsWith('-')) {
    return [...command.options.filter(({ hidden }) => !hidden).flatMap(names), '--help'];
  }
  if (command.commands.length > 0) {
    return [
      ...command
        .createHelp()
        .visibleCommands(command)
        .map((one) => one.name()),
    ];
  }
  const [argument] = command.registeredArguments;
  return argument?.argChoices ?? ARGUMENTS[argument?.name() ?? '']?.() ?? [];
}

function names({ long, short }: Option): string[] {
  return [long, short].filter((name) => name !== undefined && name !== null);
}
