/** Builds the WebAssembly program of a lab from a student's module, and caches it by content. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { CompileError, UserCodeError } from '../../../framework/common/user-code-error.ts';
import { roleOf } from '../build/course-packages.ts';
import { instrumentForRecording, ownPackage, recordingFlags } from '../record/node-instrument.ts';
import type { RecordedCode } from '../record/code-tables.ts';
import { Borrower } from './borrower.ts';
import { cacheFolder, cachedFolder } from '../build/node-cache.ts';
import { passedVariables } from './node-environment.ts';
import { idCounterFiles } from './node-counters.ts';
import { loadLoopFinder, type LoopFinder } from '../build/node-loops.ts';
import { sourcesOf, type Lab, type LabModule } from '../build/node-module.ts';
import { createOverlay, readTesterFiles, rewriteSources } from './node-overlay.ts';
import { buildWithOverlay, withModuleImports, type Overlay } from '../build/node-overlay-build.ts';
import { patchedLibrary } from './node-patches.ts';
import { hashSources, trackEdits } from '../build/node-build-inputs.ts';
import { findToolchain, NATIVE_TARGET, type Toolchain } from '../build/node-toolchain.ts';

const PROGRAM_FILE = 'main.wasm';

/** A compiled program. Every node of a run is a separate instance of it. */
export interface Program {
  /** The cache folder that contains the program. */
  readonly folder: string;
  /** The WebAssembly binary. */
  readonly code: Uint8Array;
  /** The import path of the student's module. File names in stack traces start with it. */
  readonly module: string;
  /** The source of `wasm_exec.js` from the toolchain that compiled the program. */
  readonly support: string;
  /** The environment variables that the program receives. */
  readonly variables: Readonly<Record<string, string>>;
  /**
   * True if a type that one node registers with gob is known to all nodes. Until 2025 the course's
   * tests run all servers and clerks in one process.
   */
  readonly sharesGobTypes: boolean;
  /** The files and sites of the recording. Undefined unless the program records its code. */
  readonly recorded?: RecordedCode | undefined;
}

/** The inputs of a build. */
interface Recipe {
  readonly toolchain: Toolchain;
  readonly overlay: Overlay;
  readonly findLoops: LoopFinder;
  /** The contents of the course's test files, by their path relative to the module root. */
  readonly testerFiles: ReadonlyMap<string, string>;
  /** The cache folder for the result. Its name is a hash of all inputs. */
  readonly folder: string;
  /** Returns true if a source file has changed since the inputs were collected. */
  readonly isOutdated: () => boolean;
  readonly recorded?: RecordedCode | undefined;
}

/** Collects the inputs for building the program of a lab. */
export async function recipeOf(
  module: LabModule,
  lab: Lab,
  isRecorded: boolean = false,
): Promise<Recipe> {
  const toolchain = await findToolchain(module.root);
  const findLoops = await loadLoopFinder({ toolchain });
  const isOutdated = trackEdits(module);
  const overlay = new Map([
    ...createOverlay(module, findLoops),
    ...idCounterFiles(module),
    ...patchedLibrary(toolchain),
  ]);
  const recorded = isRecorded ? await addRecorder(module, overlay, toolchain) : undefined;
  const testerFiles = readTesterFiles(module);
  const { version, settings = '' } = toolchain;
  const hash = createHash('sha256').update(
    `${hashSources(module)} ${version} ${settings} ${lab}\n`,
  );
  // Leave the module's location out of the hash, so that a copy in another folder reuses the cached
  // build.
  for (const [file, text] of [...overlay, ...testerFiles]) {
    hash.update(`${file.replace(module.modFolder ?? module.root, '')}\0${text ?? ''}\0`);
  }
  const folder = path.join(cacheFolder(), hash.digest('hex').slice(0, 24));
  return { toolchain, overlay, findLoops, testerFiles, folder, isOutdated, recorded };
}

/** Changes an overlay so that the program records the solution's code. */
async function addRecorder(
  module: LabModule,
  overlay: Map<string, string | undefined>,
  toolchain: Toolchain,
): Promise<RecordedCode> {
  const own = sourcesOf(module);
  const shims = [...overlay.keys()]
    .map((file) => path.relative(module.root, file).replaceAll(path.sep, '/'))
    .filter((file) => !file.startsWith('../') && !path.isAbsolute(file));
  const all = new Map(
    [...own, ...shims].flatMap((file): [string, string][] => {
      const absolute = path.join(module.root, file);
      const text = overlay.has(absolute) ? overlay.get(absolute) : readFileSync(absolute, 'utf8');
      return text === undefined ? [] : [[file, text]];
    }),
  );
  const solution = own.filter((file) => all.has(file) && roleOf(file) === 'solution');
  const { code, sources } = await instrumentForRecording(module, all, solution, toolchain);
  for (const [file, text] of [
    ...sources,
    ...ownPackage(module, 'tools/go/record/host', 'faultlab/host'),
  ]) {
    overlay.set(path.join(module.root, file), text);
  }
  return code;
}

/** The last build that the compiler rejected. A grade asks for it again in each of its tests. */
let lastRejected: { readonly inputs: string; readonly error: CompileError } | undefined;

/**
 * Returns the program of a lab. Builds it with the user's Go unless it is in the cache.
 * @throws UserCodeError if the module does not compile
 */
