/** Compiles the tests of a package to a native program with the deterministic runtime. */
import { mkdtempSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { UserCodeError } from '../../harness/user-code/user-code-error.ts';
import { UnsupportedGoError } from '../build/node-library-patch.ts';
import { filesOf } from '../build/node-module.ts';
import {
  buildWithOverlay,
  withModuleImports,
  type Overlay,
  type OverlayBuild,
} from '../build/node-overlay-build.ts';
import { NATIVE_TARGET, type Toolchain } from '../build/node-toolchain.ts';
import { replaceImportPaths } from '../build/imports.ts';
import { programFile, roleOf } from './course-packages.ts';
import { instrument } from './instrument.ts';
import { deterministicRuntime } from './node-runtime-patches.ts';
import { linkedPlugins } from './node-programs.ts';
import type { CourseTest, TestSuite } from './node-test-suite.ts';
import { vetFindings, vetFlags } from './node-vet.ts';
import { tracedSources } from './trace/node-traced-sources.ts';

/** The compiled tests of a package. */
export interface TestBinaries {
  readonly binary: string;
  /** The folder with the programs that the tests start. Undefined if they start none. */
  readonly programs?: string | undefined;
  /** True if the tracer was built without the hooks in the service, which did not compile. */
  readonly lacksServiceHooks?: boolean;
}

/** The binaries of a package, or the messages of the compiler or of vet. */
export type BuildResult = TestBinaries | { readonly compileErrors: string };

/**
 * What is compiled into the tests in addition: nothing, the race detector, the tracer, or the
 * tracer and the symbols for a debugger. A seed gives the same run in all of them.
 */
export type Variant = 'plain' | 'race' | 'trace' | 'debug';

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
 * Builds the tests of one package, and the programs that they start. Go's build cache makes a
 * rebuild take about a second per program.
 * @throws UnsupportedGoError if the runtime patches do not fit the installed Go
 * @throws UserCodeError if a required module cannot be downloaded
 */
export async function buildTests(build: TestBuild, signal: AbortSignal): Promise<BuildResult> {
  const { suite, test, toolchain, variant } = build;
  const workFolder = mkdtempSync(path.join(build.workFolder, 'build-'));
  const binary = path.join(workFolder, `${path.posix.basename(test.folder)}.test`);
  const programs = test.programs && path.join(workFolder, 'programs');
  const runtime = deterministicRuntime(toolchain);
  const sources = sourcesOf(suite);
  const go = (files: Sources, target: string, ...command: string[]): Promise<string | undefined> =>
    runBuild(build, {
      module: suite.module,
      overlay: new Map([...runtime, ...overlayOf(suite, files)]),
      workFolder,
      command: [...command, ...flagsOf(build)],
      target,
      isDebugged: variant === 'debug',
      signal,
    });
  const compile = async (hasServiceHooks: boolean): Promise<string | undefined> => {
    const files = instrumentedSources(build, sources, hasServiceHooks);
    let messages = await go(files, `./${test.folder}`, 'test', '-c', '-vet=off', '-o', binary);
    for (const program of test.programs ?? []) {
      messages ??= await go(files, programFile(program), 'build', '-o', `${programs}/${program}`);
    }
    return messages;
  };
  let errors = await compile(variant === 'trace');
  // The hooks in a service guess its types. If they are wrong, the rest of the tracer still works.
  const lacksServiceHooks = errors !== undefined && variant === 'trace';
  if (lacksServiceHooks) errors = await compile(false);
  if (errors === undefined && build.isVetted) {
    const messages = await go(sources, `./${test.folder}`, 'vet', ...vetFlags(toolchain));
    errors = vetFindings(messages ?? '');
  }
  if (errors === undefined) return { binary, programs, lacksServiceHooks };
  if (PATCHED_PACKAGE.test(errors)) {
    throw new UnsupportedGoError(toolchain.version, "Faultlab's runtime patches do not compile");
  }
  return { compileErrors: errors.replace(/^(#|go: (downloading|finding|found)) .*\n/gm, '') };
}

function flagsOf({ variant, suite }: TestBuild): string[] {
  // With cgo, the two tags keep the name resolver and the user database in Go.
  if (variant === 'race') return ['-race', '-tags=faketime,netgo,osusergo'];
  const unoptimized = variant === 'debug' ? [`-gcflags=${suite.module.name}/...=-N -l`] : [];
  return ['-tags=faketime', ...unoptimized];
}

async function runBuild(build: TestBuild, options: OverlayBuild): Promise<string | undefined> {
  // The race detector needs cgo, except on macOS.
  const needsCgo = build.variant === 'race' && process.platform !== 'darwin';
  const variables = { ...NATIVE_TARGET, CGO_ENABLED: needsCgo ? '1' : '0' };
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
      const source = readFileSync(location, 'utf8');
      const isOwn = location === path.join(module.root, file);
      const renamed = isOwn ? source : renameModule(source, testerName, module.name);
      return [file, withModuleImports(renamed, file, module)];
    }),
  );
}

function instrumentedSources(
  { suite, test, variant }: TestBuild,
  sources: Sources,
  hasServiceHooks: boolean,
): Sources {
  const scheduled = new Map(
    [...sources].map(([file, text]) => {
      const role = roleOf(file);
      return [file, role === undefined ? text : instrument(text, role)];
    }),
  );
  const hasTracer = variant === 'trace' || variant === 'debug';
  return new Map([
    ...scheduled,
    ...(test.lab === 1 ? linkedPlugins(suite, scheduled) : []),
    ...(hasTracer ? tracedSources(suite.module, scheduled, hasServiceHooks) : []),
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
