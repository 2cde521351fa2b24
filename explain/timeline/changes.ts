/** Follows the state that nodes publish and save, and describes each event that changes it. */
import { isNodeStart } from '../code/run-index.ts';
import { groupBy } from '../../harness/group-by.ts';
import type { SubjectEntry } from '../../harness/judge/subject.ts';
import type { TraceRecord } from '../../sim/index.ts';
import type { Exchange, Exchanges } from './exchanges.ts';
import { fitting, kindOfMentions, timeText, type Fact, type Past } from './fact.ts';
import { wipedBy } from './faults.ts';
import { isAboutOther, isForKey, mentionsInChange } from './mentions.ts';
import { isRecord, NodeState, placeOf, type File } from './known-state.ts';
import { decoded, isComposite, Sized } from '../../harness/decoded.ts';
import { differences, isEqual, pathText, type Difference } from './differences.ts';

/** A file that has grown longer than this is shown by its size. */
const FILE_MAX = 20_000;

/** A change that another node has made within this many changes is shown on the same line. */
const FOLDED_MAX = 20;

/** A shared line also gives the time of its last change, if that is this much later, in µs. */
const LATE_US = 50_000;

/** An event is described by at most this many of its differences. */
const PARTS_MAX = 40;

/** A line has room for about this many parts of a change. */
const PLACES_MAX = 2;

/** Stands for the content of a file that no longer exists. */
const DELETED = Symbol('deleted');

/** A difference in the published state, or in a file. The path of a file starts with its name. */
interface Part extends Difference {
  readonly isOnDisk: boolean;
  /** True for a published field whose change has also been written to the disk. */
  readonly isSaved?: boolean;
  /** The file in which a fault has made the write land instead. */
  readonly landedIn?: string;
}

interface Move {
  readonly file: string;
  readonly to: string;
}

interface Change {
  readonly record: TraceRecord;
  parts: Part[];
}

export class Changes {
  readonly states: Map<string, NodeState> = new Map();
  private readonly past: Past;
  private readonly changes: Change[] = [];
  private readonly wiped = new Set<string>();
  private readonly crashed = new Set<string>();

  constructor(past: Past) {
    this.past = past;
    for (const record of past.records) this.follow(record);
    // A disk may flush a write before the trace has its record, so this needs a second pass.
    for (const record of past.records) if (record.label === 'misdirected') this.misdirect(record);
    this.dropUnreadCopies();
  }

  /**
   * Leaves out the files of a crashed node that were never read, such as an access log. They stay
   * unless the files that were read contain all the data of the subject that they contain.
   */
  private dropUnreadCopies(): void {
    for (const node of this.crashed) {
      const { files, readFiles } = this.stateOf(node);
      const own = this.changes.filter(({ record }) => (record.to ?? record.node) === node);
      const isUnread = ({ isOnDisk, path }: Part): boolean =>
        isOnDisk && !readFiles.has(String(path[0]));
      const mentionsOf = (isWanted: (part: Part) => boolean): SubjectEntry[] =>
        own
          .flatMap(({ parts }) => parts.filter((part) => part.isOnDisk && isWanted(part)))
          .flatMap((part) => mentionsInChange(this.past.subject.data, part));
      const read = new Set(mentionsOf((part) => !isUnread(part)));
      const hasString = [...read].some(([, value]) => typeof value === 'string');
      if (!hasString || !mentionsOf(isUnread).every((entry) => read.has(entry))) continue;
      for (const change of own) change.parts = change.parts.filter((part) => !isUnread(part));
      for (const name of files.keys()) if (!readFiles.has(name)) files.delete(name);
    }
  }

