import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { UserCodeError } from '../harness/user-code/user-code-error.ts';

const execute = promisify(execFile);

/** The oldest Go whose runtime has the form that the host expects. */
const OLDEST = [1, 22] as const;

/** The user's Go. */
export interface Toolchain {
  /** `go1.26.1`. */
  readonly version: string;
  /** Where its own sources are. */
  readonly root: string;
}

/** Nothing is fetched, and nothing written, whatever the user's settings say. */
export const GO_ENV: Readonly<Record<string, string>> = {
  GOPROXY: 'off',
  GOTOOLCHAIN: 'local',
  GOWORK: 'off',
  GOFLAGS: '',
  GOOS: 'js',
  GOARCH: 'wasm',
  CGO_ENABLED: '0',
};

/** @throws UserCodeError with what it printed */
export async function runGo(
  args: readonly string[],
  cwd: string,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const env = { ...process.env, ...GO_ENV };
  return await execute('go', args, { cwd, env, maxBuffer: 1 << 26 });
}

/** @throws UserCodeError if there is no Go, or none that will do */
export async function findToolchain(cwd: string): Promise<Toolchain> {
  const { stdout } = await runGo(['env', 'GOVERSION', 'GOROOT'], cwd).catch((error: unknown) => {
    const isMissing = (error as { code?: unknown }).code === 'ENOENT';
    const why = isMissing ? 'there is no "go" on the PATH' : (error as Error).message;
    throw new UserCodeError(`code in Go needs Go itself (https://go.dev/dl): ${why}`);
  });
  const [version = '', root = ''] = stdout.trim().split('\n');
  const [major = 0, minor = 0] = version.replace('go', '').split('.').map(Number.parseFloat);
  if (major < OLDEST[0] || (major === OLDEST[0] && minor < OLDEST[1])) {
    throw new UserCodeError(`this is ${version}; code in Go needs go${OLDEST.join('.')} or newer`);
  }
  return { version, root };
}
