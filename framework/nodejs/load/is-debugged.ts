import { createRequire } from 'node:module';
import { isMainThread } from 'node:worker_threads';

/**
 * Returns true if a debugger can attach to this process or thread. Code may then be paused for any
 * length of time, and the user would hit each breakpoint again if a run were repeated.
 */
export function isDebugged(): boolean {
  // Node.js can be built without an inspector, and importing the module then throws.
  if (!process.features.inspector) return false;
  const inspector = createRequire(import.meta.url)('node:inspector') as { url(): unknown };
  if (inspector.url() !== undefined) return true;
  if (isMainThread) return false;
  // A worker does not see the inspector of its process, but it inherits the options that start one.
  const options = [...process.execArgv, ...(process.env['NODE_OPTIONS'] ?? '').split(' ')];
  const hasFlag = options.some((option) => /^--inspect(-brk|-wait)?(=|$)/.test(option));
  return hasFlag || process.env['VSCODE_INSPECTOR_OPTIONS'] !== undefined;
}
