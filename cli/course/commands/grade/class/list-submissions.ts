import { basename, resolve } from 'node:path';
import { isGoModule } from '../../../../../tools/go/wasm/node-loader.ts';
import { filesLike } from '../../../../options/input-files.ts';
import { isBeside } from '../../../../../tools/grade/class/unpack.ts';
import { isOutput } from '../../../../../framework/common/node-outputs.ts';

/**
 * Expands glob patterns to a list of distinct files, folders and archives. Leaves out metadata
 * folders such as `__MACOSX`, and the outputs of an earlier command that this one replaces.
 * @throws the same errors as {@link filesLike}
 */
export function listSubmissions(patterns: readonly string[]): string[] {
  const names = filesLike(patterns, 'grade', (folder, isLast) => isLast || isGoModule(folder));
  const meant = names.filter(
    (name) => patterns.includes(name) || !(isBeside(basename(name)) || isOutput(name)),
  );
  // Remove duplicates, because two different paths may name the same file.
  const byPath = new Map(meant.toReversed().map((name) => [resolve(name), name]));
  return [...byPath.values()].toReversed();
}
