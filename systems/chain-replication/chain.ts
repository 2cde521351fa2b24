/**
 * Chain replication: van Renesse and Schneider, OSDI 2004. Updates enter at the head and travel
 * down the chain. The tail replies to updates and queries, so every server already has whatever a
 * client has seen.
 *
 * The paper assumes reliable links and fail-stop servers. Comments mark the additions that a real
 * network needs with "not in the paper".
 */
import type { Env } from '../../sim/index.ts';
import type { Reply, Request } from '../parts/group-client.ts';
import type { InEpoch, Member, Participant } from '../parts/member.ts';
import type { View } from '../parts/membership.ts';
import { type Stream, StreamReceiver } from '../parts/stream.ts';
import type { ChainServerConfig } from './contract.ts';

/** The result of an update, as computed by the head. The other servers only store it. */
export interface Update extends InEpoch {
  /** The update's position in the history. */
  readonly sn: number;
  readonly client: string;
  readonly reply: Reply;
  /**
   * The updated key. Undefined for a repeated request, which changes nothing (not in the paper).
   */
  readonly key: string | undefined;
  readonly value: string;
}

/** A message that refers to the history up to and including update `sn`. */
export interface HistoryPrefix extends InEpoch {
  readonly sn: number;
}

/** A server's whole state, for a successor that has none. */
interface StateCopy extends HistoryPrefix {
  readonly objects: readonly (readonly [key: string, value: string])[];
  readonly replies: readonly (readonly [client: string, reply: Reply])[];
}

/**
 * The protocol rules of a server. They are overridden to inject bugs, and to build the paper's weak
 * variant.
 */
export interface ChainRules {
  /** Returns true if the server replies to queries (§3). */
  answersQueries(server: ChainServer): boolean;
  /** Returns true if the server replies to updates (§3). */
  answersUpdates(server: ChainServer): boolean;
  /**
   * Returns true if the server may reply now. Its lease guarantees that it has not been replaced
   * (not in the paper), and a new tail needs all updates that the old tail replied to (§3.1).
   */
  mayAnswer(server: ChainServer): boolean;
  /** Returns true if a CRAQ server must ask the tail which version is committed (CRAQ §2.3). */
  asksTail(isDirty: boolean): boolean;
}

export const chainRules: ChainRules = {
  answersQueries: ({ isTail }) => isTail,
  answersUpdates: ({ isTail }) => isTail,
  mayAnswer: ({ member, isReady }) => isReady && member.lease.isHeld,
  asksTail: (isDirty) => isDirty,
};

/** A joining server repeats its request after this many ms. */
const JOIN_RETRY_MS = 25;

/** One server, from the moment it joins the chain until it crashes or is removed. */
export class ChainServer implements Participant {
  readonly member: Member;
  isHead = false;
  isTail = false;
  protected readonly env: Env;
  protected readonly rules: ChainRules;
  /** The paper's `Sent`: the updates that were forwarded, but may not have reached the tail. */
  protected readonly sent: Stream<Update>;
  /** The updates from the predecessor, in order. */
  protected readonly received: StreamReceiver<Update>;
  private readonly report: ChainServerConfig['report'];
  private readonly objects = new Map<string, string>();
  /** The last reply to each client, which makes repeated updates harmless (not in the paper). */
  private readonly replies = new Map<string, Reply>();
  /**
   * The number of the update that this server needs before it may reply. From that update on, its
   * history includes everything that any tail has replied to.
   */
  private readyAt = Infinity;

  constructor(member: Member, { report }: ChainServerConfig, rules: ChainRules) {
    this.member = member;
    this.env = member.env;
    this.report = report;
    this.rules = rules;
    this.sent = member.stream('forward');
    this.received = new StreamReceiver((update) => this.apply(update));
    this.env.receive({
      query: (request: Request, client) => this.onQuery(request, client),
      update: (request: Request, client) => this.onUpdate(request, client),
    });
    member.receive({
      forward: (update: Update) => this.onForward(update),
      ack: (prefix: HistoryPrefix) => this.onAck(prefix),
      join: (prefix: HistoryPrefix) => this.onJoin(prefix),
      copy: (copy: StateCopy) => this.onCopy(copy),
      yours: (prefix: HistoryPrefix) => this.onHandOver(prefix),
    });
  }

  /** The number of the last update in the server's history. */
  get sn(): number {
    return this.received.delivered;
  }

  get isReady(): boolean {
    return this.sn >= this.readyAt;
  }

  // --- §2: client requests ----------------------------------------------------------------------

  protected onQuery({ number, key }: Request, client: string): void {
    if (!this.rules.answersQueries(this)) return;
    this.reply(client, { number, value: this.read(key) });
  }

  /**
   * Handles a client's update at the head. Only the head computes the result, so the update need
   * not be deterministic.
   */
  private onUpdate({ number, key, text = '' }: Request, client: string): void {
    const last = this.replies.get(client);
    if (!this.isHead || (last !== undefined && number < last.number)) return;
    if (last?.number === number) return this.onRepeatedUpdate(client, last);
    const before = this.read(key);
    this.append({ client, reply: { number, value: before }, key, value: before + text });
  }

