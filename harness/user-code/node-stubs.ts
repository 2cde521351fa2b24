import { readSource } from './node-source-text.ts';

/** A function of a lab's skeleton that the student has not written yet. */
export interface Stub {
  /** The lab part that first needs the function. */
  readonly part: string;
  readonly file: string;
  /** The one-based line of its `throw new NotImplemented(...)`. */
  readonly line: number;
}

/** Returns the stubs that remain in these source files. */
export function findStubs(files: readonly string[]): Stub[] {
  return [...new Set(files)].flatMap((file) =>
    readSource(file)
      .split('\n')
      .flatMap((text, i) => {
        const part = /^\s*throw new NotImplemented\(['"](\w+)/.exec(text)?.[1];
        return part === undefined ? [] : [{ part, file, line: i + 1 }];
      }),
  );
}
