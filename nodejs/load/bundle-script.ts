import { join } from 'node:path';
import { Script } from 'node:vm';
import type { BundleText, RunScript } from './bundle-body.ts';
import { locationComment } from './editor-breakpoints.ts';
import { sourceMapComment } from './source-map-comment.ts';

/** Returns a function that runs a bundle's code in this thread, where a debugger can find it. */
export function nodeScriptRunner(bundle: BundleText, filename: string): RunScript {
  const comment =
    locationComment(join(bundle.folder, filename)) + sourceMapComment(bundle.map, bundle.folder);
  return (source) => new Script(source + comment, { filename }).runInThisContext();
}
