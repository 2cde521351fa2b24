import type { Field } from './memory.ts';

/**
 * Describes where a Raft written in Go stores the state of Figure 2. Fields are identified by name,
 * because their addresses differ between servers and between incarnations.
 */
export interface RaftFields {
  readonly term: string;
  readonly role: RoleField;
  readonly votedFor?: string | undefined;
  readonly commitIndex: IndexField;
  readonly lastApplied?: IndexField | undefined;
  readonly log: string;
  /** The field with the position of the last entry, if the slice is longer than the log. */
  readonly logEnd?: string | undefined;
  /** Number of placeholder entries at the start of the log before the first snapshot. */
  readonly placeholders: number;
  /** Undefined if the layout of the log after a snapshot is unknown. */
  readonly snapshot?: SnapshotFields | undefined;
  /** True if `Snapshot` is not written yet, so that the log keeps its layout. Default: false. */
  readonly ignoresSnapshots?: boolean | undefined;
  /** The mutexes that protect these fields. The fields are not read while one of them is held. */
  readonly locks: readonly string[];
  /**
   * False if the fields could not be validated across a restart. The checks on the log then stop at
   * the first restart of a run.
   */
  readonly isValidAfterRestart: boolean;
}

/**
 * The field that holds a server's role, with its values in a leader and in a follower. Any other
 * value means candidate.
 */
export interface RoleField {
  readonly name: string;
  readonly leader: number | string;
  readonly follower: number | string;
}

/** A field that holds a log index. */
export interface IndexField {
  readonly name: string;
  /** Added to the field's value to get the 1-based index. It is 1 if the solution counts from 0. */
  readonly offset: number;
  /** True if the value is a position in the log's slice, so that it shrinks with every snapshot. */
  readonly isRelative: boolean;
}

/** Describes where the log starts once it has been compacted. */
export interface SnapshotFields {
  /** The field from which the last index of the snapshot is derived. */
  readonly index: string;
  /** Added to the value of `index` to get the last index of the snapshot. */
  readonly offset: number;
  /** The value of `index` before the first snapshot, typically 0 or -1. */
  readonly initial: number;
  /** Number of placeholder entries at the start of the log after a snapshot. */
  readonly placeholders: number;
  /** All fields that store the term of the snapshot's last entry. May be empty. */
  readonly terms: readonly string[];
}

/** Returns the identifiers under which a Raft stores the fields that the checks name. */
export function namesInCode(fields: RaftFields): Record<string, string[]> {
  const { term, role, votedFor, commitIndex, lastApplied, log, logEnd, snapshot } = fields;
  const paths = {
    currentTerm: [term],
    role: [role.name],
    votedFor: [votedFor],
    commitIndex: [commitIndex.name],
    lastApplied: [lastApplied?.name],
    log: [log, logEnd],
    snapshotIndex: [snapshot?.index],
    snapshotTerm: snapshot?.terms ?? [],
  };
  // A path may lead into a struct, as `state.term` does, or into an entry, as `log[0].Index` does.
  const identifierOf = (path: string | undefined): string[] =>
    path?.split('[')[0]!.split('.').slice(-1) ?? [];
  return Object.fromEntries(
    Object.entries(paths)
      .map(([field, own]) => [field, own.flatMap(identifierOf)] as const)
      .filter(([, names]) => names.length > 0),
  );
}

/** Returns true if the log can still be read after the service has taken a snapshot. */
export function allowsSnapshots(fields: RaftFields | undefined): boolean {
  return fields?.snapshot !== undefined || fields?.ignoresSnapshots === true;
}

/** Returns the field of a log entry that holds its term, or undefined if `list` is not a log. */
export function entryTermField({ entry = [] }: Field): Field | undefined {
  const integers = entry.filter(({ kind }) => kind === 'int');
  const named = integers.find(({ name }) => /term/i.test(name));
  // If no field is named like a term, and the entry has a command and exactly one integer that is
  // not an index, that integer must be the term.
  const others = integers.filter(({ name }) => !/index|idx/i.test(name));
  const hasCommand = entry.some(({ kind }) => kind === 'any');
  return named ?? (hasCommand && others.length === 1 ? others[0] : undefined);
}
