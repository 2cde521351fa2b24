import type { Env } from '../../sim/index.ts';

const FILE = 'log';

/**
 * An append-only log of JSON records in the node's file `log`, one record per line. All records up
 * to the last completed `force` survive a crash. Of the later records, any prefix may survive, or
 * any subset on a `reordered` disk. A partly written record is dropped. Create one log per node.
 */
export class WriteAheadLog<Record> {
  /** The records that were on disk when the log was opened, oldest first. */
  readonly found: readonly Record[];
  private readonly env: Env;

  constructor(env: Env) {
    this.env = env;
    const lines = String(env.disk.read(FILE) ?? '').split('\n');
    this.found = lines.flatMap((line) => parsed<Record>(line));
    // Remove a torn last line, because the next record would otherwise be appended to it.
    if (lines.at(-1) !== '') env.disk.save(FILE, this.found.map(lineOf).join(''));
  }

  /**
   * Appends a record without flushing it. The record can be lost in a crash until a later call to
   * `force` completes.
   */
  write(record: Record, done: () => void = () => {}): void {
    this.env.disk.append(FILE, lineOf(record));
    this.env.setTimer(0, done);
  }

  /** Appends a record, and calls `done` once it and all earlier records are on disk. */
  force(record: Record, done: () => void): void {
    this.env.disk.append(FILE, lineOf(record));
    this.env.disk.flush(FILE, (error) => {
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
