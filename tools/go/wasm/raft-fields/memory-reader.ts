/** Reads the fields of a Raft from the memory of its WebAssembly program. */
import {
  commandAt,
  entryAt,
  intAt,
  isHeld,
  lengthOf,
  placeOf,
  rawAt,
  withFirstEntries,
  type Field,
  type Memory,
  type Shape,
} from './memory.ts';
import { entryTermField } from './raft-fields.ts';
import type { FieldReader } from './raft-view.ts';

/**
 * Reports changes of one integer in a Go program's memory. The program compares the integer with
 * its previous value each time it acquires a lock.
 */
export interface LockWatcher {
  /** Called with the lock's address if the integer has changed since the call to {@link watch}. */
  changed: ((lock: number) => void) | undefined;
  watch(address: number): void;
}

/** The Go program that a {@link MemoryReader} reads. */
export interface RaftProgram {
  readonly memory: () => Memory;
  readonly shape: Shape;
  readonly lockWatcher: LockWatcher;
  /**
   * True if Faultlab's own service runs above this Raft. That service reports its snapshots to the
   * checks, so they need not be inferred from Raft's fields.
   */
  readonly isServiceObserved: boolean;
}

export class MemoryReader implements FieldReader {
  private readonly program: RaftProgram;
  private readonly fields = new Map<string, Field>();
  /** The field of the term in the entries of each slice. */
  private readonly terms = new Map<string, Field | undefined>();
  /** A lock that has just been acquired. It counts as free: its holder has changed nothing yet. */
  private acquired: number | undefined;

  constructor(program: RaftProgram) {
    this.program = program;
    for (const field of withFirstEntries(program.shape.fields)) {
      this.fields.set(field.name, field);
      if (field.kind === 'list') this.terms.set(field.name, entryTermField(field));
    }
  }

  value(name: string): number | string {
    return rawAt(this.program.memory(), this.fields.get(name)!);
  }

  length(list: string): number {
    return lengthOf(this.program.memory(), this.fields.get(list)!);
  }

  entryTerm(list: string, position: number): number {
    const memory = this.program.memory();
    return intAt(memory, this.terms.get(list)!, entryAt(memory, this.fields.get(list)!, position));
  }

  entryCommand(list: string, position: number): unknown {
    const [memory, field] = [this.program.memory(), this.fields.get(list)!];
    const command = field.entry!.find(({ kind }) => kind === 'any');
    if (command === undefined) return undefined;
    return commandAt(memory, this.program.shape, entryAt(memory, field, position) + command.at);
  }

  isHeld(lock: string): boolean {
    const [memory, field] = [this.program.memory(), this.fields.get(lock)!];
    return isHeld(memory, field) && placeOf(memory, field) !== this.acquired;
  }

  onChange(listener: () => void): void {
    this.program.lockWatcher.changed = (lock) => {
      this.acquired = lock;
      listener();
      this.acquired = undefined;
    };
  }

  watch(name: string): void {
    this.program.lockWatcher.watch(placeOf(this.program.memory(), this.fields.get(name)!));
  }
}
