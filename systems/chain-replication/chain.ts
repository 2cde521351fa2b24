/**
 * Chain replication: van Renesse and Schneider, OSDI 2004. Updates enter at the head and travel
 * down the chain. Only the tail replies to updates and queries, so any update that a client has
 * seen is already on every server.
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
  /** The update's sequence number. The head numbers updates from 1. */
  readonly sn: number;
  readonly client: string;
  readonly reply: Reply;
  /**
   * The updated key. Undefined if the client retransmitted an update that the head had already
   * applied. Such an update changes nothing, and only makes the tail reply (not in the paper).
   */
  readonly key: string | undefined;
  readonly value: string;
}

/** A message that identifies a prefix of the update sequence, up to and including update `sn`. */
export interface HistoryPrefix extends InEpoch {
  readonly sn: number;
}

/** A copy of a server's whole state, which it sends to a successor that is joining the chain. */
interface StateCopy extends HistoryPrefix {
  readonly objects: readonly (readonly [key: string, value: string])[];
  readonly replies: readonly (readonly [client: string, reply: Reply])[];
}

/**
 * The decisions that a server makes about replying to clients. Known bugs override them, and so
 * does the paper's weakly consistent variant.
 */
export interface ChainRules {
  /** Returns true if the server replies to queries (§3). */
  answersQueries(server: ChainServer): boolean;
  /** Returns true if the server replies to updates (§3). */
  answersUpdates(server: ChainServer): boolean;
  /**
   * Returns true if the server may reply to clients now. It must hold a lease, which guarantees
   * that it has not been replaced (not in the paper). A new tail must also have all updates that
   * the old tail replied to (§3.1).
   */
  mayAnswer(server: ChainServer): boolean;
  /**
   * Returns true if a CRAQ server must ask the tail which version of an object is committed (CRAQ
   * §2.3). `isDirty` is true if the object's newest version may not have reached the tail.
   */
  asksTail(isDirty: boolean): boolean;
}

export const chainRules: ChainRules = {
  answersQueries: ({ isTail }) => isTail,
  answersUpdates: ({ isTail }) => isTail,
  mayAnswer: ({ member, isReady }) => isReady && member.lease.isHeld,
  asksTail: (isDirty) => isDirty,
};

/** One server, from the moment it joins the chain until it crashes or is removed. */
export class ChainServer implements Participant {
  readonly member: Member;
  isHead = false;
  isTail = false;
  protected readonly env: Env;
  protected readonly rules: ChainRules;
  /** The paper's `Sent`: the updates that were forwarded, but may not have reached the tail. */
  protected readonly sent: Stream<Update>;
  /** Receives updates from the predecessor, and applies them in sequence order. */
  protected readonly received: StreamReceiver<Update>;
  private readonly report: ChainServerConfig['report'];
  private readonly objects = new Map<string, string>();
  /** The last reply to each client, used to detect retransmitted updates (not in the paper). */
  private readonly replies = new Map<string, Reply>();
  /**
   * The sequence number that this server must reach before it may reply to clients. Once there, it
   * has every update that any earlier tail replied to. Infinity until the number is known.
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

  /** The sequence number of the last update that this server has applied. */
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
   * Handles an update that a client has retransmitted. The original may not have reached the tail
   * yet, so the head sends a no-op down the chain instead of replying itself.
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
   * The sequence number of the last update that the tail is known to have. Every update that this
   * server has applied is either still in `sent` or has reached the tail (the paper's Inprocess
   * Requests Invariant).
   */
  private get knownAtTail(): number {
    return this.sn - this.sent.unacknowledged.length;
  }

  // --- §3.1: failures and new servers -----------------------------------------------------------

  /**
   * Takes this server's position in a new configuration of the chain. If the successor has changed,
   * the `sent` stream retransmits the unacknowledged updates to it automatically.
   */
  adopt({ epoch, members }: View, before: View): void {
    const { name, place } = this.member;
    this.isHead = place === 0;
    this.isTail = name === members.at(-1);
    if (this.isTail) {
      // Reply to all unacknowledged updates, because the old tail may have failed before it did.
      for (const { client, reply } of this.sent.unacknowledged) this.reply(client, reply);
      this.sent.acknowledge(this.sn);
      this.sendAck();
    }
    this.received.discardEarly();
    // The head has the longest history, and in epoch 1 all servers start empty. In both cases this
    // server has nothing to catch up on, and is ready at once.
    if (this.isHead || epoch === 1) this.readyAt = 0;
    else if (!before.members.includes(name)) this.readyAt = Infinity;
    this.requestState(epoch);
    const role = this.isTail ? 'tail' : this.isHead ? 'head' : 'middle';
    this.env.show({ epoch, role: place < 0 ? 'new' : role });
  }

  /** Repeatedly asks the predecessor for missing updates, until caught up or the epoch ends. */
  private requestState(epoch: number, retries: number = 0): void {
    const { member, env, sn } = this;
    if (this.isReady || epoch !== member.view.epoch) return;
    member.tell(member.predecessor, 'join', { epoch, sn });
    // Back off, because each request may be answered with a whole copy (not in the paper).
    env.setTimer(25 * 2 ** Math.min(retries, 6), () => this.requestState(epoch, retries + 1));
  }

  /**
   * Sends a joining successor the state that it lacks. The successor asks twice: first while this
   * server is still the tail, and again after taking over as the tail, to get the updates that
   * arrived in between.
   */
  private onJoin({ epoch, sn }: HistoryPrefix): void {
    // Ignore the request while this server is still catching up itself and may lack updates.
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
   * Handles the predecessor's notice that no earlier tail has replied to an update after `sn`. This
   * server may reply to clients once it has applied update `sn`.
   */
  private onHandOver({ sn }: HistoryPrefix): void {
    this.readyAt = Math.min(this.readyAt, sn);
  }
}
