/** The facts from which the timeline of a failure is chosen. */
import type { SubjectEntry, SubjectParts } from '../../harness/judge/subject.ts';
import type { TraceRecord } from '../../sim/index.ts';

export interface Fact {
  readonly type: 'fault' | 'operation' | 'change' | 'request' | 'output';
  readonly event: number;
  readonly timeUs: number;
  /** Orders the facts of one event. An operation has none, and comes last. */
  readonly record?: TraceRecord;
  /** The nodes to which the fact happened. Empty for a fault. */
  readonly nodes: string[];
  /** The node that has sent a request. */
  readonly sender?: string | undefined;
  /** The time at which the reply that a request's text shows was sent, in µs. */
  readonly repliedUs?: number | undefined;
  /** Facts of one kind differ only in their details, so the latest ones can stand for the rest. */
  readonly kind: string;
  /** The fields, lists and files that a change has touched, or only those that have the subject. */
  readonly places?: readonly string[];
  /** True if the fact contains data of the failure's subject, or is part of a failing operation. */
  readonly isAboutSubject?: boolean;
  /** True for a change of which a part was written to a disk. */
  readonly isSaved?: boolean;
  /** True for a change that a node has published as it restarted. */
  readonly isAtRestart?: boolean;
  /** The nodes that a fault has crashed. */
  readonly crashed?: readonly string[];
  /** True if the fact results from a request about other data, such as another key. */
  readonly isAboutOther?: boolean;
  /** True for a request that is repeated for each shard, so that one line stands for all. */
  readonly isOneOfMany?: boolean;
  /** True for a request of a type that the subject names. */
  readonly isNamed?: boolean;
  /** True if the failed check has named the fact itself, or has failed in it. */
  readonly isCited?: boolean;
  /** True if a message was lost, or a value was removed, replaced in a list, or lowered. */
  readonly isLoss?: boolean;
  /** Returns the fact in about `room` characters. */
  text(room: number): string;
  /** Describes what led to the fact in about `room` characters, or as briefly as possible. */
  cause?(room: number): string;
}

/** The part of a run that precedes its failure. */
export interface Past {
  readonly records: readonly TraceRecord[];
  /** The records that are events, by their number. */
  readonly events: ReadonlyMap<number, TraceRecord>;
  readonly subject: SubjectParts;
  /** The last event that can have caused the failure. A check may name an earlier one. */
  readonly lastEvent: number;
  /** True if the run has failed because it made no progress. */
  readonly isStall: boolean;
  /** Returns true for a message type, file or field of a layer that the timeline leaves out. */
  isHidden(name: string): boolean;
  /** See {@link Pack.relatedFields}. */
  readonly relatedFields: readonly string[];
  /** See {@link Pack.operationNames}. */
  readonly operationNames: Readonly<Record<string, string>>;
  /** Formats a value in about `room` characters, and prefers the parts that have the subject. */
  quote(value: unknown, room: number): string;
}

/** With at most this many faults in a run, the timeline has room for the effect of each. */
export const FEW_FAULTS = 4;

/** Returns the part of a fact's kind that says which data of the subject it contains. */
export function kindOfMentions(mentions: readonly SubjectEntry[]): string {
  return [...new Set(mentions.map((entry) => entry.join('=')))].toSorted().join();
}

export function byTime(a: Fact, b: Fact): number {
  return a.timeUs - b.timeUs || a.event - b.event;
}

/** Formats a time in µs as seconds, without the unit. */
export function timeText(us: number): string {
  return (us / 1e6).toFixed(3);
}

/** Returns the first of a few ever shorter descriptions that fits, or else the shortest. */
export function fitting(room: number, describe: (valueRoom: number) => string): string {
  let valueRoom = room;
  while (valueRoom > VALUE_ROOM_MIN && describe(valueRoom).length > room) valueRoom -= 2;
  return describe(valueRoom);
}

const VALUE_ROOM_MIN = 12;
