import type { Axis } from '../time/axis.ts';
import type { HistoryApp } from './history-app.ts';
import type { HistoryHit } from './history-hit.ts';

/** Returns the tooltip for the item under the pointer, as a heading followed by lines. */
export function hoverWords(app: HistoryApp, hit: HistoryHit): string[] {
  if (hit.kind === 'remark') {
    const { start, end, description, details } = hit.remark.annotation;
    const { from, until } = hit.remark;
    const when = from === until ? placeText(app.axis, from) : rangeText(app.axis, from, until);
    const stamps = end === undefined || end === start ? [start] : [start, end];
    // Omit interpolated timestamps, because they do not appear in the file.
    const inFile = stamps.join(' to ');
    const isNew = stamps.every(Number.isInteger) && !when.includes(inFile);
    const timestamps = isNew ? `; in the file: ${inFile}` : '';
    return [description, ...(details === undefined ? [] : [details]), `${when}${timestamps}`];
  }
  const { operation } = hit;
  const { data } = app;
  const line = data.line[operation] === 0 ? '' : `, line ${data.line[operation]}`;
  const place = placeWords(app, operation);
  return [
    short(data.textOf(operation)),
    `client ${data.clientOf(operation)}${line}`,
    whenText(app, operation),
    ...(place === '' ? [] : [place]),
    ...stateWords(app, operation),
  ];
}

/** Describes when an operation was called and when it returned. */
export function whenText({ axes, data }: HistoryApp, operation: number): string {
  // Always use the time axis for this text. The diagram may be using the rank axis, whose
  // coordinates give only the order of events.
  const { time } = axes;
  const from = time.from[operation] as number;
  if (data.isPending(operation)) {
    return `called at ${placeText(time, from)} and never returned, so it may take effect later`;
  }
  return rangeText(time, from, time.until[operation] as number);
}

function rangeText(axis: Axis, from: number, until: number): string {
  const length = axis.distance(until - from);
  return `from ${placeText(axis, from)} to ${placeText(axis, until)} (duration ${length})`;
}

function placeText(axis: Axis, unit: number): string {
  return axis
    .label(unit, 1)
    .replace(/(\.\d*?)0+$/, '$1')
    .replace(/\.$/, '');
}

/**
 * Describes an operation's position in the displayed linearization. Returns '' if none is
 * displayed.
 */
export function placeWords(app: HistoryApp, operation: number): string {
  const { data, shown, state } = app;
  const part = data.partOf[operation] as number;
  if (part !== state.part)
    return `belongs to key ${keyText(data.keys[part])}; click to see that key's linearization`;
  if (shown === undefined) return '';
  const place = shown.placeOf[operation] as number;
  const count = shown.order.operations.length;
  if (place > 0) return `position ${place} of ${count} in the displayed linearization`;
  if (shown.order.stuck.includes(operation)) {
    return `✗ cannot come next: its result is impossible after ${count} operations`;
  }
  if (data.isPending(operation)) return 'has no effect in the displayed linearization';
  return 'not in the displayed linearization';
}

function stateWords({ data, shown, state }: HistoryApp, operation: number): string[] {
  const place = shown?.placeOf[operation] ?? 0;
  if (shown === undefined || place === 0 || data.partOf[operation] !== state.part) return [];
  const before = stateText(
    place === 1 ? data.firstStateOf(state.part) : shown.order.stateAfter(place - 2),
  );
  const after = stateText(shown.order.stateAfter(place - 1));
  return before === after
    ? [`state stays ${after}`]
    : [`state before: ${before}`, `after: ${after}`];
}

/** Returns the model's state after a step of the displayed linearization. */
export function stateAt({ data, shown, state }: HistoryApp, step: number): string {
  return step === 0 ? data.firstStateOf(state.part) : (shown?.order.stateAfter(step - 1) ?? '');
}

export function stateText(state: string): string {
  return state === '' ? '(omitted because it is too long)' : short(state);
}

/** Formats a key for display, with a placeholder for an empty key. */
export function keyText(key: string | undefined): string {
  return key === undefined || key === '' ? '(no key)' : short(key);
}

const MAX_TEXT_LENGTH = 240;

function short(text: string): string {
  return text.length <= MAX_TEXT_LENGTH
    ? text
    : `${text.slice(0, MAX_TEXT_LENGTH / 2)} … ${text.slice(-MAX_TEXT_LENGTH / 2)}`;
}
