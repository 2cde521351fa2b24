/**
 * Creates the overlay for `go build -overlay`. It hides the course's test code, adds Faultlab's
 * packages from tools/go/shims, and redirects the student's imports to them.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { declaredNames, removeDeclarations } from '../build/declarations.ts';
import { withSwitchesOn } from '../build/log-switches.ts';
import { replaceImports, type GoImport } from '../build/imports.ts';
import { instrument } from './instrument.ts';
import type { LoopFinder } from '../build/node-loops.ts';
import { filesOf, sourcesOf, type LabModule } from '../build/node-module.ts';
import { withModuleImports, type Overlay } from '../build/node-overlay-build.ts';
import { goFilesIn, readPackage } from '../build/node-sources.ts';
import { maskCommentsAndLiterals } from '../build/source-text.ts';
import { unusableLab2Parts } from './node-lab2-parts.ts';
import { findPersisterEdits } from './node-persister-edits.ts';

/** The course's packages that are replaced completely by Faultlab's versions in ../shims. */
const REPLACED_PACKAGES = ['labrpc', 'labgob', 'tester1', 'kvtest1'];

/** The student's packages to which Faultlab adds a file. They exist in the years up to 2024. */
const EXTENDED_PACKAGES = ['raft', 'kvraft', 'shardkv'];

/**
 * Matches the course's test support files inside the student's packages. Until 2024 each lab had a
 * config.go. Since 2025 the folder names end in a digit, and a config.go there is the student's.
 */
const TEST_SUPPORT_FILE = new RegExp(
  String.raw`^((raft1|kvraft1/rsm)/(test|server|proxy)|(kvsrv|kvraft|shardkv)1/test` +
    String.raw`|(raft|kvsrv|kvraft|shardkv|shardctrler|shardmaster)/(config|test)` +
    String.raw`|raft/persister)\.go$`,
);

/** Maps packages of Go's standard library to their replacements in ../shims. */
const LIBRARY_SHIMS: ReadonlyMap<string, string> = new Map([
  ['sync', 'locks'],
  ['encoding/gob', 'gob'],
  ['net/rpc', 'rpc'],
  ['net/http', 'http'],
]);

/**
 * The file in ../shims that defines `Persister`. The build copies it into package raft for the
 * editions until 2024, and into tester1 for later ones.
 */
const PERSISTER_SHIM = 'raft/persister.go';

function isTesterFile(file: string): boolean {
  const [folder = ''] = file.split('/');
  return (
    REPLACED_PACKAGES.includes(folder) || TEST_SUPPORT_FILE.test(file) || file.endsWith('_test.go')
  );
}

/** Returns the contents of the files that the overlay hides, by path relative to the root. */
export function readTesterFiles(module: LabModule): Map<string, string> {
  const files = filesOf(module).filter(isTesterFile);
  return new Map(files.map((file) => [file, readFileSync(path.join(module.root, file), 'utf8')]));
}

