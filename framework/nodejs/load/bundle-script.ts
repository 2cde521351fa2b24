import { join } from 'node:path';
import { Script } from 'node:vm';
import type { BundleText, RunScript } from './bundle-body.ts';
import { locationComment } from './editor-breakpoints.ts';
import { sourceMapComment } from './source-map-comment.ts';

/** A script that was compiled from a bundle. Its lines are those of the bundle's source map. */
export interface BundleScript {
  readonly bundle: BundleText;
  readonly filename: string;
  readonly source: string;
}

const listeners: ((script: BundleScript) => void)[] = [];

/** Calls `listener` with each script that this thread compiles from now on. */
export function onScript(listener: (script: BundleScript) => void): void {
  listeners.push(listener);
}

/** Returns a function that runs a bundle's code in this thread, where a debugger can find it. */
export function nodeScriptRunner(bundle: BundleText, filename: string): RunScript {
  const comment =
    locationComment(join(bundle.folder, filename)) +
    sourceMapComment(bundle.map, bundle.folder, bundle.recordedFiles);
  return (code) => {
    const source = code + comment;
    for (const listener of listeners) listener({ bundle, filename, source });
    return new Script(source, { filename }).runInThisContext();
  };
}
