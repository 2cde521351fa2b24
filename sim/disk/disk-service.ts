import type { Operation } from './operation.ts';
import type { HardwareProfile } from '../hardware/hardware-profile.ts';
import { Pace } from '../hardware/pace.ts';
import { ServiceQueue, transferUs, type Served } from '../hardware/service-queue.ts';

interface Unwritten {
  readonly bytes: number;
  /** The node that buffers these bytes in its memory. */
  readonly writer: string;
}

/** Models a disk's request queue. Queued requests complete even if their node crashes. */
export class DiskService {
  readonly pace: Pace = new Pace();
  private readonly profile: HardwareProfile;
  private readonly queue: ServiceQueue;
  /** Bytes that the next sync has to write, by file. */
  private readonly unwritten = new Map<string, Unwritten>();

  /** @param served receives each request for metrics; undefined if metrics are off */
  constructor(profile: HardwareProfile, served: Served | undefined) {
    this.profile = profile;
    this.queue = new ServiceQueue(1, served);
  }

  /** The time at which the disk has served all queued requests, in µs. */
  get readyUs(): number {
    return this.queue.readyUs;
  }

  /** Records a change that the next sync of its file has to write. */
  changed({ kind, file, content, to, writer }: Operation): void {
    const before = this.unwritten.get(file)?.bytes ?? 0;
    if (kind === 'rename' || kind === 'remove') this.unwritten.delete(file);
    // Content that is replaced before a sync is never written.
    if (kind === 'write' || kind === 'replace')
      this.unwritten.set(file, { bytes: content.length, writer });
    if (kind === 'append') this.unwritten.set(file, { bytes: before + content.length, writer });
    if (kind === 'rename') this.unwritten.set(to, { bytes: before, writer });
  }

  /** Writes the file's pending bytes. Returns the completion time in µs. */
  sync(file: string, fromUs: number): number {
    const bytes = this.unwritten.get(file)?.bytes ?? 0;
    this.unwritten.delete(file);
    return this.transfer(bytes, fromUs);
  }

  /** Queues a transfer of `bytes` bytes. Returns the completion time in µs. */
  transfer(bytes: number, fromUs: number): number {
    const { diskAccessUs, diskBytesPerMs } = this.profile;
    const us = (diskAccessUs + transferUs(bytes, diskBytesPerMs)) * this.pace.factor;
    return this.queue.serve(fromUs, us);
  }

  /** Discards the unsynced bytes of a node that crashed. */
  forget(writer: string): void {
    for (const [file, { writer: owner }] of this.unwritten) {
      if (owner === writer) this.unwritten.delete(file);
    }
  }
}
