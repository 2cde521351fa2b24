import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { awaitTool } from '../../../framework/loader/workers/node-watchdog.ts';
import { fallbackCacheFolder, isUsableCache } from './node-cache.ts';
import { guardGroup } from './node-process-group.ts';

const execute = promisify(execFile);

/** The release of Go that Faultlab's runtime patches are written for. */
export const SUPPORTED_GO = '1.27';

/** The Go installation on the user's PATH. */
export interface Toolchain {
  /** The version as Go prints it, for example `go1.27.1`. */
  readonly version: string;
  /** GOROOT, the folder that contains the sources of the runtime and the standard library. */
  readonly root: string;
  /** GOHOSTARCH. It differs from Node's architecture if Node.js runs under emulation. */
  readonly architecture: string;
  /** The user's settings that change what the compiler produces, such as GOAMD64. */
  readonly settings?: string;
}

/** Environment variables for one `go` command. An undefined value removes the variable. */
export type GoVariables = Readonly<Record<string, string | undefined>>;

/** Selects WebAssembly, the target for programs that run as nodes of the simulator. */
export const WASM_TARGET: GoVariables = { GOOS: 'js', GOARCH: 'wasm' };

/** Selects this machine, whatever the user has configured for cross-compiling. */
export const NATIVE_TARGET: GoVariables = {
  GOOS: process.platform === 'win32' ? 'windows' : process.platform,
  GOARCH: { x64: 'amd64', ia32: '386' }[process.arch as string] ?? process.arch,
};

/**
 * Overrides the user's settings that would break a build or download something. Every value is
 * non-empty, because Go treats an empty variable as unset and then reads the `go env -w` file.
 */
const BUILD_SETTINGS: GoVariables = {
  CGO_ENABLED: '0',
  GO111MODULE: 'on',
  // Turn off version control stamping. It runs git, which fails in a repository that another user
  // owns.
  GOFLAGS: '-buildvcs=false',
  GOPROXY: 'off',
  GOTOOLCHAIN: 'local',
  GOWORK: 'off',
};

const COMPILER_SETTINGS = 'GOEXPERIMENT GOAMD64 GOARM64 GOFIPS140 CC CGO_CFLAGS CGO_LDFLAGS'.split(
  ' ',
);

/** GOCACHE, if the user's own build cache cannot be written. Set by {@link findToolchain}. */
let buildCache: GoVariables = {};

/**
 * Runs the `go` command with Faultlab's build settings.
 * @param variables the target platform, and any other overrides. Default: WebAssembly
 * @param signal kills Go, and the compilers that it has started
 * @throws an error whose `stderr` property holds Go's messages
 */
export async function runGo(
  args: readonly string[],
  cwd: string,
  variables: GoVariables = WASM_TARGET,
  signal?: AbortSignal,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  // Set PWD explicitly, because Go prefers it to the real working directory. If an inherited PWD
  // contained a symbolic link, the paths of an overlay would not match.
  const PWD = path.resolve(cwd);
  const env = { ...process.env, ...BUILD_SETTINGS, ...buildCache, PWD, ...variables };
  if (signal === undefined)
    return await awaitTool(execute('go', args, { cwd, env, maxBuffer: 1 << 26 }));
  signal.throwIfAborted();
  const child = spawn('go', args, { cwd, env, detached: true });
  const kill = guardGroup(child, signal);
  const [stdout, stderr] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    awaitTool(once(child, 'close')),
  ]).finally(kill);
  if (child.exitCode === 0) return { stdout, stderr };
  const message =
    `go ${args[0]} ended with ${child.exitCode ?? child.signalCode}\n${stderr}`.trim();
  throw Object.assign(new Error(message), { stderr });
}

/**
 * Finds the Go installation and checks that it can build the module in the given folder.
 * @throws UserCodeError if Go is not installed, or if its version cannot be used
 */
