import type { Env } from '../../sim/index.ts';

const FILE = 'log';
/** The next version of the log. Recovery ignores this file, so it may be incomplete. */
const CHECKPOINT = 'log.new';

/** The crash points after the steps of {@link WriteAheadLog.checkpoint}. */
export const checkpointCrashPoints = [
  'checkpoint:written',
  'checkpoint:flushed',
  'checkpoint:caught-up',
  'checkpoint:renamed',
] as const;

/**
 * A log of JSON records in the node's file `log`, one record per line. All records up
 * to the last completed `force` survive a crash. Of the later records, any prefix may survive.
 * A partly written record is dropped. Create one log per node.
 */
export class WriteAheadLog<Record> {
  /** The records that were in the log when it was opened, oldest first. They are durable. */
  readonly found: readonly Record[];
  private readonly env: Env;
  /** The length of this incarnation's last checkpoint, and of the log after it. */
  private lengths: { readonly checkpoint: number; tail: number };
  /** The lines since the start of the checkpoint that is in progress. Undefined if none is. */
  private newerLines: string[] | undefined;

  constructor(env: Env) {
    this.env = env;
    // The previous process may have ended before it synced its last records. A user's wrapper of
    // the disk may lack this method.
    env.disk.fsyncSync?.(FILE);
    const content = String(env.disk.read(FILE) ?? '');
    // Zeros are a block that never reached the disk, so no record after them has been forced.
    const intact = content.split('\0', 1)[0]!;
    const lines = intact.split('\n');
    this.lengths = { checkpoint: 0, tail: content.length };
    this.found = lines.flatMap((line) => parsed<Record>(line));
    // Remove a damaged end, because the next record would otherwise be appended to it.
    if (intact !== content || lines.at(-1) !== '')
      env.disk.save(FILE, this.found.map(lineOf).join(''));
  }

  /**
   * Appends a record without flushing it. The record can be lost in a crash until a later call to
   * `force` completes.
   */
  write(record: Record, done: () => void = () => {}): void {
    this.append(record);
    this.env.setTimer(0, done);
  }

  /** Appends a record, and calls `done` once it and all earlier records are on disk. */
  force(record: Record, done: () => void): void {
    this.append(record);
    this.flush(FILE, done);
  }

  /**
   * Returns true if the records after the last checkpoint take more space than both `minBytes` and
   * that checkpoint. The cost of checkpoints is then proportional to that of the records.
   */
  needsCheckpoint(minBytes: number): boolean {
    const { checkpoint, tail } = this.lengths;
    return this.newerLines === undefined && tail > Math.max(minBytes, checkpoint);
  }

  /**
   * Replaces all records so far, in the background. The node may keep appending meanwhile. After a
   * crash, the log has either the old records or the new ones, followed by those later records.
   * @param records must have the effect of all appended records, even of those not yet on disk
   * @throws Error if another checkpoint is in progress
   */
  checkpoint(records: readonly Record[]): void {
    if (this.newerLines !== undefined) {
      throw new Error('checkpoint: another one is in progress; ask needsCheckpoint() first');
    }
    const { env } = this;
    const content = records.map(lineOf).join('');
    const newerLines: string[] = [];
    this.newerLines = newerLines;
    this.lengths = { checkpoint: content.length, tail: 0 };
    env.disk.write(CHECKPOINT, content);
    env.point('checkpoint:written');
    this.flush(CHECKPOINT, () => {
      env.point('checkpoint:flushed');
      // Newer records may have been acknowledged, so they must be durable before the rename is.
      env.disk.saveAtEnd(CHECKPOINT, newerLines.join(''));
      env.point('checkpoint:caught-up');
      env.disk.rename(CHECKPOINT, FILE);
      env.point('checkpoint:renamed');
      this.flush(FILE, () => (this.newerLines = undefined));
    });
  }

  private append(record: Record): void {
    const line = lineOf(record);
    this.env.disk.append(FILE, line);
    this.lengths.tail += line.length;
    this.newerLines?.push(line);
  }

  private flush(file: string, done: () => void): void {
    this.env.disk.flush(file, (error) => {
      // After a failed flush, the node cannot know what the file contains. Throw instead of
      // continuing.
      if (error !== undefined) throw error;
      done();
    });
  }
}

function lineOf(record: unknown): string {
  return `${JSON.stringify(record)}\n`;
}

function parsed<Record>(line: string): Record[] {
  try {
    return [JSON.parse(line) as Record];
  } catch {
    return [];
  }
}
