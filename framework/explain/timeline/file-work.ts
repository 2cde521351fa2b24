/** Describes the writes of bulk data by the names and sizes of the files. */
import { isHousekeeping } from '../../common/decoded.ts';
import { countMentions } from '../../definitions/judge/subject.ts';
import { nameText } from '../../common/value-text.ts';
import type { TraceRecord } from '../../../sim/index.ts';
import type { Exchanges } from './exchanges.ts';
import { isWhole, timeText, type Fact, type Past } from './fact.ts';
import { wipedBy } from './faults.ts';

/** What a node's consecutive writes have done to one file. Sizes are undefined if it is absent. */
interface FileChange {
  readonly before: number | undefined;
  after: number | undefined;
  /** True if all writes were appends. */
  isAppended: boolean;
  /** The earlier name of a file that has been renamed. */
  movedFrom?: string;
  /** True if the node has written that file in the same series. */
  isMovedOwn?: boolean;
  isAboutSubject: boolean;
}

/** The writes of a node between two of its messages, or the losses of one crash. */
interface Series {
  readonly records: TraceRecord[];
  readonly files: Map<string, FileChange>;
}

/** The {@link Fact.name} of the facts of this module. */
export const FILE_WORK = 'file work';

/** A message is named as the cause of a write if it has arrived at most this long before, in µs. */
const CAUSE_US = 5000;

/** The start of a reply says which task it assigns. */
const CAUSE_ROOM = 70;

const CALLS: ReadonlySet<string> = new Set([
  'save',
  'write',
  'append',
  'rename',
  'remove',
  'revert',
]);

/** Returns one fact for all that a node writes until it sends its next message or crashes. */
export function fileWorkFacts(past: Past, exchanges: Exchanges): Fact[] {
  const all: Series[] = [];
  const open = new Map<string | undefined, Series>();
  /** The size of each file, by its disk and its name. */
  const sizes = new Map<string, number | undefined>();
  /** The nodes that will restart with an empty disk. */
  const wiped = new Set<string | undefined>();
  for (const record of past.records) {
    const { kind, label, node, payload, text = '' } = record;
    for (const id of wipedBy(record)) wiped.add(id);
    if (kind === 'restart' && wiped.delete(node))
      for (const place of sizes.keys()) if (place.startsWith(`${node} `)) sizes.delete(place);
    if (kind === 'send' || kind === 'crash') open.delete(node);
    if (kind !== 'save' || !CALLS.has(label)) continue;
    const { file, to = file } = (label === 'rename' ? payload : { file: payload }) as Move;
    if (typeof file !== 'string' || isHousekeeping(label, [to])) continue;
    const [first] = open.get(node)?.records ?? [];
    if (first === undefined || (first.label === 'revert') !== (label === 'revert')) {
      all.push({ records: [], files: new Map() });
      open.set(node, all.at(-1)!);
    }
    const { records, files } = open.get(node)!;
    const [from, place] = [file, to].map((name) => `${record.to ?? node} ${name}`);
    const size = label === 'rename' ? sizes.get(from!) : label === 'remove' ? undefined : record.n;
    const moved = label === 'rename' ? files.get(file) : undefined;
    const change = files.get(to) ?? {
      before: sizes.get(place!),
      after: size,
      isAppended: true,
      isAboutSubject: false,
    };
    if (label === 'rename') [change.movedFrom, change.isMovedOwn] = [file, moved !== undefined];
    change.after = size;
    change.isAppended &&= label === 'append';
    change.isAboutSubject ||= moved?.isAboutSubject === true || isAbout(past, to, text);
    if (label === 'rename') files.delete(file);
    sizes.delete(from!);
    sizes.set(place!, size);
    files.set(to, change);
    records.push(record);
  }
  const hasEffect = ({ files }: Series): boolean =>
    [...files.values()].some(({ before, after }) => (before ?? after) !== undefined);
  return all.filter(hasEffect).map((series) => factOf(exchanges, series));
}

interface Move {
  readonly file: string;
  readonly to?: string;
}

function isAbout({ subject }: Past, file: string, text: string): boolean {
  return subject.data.some(
    ([, value]) => typeof value === 'string' && (value === file || countMentions(text, value) > 0),
  );
}

function factOf(exchanges: Exchanges, { records, files }: Series): Fact {
  const record = records[0]!;
  const { event, timeUs, node = '', label } = record;
  const lastUs = records.at(-1)!.timeUs;
  const rankOf = ({ isAboutSubject, before, after }: FileChange): number =>
    Number(isAboutSubject) + 2 * Number(before !== undefined) + 4 * Number(after !== undefined);
  const [[name, main], ...others] = [...files].toSorted(
    ([, a], [, b]) => rankOf(b) - rankOf(a),
  ) as [[string, FileChange], ...[string, FileChange][]];
  const isLoss = label === 'revert';
  // The line has the time of the first write, which may be to a temporary file.
  const [[firstName, { before, after }]] = [...files] as [[string, FileChange]];
  const start =
    (before ?? after) === undefined && !isLoss ? `writes ${nameText(firstName)}, then ` : '';
  const cause = isLoss ? undefined : exchanges.causeOf(event);
  // The line has the time of the first write, at which a much earlier message has not arrived.
  const trigger = cause !== undefined && timeUs - cause.timeUs < CAUSE_US ? cause : undefined;
  return {
    ...{ type: 'change', record, event, timeUs, nodes: [node], isWrite: true },
    laterEvents: [...new Set(records.map((one) => one.event))].slice(1),
    name: FILE_WORK,
    values: [name, main.after],
    places: [...files.keys()],
    isAboutSubject: [...files.values()].some(({ isAboutSubject }) => isAboutSubject),
    isSetback: [...files.values()].some(({ before }) => before !== undefined),
    text: () => start + changeText(nameText(name), main, isLoss) + othersText(others, isLoss),
    cause: (room) =>
      isLoss ? 'crash' : exchanges.causeText(trigger, isWhole(room) ? CAUSE_ROOM : room, event),
    causeReply: exchanges.causeReply(trigger, event),
    remarks: () => [timeText(lastUs) === timeText(timeUs) ? '' : `until ${timeText(lastUs)}`],
  };
}

/** Names the deleted files, because the trace of a Go program has a rename as such a deletion. */
function othersText(others: readonly [string, FileChange][], isLoss: boolean): string {
  const gone = isLoss ? [] : others.filter(([, { after }]) => after === undefined);
  const count = others.length - gone.length;
  const files = `${count} more ${count === 1 ? 'file' : 'files'}`;
  const written = count === 0 ? '' : `, and ${isLoss ? 'reverts' : 'writes'} ${files}`;
  if (gone.length === 0) return written;
  return `${written}, and deletes ${nameText(gone[0]![0])}${gone.length > 1 ? ' …' : ''}`;
}

function changeText(name: string, change: FileChange, isLoss: boolean): string {
  const { before, after, isAppended, movedFrom, isMovedOwn } = change;
  if (after === undefined) return `${isLoss ? 'loses' : 'deletes'} ${name}`;
  const file = `${name} (${before === undefined ? '' : `${before} -> `}${after} bytes)`;
  if (isLoss) return `reverts ${file}`;
  const old = movedFrom === undefined ? '' : nameText(movedFrom);
  if (isMovedOwn === true) return `writes ${old} and renames it to ${file}`;
  if (movedFrom !== undefined) return `renames ${old} to ${file}`;
  if (before === undefined) return `creates ${file}`;
  return `${isAppended ? 'appends to' : 'overwrites'} the existing file ${file}`;
}
