import type { TraceRecord } from '../../../sim/index.ts';
import type { EventGroup } from '../trace/event-groups.ts';
import {
  isInFlight,
  MessageIndex,
  type IndexedMessage,
} from '../../explain/trace/message-index.ts';
import { messageOf } from '../../explain/trace/messages.ts';
import type { Place, TraceEvent } from './trace-event.ts';

const CATEGORY = 'message';

/** A trace record of a message, with the position of its event in the export. */
interface PlacedRecord extends Place, Pick<TraceRecord, 'label' | 'from' | 'to' | 'n'> {
  /** True if the record delivers a request whose caller had already given up. */
  readonly isLate: boolean;
}

/**
 * Converts the messages of a trace to Perfetto events. Each message becomes a span from its sending
 * to its delivery or loss, and an arrow from the sending event to the receiving one.
 */
export class MessageSpans {
  private readonly index = new MessageIndex<PlacedRecord>();

  /** Adds the messages that an event delivers, sends or loses. */
  add({ event, notes }: EventGroup, { pid, ts }: Place): void {
    for (const record of event === undefined ? notes : [event, ...notes]) {
      const key = messageOf(record);
      if (key === undefined) continue;
      const { kind, label, from, to, n } = record;
      const isLate =
        record === event &&
        notes.some((note) => note.kind === 'late' && note.n === n && note.from === from);
      this.index.add(key, kind, record.event, { pid, ts, label, from, to, n, isLate });
    }
  }

  /** Yields all spans and arrows. The span of a message that is still in flight ends at `endUs`. */
  *events(endUs: number): Generator<TraceEvent, undefined> {
    let arrowCount = 0;
    for (const [i, message] of this.index.all.entries()) {
      for (const { isLost, record } of message.ends) {
        if (!isLost) yield* arrow(message.sent, record, ++arrowCount);
      }
      yield* span(message, `m${i}`, endUs);
    }
  }
}

/** Yields both ends of an arrow. Perfetto drops an arrow whose ID is not a number. */
function* arrow(sent: PlacedRecord, received: Place, id: number): Generator<TraceEvent, undefined> {
  const common = { cat: CATEGORY, id, name: sent.label, tid: 1 } as const;
  yield { ...common, ph: 's', pid: sent.pid, ts: sent.ts };
  yield { ...common, ph: 'f', bp: 'e', pid: received.pid, ts: received.ts };
}

function* span(
  message: IndexedMessage<PlacedRecord>,
  id: string,
  endUs: number,
): Generator<TraceEvent, undefined> {
  const { sent, incidents, ends } = message;
  const { label: name, from, to, n, pid } = sent;
  const fates: string[] = ends.map(({ isLost, record }) => {
    return isLost ? 'lost' : record.isLate ? 'late' : 'arrived';
  });
  const isOpen = isInFlight(message);
  if (isOpen) fates.push(incidents.at(-1)?.kind === 'held' ? 'held' : 'in flight');
  const untilUs = isOpen ? endUs : Math.max(...[...ends, ...incidents].map((e) => e.record.ts));
  const common = { cat: CATEGORY, id, name, pid, tid: 1 } as const;
  yield { ...common, ph: 'b', ts: sent.ts, args: { from, to, n } };
  for (const { kind, record } of incidents) yield { ...common, ph: 'n', name: kind, ts: record.ts };
  yield { ...common, ph: 'e', ts: untilUs, args: { fate: fates.join(', ') } };
}
