/** Recognizes a project that `faultlab init` created, in which commands need no arguments. */
import { statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { readSource } from './node-source-text.ts';

/** Matches the setting in a package.json that is not valid JSON. */
const IMPL = /["']?faultlab["']?\s*:\s*\{[^{}]*?impl["']?\s*:\s*["']([^"'\\]*)["']/;

/** Returns the path that `faultlab.impl` in a folder's package.json names, if there is one. */
export function declaredSolution(folder: string): string | undefined {
  const impl = declaredImpl(join(folder, 'package.json'));
  // A submission must not point to code outside of its folder.
  return typeof impl === 'string' && !impl.includes('..') ? join(folder, impl) : undefined;
}

function declaredImpl(file: string): unknown {
  let text = '';
  try {
    if (statSync(file).isFile()) text = readSource(file);
    return (JSON.parse(text) as { faultlab?: { impl?: unknown } }).faultlab?.impl;
  } catch {
    // The loader reports the syntax error.
    return IMPL.exec(text)?.[1];
  }
}

/** Returns the relative path of the solution of the project that contains `folder`, if any. */
export function projectSolution(folder: string = process.cwd()): string | undefined {
  const solution = declaredSolution(folder);
  if (solution !== undefined) return relative('.', solution) || '.';
  return dirname(folder) === folder ? undefined : projectSolution(dirname(folder));
}
