import type { TraceRecord } from '../../../sim/index.ts';
import { milliseconds } from '../text/gutter.ts';
import { wordsOf } from '../../explain/trace/words.ts';
import type { Alignment, Difference } from './alignment.ts';
import { isSameStep, partOfRecords } from './content-difference.ts';
import { noteEdits } from './note-edits.ts';
import type { EventWithNotes } from '../trace/event-groups.ts';

/** Describes one difference between two runs in a sentence. */
export function differenceWords(alignment: Alignment, difference: Difference): string {
  const { a, b } = alignment;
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
      const [inA, inB] = [describeEvent(one), describeEvent(other)];
      if (inA !== inB) return `${at}: A continues with ${inA}; B with ${inB}`;
      const later = b.at(alignment.inB(difference.a)!).event;
      return `${at}: ${inA} is event ${one.event} in A, and event ${later.event} in B`;
    }
    case 'content': {
      const [one, other] = [a.at(difference.a), b.at(difference.b)];
      const { what } = difference;
      const words = what.kind === 'notes' ? noteWords(one, other) : contentWords(what.a, what.b);
      return `${describeEvent(one.event)}, at ${milliseconds(one.event.timeUs)} ms: ${words}`;
    }
  }
}

/** Describes the difference in an event's incarnation, text or payload. */
function contentWords(a: TraceRecord, b: TraceRecord): string {
  if (a.incarnation !== b.incarnation) {
    return `incarnation ${a.incarnation} in A, ${b.incarnation} in B`;
  }
  const { name, texts } = partOfRecords(a, b);
  return `${name === '' ? '' : `${name} is `}${texts[0]} in A, ${texts[1]} in B`;
}

/** Describes the first effect of an event that differs between the runs. */
function noteWords(a: EventWithNotes, b: EventWithNotes): string {
  const edits = noteEdits(a.notes, b.notes);
  const first = edits.findIndex((edit) => edit.a === undefined || edit.b === undefined);
  const rest = edits.slice(first);
  const end = rest.findIndex((edit) => edit.a !== undefined && edit.b !== undefined);
  const run = end === -1 ? rest : rest.slice(0, end);
  const [inA, inB] = [run.flatMap((edit) => edit.a ?? []), run.flatMap((edit) => edit.b ?? [])];
  // A field of a message says more than the bytes that were saved before it was sent.
  const sends = [inA, inB].flatMap((notes) => notes.find(({ kind }) => kind === 'send') ?? []);
  const isSave = inA[0]?.kind === 'save' && inB[0]?.kind === 'save';
  const [one, other] = isSave && sends.length === 2 ? sends : [inA[0], inB[0]];
  if (one !== undefined && other !== undefined) {
    // The words of a record may shorten its content, or leave it out.
    const isHidden =
      wordsOf(one) === wordsOf(other) || (one.kind === 'send' && isSameStep(one, other));
    return isHidden
      ? `${wordsOf(one)}: ${contentWords(one, other)}`
      : `A: ${wordsOf(one)}; B: ${wordsOf(other)}`;
  }
  return one === undefined ? `only in B: ${noteText(other)}` : `only in A: ${noteText(one)}`;
}

function noteText(note: TraceRecord | undefined): string {
  return note === undefined ? '' : wordsOf(note);
}

function describeEvent(event: TraceRecord): string {
  const { node = 'the world' } = event;
  return `${node} ${wordsOf({ ...event, payload: undefined })}`;
}
