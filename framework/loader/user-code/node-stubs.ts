import { readSource } from './node-source-text.ts';
import { stubsIn, type Stub } from './stubs.ts';

/** Returns the stubs that remain in these source files. */
export function findStubs(files: readonly string[]): Stub[] {
  return [...new Set(files)].flatMap((file) => stubsIn(file, readSource(file)));
}