export async function findToolchain(folder: string): Promise<Toolchain> {
  const names = ['GOVERSION', 'GOROOT', 'GOMOD', 'GOMODCACHE', 'GOCACHE', 'GOHOSTARCH'];
  const { stdout } = await readGoEnv([...names, ...COMPILER_SETTINGS], folder).catch(
    (error: unknown) => {
      const { code, stderr = '', message } = error as NodeJS.ErrnoException & { stderr?: string };
      const cause = code === 'ENOENT' ? 'there is no "go" on the PATH' : stderr.trim() || message;
      throw new UserCodeError(`cannot run Go: ${cause}. ${installAdvice(SUPPORTED_GO)}`);
    },
  );
  const [reported = '', root = '', modFile = '', modCache = '', cache = '', architecture = ''] =
    stdout.split(/\r?\n/);
  // Some builds append their experiments: "go1.27.1 X:nodwarf5". Go 1.15 reports no version.
  const [version = ''] = reported.split(' ');
  if (compareVersions(version, SUPPORTED_GO) < 0) {
    const installed = version === '' ? 'the Go on the PATH' : version;
    throw new UserCodeError(`${installed} is too old. ${installAdvice(SUPPORTED_GO)}`);
  }
  const required = requiredVersion(modFile);
  if (required !== undefined && compareVersions(version, required) < 0) {
    const problem = `${modFile} requires Go ${required}, but the Go on the PATH is ${version}`;
    throw new UserCodeError(`${problem}. ${installAdvice(required)}`);
  }
  if (modCache !== '' && root.startsWith(modCache + path.sep)) {
    throw new UserCodeError(
      `${version} is a toolchain that Go downloaded into its module cache, where Faultlab cannot ` +
        `patch the runtime. ${installAdvice(version.slice('go'.length))}`,
    );
  }
  if (!isUsableCache(cache)) {
    buildCache = { GOCACHE: path.join(fallbackCacheFolder(), 'go-build') };
  }
  return {
    version,
    root,
    architecture,
    settings: stdout.split(/\r?\n/).slice(names.length).join(),
  };
}

/** Runs `go env`, and repeats it if Ctrl-C has ended it, which must not look like a broken Go. */
function readGoEnv(names: readonly string[], folder: string): ReturnType<typeof runGo> {
  const read = (): ReturnType<typeof runGo> => runGo(['env', ...names], folder, NATIVE_TARGET);
  return read().catch((error: unknown) => {
    if ((error as { signal?: string }).signal !== 'SIGINT') throw error;
    return read();
  });
}

/** Returns why Go's race detector cannot be used on this machine, or undefined if it can. */
export async function whyNoRaceDetector(): Promise<string | undefined> {
  // On macOS the detector is linked without a C compiler.
  if (process.platform === 'darwin') return undefined;
  const { stdout } = await runGo(['env', 'CC'], '.', NATIVE_TARGET).catch(() => ({
    stdout: 'gcc',
  }));
  const [compiler = ''] = stdout.trim().split(' ');
  return await execute(compiler, ['--version']).then(
    () => undefined,
    () => `Go's race detector needs a C compiler, but there is no "${compiler}" on the PATH`,
  );
}

/** Compares two Go versions, with or without the prefix `go`. Negative if the first is older. */
export function compareVersions(first: string, second: string): number {
  const [a, b] = [versionNumbers(first), versionNumbers(second)];
  return a.map((number, i) => number - b[i]!).find((difference) => difference !== 0) ?? 0;
}

function versionNumbers(version: string): readonly number[] {
  const [, major = 0, minor = 0, patch = 0] = /(\d+)\.(\d+)(?:\.(\d+))?/.exec(version) ?? [];
  return [major, minor, patch].map(Number);
}

/** Returns the version in the `go` line of a go.mod, if it has one. */
export function requiredVersion(modFile: string): string | undefined {
  if (!modFile.endsWith('go.mod') || !existsSync(modFile)) return undefined;
  return /^go\s+(\d\S*)/m.exec(readFileSync(modFile, 'utf8'))?.[1];
}

function installAdvice(version: string): string {
  return `Install Go ${version} or newer from https://go.dev/dl`;
}
