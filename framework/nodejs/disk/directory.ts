import type { Dirent } from 'node:fs';
import { complete, type Callback } from '../runtime/callbacks.ts';
import { currentProcess } from '../runtime/current.ts';
import { codedError, requireFunction } from '../runtime/errors.ts';

/** Simulates `fs.Dir`. It lists the entries that the directory had when it was opened. */
export class Dir {
  readonly path: string;
  #entries: Dirent[] | undefined;
  #pending = 0;

  constructor(path: string, entries: Dirent[]) {
    this.path = path;
    this.#entries = entries.toReversed();
  }

  readSync(): Dirent | null {
    if (this.#pending > 0) {
      const message =
        'Cannot do synchronous work on directory handle with concurrent asynchronous operations';
      throw codedError('ERR_DIR_CONCURRENT_OPERATION', message);
    }
    return this.#next();
  }

  closeSync(): void {
    this.readSync();
    this.#close();
  }

  read(callback?: Callback): Promise<unknown> | undefined {
    return this.#later(() => this.#next(), callback);
  }

  close(callback?: Callback): Promise<unknown> | undefined {
    return this.#later(() => this.#close(), callback);
  }

  [Symbol.dispose](): void {
    if (this.#entries !== undefined) this.closeSync();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#entries !== undefined) await this.close();
  }

  [Symbol.asyncIterator](): AsyncGenerator {
    return this.entries();
  }

  async *entries(): AsyncGenerator {
    try {
      for (let entry = await this.read(); entry !== null; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  #next(): Dirent | null {
    if (this.#entries === undefined)
      throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed');
    return this.#entries.pop() ?? null;
  }

  #close(): void {
    this.#next();
    this.#entries = undefined;
  }

  /** Unlike other file operations, those on one directory handle finish in order. */
  #later(work: () => unknown, callback: Callback | undefined): Promise<unknown> | undefined {
    if (callback === undefined) {
      return new Promise((resolve, reject) => {
        void this.#later(work, (error, result) => (error ? reject(error) : resolve(result)));
      });
    }
    requireFunction(callback);
    this.#pending++;
    currentProcess().loop.operation(() => {
      this.#pending--;
      complete(work, callback);
    });
    return undefined;
  }
}
