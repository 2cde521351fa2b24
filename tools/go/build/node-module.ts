/** Finds the labs in a student's folder, and detects which course year they are from. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { editionName, labNumberIn, type Edition } from './edition.ts';
import { isStarted, SOLUTION_PACKAGES, type Lab } from './node-skeleton.ts';
import { goFilesBelow, goFilesIn, readPackage, subfoldersOf } from './node-sources.ts';
import type { LogSwitch } from './log-switches.ts';

export type { Lab };

/** One copy of the course's code on disk. */
export interface LabModule {
  /** The folder that contains the packages of the labs, usually `src`. */
  readonly root: string;
  /** The folder that contains go.mod: `root` or one above it. Undefined for a GOPATH layout. */
  readonly modFolder: string | undefined;
  /** The import path of `root`, for example `6.5840` or `6.5840/src`. */
  readonly name: string;
  readonly edition: Edition;
  /** The switches that a build turns on, so that the solution prints its log. Default: none. */
  readonly logSwitches?: readonly LogSwitch[];
  /** The folder of the Raft package: `raft1` since 2025, `raft` before. */
  readonly raft: string;
  /** The folders of the packages in which the student has written code, relative to `root`. */
  readonly started: readonly string[];
  /** The labs for which the student has written code that the simulator can run. */
  readonly labs: readonly Lab[];
  /**
   * The factories, such as `makeLock`, whose Go package is missing or still the course's skeleton.
   */
  readonly missing: readonly string[];
}

/** The top-level packages of the labs. A folder with one of them is the root of a module. */
const LAB_FOLDERS = [...new Set(SOLUTION_PACKAGES.map(({ folder }) => folder.split('/')[0]!))];

/** The maximum number of folders between the given path and a module below it. */
const MAX_DEPTH = 6;

/**
 * Finds the one module that contains the given file or folder, or that lies below it.
 * @throws UserCodeError if there is no module of the labs, or more than one
 */
export function findModule(given: string): LabModule {
  const [module, ...others] = findModules(given);
  if (others.length === 0) return module!;
  const folders = [module!, ...others].map(({ root }) => path.relative('.', root));
  throw new UserCodeError(
    `${given} contains ${folders.length} copies of the labs. ` +
      `Pass only one of them: ${folders.join(', ')}`,
  );
}

/**
 * Finds the module that contains the given file or folder, or else all modules below it. Some
 * students keep one copy of the course's code per lab.
 * @throws UserCodeError if there is no module of the labs
 */
export function findModules(given: string): LabModule[] {
  if (!existsSync(given)) throw new UserCodeError(`${given}: cannot be read: no such file`);
  const roots = findRoots(given);
  if (roots.length > 0) return roots.map(readModule);
  throw new UserCodeError(
    `${given} contains no Go code of the labs. Expected a folder with one of the packages ` +
      `${LAB_FOLDERS.join(', ')}.`,
  );
}

/** Returns the {@link LabModule.root} of each module that {@link findModules} finds. */
export function findRoots(given: string): string[] {
  // Resolve symbolic links, because a build overlay names files by their real paths.
  const start = realpathSync(given);
  const src = path.join(start, 'src');
  if (isRoot(src)) return [src];
  // `start` may be a package of the labs, or a file in one.
  const enclosing = ancestors(start)
    .slice(1, 4)
    .find((root) => {
      const [folder = ''] = path.relative(root, start).split(path.sep);
      return LAB_FOLDERS.includes(folder) && goFilesIn(root, folder).length > 0;
    });
  return enclosing === undefined ? rootsBelow(start, MAX_DEPTH) : [enclosing];
}

function rootsBelow(folder: string, depth: number): string[] {
  if (isRoot(folder)) return [folder];
  if (depth === 0) return [];
  return subfoldersOf(folder)
    .toSorted()
    .flatMap((name) => rootsBelow(path.join(folder, name), depth - 1));
}

/** A package of the labs in a folder with another name, such as package kvsrv in `Lab2`. */
export interface RenamedPackage {
  readonly folder: string;
  readonly name: string;
}

/** Finds the packages of the labs below a folder that belong to none of its modules. */
export function findRenamedPackages(folder: string, depth: number = MAX_DEPTH): RenamedPackage[] {
  if (depth < 0 || isRoot(folder)) return [];
  const clauses = readPackage(folder, '').map((source) => /^package (\w+)/m.exec(source)?.[1]);
  const name = LAB_FOLDERS.find((lab) => clauses.includes(lab));
  if (name !== undefined) return path.basename(folder) === name ? [] : [{ folder, name }];
  return subfoldersOf(folder)
    .toSorted()
    .flatMap((subfolder) => findRenamedPackages(path.join(folder, subfolder), depth - 1));
}

