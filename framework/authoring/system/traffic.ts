/**
 * Observes a run from outside: which messages crossed the network, and which node is running.
 * Checks on a protocol's mechanism use these facts, because the code under test cannot falsify
 * them. Observing does not change the run.
 */
import type { SentMessage } from '../../../sim/index.ts';
import type { RunState } from '../../definitions/define/tester.ts';
import { TESTER } from '../../harness/run/scenario-tester.ts';

type Names = string | readonly string[];

/** Selects messages. A field that is not set matches every message. */
export interface MessageFilter {
  readonly from?: Names | undefined;
  readonly to?: Names | undefined;
  /** The message type: the method for a request, and `<method>.reply` for a reply. */
  readonly type?: Names | undefined;
  /** The earliest time of sending, in ms. */
  readonly sinceMs?: number | undefined;
  /**
   * Text that some string in the content must contain, at any depth. It follows a unique value
   * through an implementation whose message formats are unknown.
   */
  readonly containing?: string | undefined;
}

/** A record of the messages that are sent after its creation, including those that are lost. */
export class Traffic {
  private readonly sent: SentMessage[] = [];

  /** @param filter the messages to record. Default: all */
  constructor({ world }: RunState, filter: MessageFilter = {}) {
    world.network.tap((message) => {
      if (matches(message, filter)) this.sent.push(message);
    });
  }

  /** Returns the recorded messages that match, in the order in which they were sent. */
  messages(filter: MessageFilter = {}): SentMessage[] {
    return this.sent.filter((message) => matches(message, filter));
  }

  /** Returns the total size of the recorded messages that match. */
  bytes(filter: MessageFilter = {}): number {
    return this.messages(filter).reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Returns the distinct nodes to which a matching message was sent. */
  receivers(filter: MessageFilter = {}): string[] {
    return [...new Set(this.messages(filter).map(({ to }) => to))];
  }
}

/**
 * Resolves when the `nth` matching message from now on has been sent, and before it arrives. Await
 * it in a scenario's `run`, and then start a fault or another client's operation. With a drawn
 * `nth`, this places that step between any two steps of the sender, whatever its protocol is. The
 * promise stays pending if there are fewer messages, so combine it with `t.inTime`.
 */
export function nthMessage(
  { world }: RunState,
  filter: MessageFilter,
  nth: number = 1,
): Promise<SentMessage> {
  let left = nth;
  return new Promise((resolve) => {
    const stop = world.network.tap((message) => {
      if (!matches(message, filter) || --left > 0) return;
      stop();
      world.machine(TESTER).currentIncarnation?.wake(() => resolve(message));
    });
  });
}

function matches(message: SentMessage, filter: MessageFilter): boolean {
  const { sinceMs = 0, containing } = filter;
  return (
    isAmong(message.from, filter.from) &&
    isAmong(message.to, filter.to) &&
    isAmong(message.type, filter.type) &&
    message.timeUs >= 1000 * sinceMs &&
    (containing === undefined || contains(message.value, containing))
  );
}

function isAmong(name: string, names: Names | undefined): boolean {
  if (names === undefined) return true;
  return typeof names === 'string' ? names === name : names.includes(name);
}

function contains(value: unknown, text: string): boolean {
  if (typeof value === 'string') return value.includes(text);
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(([key, item]) => key.includes(text) || contains(item, text));
}