  /**
   * Handles a retransmitted update. The original may not have reached the tail yet, so this reply
   * must also come from the tail.
   */
  protected onRepeatedUpdate(client: string, reply: Reply): void {
    this.append({ client, reply, key: undefined, value: '' });
  }

  private append(result: Omit<Update, 'epoch' | 'sn'>): void {
    this.received.receive({ epoch: this.member.view.epoch, sn: this.sn + 1, ...result });
  }

  protected read(key: string): string {
    return this.objects.get(key) ?? '';
  }

  protected reply(client: string, reply: Reply): void {
    if (this.mayAnswer) this.env.send(client, 'reply', reply);
  }

  protected get mayAnswer(): boolean {
    return this.member.place >= 0 && this.rules.mayAnswer(this);
  }

  // --- §3: updates travel down the chain, and acknowledgements travel back ----------------------

  /**
   * Handles an update from the predecessor. A duplicate means that the predecessor missed an
   * acknowledgement, so the acknowledgement is sent again.
   */
  protected onForward(update: Update): void {
    if (!this.received.receive(update)) this.sendAck();
  }

  private apply(update: Update): void {
    const { env, isHead, isTail, member } = this;
    const { sn, client, reply, key, value } = update;
    if (key !== undefined) this.objects.set(key, value);
    this.replies.set(client, reply);
    this.report({ type: 'applied', sn, key, value });
    env.point(isTail ? 'tail:before-reply' : isHead ? 'head:applied' : 'middle:before-forward');
    if (member.successor !== undefined) this.sent.send(update);
    if (this.rules.answersUpdates(this)) this.reply(client, reply);
    if (isTail) env.point('tail:before-ack');
    if (isTail || member.successor === undefined) this.sendAck();
    env.show({ sn });
  }

  private onAck({ sn }: HistoryPrefix): void {
    this.sent.acknowledge(sn);
    this.report({ type: 'released', sn: this.knownAtTail });
    if (!this.isTail) this.sendAck();
  }

  /** Tells the predecessor which updates the tail is known to have. */
  private sendAck(): void {
    const { member, isTail } = this;
    const sn = isTail ? this.sn : this.knownAtTail;
    member.tell(member.predecessor, 'ack', { epoch: member.view.epoch, sn });
  }

  /**
   * The number of the last update that the tail is known to have. By the Inprocess Requests
   * Invariant, the tail has every update of this server's history that is not in `Sent`.
   */
  private get knownAtTail(): number {
    return this.sn - this.sent.unacknowledged.length;
  }

  // --- §3.1: failures and new servers -----------------------------------------------------------

  /**
   * Adopts this server's position in a new chain. `sent` retransmits to a new successor
   * automatically.
   */
  adopt({ epoch, members }: View, before: View): void {
    const { name, place } = this.member;
    this.isHead = place === 0;
    this.isTail = name === members.at(-1);
    if (this.isTail) {
      // The old tail may have failed before it replied to these updates.
      for (const { client, reply } of this.sent.unacknowledged) this.reply(client, reply);
      this.sent.acknowledge(this.sn);
      this.sendAck();
    }
    this.received.discardEarly();
    // In epoch 1 all servers have the same empty state, and no server has more than the head.
    if (this.isHead || epoch === 1) this.readyAt = 0;
    else if (!before.members.includes(name)) this.readyAt = Infinity;
    this.requestState(epoch);
    const role = this.isTail ? 'tail' : this.isHead ? 'head' : 'middle';
    this.env.show({ epoch, role: place < 0 ? 'new' : role });
  }

  /** Asks the predecessor for the missing state, until the server is ready or the epoch ends. */
  private requestState(epoch: number): void {
    const { member, env, sn } = this;
    if (this.isReady || epoch !== member.view.epoch) return;
    member.tell(member.predecessor, 'join', { epoch, sn });
    env.setTimer(JOIN_RETRY_MS, () => this.requestState(epoch));
  }

  /**
   * Brings a new successor up to date. This happens twice: while this server is still the tail and
   * keeps replying, and again once the successor has replaced it.
   */
  private onJoin({ epoch, sn }: HistoryPrefix): void {
    // A server that is not ready does not know how far the history reaches.
    if (!this.isReady) return;
    const { member, objects, replies } = this;
    const history: HistoryPrefix = { epoch, sn: this.sn };
    if (sn < this.knownAtTail) {
      const copy: StateCopy = { ...history, objects: [...objects], replies: [...replies] };
      member.tell(member.successor, 'copy', copy);
    }
    this.env.point('join:before-yours');
    member.tell(member.successor, 'yours', history);
  }

  /**
   * Installs a copy of the predecessor's state. The predecessor sends one if its `Sent` list no
   * longer has all the updates that this server lacks.
   */
  private onCopy({ sn, objects, replies }: StateCopy): void {
    if (this.isReady || sn <= this.sn) return;
    this.received.delivered = sn;
    this.sent.acknowledge(sn);
    for (const [key, value] of objects) this.objects.set(key, value);
    for (const [client, reply] of replies) this.replies.set(client, reply);
    this.report({ type: 'copied', sn });
    this.env.show({ sn });
  }

  /**
   * Handles the predecessor's notice that no tail has replied to any update after `sn`. This server
   * is ready once it has that update.
   */
  private onHandOver({ sn }: HistoryPrefix): void {
    this.readyAt = Math.min(this.readyAt, sn);
  }
}
