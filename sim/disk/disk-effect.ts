import type { Content } from './content.ts';
import type { DiskErrorCode } from './disk-error.ts';
import type { Operation } from './operation.ts';

/**
 * A category of disk access. `write` covers every call that modifies the disk, including `save`.
 */
export type DiskAccess = 'read' | 'write' | 'fsync';

/** An access, a write that needs more space, or a write that a full disk can cut short. */
export type DiskUse = DiskAccess | 'growth' | 'short write';

/**
 * The hooks through which an active fault affects a disk. Effects never modify stored bytes. They
 * change what reads return, so the damage disappears when the fault ends.
 */
export interface DiskEffect {
  /** Returns the extra latency of the current fsync, in µs. */
  extraFsyncUs?(): number;
  /** Factor by which the disk hardware is slowed down. */
  readonly serviceFactor?: number;
  /**
   * Returns the error with which a disk access must fail, or undefined to let it succeed. `grows`
   * is true if the access needs more disk space.
   */
  errorOf?(access: DiskAccess, grows: boolean): DiskErrorCode | undefined;
  /**
   * Offers a write that can be cut short. If the disk is about to fill up, this calls `writePart`
   * and returns true.
   */
  fillsWith?(writePart: () => void): boolean;
  /** Called just before these operations become durable together, in this order. */
  flushes?(ops: readonly Operation[]): void;
  /**
   * Returns the content that a read of a durable file gets under this fault. Other faults may
   * already have damaged `content`.
   */
  seen?(file: string, content: Content, version: number): Content;
}
