import { topicOf, type TraceRecord } from '../../../sim/index.ts';
import { contentDifference } from './content-difference.ts';
import type { Alignment, Difference } from './alignment.ts';
import { noteEdits } from './note-edits.ts';
import type { EventWithNotes } from '../trace/event-groups.ts';
import type { EventIndex } from './event-index.ts';

/** One row of a trace diff. `-` marks a record only in run A, and `+` one only in run B. */
export interface DiffRow {
  readonly mark: ' ' | '-' | '+';
  readonly record: TraceRecord;
}

/** Number of events to show before the first difference. */
const BEFORE = 3;
/** Number of differing records to show per run after the first difference. */
const AFTER = 8;

/** Returns the rows around the first difference: some context, the difference, and what follows. */
export function rowsAround(alignment: Alignment, first: Difference): DiffRow[] {
  const start = startOf(first);
  const divergence = rowsOf(alignment, first);
  return [
    ...before(alignment.a, start),
    ...divergence,
    ...after(alignment, start, eventsOf(first)),
  ];
}

/** Returns the rows of the events in which the runs differ. */
export function rowsOf({ a, b }: Alignment, difference: Difference): DiffRow[] {
  if (difference.kind !== 'only') return pairRows(a.at(difference.a), b.at(difference.b));
  const { side, at } = difference;
  const mark = side === 'a' ? '-' : '+';
  return oneSided((side === 'a' ? a : b).at(at), mark, true);
}

/** Returns the index of the first difference. All earlier events are identical. */
function startOf(first: Difference): number {
  return first.kind === 'only' ? first.at : Math.min(first.a, first.b);
}

/** Returns the IDs of the events of the first difference, so that they are not printed twice. */
function eventsOf(first: Difference): ReadonlySet<string> {
  if (first.kind === 'only') return new Set([`${first.side}${first.at}`]);
  return new Set([`a${first.a}`, `b${first.b}`]);
}

function before(events: EventIndex, start: number): DiffRow[] {
  const printed: DiffRow[][] = [];
  for (let i = start - 1; i >= 0 && printed.length < BEFORE; i--) {
    const rows = oneSided(events.at(i), ' ', false);
    if (rows.length > 0) printed.push(rows);
  }
  return printed.toReversed().flat();
}

function after(alignment: Alignment, start: number, printed: ReadonlySet<string>): DiffRow[] {
  const { a, b } = alignment;
  const rows: DiffRow[] = [];
  const left = { '-': AFTER, '+': AFTER, ' ': Infinity };
  let [i, j] = [start, start];
  while ((i < a.length || j < b.length) && (left['-'] > 0 || left['+'] > 0)) {
    const isOfA = a.timeUs(i) <= b.timeUs(j);
    const [name, event] = isOfA ? [`a${i}`, ofA(alignment, i)] : [`b${j}`, ofB(alignment, j)];
    if (isOfA) i++;
    else j++;
    // Limit the rows of each run separately, so that a run with many events cannot use up the rows
    // of the other run.
    if (printed.has(name) || event.some(({ mark }) => left[mark] <= 0)) continue;
    for (const { mark } of event) left[mark]--;
    rows.push(...event);
  }
  return rows;
}

/** Returns the rows for an event of run A, or none if it is identical in run B. */
function ofA(alignment: Alignment, i: number): DiffRow[] {
  const { a, b } = alignment;
  const j = alignment.inB(i);
  if (j === undefined || a.timeUs(i) !== b.timeUs(j)) return oneSided(a.at(i), '-', false);
  const [one, other] = [a.at(i), b.at(j)];
  return contentDifference(one, other) === undefined ? [] : pairRows(one, other);
}

/** Returns the rows for an event of run B, or none if run A's rows already cover it. */
function ofB(alignment: Alignment, j: number): DiffRow[] {
  const { a, b } = alignment;
  const i = alignment.inA(j);
  const isCovered = i !== undefined && a.timeUs(i) === b.timeUs(j);
  return isCovered ? [] : oneSided(b.at(j), '+', false);
}

/** Returns the rows of an event that both runs have, marking the records that differ. */
function pairRows(one: EventWithNotes, other: EventWithNotes): DiffRow[] {
  const isAtOnce = one.event.timeUs === other.event.timeUs;
  return noteEdits([one.event, ...one.notes], [other.event, ...other.notes]).flatMap(({ a, b }) => {
    if (a !== undefined && b !== undefined && isAtOnce) return [{ mark: ' ', record: a }];
    const left: DiffRow[] = a === undefined ? [] : [{ mark: '-', record: a }];
    return b === undefined ? left : [...left, { mark: '+', record: b }];
  });
}

/**
 * Returns the rows of an event of one run. Timers and wake-ups are omitted unless `isWhole` is set.
 */
function oneSided(
  { event, notes }: EventWithNotes,
  mark: DiffRow['mark'],
  isWhole: boolean,
): DiffRow[] {
  const records = [event, ...notes].filter((one) => isWhole || topicOf(one.kind) !== 'timer');
  return records.map((record) => ({ mark, record }));
}
