/** Runs a test under the debugger Delve. See tracer/debugger.go for the other side. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { runGo } from '../build/node-toolchain.ts';

/**
 * Where a run stops: at the student's first step from a virtual time on, in the process of `server`
 * if it is given, or at a numbered step of a numbered process.
 */
export type DebugStop =
  | { readonly atMs: number; readonly server?: string | undefined }
  | { readonly process: number; readonly step: number };

/** A process of the test that has reached the stop, and waits for the debugger. */
export interface WaitingProcess {
  readonly pid: number;
  /** The name of the process. Empty for the test's own process. */
  readonly server: string;
  /** The virtual time since the start of the test. */
  readonly ns: number;
}

/**
 * Returns the command that runs Delve. `go install` puts it in a folder that is often not on the
 * PATH, so that folder is searched too.
 * @throws UserCodeError if Delve is not installed
 */
export async function findDelve(): Promise<string> {
  const { stdout } = await runGo(['env', 'GOBIN', 'GOPATH'], '.');
  const [bin = '', goPath = ''] = stdout.split('\n');
  const installed = path.join(bin || path.join(goPath.split(path.delimiter)[0]!, 'bin'), 'dlv');
  for (const command of ['dlv', installed]) {
    const isThere = await promisify(execFile)(command, ['version']).then(Boolean, () => false);
    if (isThere) return command;
  }
  throw new UserCodeError(
    '--debug needs the debugger Delve. Install it with: ' +
      'go install github.com/go-delve/delve/cmd/dlv@latest',
  );
}

/**
 * Returns the environment variables that make a run stop.
 * @param folder an empty folder, in which the run and this process exchange files
 */
export function stopVariables(stop: DebugStop, folder: string): NodeJS.ProcessEnv {
  const where =
    'step' in stop
      ? { FAULTLAB_STOP_PROCESS: String(stop.process), FAULTLAB_STOP_STEP: String(stop.step) }
      : {
          FAULTLAB_STOP_NS: String(Math.round(stop.atMs * 1e6)),
          FAULTLAB_STOP_SERVER: stop.server,
        };
  return { FAULTLAB_DEBUG: folder, FAULTLAB_DEBUGGER_PARENT: String(process.pid), ...where };
}

/** Returns the process that waits for the debugger, or undefined if none has reached the stop. */
export function waitingProcess(folder: string): WaitingProcess | undefined {
  const file = path.join(folder, 'waiting');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as WaitingProcess) : undefined;
}

const ATTACH_POLL_MS = 20;

/** A Delve server that is attached to a process of the test. */
export interface DelveServer {
  readonly process: ChildProcess;
  /** The host and port on which it accepts a client. */
  readonly address: string;
}

/**
 * Attaches a Delve server to the waiting process. Once a client continues, the process stops again
 * in the student's code.
 * @param port the port to listen on, or 0 for any free one
 * @throws UserCodeError if Delve cannot attach or listen
 */
export async function attachDelve(
  delve: string,
  folder: string,
  port: number,
): Promise<DelveServer> {
  const pid = String(waitingProcess(folder)!.pid);
  const args = ['attach', pid, '--headless', '--api-version=2', `--listen=127.0.0.1:${port}`];
  // Give the server its own process group, so that Ctrl-C in the client does not end it.
  const server = spawn(delve, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  const closed = once(server, 'close');
  let errors = '';
  server.stderr.on('data', (chunk) => (errors += String(chunk)));
  let address: string | undefined;
  for await (const line of createInterface(server.stdout)) {
    address = /listening at: (\S+)/.exec(line)?.[1];
    if (address !== undefined) break;
  }
  // Delve prints its address before it attaches. A breakpoint before that would kill the process.
  while (server.exitCode === null && server.signalCode === null) {
    if (address !== undefined && (await isTraced(pid))) {
      writeFileSync(path.join(folder, 'attached'), '');
      return { process: server, address };
    }
    await setTimeout(ATTACH_POLL_MS);
  }
  await closed;
  throw new UserCodeError(`Delve could not attach to the test: ${errors.trim()}`);
}

/** Returns true once a debugger controls every thread of a process. */
async function isTraced(pid: string): Promise<boolean> {
  try {
    if (process.platform !== 'linux') {
      const { stdout } = await promisify(execFile)('ps', ['-o', 'stat=', '-p', pid]);
      return stdout.includes('X');
    }
    return readdirSync(`/proc/${pid}/task`).every((thread) =>
      /^TracerPid:\s*[1-9]/m.test(readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8')),
    );
  } catch {
    // The process has ended, which Delve reports.
    return false;
  }
}

/** Runs Delve's own client on the terminal until the user quits or `ended` is aborted. */
export async function runDelveClient(
  delve: string,
  address: string,
  folder: string,
  ended: AbortSignal,
): Promise<void> {
  const script = path.join(folder, 'commands');
  writeFileSync(script, 'continue\n');
  const args = ['connect', address, '--init', script, '--allow-non-terminal-interactive'];
  if (ended.aborted) return;
  const client = spawn(delve, args, { stdio: 'inherit' });
  ended.addEventListener('abort', () => client.kill());
  await once(client, 'exit');
}