  /**
   * Returns one fact for each event that has changed a node's state.
   * @param attempts the requests of the failing operations
   */
  facts(exchanges: Exchanges, attempts: ReadonlyMap<Exchange | undefined, unknown>): Fact[] {
    const facts: { fact: Fact; parts: Part[]; cause: string; lastUs: number }[] = [];
    let foldsFrom = 0;
    for (const { record, parts } of this.changes) {
      const { node = '', event, kind } = record;
      if (kind === 'crash') foldsFrom = facts.length;
      const changed = parts.filter(({ old, value }) => !isEqual(old, value));
      const distinct = changed
        .filter((part) => !changed.some((one) => isCopy(part, one)))
        .map((part) => ({
          ...part,
          // Whether a field was saved matters only in a run with crashes.
          isSaved: this.crashed.size > 0 && changed.some((one) => isCopy(one, part)),
        }));
      if (distinct.length === 0) continue;
      const trigger = record.label === 'revert' ? undefined : exchanges.causeOf(event);
      const causeText = (room: number): string =>
        record.label === 'revert' ? 'crash' : exchanges.causeText(trigger, room);
      const cause = causeText(0);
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
        twin.lastUs = record.timeUs;
        continue;
      }
      const own = this.factOf(record, distinct);
      const fact: Fact = {
        ...own,
        ...(isForKey(this.past.subject.data, trigger?.payload) && { isAboutSubject: true }),
        ...(trigger?.kind === 'message' &&
          attempts.has(exchanges.of(trigger)) && { isAboutSubject: true, kind: `attempt ${node}` }),
        isAboutOther: isAboutOther(this.past, trigger?.payload),
        isAtRestart: cause === 'restart',
        // The nodes that share a line may have received messages with different content.
        cause: (room) => causeText(own.nodes.length > 1 ? 0 : room),
      };
      facts.push({ fact, parts: distinct, cause, lastUs: record.timeUs });
    }
    return facts.map(({ fact, lastUs }) => withLastTime(fact, lastUs));
  }

  /** Returns the numbers of the events that have changed some state. */
  events(): number[] {
    const changes = this.changes.filter(({ parts }) => parts.length > 0);
    return changes.map(({ record }) => record.event);
  }

  /** Returns the names of the files to which data of the subject was written. */
  filesOfSubject(): Set<unknown> {
    const saved = this.changes.flatMap(({ parts }) => parts.filter(({ isOnDisk }) => isOnDisk));
    const own = saved.filter((part) => mentionsInChange(this.past.subject.data, part).length > 0);
    return new Set(own.map(({ path }) => path[0]));
  }

  private factOf(record: TraceRecord, parts: readonly Part[]): Fact {
    const { node = '', event, timeUs } = record;
    const { data, fields, events } = this.past.subject;
    const weighed = parts.map((part) => ({ part, mentions: mentionsInChange(data, part) }));
    const isField = ({ path }: Part): boolean => path.some((one) => fields.includes(String(one)));
    // The parts about the subject come first, and published state comes before a disk's content.
    const ordered = weighed
      .toSorted(
        (a, b) =>
          Number(isWholeList(a.part)) - Number(isWholeList(b.part)) ||
          b.mentions.length +
            Number(isField(b.part)) -
            a.mentions.length -
            Number(isField(a.part)) ||
          Number(a.part.isOnDisk) - Number(b.part.isOnDisk),
      )
      .map(({ part }) => part);
    const mentions = weighed.flatMap((one) => one.mentions);
    const shapes = parts.map(({ path, value }) => {
      const isLabel = typeof value === 'string' && typeof path.at(-1) === 'string';
      return `${pathText(path)} ${isLabel ? value : ''}`.replace(/\d+/g, '');
    });
    const own = weighed.filter((one) => one.mentions.length > 0).map(({ part }) => part);
    // A new file also has fields that only describe its format.
    const replaced = parts.filter(({ old }) => old !== undefined);
    const main = [own, replaced, parts].find(({ length }) => length > 0)!;
    const isLoss = parts.some(isLost);
    const shape = [...new Set(shapes), isLoss].join();
    return {
      ...{ type: 'change', record, event, timeUs, nodes: [node], isLoss },
      places: ordered
        .filter((part) => main.includes(part))
        .slice(0, PLACES_MAX)
        .map(({ path }) => placeOf(path)),
      kind: [shape, kindOfMentions(mentions)].join(),
      isAboutSubject: mentions.length > 0 || parts.some(isField),
      isCited: events.includes(event),
      isSaved: parts.some(({ isOnDisk, isSaved }) => isOnDisk || isSaved),
      text: (room) => partsText(ordered, room, (part, left) => this.partText(record, part, left)),
    };
  }

  private partText(record: TraceRecord, part: Part, room: number): string {
    const { path, old, value, isOnDisk } = part;
    const { quote, subject } = this.past;
    const file = { path: path.slice(0, 1), old: undefined, value: undefined };
    const isWhole = !isOnDisk || mentionsInChange(subject.data, file).length > 0;
    const name = isWhole ? pathText(path) : this.stateOf(record.to ?? record.node!).nameOf(path);
    if (value === DELETED) return `${name} is deleted, and held ${quote(old, room)}`;
    const [before, after] = [quote(old, room), quote(value, room)];
    if (value === undefined && record.label === 'revert') return `${name} loses ${before}`;
    // The old value of a list from which several elements were removed has only those elements.
    if (value === undefined && Array.isArray(old)) return `${before} removed from ${name}`;
    const change =
      old === undefined || before === after ? ` = ${after}` : `: ${before} -> ${after}`;
    if (part.landedIn !== undefined) return `${name}${change} (misdirected to ${part.landedIn})`;
    return name + change + (part.isSaved === true ? ' (saved)' : '');
  }

  private follow(record: TraceRecord): void {
    const { kind, node } = record;
    for (const id of wipedBy(record)) {
      this.wiped.add(id);
      if (this.stateOf(id).isDown) this.wipe({ ...record, node: id }, this.stateOf(id));
    }
    if (node === undefined) return;
    if (kind === 'crash') {
      this.crashed.add(node);
      this.stateOf(node).isDown = true;
      this.stateOf(node).current.clear();
      this.changes.push({ record, parts: [] });
      this.wipe(record, this.stateOf(node));
    } else if (kind === 'restart') this.stateOf(node).isDown = false;
    else if (kind === 'state') this.publish(record, this.stateOf(node));
    else if (kind === 'save') this.save(record, this.stateOf(record.to ?? node));
  }

  /** Deletes the files of a node, if the fault that has crashed it also wipes its disk. */
  private wipe(crash: TraceRecord, state: NodeState): void {
    if (!this.wiped.delete(crash.node!)) return;
    for (const name of state.files.keys())
      this.put({ ...crash, kind: 'save', label: 'revert' }, state, name, undefined);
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
      const { file, to } = payload as Move;
      const moved = files.get(file);
      files.delete(file);
      return this.put(record, state, to, moved);
    }
    if (typeof payload !== 'string') return;
    if (label === 'first read') state.readFiles.add(payload);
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

  /** Marks the last write of a file as misdirected. The content of both files is then unknown. */
  private misdirect({ kind, node, event, payload }: TraceRecord): void {
    if (kind !== 'save') return;
    const { file, to } = payload as Move;
    const isOfFile = ({ isOnDisk, path }: Part): boolean => isOnDisk && path[0] === file;
    const write = this.changes.findLast(
      ({ record, parts }) =>
        record.event <= event && (record.to ?? record.node) === node && parts.some(isOfFile),
    );
    if (write !== undefined)
      write.parts = write.parts.map((part) => (isOfFile(part) ? { ...part, landedIn: to } : part));
    this.stateOf(node!).damagedFiles.add(file).add(to);
  }

  private put(record: TraceRecord, state: NodeState, name: string, file: File | undefined): void {
    if (this.past.isHidden(name)) return;
    const { files } = state;
    // An entry that moves to another file, as when a log is compacted, has not changed.
    const isMoved = ({ path, old, value = old }: Difference): boolean =>
      record.label !== 'revert' &&
      (old === undefined || old === value) &&
      (typeof path.at(-1) === 'number' || (Array.isArray(old) && old.length > 0)) &&
      [value].flat().every((entry) => state.hasEntryElsewhere(name, entry));
    const found = differences(files.get(name)?.value, file?.value, [name])
      .slice(0, PARTS_MAX)
      .filter((one) => !isMoved(one));
    this.add(
      record,
      file === undefined ? found.map((one) => ({ ...one, value: DELETED })) : found,
      true,
    );
    if (file === undefined) files.delete(name);
    else files.set(name, file);
    for (const field of isRecord(file?.value) ? Object.keys(file.value) : [])
      state.owners.set(field, (state.owners.get(field) ?? new Set()).add(name));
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

/** Returns true if a change on disk is the same as a published one, under any name. */
function isCopy(saved: Part, published: Part): boolean {
  const { path, old, value } = published;
  if (!saved.isOnDisk || published.isOnDisk || !isEqual(saved.value, value)) return false;
  if (saved.landedIn !== undefined) return false;
  const [own, other] = [saved.path, path].map((one) => String(one.at(-1)).toLowerCase());
  // Two counters may change in step by chance, so their names must be alike.
  const isAlike = own!.includes(other!) || other!.includes(own!);
  return isAlike || (typeof value !== 'number' && old !== undefined && isEqual(saved.old, old));
}

/** Such a part is too long to show what has changed in it. */
function isWholeList({ old, value }: Part): boolean {
  return isComposite(old) && isComposite(value);
}

function isLost({ path, old, value, landedIn }: Part): boolean {
  if (landedIn !== undefined) return true;
  if (old === undefined) return false;
  if (typeof old === 'number' && typeof value === 'number') return value < old;
  return value === undefined || value === DELETED || typeof path.at(-1) === 'number';
}

/** Describes as many parts as fit, and counts the rest. */
function partsText(
  parts: readonly Part[],
  room: number,
  partText: (part: Part, room: number) => string,
): string {
  const describe = (count: number, valueRoom: number): string => {
    const places = groupBy(parts.slice(0, count), ({ isOnDisk }) => (isOnDisk ? 'disk ' : ''));
    const texts = [...places].map(
      ([place, own]) => place + own.map((part) => partText(part, valueRoom)).join(', '),
    );
    return texts.join('; ') + (count < parts.length ? ` (+${parts.length - count})` : '');
  };
  let count = parts.length;
  while (count > 1 && describe(count, room / 3).length > room) count--;
  return fitting(room, (valueRoom) => describe(count, valueRoom));
}

function withLastTime(fact: Fact, lastUs: number): Fact {
  if (lastUs - fact.timeUs < LATE_US) return fact;
  const last = `the last at ${timeText(lastUs)}`;
  return { ...fact, cause: (room) => [fact.cause?.(room), last].filter(Boolean).join(', ') };
}