/** Creates the overlay for the files of a module. node-patches.ts adds the standard library. */
export function createOverlay(module: LabModule, findLoops: LoopFinder): Overlay {
  const overlay = new Map<string, string | undefined>();
  const originals = new Map<string, string>();
  for (const file of sourcesOf(module)) {
    const absolute = path.join(module.root, file);
    if (isTesterFile(file)) overlay.set(absolute, undefined);
    else if (!/^(main|vendor)\//.test(file)) originals.set(file, readFileSync(absolute, 'utf8'));
  }
  const switched = [...originals].map(([file, source]): [string, string] => [
    file,
    withSwitchesOn(source, file, module.logSwitches),
  ]);
  for (const [file, source] of rewriteSources(module, switched, findLoops))
    if (source !== originals.get(file)) overlay.set(path.join(module.root, file), source);
  for (const [file, source] of readShims(module)) overlay.set(path.join(module.root, file), source);
  return overlay;
}

/** Redirects the imports of a student's files to the shims, and instruments their loops. */
export function rewriteSources(
  module: LabModule,
  files: readonly (readonly [file: string, source: string])[],
  findLoops: LoopFinder,
): [file: string, source: string][] {
  const redirected = files.map(([file, source]) =>
    replaceImports(withModuleImports(source, file, module), (one) =>
      toShimImport(module, source, one),
    ),
  );
  const host = `${module.name}/faultlab/host`;
  return findLoops(redirected).map((loops, i) => [
    files[i]![0],
    instrument(redirected[i]!, loops, host),
  ]);
}

function toShimImport(module: LabModule, source: string, imported: GoImport): GoImport | undefined {
  const shim = LIBRARY_SHIMS.get(imported.path);
  if (shim === undefined) return undefined;
  const alias = imported.alias ?? path.posix.basename(imported.path);
  if (shim === 'http') {
    // Faultlab's replacement for net/http has only Serve. A file that uses anything else from
    // net/http keeps the real package.
    const otherUse = new RegExp(String.raw`\b${alias}\.(?!Serve\b)`);
    if (otherUse.test(maskCommentsAndLiterals(source))) return undefined;
  }
  return { alias, path: `${module.name}/faultlab/${shim}` };
}

/** Returns the files of ../shims, adapted to a module, by their path relative to its root. */
function readShims(module: LabModule): Map<string, string> {
  const shimFolder = packageFile('tools/go/shims');
  const shims = new Map<string, string>();
  const unusable = unusableLab2Parts(module).map(({ shim }) => shim);
  for (const entry of readdirSync(shimFolder, { recursive: true, encoding: 'utf8' }).toSorted()) {
    if (!entry.endsWith('.go')) continue;
    const file = entry.replaceAll(path.sep, '/');
    if (unusable.includes(file)) continue;
    const [folder = ''] = file.split('/');
    const source = adaptShim(module, readFileSync(path.join(shimFolder, entry), 'utf8'));
    if (file === PERSISTER_SHIM) {
      // The build borrows the student's version of each method that is missing (borrower.ts).
      const { methods } = findPersisterEdits(module);
      const shim = removeDeclarations(source, methods);
      const hidden = shim.replace('faultlabHidesFields = false', 'faultlabHidesFields = true');
      shims.set('tester1/persister.go', hidden.replace(/^package raft/m, 'package tester'));
      if (module.raft === 'raft') shims.set(file, adaptPersister(module, shim));
    } else if (EXTENDED_PACKAGES.includes(folder)) {
      if (module.raft === 'raft') shims.set(file, source);
    } else shims.set(REPLACED_PACKAGES.includes(folder) ? file : `faultlab/${file}`, source);
  }
  return shims;
}

/**
 * Rewrites the import paths and function names in one of Faultlab's Go files to match the student's
 * module name and course year.
 */
function adaptShim(module: LabModule, source: string): string {
  const { root, name, raft } = module;
  const controller = existsSync(path.join(root, 'shardmaster')) ? 'shardmaster' : 'shardctrler';
  return source
    .replaceAll('"6.5840/raft1"', `"6.5840/${raft}"`)
    .replaceAll('"6.5840/shardctrler"', `"6.5840/${controller}"`)
    .replaceAll('"6.5840/', `"${name}/`)
    .replace(/(?<=checksArgumentTypes = )true/, () => String(checksArgumentTypes(module)))
    .replaceAll('mr.MakeCoordinator', (call) => (hasMaster(root) ? 'mr.MakeMaster' : call));
}

/**
 * Returns true if a call must pass exactly the type that its handler declares. Every labrpc states
 * this rule, but that of 2026 decodes into the handler's type, and so accepts others. The file
 * decides, because the editions of 2025 and 2026 are otherwise told apart by a guess.
 */
function checksArgumentTypes({ root, edition }: LabModule): boolean {
  const labrpc = readPackage(root, 'labrpc').map(maskCommentsAndLiterals).join('');
  return labrpc === '' ? edition < 2025 : !/\.In\(1\)/.test(labrpc);
}

/** Returns true if lab 1 calls its coordinator a master, as the 2020 edition does. */
function hasMaster(root: string): boolean {
  const names = readPackage(root, 'mr').flatMap(declaredNames);
  return names.includes('MakeMaster') && !names.includes('MakeCoordinator');
}

/**
 * Adapts Faultlab's `Persister` to the student's raft package. It has the methods of all course
 * years, so any method that the student has defined in another file of the package is removed.
 */
function adaptPersister({ root, edition }: LabModule, source: string): string {
  const studentNames = goFilesIn(root, 'raft')
    .filter((file) => !isTesterFile(file))
    .flatMap((file) => declaredNames(readFileSync(path.join(root, file), 'utf8')));
  const methods = studentNames.filter((name) => name.startsWith('Persister.'));
  return removeDeclarations(source, new Set(methods)).replace(
    'faultlabEmptyIsNil = false',
    `faultlabEmptyIsNil = ${edition === 2020}`,
  );
}
