import { spawn, spawnSync } from 'node:child_process';
import { resolve } from 'node:path';

/** How long a command waits to learn that the browser could not be started, in ms. */
const FAILURE_WAIT_MS = 1000;

const isWsl = (): boolean => process.platform === 'linux' && 'WSL_DISTRO_NAME' in process.env;

/** Returns true if there is a terminal and a display. */
export function canOpenBrowser(): boolean {
  const { platform, env, stdout } = process;
  const hasDisplay =
    platform === 'darwin' ||
    platform === 'win32' ||
    isWsl() ||
    (env['DISPLAY'] ?? env['WAYLAND_DISPLAY'] ?? '') !== '';
  return stdout.isTTY && hasDisplay;
}

/** Opens a file or URL that was just printed in the browser, or else tells the user how to. */
export function openInBrowser(target: string | URL): void {
  const windowsPath = typeof target === 'string' && isWsl() ? windowsPathOf(target) : undefined;
  if (windowsPath !== undefined) process.stderr.write(`In Windows: ${windowsPath}\n`);
  const advise = (): void => void process.stderr.write(`${adviceFor(target)}\n`);
  if (!canOpenBrowser()) return advise();
  const [command, ...args] = isWsl()
    ? ['explorer.exe']
    : (openers[process.platform] ?? ['xdg-open']);
  const address = windowsPath ?? (typeof target === 'string' ? resolve(target) : target.href);
  // Node.js would quote the address only if it has a space, but cmd.exe also splits it at an &.
  const word = process.platform === 'win32' ? `"${address}"` : address;
  const options = { detached: true, stdio: 'ignore', windowsVerbatimArguments: true } as const;
  const child = spawn(command!, [...args, word], options);
  child.on('error', advise);
  child.on('exit', (code) => {
    // explorer.exe exits with 1 even if it has succeeded.
    if (code !== 0 && !isWsl()) advise();
  });
  // xdg-open may run for as long as the browser does.
  setTimeout(() => child.unref(), FAILURE_WAIT_MS).unref();
}

/** Returns the path under which Windows sees a file of WSL. */
function windowsPathOf(file: string): string | undefined {
  const { status, stdout } = spawnSync('wslpath', ['-w', resolve(file)], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

function adviceFor(target: string | URL): string {
  if (typeof target === 'string') {
    return 'Open this file in a browser. It works offline, so you can copy it to another computer.';
  }
  const tunnel = `ssh -L ${target.port}:${target.host} HOST`;
  return `Open this URL in a browser. From another computer, first run "${tunnel}".`;
}

const openers: Readonly<Partial<Record<NodeJS.Platform, readonly string[]>>> = {
  darwin: ['open'],
  // The first argument of `start` is the window title.
  win32: ['cmd', '/c', 'start', '""'],
};
