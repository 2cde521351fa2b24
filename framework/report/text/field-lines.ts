/** Formats the changes of a field. */
import pc from 'picocolors';
import { placeOf, sourceLines } from '../../explain/code/code-lines.ts';
import type { FieldAnswer } from '../../explain/questions/field-answer.ts';
import type { ChangeTexts, FieldChange } from '../../explain/state/field-changes.ts';
import { Exchanges } from '../../explain/timeline/exchanges.ts';
import { fitting, timeText, type Past } from '../../explain/timeline/fact.ts';
import { sentenceOf } from '../../explain/timeline/lines.ts';
import type { Recording } from '../../definitions/recording/recording.ts';
import { clean, padded } from '../fold.ts';
import { sourceRows } from './explanation.ts';
import { counted } from './run.ts';

/** A list that would take more lines than this is folded by statement. */
const LINES_MAX = 23;

/** The room for each value, in characters. */
const VALUE_ROOM = 48;

/** A longer path takes no further room from its statement. */
const PLACE_ROOM = 30;

/** Says where an answer comes from, unless that is the objects themselves. */
export const SOURCE_NOTES: Readonly<Record<FieldAnswer['source'], readonly string[]>> = {
  objects: [],
  assignments: ['These are the traced assignments to that name. Aliases are not followed in Go.'],
  published: ['These are the values that the nodes publish or save, so no statement is known.'],
};

export class FieldLines {
  private readonly past: Past;
  private readonly recording: Recording;
  private readonly exchanges: Exchanges;
  private readonly width: number;

  constructor(past: Past, recording: Recording, width: number) {
    this.past = past;
    this.recording = recording;
    this.exchanges = new Exchanges(past);
    this.width = width;
  }

  timeUs({ event, laterUs }: Pick<FieldChange, 'event' | 'laterUs'>): number {
    return laterUs ?? this.past.events.get(event)?.timeUs ?? 0;
  }

  /**
   * Lists each change below its statement. A long list has each statement once, with its first and
   * last changes.
   */
  of(name: string, { changes, source }: FieldAnswer, isComplete: boolean): string[] {
    const statementOf = ({ site }: FieldChange): string =>
      site === undefined ? '' : placeOf(this.recording.sites[site]!);
    const series: FieldChange[][] = [];
    for (const change of changes) {
      const last = series.at(-1);
      if (last !== undefined && statementOf(last[0]!) === statementOf(change)) last.push(change);
      else series.push([change]);
    }
    const isFolded = !isComplete && series.length + changes.length > LINES_MAX;
    const latestFirst = [...Map.groupBy(changes.toReversed(), statementOf).values()];
    const groups = isFolded ? latestFirst.map((one) => one.toReversed()).toReversed() : series;
    const shown = isFolded ? inTurns(latestFirst.map(samplesOf)) : [...changes];
    if (isFolded) shown.splice(Math.max(groups.length, LINES_MAX - groups.length));
    const rows = this.rowsOf(shown);
    const height = (): number => groups.length + [...rows.values()].flat().length;
    if (isFolded)
      while (shown.length > groups.length && height() > LINES_MAX) rows.delete(shown.pop()!);
    const lines = groups.flatMap((group) => {
      const own = group.filter((change) => rows.has(change));
      const count =
        own.length < group.length ? `  (${group.length - own.length} more not shown)` : '';
      const heading = source === 'published' ? [] : [this.heading(group[0]!, count)];
      return [...heading, ...own.flatMap((change) => rows.get(change)!)];
    });
    const part = groups.length > 1 ? 'folded by statement' : 'the first and the last ones';
    const how = isFolded ? `seconds; ${part}; --all lists all in order` : 'seconds';
    const title = `${counted(changes.length, 'change')} of ${clean(name)} (${how}):`;
    return [pc.dim(title), ...lines, ...SOURCE_NOTES[source]];
  }

  /** Returns a change as an object for `--json`. */
  dataOf(change: FieldChange, source: FieldAnswer['source']): object {
    const { event, node, site = -1 } = change;
    const { file = -1, line } = this.recording.sites[site] ?? {};
    return {
      ...{ format: 1, kind: 'change', source, event, timeUs: this.timeUs(change), node },
      ...change.describe(2 * VALUE_ROOM),
      ...{ file: this.recording.files[file]?.path, line, cause: this.causeOf(change, this.width) },
    };
  }

  private heading({ site }: FieldChange, count: string): string {
    if (site === undefined)
      return pc.cyan('unrecorded code, at or before these times') + pc.dim(count);
    const { file, line, text } = this.recording.sites[site]!;
    const source = this.recording.files[file]!;
    const place = clean(`${source.path}:${line}`);
    const room = this.width - Math.min(place.length, PLACE_ROOM) - count.length - 2;
    const whole = sourceLines(source)[line - 1]?.trim() || text;
    const code = sourceRows(clean(whole), room).join(
      `\n${' '.repeat(Math.min(place.length, PLACE_ROOM) + 2)}`,
    );
    return `${pc.cyan(place)}  ${code}${pc.dim(count)}`;
  }

  /** Returns the rows of each change. */
  private rowsOf(changes: readonly FieldChange[]): Map<FieldChange, string[]> {
    const widest = (texts: string[]): number =>
      texts.reduce((n, one) => Math.max(n, one.length), 0);
    const times = changes.map((change) => `   ${timeText(this.timeUs(change))}`);
    const [timeWidth, nodeWidth] = [widest(times), widest(changes.map(({ node = '' }) => node))];
    const rows = changes.map((change, i): [FieldChange, string[]] => {
      const start = `${times[i]!.padStart(timeWidth)} ${padded(change.node ?? '', nodeWidth)}  `;
      const room = this.width - start.length;
      const text = fitting(room, (own) => changeText(change.describe(Math.min(own, VALUE_ROOM))));
      const end = ` (${change.laterUs === undefined ? '' : 'after '}event ${change.event})`;
      const cause = this.causeOf(change, room - `: ${text}${end}`.length);
      return [change, [clean(start + sentenceOf({ cause, text })) + pc.dim(end)]];
    });
    return new Map(rows);
  }

  private causeOf({ event, laterUs }: FieldChange, room: number): string {
    if (laterUs !== undefined) return '';
    return this.exchanges.causeText(this.exchanges.causeOf(event), room, event);
  }
}

/** Formats a change in the notation of a timeline. */
export function changeText({ path, old, value }: ChangeTexts): string {
  if (value === undefined) return `${path} loses ${old}`;
  return old === undefined || old === value ? `${path} = ${value}` : `${path} ${old} -> ${value}`;
}

/** Ranks a statement's changes: the last on each node, the first of all, and then earlier ones. */
function samplesOf(latestFirst: readonly FieldChange[]): FieldChange[] {
  const byNode = [...Map.groupBy(latestFirst, ({ node }) => node).values()];
  return [...new Set(inTurns(byNode).toSpliced(byNode.length, 0, latestFirst.at(-1)!))];
}

function inTurns<T>(queues: readonly (readonly T[])[]): T[] {
  const turns = Array.from({ length: LINES_MAX }, (_, turn) => turn);
  return turns.flatMap((turn) => queues.flatMap((queue) => queue.slice(turn, turn + 1)));
}
