import { existsSync, statSync } from 'node:fs';
import type { CodeLoader } from '../harness/user-code/node-user-code.ts';

/** Takes a folder, or a file in Go, as code under test. */
export const goLoader: CodeLoader = {
  takes: (path) =>
    path.endsWith('.go') || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true,
  // Most runs have none, and it takes a while to load.
  load: async (path, wanted) => await (await import('./node-load.ts')).loadGo(path, wanted),
};

/**
 * Does a folder hold a module in Go, as the course's repository does? Until 2020 that had no
 * go.mod.
 */
export function isGoModule(folder: string): boolean {
  return [folder, `${folder}/src`].some((place) =>
    ['go.mod', 'raft/raft.go'].some((file) => existsSync(`${place}/${file}`)),
  );
}
