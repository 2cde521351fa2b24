/** Runs the built command for end-to-end tests and captures its output. */
import { fork, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

export const MAIN: string = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

export const EXAMPLES: string = fileURLToPath(new URL('../../examples/', import.meta.url));

/**
 * An environment with a short hang limit, for tests of code that hangs. The limit counts CPU time.
 */
export const SHORT_HANG: NodeJS.ProcessEnv = { FAULTLAB_HANG_MS: '300' };

/** The exit code and output of a command. */
export interface Outcome {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export interface StartOptions {
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
  /** The content of standard input. Default: empty. */
  readonly input?: string;
}

const wordsOf = (line: string | readonly string[]): readonly string[] =>
  typeof line === 'string' ? line.split(' ') : line;

/** Removes the periodic progress lines, whose number depends on the speed of the machine. */
function withoutProgress(outcome: Outcome): Outcome {
  return { ...outcome, err: outcome.err.replaceAll(/^running: .*\n/gm, '') };
}

/** The environment in which a report shrinks its failure, which the tests otherwise turn off. */
export const SHRINKING: NodeJS.ProcessEnv = { FAULTLAB_NO_SHRINK: '0' };

/** Returns an environment without colours or a terminal width. */
const plainEnv = (): NodeJS.ProcessEnv => ({
  ...process.env,
  FORCE_COLOR: undefined,
  NO_COLOR: '1',
  COLUMNS: '',
});

/**
 * Starts the command in its own process. Use it to test signals, colours and other per-process
 * behaviour. Otherwise use {@link run}, which is much faster.
 */
export function start(
  line: string | readonly string[],
  { cwd, env = {}, input = '' }: StartOptions,
): { child: ChildProcess; done: Promise<Outcome> } {
  const child = spawn(process.execPath, [MAIN, ...wordsOf(line)], {
    cwd,
    env: { ...plainEnv(), ...env },
  });
  let [out, err] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (err += text));
  // Ignore write errors, because a command that does not read its input may already have exited.
  child.stdin.on('error', () => {});
  child.stdin.end(input);
  const done = new Promise<Outcome>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve(withoutProgress({ code, out, err })));
  });
  return { child, done };
}

let host: ChildProcess | undefined;
let last: Promise<unknown> = Promise.resolve();

/** Runs the command in a process that this thread's tests share, one call at a time. */
export function run(
  line: string | readonly string[],
  { cwd, env = {}, input = '' }: StartOptions,
): Promise<Outcome> {
  const outcome = last.then(() => callHost({ words: wordsOf(line), cwd, env, input }));
  last = outcome.catch(() => {});
  return outcome;
}

async function callHost(call: object): Promise<Outcome> {
  if (host?.connected !== true) {
    host = fork(new URL('command-host.mjs', import.meta.url), {
      env: plainEnv(),
      execArgv: [],
    });
    // Do not let the host process keep this thread alive.
    host.unref();
    host.channel?.unref();
  }
  const ended = new AbortController();
  const exit = once(host, 'exit', ended).then(([code]) => {
    throw new Error(`the command ended its process with code ${String(code)}`);
  });
  host.send(call);
  try {
    const [reply] = await Promise.race([once(host, 'message', ended), exit]);
    const { isReusable, ...outcome } = reply as Outcome & { isReusable: boolean };
    if (!isReusable) host.disconnect();
    return withoutProgress(outcome);
  } finally {
    exit.catch(() => {});
    ended.abort();
  }
}
