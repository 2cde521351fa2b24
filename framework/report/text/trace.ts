import pc from 'picocolors';
import type { TraceRecord } from '../../../sim/index.ts';
import { byName } from '../../common/lists.ts';
import { Messages } from '../../explain/trace/messages.ts';
import { ColumnForm } from './columns.ts';
import { clean } from '../fold.ts';
import { LineForm } from './lines.ts';
import { counted } from './run.ts';
import type { TraceForm } from './trace-form.ts';

/** The header is repeated after this many lines. */
const PAGE_LINES = 60;

export interface TracePageOptions {
  /** Maximum line width in columns, at least 60. */
  readonly width: number;
  /** Forces the narrow layout even if there is room for one column per node. */
  readonly isLines?: boolean | undefined;
  /** Selects the records of periodic messages, which are counted instead of printed. */
  readonly isFolded?: ((record: TraceRecord) => boolean) | undefined;
}

/**
 * Yields the lines of a trace. It uses one column per node if they fit, and otherwise starts each
 * line with the node's name.
 * @param isShown selects the records to print; the others are still used to track nodes and
 *   messages
 */
export function* tracePage(
  trace: Iterable<TraceRecord>,
  isShown: (record: TraceRecord) => boolean,
  options: TracePageOptions,
): Generator<string, undefined> {
  const shown = [...trace].filter(isShown);
  const form = formOf(trace, shown, options);
  let lines = 0;
  const folded: TraceRecord[] = [];
  for (const record of trace) {
    form.see(record);
    if (!isShown(record)) continue;
    if (options.isFolded?.(record) === true) {
      folded.push(record);
      continue;
    }
    yield* foldedLines(folded.splice(0));
    if (lines >= PAGE_LINES) lines = 0;
    if (lines === 0) yield form.header();
    const rows = form.rows(record);
    yield* rows;
    lines += rows.length;
  }
  yield* foldedLines(folded);
}

/** Counts the periodic messages that arrived between two printed records. */
function foldedLines(records: readonly TraceRecord[]): string[] {
  const arrivals = records.filter(({ kind }) => kind !== 'send');
  if (arrivals.length === 0) return [];
  const types = clean([...new Set(arrivals.map(({ label }) => label))].join(', '));
  return [pc.dim(`      ... ${counted(arrivals.length, 'repeated message')} (--all): ${types}`)];
}

function formOf(
  trace: Iterable<TraceRecord>,
  shown: readonly TraceRecord[],
  { width, isLines = false }: TracePageOptions,
): TraceForm {
  const messages = new Messages(trace);
  const nodes = [...new Set(shown.map((record) => record.node))]
    .filter((id) => id !== undefined)
    .toSorted(byName);
  const columns = new ColumnForm(shown, nodes, width, messages);
  return columns.fits && !isLines ? columns : new LineForm(shown, width, messages);
}

/** Formats a single record, wrapped to `width` columns (at least 60). */
export function traceLine(record: TraceRecord, width: number = 100): string {
  return new LineForm([record], width).rows(record).join('\n');
}
