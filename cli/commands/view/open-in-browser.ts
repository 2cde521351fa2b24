import { spawn } from 'node:child_process';

/**
 * Opens a page in the browser if there is a terminal and a display. Failures are ignored, because
 * the path has already been printed.
 */
export function openInBrowser(target: string): void {
  const { platform, env, stdout } = process;
  const hasDisplay =
    platform === 'darwin' ||
    platform === 'win32' ||
    (env['DISPLAY'] ?? env['WAYLAND_DISPLAY'] ?? '') !== '';
  if (!stdout.isTTY || !hasDisplay) return;
  const [command, ...args] = openers[platform] ?? ['xdg-open'];
  const child = spawn(command!, [...args, target], { detached: true, stdio: 'ignore' });
  child.on('error', () => {});
  child.unref();
}

const openers: Readonly<Partial<Record<NodeJS.Platform, readonly string[]>>> = {
  darwin: ['open'],
  // The first argument of `start` is the window title.
  win32: ['cmd', '/c', 'start', ''],
};
