/** Go's WebAssembly port accesses files by calling the functions of Node's `fs` module. */

/** A call of an `fs` function by a program. */
export interface FileCall {
  readonly name: string;
  readonly args: readonly unknown[];
  /** Passes the result to the program, which runs until all its goroutines are blocked again. */
  readonly done: (error: unknown, value?: unknown) => void;
}

/** The flags of `open`, with their values on Linux. */
export const OPEN_FLAGS = {
  O_WRONLY: 1,
  O_RDWR: 2,
  O_CREAT: 64,
  O_EXCL: 128,
  O_TRUNC: 512,
  O_APPEND: 1024,
  O_DIRECTORY: 65_536,
} as const;

/** An error that the program receives as a `syscall.Errno`. It does not fail the run. */
export class FileError extends Error {
  readonly code: string;

  constructor(code: string) {
    super(code);
    this.code = code;
  }
}
