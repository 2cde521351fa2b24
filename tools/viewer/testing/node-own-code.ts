import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { copyPath } from '../../../framework/common/node-copy.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';

/** Copies a file or folder of this package into a new folder, which lasts until the test ends. */
export function folderWith(path: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab ö-'));
  copyPath(packageFile(path), join(folder, basename(path)));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Starts the built command, which runs until the test ends. Returns the URL that it serves. */
export async function serve(args: readonly string[], cwd: string): Promise<string> {
  const child = spawn(process.execPath, [packageFile('dist/cli/main.js'), ...args, '--no-open'], {
    cwd,
    env: { ...process.env, FAULTLAB_HANG_MS: '2000' },
  });
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGINT');
    await exited;
  });
  const [line] = await Promise.race([once(child.stdout, 'data'), exited]);
  const [url] = /^http\S+/.exec(String(line)) ?? [];
  if (url === undefined) throw new Error(`the command served no page: ${errors}`);
  return url;
}
