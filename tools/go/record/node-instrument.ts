/** Instruments a solution's files, so that a replay records what they do. Both runners use it. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import type { LabModule } from '../build/node-module.ts';
import { buildTool, toolEnvironment, type CompiledLibrary } from '../build/node-tool.ts';
import { compareVersions, requiredVersion, type Toolchain } from '../build/node-toolchain.ts';
import { LOGGING_FUNCTION } from '../build/source-text.ts';
import type { RecordedCode } from './code-tables.ts';

export interface InstrumentedCode {
  readonly code: RecordedCode;
  /** The instrumented files and the recorder, by their path relative to the root of the labs. */
  readonly sources: ReadonlyMap<string, string>;
}

/** The package of recorder/, relative to the root of the labs. */
export const RECORDER_PACKAGE = 'faultlab/recorder';

/** The first version of Go with generic functions, which instrumented code calls. */
const GENERICS_SINCE = '1.18';

/**
 * Inserts the calls to the recorder.
 * @param sources the Go files of the build by their path relative to the root of the labs. They may
 * already contain other hooks, as long as no line has moved
 * @param names the files to instrument. The others are only read for their types
 * @param library saves compiling Go's library again, if the instrumenter has yet to be built
 */
export async function instrumentForRecording(
  module: Pick<LabModule, 'name' | 'root'>,
  sources: ReadonlyMap<string, string>,
  names: readonly string[],
  toolchain: Toolchain,
  library?: CompiledLibrary,
): Promise<InstrumentedCode> {
  const others = [...sources.keys()].filter(
    (name) => !names.includes(name) && !/^vendor\/|_test\.go$/.test(name),
  );
  const withText = (name: string): object => ({ path: name, text: sources.get(name) });
  const program = await buildTool(
    'tools/go/record/instrumenter',
    'the tool that records your code',
    { toolchain, library },
  );
  const running = promisify(execFile)(program, { env: toolEnvironment(), maxBuffer: 1 << 28 });
  running.child.stdin!.end(
    JSON.stringify({
      sources: names.map(withText),
      context: others.map(withText),
      module: module.name,
      recorder: `${module.name}/${RECORDER_PACKAGE}`,
      goRoot: toolchain.root,
      logging: `(?i)${LOGGING_FUNCTION.source}`,
    }),
  );
  type Response = Omit<RecordedCode, 'files' | 'packages'> & { sources: string[] };
  const { sources: texts, ...tables } = JSON.parse((await running).stdout) as Response;
  const files = names.map((name) => {
    const file = path.join(module.root, name);
    return { path: path.relative('.', file), text: readFileSync(file, 'utf8') };
  });
  const instrumented = names.map((name, i): [string, string] => [name, texts[i]!]);
  return {
    code: { files, packages: names.map(path.posix.dirname), ...tables },
    sources: new Map([
      ...instrumented,
      ...ownPackage(module, 'tools/go/record/recorder', RECORDER_PACKAGE),
    ]),
  };
}

/**
 * Returns the files of one of Faultlab's Go packages, to be added to a student's module.
 * @param target the package's folder, relative to the root of the labs
 */
export function ownPackage(
  { name: module }: Pick<LabModule, 'name'>,
  source: string,
  target: string,
): [file: string, text: string][] {
  return readdirSync(packageFile(source)).map((name) => [
    `${target}/${name}`,
    // The constraint lets these files use newer features than the student's go.mod allows.
    `//go:build go1.21\n\n${readFileSync(packageFile(`${source}/${name}`), 'utf8')}`.replace(
      '"6.5840/',
      `"${module}/`,
    ),
  ]);
}

/** Returns the flags with which instrumented code compiles, even if go.mod names an old Go. */
export function recordingFlags({ modFolder, name }: LabModule): string[] {
  if (modFolder === undefined) return [];
  const version = requiredVersion(path.join(modFolder, 'go.mod')) ?? '1.16';
  const isOld = compareVersions(version, GENERICS_SINCE) < 0;
  return isOld ? [`-gcflags=${name}/...=-lang=go${GENERICS_SINCE}`] : [];
}
