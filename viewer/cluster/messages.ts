import type { Fate } from '../model/flights.ts';
import { isReply, withoutReply, type RunModel } from '../model/run-model.ts';

/** A message between two nodes of the cluster view. */
export interface DrawnMessage {
  /** The message's index in the run's `flights`. */
  readonly flight: number;
  readonly from: string;
  readonly to: string;
  readonly type: string;
  /** The message's number among those of its type on its link. */
  readonly n: number;
  readonly label: string;
  readonly hue: number;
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

/** Returns the messages of a run whose sender and receiver are both drawn. */
export function drawnMessages(model: RunModel, drawn: ReadonlySet<string>): DrawnMessage[] {
  const { data, flights } = model;
  const background = new Set(data.cluster.background);
  /** The delivered requests by link and type. A reply is routine if the last request was. */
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
      hue: model.messageHues[model.typeOf[data.label[sent]!]!]!,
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
