/** The operating system of an incarnation that runs a Node.js program, as faults see it. */
export interface OperatingSystem {
  /**
   * Sends SIGTERM to the process. The node's memory must be discarded only by calling `stop`.
   * @param stop crashes the node, but keeps the data that the process has written
   */
  terminate(stop: () => void): void;
  /** Returns the established TCP connections, oldest first. */
  connections(): readonly { readonly peer: string; reset(): void }[];
}

/** The operating system of each incarnation that has one. */
export const operatingSystems: WeakMap<object, OperatingSystem> = new WeakMap();

/** The changes that a process has made with `node:fs`, and that exist only in its memory. */
interface FileBuffer {
  /** Passes the changes to the disk, so that the next process can read them. */
  handOver(): void;
}

/** The buffer of each incarnation that has used `node:fs`. */
export const fileBuffers: WeakMap<object, FileBuffer> = new WeakMap();