function isRoot(folder: string): boolean {
  return LAB_FOLDERS.some((name) => goFilesIn(folder, name).length > 0);
}

function readModule(root: string): LabModule {
  const modFolder = ancestors(root).find((folder) => existsSync(path.join(folder, 'go.mod')));
  const name = modFolder === undefined ? gopathName(root) : moduleName(root, modFolder);
  const packages = SOLUTION_PACKAGES.filter((one) => isStarted(root, one));
  const started = packages.map(({ folder }) => folder);
  // A module may contain both `raft1` (since 2025) and `raft` (earlier years). Use the one in which
  // the student has written code.
  const rafts = ['raft1', 'raft'].filter((folder) => goFilesIn(root, folder).length > 0);
  const raft = rafts.find((folder) => started.includes(folder)) ?? rafts[0] ?? 'raft1';
  const labs = [
    ...new Set(packages.filter(({ layers }) => layers.length > 0).map(({ lab }) => lab)),
  ];
  const present = packages.flatMap(({ layers }) => layers);
  const all = new Set(SOLUTION_PACKAGES.flatMap(({ layers }) => layers));
  const missing = [...all].filter((layer) => !present.includes(layer));
  const edition = detectEdition(root, name, rafts.length === 0 ? undefined : raft);
  return { root, modFolder, name, edition, raft, started, labs, missing };
}

function moduleName(root: string, modFolder: string): string {
  const file = path.join(modFolder, 'go.mod');
  const name = /^\uFEFF?module\s+"?([^\s"]+)/m.exec(readFileSync(file, 'utf8'))?.[1];
  if (name === undefined) throw new UserCodeError(`${file} has no "module" line`);
  return path.posix.join(name, ...path.relative(modFolder, root).split(path.sep));
}

/**
 * Chooses the import path of labs that have no go.mod. If their packages import each other by a
 * full path, as in a GOPATH, the import path is the prefix of those imports.
 */
function gopathName(root: string): string {
  const sources = LAB_FOLDERS.flatMap((folder) => readPackage(root, folder)).join('\n');
  return /"(\w[^"\s]*)\/labrpc"/.exec(sources)?.[1] ?? '6.824';
}

/** Detects a solution's course year from the packages and interfaces that changed over time. */
function detectEdition(root: string, name: string, raft: string | undefined): Edition {
  const has = (folder: string): boolean => goFilesIn(root, folder).length > 0;
  const mentions = (folder: string, text: string): boolean =>
    readPackage(root, folder).some((source) => source.includes(text));
  if (raft === 'raft1' || (raft === undefined && ['kvsrv1', 'tester1'].some(has))) {
    return mentions(mentions('kvsrv1', 'func StartKVServer(') ? 'kvsrv1' : 'tester1', 'TesterClnt')
      ? 2026
      : 2025;
  }
  if (has('kvsrv')) return 2024;
  if (!has('shardctrler') && (has('shardmaster') || mentions('mr', 'func MakeMaster(')))
    return 2020;
  const raftTests = goFilesIn(root, 'raft')
    .filter((file) => file.endsWith('_test.go'))
    .map((file) => readFileSync(path.join(root, file), 'utf8'))
    .join('\n');
  if (raftTests.includes('TestInitialElection3A')) return 2024;
  if (raftTests.includes('TestPersist12C') && !raftTests.includes('2D(')) return 2020;
  if (mentions('raft', 'Persister) Save(') && !name.includes('824')) return 2023;
  return name.includes('5840') ? 2023 : 2021;
}

/**
 * Describes a module for messages, with the lab numbers of its own edition. For example:
 * `6.5840 of 2026, labs 2, 3`.
 */
export function aboutOf({ name, edition, labs }: LabModule): string {
  const numbers = new Set(labs.map((lab) => labNumberIn(edition, Number(lab.charAt(3)))));
  const started =
    numbers.size === 0
      ? 'no lab started'
      : `lab${numbers.size > 1 ? 's' : ''} ${[...numbers].join(', ')}`;
  return `${name} of ${editionName(edition)}, ${started}`;
}

function ancestors(folder: string): string[] {
  const parent = path.dirname(folder);
  return parent === folder ? [folder] : [folder, ...ancestors(parent)];
}

/** Lists the Go files of a module without its `_test.go` files, relative to its root and sorted. */
export function sourcesOf(module: LabModule): string[] {
  return filesOf(module).filter((file) => !file.endsWith('_test.go'));
}

/** Lists all Go files of a module, relative to its root and sorted. */
export function filesOf({ root }: LabModule): string[] {
  return goFilesBelow(root);
}
