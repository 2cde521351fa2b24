import type { TraceRecord } from '../../../sim/index.ts';
import { fieldsText } from '../../harness/value-text.ts';
import { milliseconds } from '../text/gutter.ts';
import { wordsOf } from '../../explain/trace/words.ts';
import type { Alignment, Difference } from './alignment.ts';
import { pathOf } from './content-difference.ts';
import { noteEdits } from './note-edits.ts';
import type { EventWithNotes } from '../trace/event-groups.ts';

const VALUE_ROOM = 100;

/** Describes one difference between two runs in a sentence. */
export function differenceWords({ a, b }: Alignment, difference: Difference): string {
  switch (difference.kind) {
    case 'only': {
      const { side, at } = difference;
      const { event } = (side === 'a' ? a : b).at(at);
      const time = milliseconds(event.timeUs);
      return `only in ${side.toUpperCase()}, at ${time} ms: ${describeEvent(event)}`;
    }
    case 'time': {
      const [one, other] = [a.at(difference.a).event, b.at(difference.b).event];
      const byUs = other.timeUs - one.timeUs;
      const times = `at ${milliseconds(one.timeUs)} ms in A, at ${milliseconds(other.timeUs)} in B`;
      const by = `${milliseconds(Math.abs(byUs))} ms ${byUs > 0 ? 'later' : 'earlier'}`;
      return `${by} in B: ${describeEvent(one)} (${times})`;
    }
    case 'order': {
      const [one, other] = [a.at(difference.a).event, b.at(difference.b).event];
      const at = `different order at ${milliseconds(one.timeUs)} ms`;
      return `${at}: A continues with ${describeEvent(one)}; B with ${describeEvent(other)}`;
    }
    case 'content': {
      const [one, other] = [a.at(difference.a), b.at(difference.b)];
      const { what } = difference;
      const words = what.kind === 'notes' ? noteWords(one, other) : contentWords(what.a, what.b);
      return `${describeEvent(one.event)}, at ${milliseconds(one.event.timeUs)} ms: ${words}`;
    }
  }
}

/** Describes the difference in an event's incarnation or payload. */
function contentWords(a: TraceRecord, b: TraceRecord): string {
  if (a.incarnation !== b.incarnation) {
    return `incarnation ${a.incarnation} in A, ${b.incarnation} in B`;
  }
  const path = pathOf(a.payload, b.payload);
  const where = path.length === 0 ? '' : `${path.join('.')} is `;
  const [one, other] = [a, b].map(({ payload }) => fieldsText(within(payload, path), VALUE_ROOM));
  return `${where}${one} in A, ${other} in B`;
}

/** Describes the first effect of an event that differs between the runs. */
function noteWords(a: EventWithNotes, b: EventWithNotes): string {
  const edits = noteEdits(a.notes, b.notes);
  const first = edits.findIndex((edit) => edit.a === undefined || edit.b === undefined);
  const rest = edits.slice(first);
  const end = rest.findIndex((edit) => edit.a !== undefined && edit.b !== undefined);
  const run = end === -1 ? rest : rest.slice(0, end);
  const [one, other] = [run.find((edit) => edit.a)?.a, run.find((edit) => edit.b)?.b];
  if (one !== undefined && other !== undefined) {
    return `A: ${noteText(one)}; B: ${noteText(other)}`;
  }
  return one === undefined ? `only in B: ${noteText(other)}` : `only in A: ${noteText(one)}`;
}

function noteText(note: TraceRecord | undefined): string {
  return note === undefined ? '' : wordsOf(note);
}

function within(value: unknown, path: readonly string[]): unknown {
  return path.reduce((inner, name) => (inner as Record<string, unknown>)[name], value);
}

function describeEvent(event: TraceRecord): string {
  const { node = 'the world' } = event;
  return `${node} ${wordsOf({ ...event, payload: undefined })}`;
}
