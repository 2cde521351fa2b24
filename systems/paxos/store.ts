/**
 * A key/value store on Paxos (§3, "Implementing a State Machine"). The value of instance i is the
 * ith command, and every server executes the commands in that order.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { JsonMachine } from '../parts/json-machine.ts';
import type { PaxosPeer } from './contract.ts';
import { NO_OP } from './leader.ts';
import { MultiPaxos } from './multi-paxos.ts';

/** A client's request. A retry has the same `number`, so that servers can detect duplicates. */
export interface Command {
  readonly client: string;
  readonly number: number;
  readonly key: string;
  /** The string to append. Undefined for a read. */
  readonly text?: string | undefined;
}

/** The result of a command: the key's value before the command. */
export interface Reply {
  readonly number: number;
  readonly value: string;
  /** The server to which the client should send its next command, if there is a stable leader. */
  readonly leader?: string | undefined;
}

/** The RPC that a server offers to clients. */
export interface StoreService {
  ask(command: Command): LaterReply<Reply>;
}

/**
 * The events that the key/value store reports for invariant checking. They do not depend on the
 * Paxos implementation under test.
 */
export type StoreEvent =
  /** The server has executed `count` commands, which resulted in the snapshot `state`. */
  | { readonly type: 'executed'; readonly count: number; readonly state: string }
  /** The server is about to call `done(seq)`, which lets Paxos forget instances up to `seq`. */
  | { readonly type: 'done'; readonly seq: number };

export interface StoreConfig {
  readonly createPeer: (onLearned: () => void, onLeader: () => void) => PaxosPeer | MultiPaxos;
  readonly report: (event: StoreEvent) => void;
}

/**
 * The name of the point at which a scenario can crash a server: after it has saved the store's
 * state, and before it calls the Paxos peer's `done`.
 */
export const BEFORE_DONE = 'service:before-done';
const STATE_FILE = 'state';

interface State {
  /** The first instance whose command has not been executed. */
  next: number;
  readonly values: Map<string, string>;
  /**
   * The last reply to each client. A retried command can be chosen in two instances, and this table
   * ensures that it is executed only once.
   */
  readonly replies: Record<string, Reply>;
}

class KeyValueMachine extends JsonMachine<State> {
  doOp({ client, number, key, text }: Command): Reply {
    const { values, replies } = this.state;
    const last = replies[client];
    if (last !== undefined && number <= last.number) return last;
    const value = values.get(key) ?? '';
    if (text !== undefined) values.set(key, value + text);
    return (replies[client] = { number, value });
  }
}

/** One server of the store. */
export class Store implements StoreService {
  protected readonly machine: JsonMachine<State> & { doOp(command: Command): Reply };
  private readonly env: Env;
  private readonly config: StoreConfig;
  private readonly peer: PaxosPeer | MultiPaxos;
  /** The pending request of each client that is waiting for this server. */
  private readonly waiting = new Map<string, { command: Command; reply: LaterReply<Reply> }>();

  constructor(env: Env, config: StoreConfig) {
    this.env = env;
    this.config = config;
    this.machine = new KeyValueMachine({ next: 0, values: new Map(), replies: {} });
    const saved = env.disk.read(STATE_FILE);
    if (saved !== undefined) this.machine.restore(String(saved));
    const onLearned = (): void => {
      // This callback can run before `createPeer` has returned. Skip it in that case, because no
      // client can be waiting yet.
      if (this.peer !== undefined) this.advance();
    };
    this.peer = config.createPeer(onLearned, () => {
      for (const { command } of [...this.waiting.values()]) this.submit(command);
    });
    this.releaseExecuted();
    env.serve({ ask: (command: Command) => this.ask(command) });
  }

  /** Replies once the command has been chosen and executed. Reads go through Paxos too. */
  ask(command: Command): LaterReply<Reply> {
    const reply = new LaterReply<Reply>();
    this.waiting.set(command.client, { command, reply });
    this.advance();
    this.submit(command);
    return reply;
  }

  /** Passes a command to the stable leader, if there is one, which chooses its instance. */
  private submit(command: Command): void {
    if (this.peer instanceof MultiPaxos) this.peer.submit(command);
  }

  /**
   * Executes the decided commands. Without a stable leader, it then proposes a waiting command for
   * the next instance.
   */
  private advance(): void {
    this.executeDecided();
    if (this.peer instanceof MultiPaxos) return;
    const [first] = this.waiting.values();
    if (first !== undefined) this.peer.start(this.machine.state.next, first.command);
  }

  private executeDecided(): void {
    const { env, machine } = this;
    let state: string | undefined;
    for (;;) {
      const status = this.peer.status(machine.state.next);
      if (status.is !== 'decided') break;
      const command = status.value === NO_OP ? undefined : (status.value as Command);
      const reply = command === undefined ? undefined : machine.doOp(command);
      machine.state.next++;
      state = machine.snapshot();
      env.show({ executed: machine.state.next });
      this.config.report({ type: 'executed', count: machine.state.next, state });
      if (command !== undefined) this.answer(command, reply!);
    }
    if (state === undefined) return;
    // After `done`, all peers may forget these commands, so their effects must be on disk first.
    env.disk.save(STATE_FILE, state);
    env.point(BEFORE_DONE);
    this.releaseExecuted();
  }

  /** Replies to the client of a command, if it is waiting for this server. */
  private answer({ client, number }: Command, reply: Reply): void {
    const { peer, waiting } = this;
    const request = waiting.get(client);
    if (request?.command.number !== number) return;
    waiting.delete(client);
    const leader = peer instanceof MultiPaxos ? peer.leader?.id : undefined;
    request.reply.answer(leader === undefined ? reply : { ...reply, leader });
  }

  private releaseExecuted(): void {
    const seq = this.machine.state.next - 1;
    this.config.report({ type: 'done', seq });
    this.peer.done(seq);
  }
}
