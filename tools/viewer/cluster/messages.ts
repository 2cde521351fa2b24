import type { Fate } from '../model/flights.ts';
import { isReply, withoutReply, type RunModel } from '../model/run-model.ts';

/** A message between two nodes of the cluster view. */
export interface DrawnMessage {
  /** The index of this message in `RunModel.flights`, the table of all messages of the run. */
  readonly flight: number;
  readonly from: string;
  readonly to: string;
  readonly type: string;
  /** The message's sequence number among messages with the same sender, receiver and type. */
  readonly n: number;
  readonly label: string;
  readonly isReply: boolean;
  /** True for routine traffic, such as heartbeats and their replies. */
  readonly isBackground: boolean;
  readonly fate: Fate;
  /** The index of the trace record in which the message was sent. */
  readonly sent: number;
  /**
   * The index of the trace record in which the message arrived or was lost, or -1 if neither
   * happened.
   */
  readonly ended: number;
}

/** Returns the messages of a run whose sender and receiver are both in the node set `drawn`. */
export function drawnMessages(model: RunModel, drawn: ReadonlySet<string>): DrawnMessage[] {
  const { data, flights } = model;
  const background = new Set(data.cluster.background);
  /**
   * The delivered requests, keyed by sender, receiver and type. Used to find the request that a
   * reply belongs to, because a reply to routine traffic such as a heartbeat is routine too.
   */
  const requests = new Map<string, DrawnMessage[]>();
  const messages: DrawnMessage[] = [];
  for (let flight = 0; flight < flights.length; flight++) {
    const sent = flights.sent[flight]!;
    const [from, to] = [data.string(data.from[sent]!), data.string(data.to[sent]!)];
    if (from === to || !drawn.has(from) || !drawn.has(to)) continue;
    const type = data.string(data.label[sent]!);
    const label = data.labelOf(sent) || `${withoutReply(type)} reply`;
    const request = isReply(type)
      ? requests.get(`${to} ${from} ${withoutReply(type)}`)?.findLast(({ ended }) => ended < sent)
      : undefined;
    const isRefusal = type.endsWith('.refused');
    const isRoutine =
      isRefusal || background.has(type) || background.has(label) || request?.isBackground;
    const message: DrawnMessage = {
      flight,
      from,
      to,
      type,
      label,
      sent,
      n: data.n[sent]!,
      isReply: isRefusal || isReply(type),
      isBackground: isRoutine === true && data.sentenceOf(sent) === '',
      fate: flights.fateOf(flight),
      ended: flights.ended[flight]!,
    };
    messages.push(message);
    if (message.isReply || message.fate === 'lost' || message.ended < 0) continue;
    const key = `${from} ${to} ${type}`;
    if (!requests.has(key)) requests.set(key, []);
    requests.get(key)!.push(message);
  }
  return messages;
}
