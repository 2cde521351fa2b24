import { dirname } from 'node:path';
import type { BuildOptions } from 'esbuild';

/** Returns esbuild's options for starting from a file, or from generated code in its folder. */
export function entryOptions(
  file: string,
  source: string | undefined,
): Pick<BuildOptions, 'entryPoints' | 'stdin'> {
  if (source === undefined) return { entryPoints: [file] };
  return { stdin: { contents: source, resolveDir: dirname(file) } };
}
