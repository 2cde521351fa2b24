/** Gives access to the build of a clone, in `cli/build/`. An installed package has none. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { UsageError } from './usage-error.ts';
import { packageFile } from './node-package-file.ts';
import type { ModuleVariable } from './module-variable.ts';

/** A part of dist/ that is built separately. */
export type BuildPart = 'command' | 'library' | 'declarations' | 'viewer' | 'playground';

/** A file that a build has read, by its path from the root. */
export type BuildInput = readonly [file: string, stamp: string, hash: string];

interface LabState {
  /** The module-level variables of the five labs that appear to hold state. */
  readonly labVariables: readonly ModuleVariable[];
}

export interface BuildRecord extends LabState {
  /** A hash of the inputs. */
  readonly id: string;
  /** The time at which the build ended, in ms since 1970. */
  readonly builtMs: number;
  readonly inputs: readonly BuildInput[];
}

/** The functions of `cli/build/update.cjs`, which describes them. */
export interface CloneBuild {
  update(part: BuildPart): BuildRecord;
  readRecord(part: BuildPart): BuildRecord | undefined;
  compareInputs(before: readonly BuildInput[]): { inputs: BuildInput[]; changed: string[] };
}

/** Returns undefined in an installed package. */
export function cloneBuild(): CloneBuild | undefined {
  const file = packageFile('cli/build/update.cjs');
  return existsSync(file) ? (createRequire(import.meta.url)(file) as CloneBuild) : undefined;
}

const updated = new Map<BuildPart, BuildRecord | undefined>();

/**
 * In a clone, builds a part if its inputs have changed. Each thread does that at most once.
 * @throws UsageError if the part is out of date and cannot be built
 */
export function updateBuild(part: BuildPart): BuildRecord | undefined {
  try {
    return updated.getOrInsertComputed(part, () => cloneBuild()?.update(part));
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}

/** The sources from which a clone's command was built. */
export interface CommandSources extends LabState {
  /** A hash of all sources. */
  readonly id: string;
  /** The hash of each file, by its path from the root. */
  readonly hashes: Readonly<Record<string, string>>;
}

let sources: CommandSources | undefined;

/** Returns the sources of the running command. Undefined in the library and in a package. */
export function commandSources(): CommandSources | undefined {
  const file = new URL('.sources.json', import.meta.url);
  if (sources === undefined && existsSync(file))
    sources = JSON.parse(readFileSync(file, 'utf8')) as CommandSources;
  return sources;
}

/** Identifies the running command or library of a clone. Undefined in a package. */
export function runningBuild(): string | undefined {
  return commandSources()?.id ?? updated.get('library')?.id;
}

/** Returns true if a result of {@link runningBuild} stands for the running command's sources. */
export function isCurrentBuild(id: string | undefined): boolean {
  if (id === runningBuild()) return true;
  const build = cloneBuild();
  const library = build?.readRecord('library');
  if (library === undefined || library.id !== id) return false;
  return build!.compareInputs(library.inputs).changed.length === 0;
}

/** Returns the module-level state of the labs in the running command or library of a clone. */
export function labVariables(): readonly ModuleVariable[] {
  return (commandSources() ?? updated.get('library'))?.labVariables ?? [];
}
