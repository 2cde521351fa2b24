import { UsageError } from '../../../framework/common/usage-error.ts';
import { existsSync } from 'node:fs';
import { declaredSolution } from '../../../framework/loader/user-code/node-project.ts';
import {
  filesBelow,
  isFolder,
  isSourceFile,
} from '../../../framework/loader/user-code/node-source-folder.ts';
import { checkoutVersion } from '../../../framework/loader/user-code/node-checkout.ts';

/** Returns true for a Go file, and for a folder that is not a TypeScript or JavaScript project. */
export function isGoCode(path: string): boolean {
  if (!isFolder(path)) return path.endsWith('.go');
  if ((declaredSolution(path) ?? checkoutVersion(path)) !== undefined) return false;
  let hasScripts = false;
  for (const file of filesBelow(path)) {
    if (file.endsWith('.go') || file.endsWith('go.mod')) return true;
    hasScripts ||= isSourceFile(file);
  }
  return !hasScripts;
}

/**
 * Returns true if a folder or its `src` subfolder holds a Go module. Also recognizes the course's
 * layout up to 2020, which had no go.mod.
 */
export function isGoModule(folder: string): boolean {
  return [folder, `${folder}/src`].some((place) =>
    ['go.mod', 'raft/raft.go'].some((file) => existsSync(`${place}/${file}`)),
  );
}

/** @throws UsageError if `--reference` is used with a solution in Go */
export function rejectReferenceForGo(path: string, reference: readonly string[] | undefined): void {
  if (reference !== undefined && isGoCode(path))
    throw new UsageError('--reference cannot be used with Go, whose servers contain their Raft');
}
