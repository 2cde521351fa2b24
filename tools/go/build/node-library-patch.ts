/** Edits files of Go's runtime and standard library, for use in a build overlay. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { SUPPORTED_GO, type Toolchain } from './node-toolchain.ts';

/** The edits of one file. */
export interface Patch {
  /** The path below GOROOT/src. */
  readonly file: string;
  /** Each search text or pattern must match exactly once. A replacement may use `$&` and `$1`. */
  readonly edits: readonly (readonly [search: string | RegExp, replacement: string])[];
  /** Declarations to add at the end of the file. */
  readonly appended?: string;
}

/** The user's version of Go differs from the supported one in a file that Faultlab patches. */
export class UnsupportedGoError extends UserCodeError {
  constructor(version: string, detail: string) {
    super(`${version} is not supported: ${detail}. Use Go ${SUPPORTED_GO}.`);
  }
}

/**
 * Returns the patched files by their path in the toolchain. The toolchain itself is not changed.
 * @throws UnsupportedGoError if a file is missing, or an edit does not match exactly once
 */
export function applyPatches(
  { root, version }: Toolchain,
  patches: readonly Patch[],
): Map<string, string> {
  const patched = new Map<string, string>();
  for (const { file, edits, appended = '' } of patches) {
    const target = path.join(root, 'src', file);
    if (!existsSync(target)) throw new UnsupportedGoError(version, `it has no file ${file}`);
    let text = patched.get(target) ?? readFileSync(target, 'utf8').replaceAll('\r\n', '\n');
    for (const [search, replacement] of edits) {
      if (countMatches(text, search) !== 1) {
        throw new UnsupportedGoError(version, `Faultlab's patch for ${file} does not apply`);
      }
      text = text.replace(search, replacement);
    }
    patched.set(target, text + appended);
  }
  return patched;
}

function countMatches(text: string, search: string | RegExp): number {
  if (typeof search === 'string') return text.split(search).length - 1;
  return [...text.matchAll(new RegExp(search, `${search.flags}g`))].length;
}
