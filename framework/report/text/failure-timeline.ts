/** Formats the timeline of a failure. */
import pc from 'picocolors';
import { describeThrown } from '../../../sim/index.ts';
import { timeText } from '../../explain/timeline/fact.ts';
import { ARROW, nodesText } from '../../explain/timeline/lines.ts';
import {
  failureTimeline,
  type FailureTimeline,
  type TracedFailure,
} from '../../explain/timeline/timeline.ts';
import { quoted } from '../shell-word.ts';
import { isStepSelected, type TraceFilter } from '../trace/filter.ts';
import { clean, ellipsized, padded, splitLine, widthOf } from './fold.ts';
import { counted, wrap } from './run.ts';

const INDENT = '   ';

/** The columns that the indentation, the marks and the spaces between the cells take. */
const MARGIN = 10;

/** The lines for the headings of the timeline and of the state. */
const HEADINGS = 2;

/** A line that needs more rows than this is cut. */
const ROWS_MAX = 3;

export interface TimelineOptions {
  /** The number of lines, which may be `Infinity`. Default: a small run is shown whole. */
  readonly maxLines?: number | undefined;
  /** The saved run or plan. Without it, the lines name no commands. */
  readonly folder?: string | undefined;
  /** Selects the lines and states by their nodes and times. Default: all. */
  readonly filter?: TraceFilter | undefined;
}

/**
 * Returns the timeline and then the nodes' state as indented lines. Never throws, because the
 * verdict stands without a timeline.
 */
export function failureTimelineLines(
  failure: TracedFailure,
  width: number,
  options: TimelineOptions = {},
): string[] {
  return formatTimeline(failure, width, options).lines;
}

/** Like {@link failureTimelineLines}, but also returns the event to ask about. */
export function formatTimeline(
  failure: TracedFailure,
  width: number,
  { maxLines, folder, filter = {} }: TimelineOptions,
): { readonly lines: string[]; readonly suggestedEvent: number } {
  const { event: lastEvent = failure.result.events } = failure.result;
  if (maxLines !== undefined && maxLines <= HEADINGS)
    return { lines: [], suggestedEvent: lastEvent };
  try {
    const timeline = failureTimeline(failure, {
      addedReplies: maxLines === Infinity ? 'all' : undefined,
      lines: maxLines === undefined ? undefined : maxLines - HEADINGS,
      room: timelineRoom(failure.trace, width),
    });
    const isPart = timeline.omissions.length > 0 || timeline.lines.some(({ isGap }) => isGap);
    const more = isPart && folder !== undefined;
    const lines = timeline.lines.filter((line) => isStepSelected(line, filter));
    const states = timeline.states.filter(
      ({ nodes }) => filter.nodes?.some((id) => nodes.includes(id)) ?? true,
    );
    const rows = [
      ...stepLines({ ...timeline, lines }, width),
      ...(lines.length === 0 && filter.unitHint !== undefined ? [INDENT + filter.unitHint] : []),
      ...(more ? [pc.dim(`${INDENT}All lines: ${replayCommand(folder)} --more`)] : []),
      ...stateLines({ ...timeline, states }, width),
    ];
    return { lines: rows, suggestedEvent: timeline.suggestedEvent ?? lastEvent };
  } catch (error) {
    const text = `${INDENT}No timeline: internal error: ${describeThrown(error).message}.`;
    return { lines: [pc.yellow(text)], suggestedEvent: lastEvent };
  }
}

/** Returns the line that says how to ask about a timeline, or none if the run was not saved. */
export function questionHint(
  folder: string | undefined,
  event: number,
  hasCode: boolean = true,
  isJavaScript: boolean = false,
): string[] {
  if (folder === undefined) return [];
  const names = isJavaScript ? '--field VARIABLE, --function NAME' : '--field VARIABLE';
  const other = hasCode ? names : '--grep TEXT';
  return [`${INDENT}Show an event: ${replayCommand(folder)} --event ${event} (or ${other})`];
}

function replayCommand(folder: string): string {
  return `npx faultlab replay ${quoted(folder)}`;
}

/** Returns the number of columns that a line has for its nodes, its text and its cause. */
export function timelineRoom({ numbers }: TracedFailure['trace'], width: number): number {
  const [timeUs = 0, event = 0] = [numbers.timeUs.at(-1), numbers.event.at(-1)];
  return width - MARGIN - `${timeText(timeUs)}${event}`.length;
}

/** Formats the lines of a timeline below their heading. */
export function stepLines(
  { lines, omissions, lossCause }: Pick<FailureTimeline, 'lines' | 'omissions' | 'lossCause'>,
  width: number,
): string[] {
  if (lines.length === 0) return [];
  const names = lines.map(({ nodes, isGap }) =>
    isGap === true ? '...' : clean(nodesText(nodes)) || 'fault',
  );
  const nameWidth = names.reduce((max, name) => Math.max(max, widthOf(name)), 0);
  const timeWidth = lines.reduce((max, { timeUs }) => Math.max(max, timeText(timeUs).length), 0);
  const events = lines.map(({ event, isGap }) =>
    isGap === true || event === 0 ? '' : `#${event}`,
  );
  const eventWidth = events.reduce((max, { length }) => Math.max(max, length), 0);
  const hasMarks = lines.some(({ isMarked }) => isMarked);
  const rows = lines.flatMap(({ timeUs, nodes, text, cause, isMarked, isGap }, i) => {
    const time = (isGap === true ? '' : timeText(timeUs)).padStart(timeWidth);
    const mark = isMarked === true ? '* ' : hasMarks ? '  ' : ' ';
    const event = events[i]!.padEnd(eventWidth);
    const start = `${INDENT}${time} ${event} ${mark}${padded(names[i]!, nameWidth)}  `;
    const own = rowsOf(start, clean(cause === '' ? text : text + ARROW + cause), width);
    if (isGap === true) return own.map(pc.dim);
    return nodes.length === 0 ? own.map(pc.yellow) : own;
  });
  const notes = [
    'seconds, #event',
    ...(hasMarks ? ['* is about the failed check'] : []),
    ...omissions,
    ...(lossCause === undefined ? [] : [lossCause]),
  ];
  return [...wrap(`Timeline (${notes.join('; ')}):`, INDENT, width).map(pc.dim), ...rows];
}

function rowsOf(start: string, text: string, width: number): string[] {
  const rows: string[] = [];
  for (let rest: string | undefined = text; rest !== undefined;) {
    const indent = rows.length === 0 ? start : ' '.repeat(widthOf(start) + 2);
    const [row, more]: readonly [string, (string | undefined)?] =
      rows.length === ROWS_MAX - 1 ? [rest] : splitLine(rest, width - widthOf(indent));
    rows.push(ellipsized(indent + row, width));
    rest = more;
  }
  return rows;
}

function stateLines({ states, endUs, omittedNodes }: FailureTimeline, width: number): string[] {
  if (states.length === 0) return [];
  const names = states.map(({ nodes }) => clean(nodesText(nodes)));
  const nameWidth = Math.max(...names.map(widthOf));
  const unlisted = omittedNodes > 0 ? ` (${counted(omittedNodes, 'more node')} not shown)` : '';
  return [
    pc.dim(`${INDENT}State at ${timeText(endUs)} s${unlisted}:`),
    ...states.flatMap(({ text }, i) =>
      rowsOf(`${INDENT}${padded(names[i]!, nameWidth)}  `, clean(text), width),
    ),
  ];
}