export async function buildModule(
  module: LabModule,
  lab: Lab,
  isRecorded: boolean = false,
): Promise<Program> {
  const recipe = await recipeOf(module, lab, isRecorded);
  const { toolchain, folder } = recipe;
  const programFile = path.join(folder, PROGRAM_FILE);
  // A cleaner of temporary files may have deleted the program and left its folder.
  if (existsSync(folder) && !existsSync(programFile))
    rmSync(folder, { recursive: true, force: true });
  const inputs = `${module.root} ${folder}`;
  if (lastRejected?.inputs === inputs) throw lastRejected.error;
  const built = await cachedFolder(path.basename(folder), (empty) =>
    buildInto(empty, module, lab, recipe),
  ).catch((error: unknown) => {
    if (error instanceof CompileError) lastRejected = { inputs, error };
    throw error;
  });
  if (built === undefined) return await buildModule(module, lab, isRecorded);
  return {
    folder,
    recorded: recipe.recorded,
    code: new Uint8Array(readFileSync(programFile)),
    module: module.name,
    support: readWasmExec(toolchain),
    variables: passedVariables(module),
    sharesGobTypes: module.edition <= 2025,
  };
}

function readWasmExec({ root, version }: Toolchain): string {
  const file = path.join(root, 'lib', 'wasm', 'wasm_exec.js');
  if (!existsSync(file)) {
    throw new UserCodeError(
      `this installation of ${version} is incomplete: ${file} is missing. ` +
        'Install Go from https://go.dev/dl',
    );
  }
  return readFileSync(file, 'utf8');
}

/** Builds a program. Returns false if a source file was saved during the build. */
async function buildInto(
  workFolder: string,
  module: LabModule,
  lab: Lab,
  recipe: Recipe,
): Promise<boolean> {
  const { overlay, testerFiles } = recipe;
  const inputFolder = path.join(workFolder, 'input');
  mkdirSync(inputFolder, { recursive: true });
  const compile = (files: Overlay): Promise<string | undefined> =>
    buildWithOverlay({
      module,
      overlay: files,
      workFolder: inputFolder,
      command: [
        'build',
        '-o',
        path.join(workFolder, PROGRAM_FILE),
        ...(recipe.recorded === undefined ? [] : recordingFlags(module)),
      ],
      target: `${module.name}/faultlab/${lab}`,
    });
  const borrower = new Borrower(testerFiles);
  let errors = await compile(overlay);
  while (errors !== undefined && borrower.borrowMissing(errors)) {
    const borrowed = rewriteSources(module, borrower.files(), recipe.findLoops).map(
      ([file, text]): [string, string] => [path.join(module.root, file), text],
    );
    errors = await compile(new Map([...overlay, ...borrowed]));
  }
  if (recipe.isOutdated()) return false;
  if (errors !== undefined) {
    const isValidGo = await compilesNatively(module, errors, inputFolder);
    throw compileError(module, errors, borrower, isValidGo);
  }
  rmSync(inputFolder, { recursive: true });
  return true;
}

/** Matches compiler errors about system calls that Go does not have for WebAssembly. */
const UNSUPPORTED_SYSCALL = /undefined: ((?:syscall|unix)\.\w+)/;

/**
 * Returns true if the student's packages that failed to build for the simulator do compile as
 * ordinary Go. In that case, one of Faultlab's replacement packages lacks something that they use.
 * @param errors the messages of the failed build
 */
async function compilesNatively(
  module: LabModule,
  errors: string,
  workFolder: string,
): Promise<boolean> {
  // A native build is slow the first time, so try it only if an error mentions a qualified name
  // such as `rpc.NewClient`, which one of Faultlab's replacement packages may lack.
  if (!/\w\.[A-Z]/.test(errors)) return false;
  const rejected = [...errors.matchAll(/^# (\S+)/gm)].map(([, name]) => name!);
  const isStudents = (name: string): boolean =>
    name.startsWith(`${module.name}/`) && !name.startsWith(`${module.name}/faultlab/`);
  if (rejected.length === 0 || !rejected.every(isStudents)) return false;
  const overlay = new Map(
    sourcesOf(module).map((file): [string, string] => {
      const absolute = path.join(module.root, file);
      return [absolute, withModuleImports(readFileSync(absolute, 'utf8'), file, module)];
    }),
  );
  const build = { module, overlay, workFolder, command: ['build'], variables: NATIVE_TARGET };
  for (const target of rejected) {
    if ((await buildWithOverlay({ ...build, target })) !== undefined) return false;
  }
  return true;
}

/**
 * Creates the error for a failed build. It says so if the cause is a limit of Faultlab.
 * @param isValidGo true if the solution compiles outside of Faultlab
 */
function compileError(
  { root }: LabModule,
  errors: string,
  borrower: Borrower,
  isValidGo: boolean,
): UserCodeError {
  const unsupported = (cause: string): UserCodeError =>
    new UserCodeError(`${root} is not supported: ${cause}. The compiler reports:\n${errors}`);
  if (errors.includes('GOPROXY=off')) {
    return new UserCodeError(
      `${root} needs Go modules that are not on this machine, and Faultlab downloads nothing. ` +
        `Run "go mod download" in that folder. Go reports:\n${errors}`,
    );
  }
  const syscall = UNSUPPORTED_SYSCALL.exec(errors)?.[1];
  if (syscall !== undefined) {
    return unsupported(`Faultlab compiles to WebAssembly, where ${syscall} does not exist`);
  }
  const field = borrower.findIgnoredField(errors);
  if (field !== undefined) {
    return unsupported(
      `Faultlab replaces ${field.file} with its own version, which has no field ${field.name}`,
    );
  }
  if (isValidGo) {
    return unsupported(
      "it is valid Go, but uses something that Faultlab's simulated packages lack",
    );
  }
  return new CompileError(root, errors);
}
