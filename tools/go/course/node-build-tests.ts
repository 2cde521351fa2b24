/** Compiles the tests of a package to a native program with the deterministic runtime. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { UnsupportedGoError } from '../build/node-library-patch.ts';
import { withSwitchesOn } from '../build/log-switches.ts';
import { loadLoopFinder, type LoopFinder } from '../build/node-loops.ts';
import { filesOf } from '../build/node-module.ts';
import {
  buildWithOverlay,
  withModuleImports,
  type Overlay,
  type OverlayBuild,
} from '../build/node-overlay-build.ts';
import { NATIVE_TARGET, type Toolchain } from '../build/node-toolchain.ts';
import { replaceImportPaths } from '../build/imports.ts';
import { instrumentForRecording, recordingFlags } from '../record/node-instrument.ts';
import type { RecordedCode } from '../record/code-tables.ts';
import { trackEdits } from '../build/node-build-inputs.ts';
import { programFile, isScriptFile, roleOf } from '../build/course-packages.ts';
import { instrument } from '../build/instrument.ts';
import { deterministicRuntime } from './node-runtime-patches.ts';
import { withBuildCache } from './node-build-cache.ts';
import { linkedPlugins } from './node-programs.ts';
import type { CourseTest, TestSuite } from './node-test-suite.ts';
import { vetFindings, vetFlags } from './node-vet.ts';
import { tracedSources } from './trace/node-traced-sources.ts';

/** The compiled tests of a package. */
export interface TestBinaries {
  readonly binary: string;
  /** The folder with the programs that the tests start. Undefined if they start none. */
  readonly programs?: string | undefined;
  /** The files and sites of the recording. Set only for the variant `record`. */
  readonly code?: RecordedCode | undefined;
}

/** The binaries of a package, or the messages of the compiler or of vet. */
export type BuildResult = TestBinaries | { readonly compileErrors: string };

/**
 * What is compiled into the tests in addition: nothing, the race detector, the tracer, the tracer
 * and the recorder, or the tracer and the symbols for a debugger. A seed gives the same run in
 * all of them.
 */
export type Variant = 'plain' | 'race' | 'trace' | 'record' | 'debug';

/** The description of each variant in the progress line. */
const PURPOSES: Readonly<Record<Variant, string>> = {
  plain: 'the tests',
  race: 'for the race detector',
  trace: 'the tests with a trace',
  record: 'the tests with a trace',
  debug: 'for the debugger',
};

/** A flag of every build without a debugger. Leaving out its data saves a tenth of the time. */
const NO_DEBUGGER = '-gcflags=all=-dwarf=false';

const FAKE_TIME = '-tags=faketime';

/** The inputs of a build. */
export interface TestBuild {
  readonly suite: TestSuite;
  /** A test of the package to build. */
  readonly test: CourseTest;
  readonly variant: Variant;
  /** True to reject a package in which `go vet` finds a problem, as `go test` does. */
  readonly isVetted: boolean;
  readonly toolchain: Toolchain;
  /** A temporary folder. The binaries stay there until the caller deletes it. */
  readonly workFolder: string;
  /** Called before Go downloads modules that go.mod requires. */
  onDownload?(): void;
}

/** Matches the compiler's heading for a package of Go's library that Faultlab patches. */
const PATCHED_PACKAGE =
  /^# (runtime|reflect|testing|os\S*|net|sync|syscall|encoding\/gob|crypto\/rand|math\/rand\S*)$/m;

/**
 * Builds the tests of one package, and the programs that they start. A result is reused while its
 * inputs are unchanged.
 * @throws UnsupportedGoError if the runtime patches do not fit the installed Go
 * @throws UserCodeError if a required module cannot be downloaded
 */
