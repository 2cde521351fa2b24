/** Follows the state that nodes publish and save, and describes each event that changes it. */
import { isNodeStart } from '../../harness/explain/run-index.ts';
import { groupBy } from '../../harness/group-by.ts';
import type { TraceRecord } from '../../sim/index.ts';
import { fitting, kindOfMentions, type Fact, type Past } from './fact.ts';
import { mentionsInChange } from './mentions.ts';
import {
  abbreviated,
  decoded,
  differences,
  isComposite,
  isEqual,
  pathText,
  Sized,
  type Difference,
} from './values.ts';

/** A file that has grown longer than this is shown by its size. */
const FILE_MAX = 20_000;

/** A change that another node has made within this many changes is shown on the same line. */
const FOLDED_MAX = 20;

/** An event is described by at most this many of its differences. */
const PARTS_MAX = 40;

/** Stands for the content of a file that no longer exists. */
const DELETED = Symbol('deleted');

interface File {
  /** Undefined if the trace has only the file's size. */
  readonly text: string | undefined;
  readonly value: unknown;
}

/** A difference in the published state, or in a file. The path of a file starts with its name. */
interface Part extends Difference {
  readonly isOnDisk: boolean;
}

interface Change {
  readonly record: TraceRecord;
  parts: Part[];
}

interface StateEntry {
  readonly name: string;
  readonly value: unknown;
  readonly isOnDisk: boolean;
}

/** The state of one node, or of a disk that several nodes share. */
export class NodeState {
  isDown = false;
  /** The published fields. A crash leaves them, so that a restart can be compared with them. */
  readonly fields: Record<string, unknown> = {};
  /** The fields that the running incarnation has published. */
  readonly current: Set<string> = new Set();
  readonly files: Map<string, File> = new Map();
  /** True if the disk has ever had files of different names. */
  hasSeveralFiles = false;

  /** Returns the published fields and the saved ones. A field that is both appears once. */
  entries(): StateEntry[] {
    const published = [...this.current].map((name) => ({
      name,
      value: this.fields[name],
      isOnDisk: false,
    }));
    const saved = [...this.files].flatMap(([file, { value }]): [string, unknown][] =>
      isComposite(value) && !Array.isArray(value) && this.files.size === 1
        ? Object.entries(value)
        : [[file, value]],
    );
    const own = saved.filter(
      ([name, value]) => !this.current.has(name) || !isEqual(value, this.fields[name]),
    );
    return [...published, ...own.map(([name, value]) => ({ name, value, isOnDisk: true }))];
  }
}

export class Changes {
  readonly states: Map<string, NodeState> = new Map();
  private readonly past: Past;
  private readonly changes: Change[] = [];

  constructor(past: Past) {
    this.past = past;
    for (const record of past.records) this.follow(record);
  }

  /**
   * Returns one fact for each event that has changed a node's state.
   * @param causeOf names what led to an event
   */
  facts(causeOf: (event: number) => string): Fact[] {
    const facts: { fact: Fact; parts: Part[]; cause: string }[] = [];
    let foldsFrom = 0;
    for (const { record, parts } of this.changes) {
      const { node = '', event, kind } = record;
      if (kind === 'crash') foldsFrom = facts.length;
      const distinct = parts.filter(
        (part) => !isEqual(part.old, part.value) && !isCopy(part, parts),
      );
      if (distinct.length === 0) continue;
      const cause = record.label === 'revert' ? 'crash' : causeOf(event);
      const twin = facts
        .slice(Math.max(foldsFrom, facts.length - FOLDED_MAX))
        .findLast(
          (one) =>
            one.cause === cause && !one.fact.nodes.includes(node) && isEqual(one.parts, distinct),
        );
      // A line has the time of its first change, so it must not pass a later change of its nodes.
      const nodes = [node, ...(twin?.fact.nodes ?? [])];
      const isNext =
        facts.findLast(({ fact }) => fact.nodes.some((id) => nodes.includes(id))) === twin;
      if (twin !== undefined && isNext && !this.past.subject.events.includes(event)) {
        twin.fact.nodes.push(node);
        continue;
      }
      const fact = { ...this.factOf(record, distinct), cause: () => cause };
      facts.push({ fact, parts: distinct, cause });
    }
    return facts.map(({ fact }) => fact);
  }

