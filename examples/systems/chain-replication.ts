/**
 * A solution to the chain replication lab. A server sends its whole `Sent` list to its successor
 * until the tail has acknowledged it. A joining server copies the state only after it has become a
 * member, which is simpler than the paper's method but blocks the chain during the copy. It shares
 * no code with the reference implementation's server. Grade it with:
 *
 *     faultlab grade examples/systems/chain-replication.ts
 */
import type { InEpoch, Member, Participant, Reply, Request, View } from 'faultlab/systems';
import type { ChainServerConfig, MakeChainServer } from 'faultlab/systems/chain-replication';

const RETRANSMIT_MS = 50;

/** A client's update with the sequence number that the head assigned to it. */
interface Update extends Request {
  readonly sn: number;
  readonly client: string;
}

/** The replicated state, which a joining server copies. */
interface State {
  /** The sequence number of the last applied update. */
  sn: number;
  readonly values: Record<string, string>;
  /** The reply to each client's latest update. */
  readonly replies: Record<string, Reply>;
  /** The applied updates that the tail has not acknowledged. */
  sent: readonly Update[];
}

class ChainServer implements Participant {
  readonly member: Member;
  private readonly config: ChainServerConfig;
  /** Undefined until the server has the state. */
  private state: State | undefined;

  constructor(member: Member, config: ChainServerConfig) {
    this.member = member;
    this.config = config;
    member.env.receive({
      query: (request: Request, client) => this.query(request, client),
      update: (request: Request, client) => this.update(request, client),
    });
    member.receive({
      updates: ({ updates }: { updates: Update[] }) => this.receiveUpdates(updates),
      ack: ({ sn }: { sn: number }) => this.release(sn),
      fetch: () => this.sendCopy(),
      copy: ({ state }: { state: State }) => this.installCopy(state),
    });
  }

  /** A newcomer asks to become a member at once. A member is ready when it has the state. */
  get isReady(): boolean {
    return this.member.place < 0 || this.state !== undefined;
  }

  adopt(_view: View, before: View): void {
    if (before.epoch === 0) {
      // Only the members of epoch 1 are members in the first view that they see.
      if (this.member.place >= 0) this.state = { sn: 0, values: {}, replies: {}, sent: [] };
      this.member.env.spawn('retransmit', () => this.retransmit());
    }
    this.propagate();
  }

  private get isTail(): boolean {
    const { view, name } = this.member;
    return view.members.at(-1) === name;
  }

  /** Repeats lost messages until the master removes this server. */
  private async retransmit(): Promise<void> {
    while (this.member.view.epoch > 0) {
      this.propagate();
      await this.member.env.sleep(RETRANSMIT_MS);
    }
  }

  private query({ number, key }: Request, client: string): void {
    const { state, member } = this;
    if (state === undefined || !this.isTail || !member.lease.isHeld) return;
    member.env.send(client, 'reply', { number, value: state.values[key] ?? '' });
  }

  private update(request: Request, client: string): void {
    const { state, member } = this;
    if (state === undefined || member.place !== 0) return;
    this.apply(state, { ...request, client, sn: state.sn + 1 });
    member.env.point('head:applied');
    this.propagate();
  }

  private receiveUpdates(updates: readonly Update[]): void {
    const { state, member } = this;
    if (state === undefined) return;
    const fresh = updates.filter(({ sn }) => sn > state.sn);
    // The predecessor repeats updates if an acknowledgement was lost.
    if (fresh.length === 0) return this.acknowledge(state);
    for (const update of fresh) this.apply(state, update);
    if (!this.isTail) member.env.point('middle:before-forward');
    this.propagate();
  }

  /** Applies an update. A repeated request changes nothing, but the tail replies to it again. */
  private apply(state: State, update: Update): void {
    const { sn, client, number, key, text = '' } = update;
    const old = state.values[key] ?? '';
    const isNew = number > (state.replies[client]?.number ?? -1);
    if (isNew) {
      state.values[key] = old + text;
      state.replies[client] = { number, value: old };
    }
    state.sn = sn;
    state.sent = [...state.sent, update];
    this.config.report({ type: 'applied', sn, key: isNew ? key : undefined, value: old + text });
  }

  /** Fetches the state if it is missing. Otherwise forwards `Sent`, or completes it at the tail. */
  private propagate(): void {
    const { state, member } = this;
    if (state === undefined) {
      if (member.place > 0) this.tell(member.predecessor, 'fetch', {});
      return;
    }
    if (state.sent.length === 0) return;
    if (!this.isTail) return this.tell(member.successor, 'updates', { updates: state.sent });
    if (!member.lease.isHeld) return;
    member.env.point('tail:before-reply');
    for (const { client } of state.sent) member.env.send(client, 'reply', state.replies[client]);
    member.env.point('tail:before-ack');
    this.release(state.sn);
  }

  /** Removes the updates up to `sn` from `Sent`, and passes the acknowledgement on. */
  private release(sn: number): void {
    const { state } = this;
    if (state === undefined || sn <= state.sn - state.sent.length) return;
    state.sent = state.sent.filter((update) => update.sn > sn);
    this.config.report({ type: 'released', sn });
    this.acknowledge(state);
  }

  private acknowledge({ sn, sent }: State): void {
    this.tell(this.member.predecessor, 'ack', { sn: sn - sent.length });
  }

  /**
   * Sends this server's state to its successor. This is safe because the successor is already a
   * member in this epoch, so this server is not the tail and no longer replies to clients.
   */
  private sendCopy(): void {
    const { state, member } = this;
    if (state === undefined) return;
    member.env.point('join:before-yours');
    this.tell(member.successor, 'copy', { state });
  }

  private installCopy(state: State): void {
    if (this.state !== undefined) return;
    this.state = structuredClone(state);
    this.config.report({ type: 'copied', sn: state.sn });
    this.propagate();
  }

  private tell(node: string | undefined, type: string, fields: object): void {
    this.member.tell<InEpoch>(node, type, { ...fields, epoch: this.member.view.epoch });
  }
}

export const makeChainServer: MakeChainServer = (member, config) => new ChainServer(member, config);
