/** Describes what the objects of the user's code hold, for the terminal. */
import { ObjectHistory } from '../../explain/state/object-history.ts';
import { stateGroups } from '../../explain/state/state-tree.ts';
import { timeText } from '../../explain/timeline/fact.ts';
import type { Recording } from '../../definitions/recording/recording.ts';
import type { Trace } from '../../../sim/index.ts';

/** A field or a variable, with its last change. */
interface HeldField {
  readonly name: string;
  readonly value: string;
  readonly event: number;
  readonly timeUs: number;
  /** The statement, such as `raft.ts:12`. Undefined if its code was not recorded. */
  readonly writer: string | undefined;
}

export interface HeldGroup {
  readonly title: string;
  readonly fields: readonly HeldField[];
}

/** Of the calls of one function, or the instances of one class, this many are listed. */
const ALIKE_MAX = 3;

/** Matches the name of a constant, which is left out unless the node has set it. */
const CONSTANT = /^[A-Z][A-Z\d_]+$/;

const VALUE_ROOM = 60;

export class HeldState {
  private readonly trace: Trace;
  private readonly recording: Recording | undefined;
  private readonly history: ObjectHistory | undefined;

  constructor(trace: Trace, recording: Recording | undefined) {
    this.trace = trace;
    this.recording = recording;
    this.history = recording?.state && new ObjectHistory(recording.state);
  }

  /** Returns a sentence if the objects are not known after an event, and otherwise none. */
  notesAfter(event: number): string[] {
    if (this.history === undefined) return ['Only the fields that the nodes publish are shown.'];
    const { unknownFrom = Infinity } = this.history.log;
    return event < unknownFrom ? [] : [unknownStateText(unknownFrom)];
  }

  groupsAfter(node: string, event: number): HeldGroup[] {
    const { history, recording } = this;
    if (history === undefined) return [];
    const groups = stateGroups(history, node, event).flatMap((group) => {
      const entries = group.entries.filter(
        ({ name, change }) => change.site !== undefined || !CONSTANT.test(name),
      );
      return entries.length === 0 ? [] : [{ ...group, entries }];
    });
    const kinds = Map.groupBy(groups, ({ title }) => title);
    return [...kinds].flatMap(([title, all]) => [
      ...all.slice(0, ALIKE_MAX).map(({ root: { from, isSingle }, entries }) => ({
        title: isSingle ? title : `${title}, from ${timeText(this.timeUs(from))} s`,
        fields: entries.map(({ name, value, change }) => {
          const site = recording!.sites[change.site ?? -1];
          return {
            ...{ name, value: history.text(value, { event }, VALUE_ROOM) },
            ...{ event: change.event, timeUs: this.timeUs(change.event) },
            writer: site && `${recording!.files[site.file]!.path}:${site.line}`,
          };
        }),
      })),
      ...(all.length > ALIKE_MAX
        ? [{ title: `and ${all.length - ALIKE_MAX} more of ${title}`, fields: [] }]
        : []),
    ]);
  }

  private timeUs(event: number): number {
    return this.trace.of(event)[0]?.timeUs ?? 0;
  }
}

/** Formats a field, such as `term = 3  (1.240 s, raft.ts:12)`. */
export function heldFieldText({ name, value, timeUs, writer }: HeldField): string {
  return `${name} = ${value}${writer === undefined ? '' : `  (${timeText(timeUs)} s, ${writer})`}`;
}

export function unknownStateText(event: number): string {
  return `The objects changed too much to record, so they are unknown from event ${event} on.`;
}