export async function buildTests(build: TestBuild, signal: AbortSignal): Promise<BuildResult> {
  const { suite, test, toolchain, variant } = build;
  const workFolder = mkdtempSync(path.join(build.workFolder, 'build-'));
  const runtime = deterministicRuntime(toolchain);
  const isOutdated = trackEdits(suite.module);
  const sources = sourcesOf(suite);
  const library = { overlay: runtime, flags: [NO_DEBUGGER, FAKE_TIME] };
  const findLoops = await loadLoopFinder({ toolchain, library, signal }).catch((error: unknown) => {
    rejectBrokenPatches(toolchain, String(error));
    throw error;
  });
  const hooked = instrumentedSources(build, sources, findLoops);
  const solution = [...sources.keys()].filter((file) => roleOf(file) === 'solution');
  const recorded =
    variant === 'record'
      ? await instrumentForRecording(suite.module, hooked, solution, toolchain, library)
      : undefined;
  const files = new Map([...hooked, ...(recorded?.sources ?? [])]);
  const go = (texts: Sources, target: string, ...command: string[]): Promise<string | undefined> =>
    runBuild(build, {
      module: suite.module,
      overlay: new Map([...runtime, ...overlayOf(suite, texts)]),
      workFolder,
      command: [...command, ...flagsOf(build)],
      target,
      purpose: command[0] === 'vet' ? 'for go vet' : PURPOSES[variant],
      isDebugged: variant === 'debug',
      signal,
    });
  const inputs = { build, isOutdated, runtime, flags: flagsOf(build), signal };
  const cached = (
    output: string,
    target: string,
    make: () => Promise<string | undefined>,
  ): Promise<string | undefined> => withBuildCache({ ...inputs, files, target, output }, make);
  const binary = path.join(workFolder, `${path.posix.basename(test.folder)}.test`);
  const programs = test.programs && path.join(workFolder, 'programs');
  let errors = await cached(binary, test.folder, () =>
    go(files, `./${test.folder}`, 'test', '-c', '-vet=off', '-o', binary),
  );
  for (const name of test.programs ?? []) {
    const [output, target] = [path.join(programs!, name), programFile(name)];
    errors ??= await cached(output, target, () => go(files, target, 'build', '-o', output));
  }
  if (build.isVetted) {
    const output = path.join(workFolder, 'vetted');
    errors ??= await cached(output, test.folder, async () => {
      const messages = await go(sources, `./${test.folder}`, 'vet', ...vetFlags(toolchain));
      writeFileSync(output, '');
      return vetFindings(messages ?? '');
    });
  }
  if (errors === undefined) return { binary, programs, code: recorded?.code };
  rejectBrokenPatches(toolchain, errors);
  return { compileErrors: errors.replace(/^(#|go: (downloading|finding|found)) .*\n/gm, '') };
}

function rejectBrokenPatches({ version }: Toolchain, errors: string): void {
  if (PATCHED_PACKAGE.test(errors))
    throw new UnsupportedGoError(version, "Faultlab's runtime patches do not compile");
}

function flagsOf({ variant, suite }: TestBuild): string[] {
  if (variant === 'debug') return [FAKE_TIME, `-gcflags=${suite.module.name}/...=-N -l`];
  // With cgo, the two tags keep the name resolver and the user database in Go.
  if (variant === 'race') return [NO_DEBUGGER, '-race', `${FAKE_TIME},netgo,osusergo`];
  return [NO_DEBUGGER, FAKE_TIME, ...(variant === 'record' ? recordingFlags(suite.module) : [])];
}

async function runBuild(build: TestBuild, options: OverlayBuild): Promise<string | undefined> {
  // The race detector needs cgo, except on macOS.
  const needsCgo = build.variant === 'race' && process.platform !== 'darwin';
  const variables = {
    ...NATIVE_TARGET,
    GOARCH: build.toolchain.architecture,
    CGO_ENABLED: needsCgo ? '1' : '0',
  };
  const errors = await buildWithOverlay({ ...options, variables });
  // Since 2025 the tester imports the Porcupine module. Like `go test`, download a missing module
  // through the user's proxy, unless the missing package is part of the student's own module.
  const isOwnPackage = errors?.includes(`cannot import ${options.module.name}/`) === true;
  if (errors?.includes('GOPROXY=off') !== true || isOwnPackage) return errors;
  build.onDownload?.();
  const online = { ...variables, GOPROXY: process.env['GOPROXY'] };
  const retried = await buildWithOverlay({ ...options, variables: online });
  if (retried !== undefined && /\b(dial tcp|reading https?:|GOPROXY=off)/.test(retried)) {
    throw new UserCodeError(`cannot download the modules that the tests require:\n${retried}`);
  }
  return retried;
}

/**
 * Renames the module in a file's imports. An unmodified tester imports the course's module name,
 * which the student may have changed.
 */
function renameModule(source: string, from: string, to: string): string {
  return replaceImportPaths(source, (imported) =>
    imported.startsWith(`${from}/`) ? to + imported.slice(from.length) : imported,
  );
}

/** The text of Go files, by their path relative to the root of the labs. */
type Sources = ReadonlyMap<string, string>;

/** Returns the student's files and the tester, with imports that the module can resolve. */
function sourcesOf({ module, files, testerName }: TestSuite): Sources {
  return new Map(
    [...files].map(([file, location]) => {
      const source = withSwitchesOn(readFileSync(location, 'utf8'), file, module.logSwitches);
      const isOwn = location === path.join(module.root, file);
      const renamed = isOwn ? source : renameModule(source, testerName, module.name);
      return [file, withModuleImports(renamed, file, module)];
    }),
  );
}

function instrumentedSources(
  { suite, test, variant }: TestBuild,
  sources: Sources,
  findLoops: LoopFinder,
): Sources {
  const loops = findLoops(
    [...sources].map(([file, text]) => (roleOf(file) === undefined ? '' : text)),
  );
  const scheduled = new Map(
    [...sources].map(([file, text], i) => {
      const role = roleOf(file);
      return [
        file,
        role === undefined ? text : instrument(text, loops[i]!, role, isScriptFile(file)),
      ];
    }),
  );
  const hasTracer = variant !== 'plain' && variant !== 'race';
  return new Map([
    ...scheduled,
    ...(test.lab === 1 ? linkedPlugins(suite, scheduled) : []),
    ...(hasTracer ? tracedSources(suite.module, scheduled, test.lab !== 1) : []),
  ]);
}

/** Returns an overlay under which the module consists of exactly the given files. */
function overlayOf({ module }: TestSuite, sources: Sources): Overlay {
  const overlay = new Map<string, string | undefined>();
  for (const [file, text] of sources) overlay.set(path.join(module.root, file), text);
  for (const file of filesOf(module)) {
    const target = path.join(module.root, file);
    if (!sources.has(file)) overlay.set(target, undefined);
    else if (sources.get(file) === readFileSync(target, 'utf8')) overlay.delete(target);
  }
  return overlay;
}
