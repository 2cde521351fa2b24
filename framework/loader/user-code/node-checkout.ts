/** Recognizes a checkout of Faultlab, such as a git worktree, whose labs are to be tested. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readSource } from './node-source-text.ts';

/** The folders of a checkout from which `--impl` takes layers. */
export const LABS: readonly string[] = ['mapreduce', 'kvsrv', 'raft', 'shardkv'];

/** Returns the version of the checkout whose root is `folder`, or undefined if it is none. */
export function checkoutVersion(folder: string): string | undefined {
  if (!existsSync(join(folder, 'sim/index.ts'))) return undefined;
  try {
    const { name, version } = JSON.parse(readSource(join(folder, 'package.json'))) as Record<
      string,
      string
    >;
    return name === 'faultlab' ? version : undefined;
  } catch {
    // A folder without a readable package.json is an ordinary solution.
    return undefined;
  }
}

/** Returns the files that export the layers of a checkout, or undefined if `folder` is none. */
export function layerFilesOfCheckout(folder: string): string[] | undefined {
  if (checkoutVersion(folder) === undefined) return undefined;
  // Where a lab has a `public.ts`, its index only forwards the layers, without naming them.
  return LABS.flatMap(
    (lab) =>
      ['public.ts', 'index.ts'].map((name) => join(folder, lab, name)).find(existsSync) ?? [],
  );
}
