/** `EIO`: the disk failed. `ENOSPC`: it is full. `EFENCED`: a newer writer has taken it over. */
export type DiskErrorCode = 'EIO' | 'ENOSPC' | 'EFENCED';

/**
 * Thrown when a disk operation fails because of a fault or because the disk is fenced. A failed
 * read or write has no effect. After a failed fsync, it is unknown which changes are durable.
 */
export class DiskError extends Error {
  readonly code: DiskErrorCode;
  readonly file: string;

  constructor(code: DiskErrorCode, call: string, file: string) {
    super(`${code}: disk.${call} of "${file}" failed`);
    this.name = 'DiskError';
    this.code = code;
    this.file = file;
  }
}

/** Returns true if an error, or the one that caused it, reports a failing or full disk. */
export function isDiskFailure(error: unknown): boolean {
  const { code, cause } = (error ?? {}) as { code?: unknown; cause?: { code?: unknown } | null };
  return [code, cause?.code].some((one) => one === 'EIO' || one === 'ENOSPC');
}
