/** A function of a lab's skeleton that the student has not written yet. */
export interface Stub {
  /** The lab part that first needs the function. */
  readonly part: string;
  readonly file: string;
  /** The one-based line of its `throw new NotImplemented(...)`, or in Go of the function. */
  readonly line: number;
}

/** Returns the stubs that remain in the text of a source file. */
export function stubsIn(file: string, source: string): Stub[] {
  return source.split('\n').flatMap((text, i) => {
    const part = /^\s*throw new NotImplemented\(['"](\w+)/.exec(text)?.[1];
    return part === undefined ? [] : [{ part, file, line: i + 1 }];
  });
}