  /** Returns the numbers of the events that have changed some state. */
  events(): Set<number> {
    return new Set(this.changes.map(({ record }) => record.event));
  }

  private factOf(record: TraceRecord, parts: readonly Part[]): Fact {
    const { node = '', event, timeUs } = record;
    const { data, fields, events, nodes } = this.past.subject;
    const weighed = parts.map((part) => ({ part, mentions: mentionsInChange(data, part) }));
    const isField = ({ path }: Part): boolean => path.some((one) => fields.includes(String(one)));
    const weight = ({ part, mentions }: (typeof weighed)[number]): number =>
      mentions.length + Number(isField(part)) + Number(!part.isOnDisk) / 2;
    const ordered = weighed.toSorted((a, b) => weight(b) - weight(a)).map(({ part }) => part);
    const mentions = weighed.flatMap((one) => one.mentions);
    const shapes = parts.map(({ path, value }) => {
      const isLabel = typeof value === 'string' && typeof path.at(-1) === 'string';
      return `${pathText(path)} ${isLabel ? value : ''}`.replace(/\d+/g, '');
    });
    const own = weighed.filter((one) => one.mentions.length > 0).map(({ part }) => part);
    const isLoss = parts.some(isLost);
    const shape = [...new Set(shapes), isLoss].join();
    const hasFileNames = this.stateOf(record.to ?? node).hasSeveralFiles;
    return {
      ...{ type: 'change', event, timeUs, nodes: [node], isLoss },
      places: (own.length > 0 ? own : parts).map(({ path }) =>
        pathText(path).replace(/\[.*|\d+/g, ''),
      ),
      kind: [shape, kindOfMentions(mentions), nodes.includes(node)].join(),
      isAboutSubject: mentions.length > 0 || parts.some(isField),
      isCited: events.includes(event),
      text: (room) => partsText(ordered, hasFileNames, room),
    };
  }

  private follow(record: TraceRecord): void {
    const { kind, node, payload } = record;
    if (kind === 'fault') this.wipe(payload);
    if (node === undefined) return;
    if (kind === 'crash') {
      this.stateOf(node).isDown = true;
      this.stateOf(node).current.clear();
      this.changes.push({ record, parts: [] });
    } else if (kind === 'restart') this.stateOf(node).isDown = false;
    else if (kind === 'state') this.publish(record, this.stateOf(node));
    else if (kind === 'save') this.save(record, this.stateOf(record.to ?? node));
  }

  private wipe(action: unknown): void {
    const { wipe, node } = (action ?? {}) as { wipe?: boolean; node?: string | string[] };
    for (const id of wipe === true ? [node ?? []].flat() : []) this.stateOf(id).files.clear();
  }

  private publish(record: TraceRecord, state: NodeState): void {
    const event = this.past.events.get(record.event);
    const isInitial = event !== undefined && isNodeStart(event) && (event.incarnation ?? 1) === 1;
    for (const [name, value] of Object.entries(record.payload ?? {})) {
      if (this.past.isHidden(name)) continue;
      if (!isInitial) this.add(record, differences(state.fields[name], value, [name]), false);
      state.fields[name] = value;
      state.current.add(name);
    }
  }

  private save(record: TraceRecord, state: NodeState): void {
    const { label, payload, text, n: size } = record;
    const { files } = state;
    if (label === 'rename') {
      const { file, to } = payload as { file: string; to: string };
      const moved = files.get(file);
      files.delete(file);
      return this.put(record, state, to, moved);
    }
    if (typeof payload !== 'string') return;
    if (label === 'remove' || (label === 'revert' && size === undefined))
      return this.put(record, state, payload, undefined);
    // Traces of versions before 0.7.0 have no sizes.
    if (size === undefined) return;
    const start = text?.length === size ? '' : files.get(payload)?.text;
    const isKnown = text !== undefined && start?.length === size - text.length && size <= FILE_MAX;
    const whole = isKnown ? start + text : undefined;
    const value = whole === undefined ? new Sized(size) : decoded(whole);
    this.put(record, state, payload, { text: whole, value });
  }

  private put(record: TraceRecord, state: NodeState, name: string, file: File | undefined): void {
    if (this.past.isHidden(name)) return;
    const { files } = state;
    const found = differences(files.get(name)?.value, file?.value, [name]);
    this.add(
      record,
      file === undefined ? found.map((one) => ({ ...one, value: DELETED })) : found,
      true,
    );
    if (file === undefined) files.delete(name);
    else files.set(name, file);
    state.hasSeveralFiles ||= files.size > 1 || record.label === 'rename';
  }

  private add(record: TraceRecord, found: readonly Difference[], isOnDisk: boolean): void {
    if (found.length === 0) return;
    let change = this.changes.at(-1);
    const isSame = change?.record.event === record.event && change.record.node === record.node;
    if (change === undefined || !isSame || change.record.kind === 'crash')
      this.changes.push((change = { record, parts: [] }));
    for (const part of found.slice(0, PARTS_MAX)) {
      const at = change.parts.findIndex(
        (one) => one.isOnDisk === isOnDisk && isEqual(one.path, part.path),
      );
      if (at === -1) change.parts.push({ ...part, isOnDisk });
      else change.parts[at] = { ...change.parts[at]!, value: part.value };
    }
  }

  private stateOf(node: string): NodeState {
    if (!this.states.has(node)) this.states.set(node, new NodeState());
    return this.states.get(node)!;
  }
}

/** Returns true for a change on disk that the node has also published, under any name. */
function isCopy({ isOnDisk, path, old, value }: Part, all: readonly Part[]): boolean {
  const isSame = (one: Part): boolean =>
    isEqual(one.value, value) &&
    (isEqual(one.path, path.slice(-one.path.length)) ||
      (old !== undefined && isEqual(one.old, old)));
  return isOnDisk && all.some((one) => !one.isOnDisk && isSame(one));
}

function isLost({ path, old, value }: Part): boolean {
  if (old === undefined) return false;
  if (typeof old === 'number' && typeof value === 'number') return value < old;
  return value === undefined || value === DELETED || typeof path.at(-1) === 'number';
}

/** Describes as many parts as fit, and counts the rest. */
function partsText(parts: readonly Part[], hasFileNames: boolean, room: number): string {
  const describe = (count: number, valueRoom: number): string => {
    const places = groupBy(parts.slice(0, count), ({ isOnDisk }) => (isOnDisk ? 'disk ' : ''));
    const texts = [...places].map(
      ([place, own]) =>
        place + own.map((part) => partText(part, hasFileNames, valueRoom)).join(', '),
    );
    return texts.join('; ') + (count < parts.length ? ` (+${parts.length - count})` : '');
  };
  let count = parts.length;
  while (count > 1 && describe(count, room / 3).length > room) count--;
  return fitting(room, (valueRoom) => describe(count, valueRoom));
}

function partText(
  { path, old, value, isOnDisk }: Part,
  hasFileNames: boolean,
  room: number,
): string {
  const isNameless = isOnDisk && !hasFileNames && typeof path[1] === 'string';
  const name = pathText(isNameless ? path.slice(1) : path);
  const [before, after] = [abbreviated(old, room), abbreviated(value, room)];
  if (value === DELETED) return `${name} is deleted, and held ${before}`;
  if (value === undefined) return `${name} loses ${before}`;
  return old === undefined || before === after
    ? `${name} = ${after}`
    : `${name}: ${before} -> ${after}`;
}
