/** Notices that a clone's labs or systems have been edited since dist/ was built. */
import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { packageFile } from './node-package-file.ts';

/** The folders with code under test. Reading all source folders would slow down every command. */
const FOLDERS = ['mapreduce', 'kvsrv', 'raft', 'shardkv', 'systems'];

/** Returns a sentence that names an edited file, or undefined. An installed package has none. */
export function staleBuildProblem(root: string = packageFile('.')): string | undefined {
  const changedMs = (file: string): number | undefined =>
    statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs;
  const builtMs = changedMs('dist/.fingerprint');
  if (builtMs === undefined || changedMs('cli/bootstrap.mjs') === undefined) return undefined;
  const edited = FOLDERS.filter((folder) => changedMs(folder) !== undefined)
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) =>
        join(folder, file),
      ),
    )
    .find((file) => /(?<!\.test)\.ts$/.test(file) && changedMs(file)! > builtMs);
  if (edited === undefined) return undefined;
  // A copy or a checkout changes the times of files, so their contents decide.
  const { stdout } = spawnSync(process.execPath, [join(root, 'cli/bootstrap.mjs'), 'status']);
  if (String(stdout).trim() !== 'stale') return undefined;
  return `dist/ is older than ${edited}; run "npm run build" in ${root}`;
}
