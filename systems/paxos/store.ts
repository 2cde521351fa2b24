/**
 * A key/value store on Paxos (§3, "Implementing a State Machine"). The value of instance i is the
 * ith command, and every server executes the commands in that order.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { JsonMachine } from '../parts/json-machine.ts';
import type { PaxosPeer } from './contract.ts';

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
  readonly createPeer: (onLearned: () => void) => PaxosPeer;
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
    this.state.next++;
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
  private readonly peer: PaxosPeer;
  /** The pending request of each client that is waiting for this server. */
  private readonly waiting = new Map<string, { command: Command; reply: LaterReply<Reply> }>();

  constructor(env: Env, config: StoreConfig) {
    this.env = env;
    this.config = config;
    this.machine = new KeyValueMachine({ next: 0, values: new Map(), replies: {} });
    const saved = env.disk.read(STATE_FILE);
    if (saved !== undefined) this.machine.restore(String(saved));
    this.peer = config.createPeer(() => {
      // This callback can run before `createPeer` has returned. Skip it in that case, because no
      // client can be waiting yet.
      if (this.peer !== undefined) this.advance();
    });
    this.releaseExecuted();
    env.serve({ ask: (command: Command) => this.ask(command) });
  }

  /** Replies once the command has been chosen and executed. Reads go through Paxos too. */
  ask(command: Command): LaterReply<Reply> {
    const reply = new LaterReply<Reply>();
    this.waiting.set(command.client, { command, reply });
    this.advance();
    return reply;
  }

  /** Executes the decided commands, and proposes a waiting command for the next instance. */
  private advance(): void {
    this.executeDecided();
    const [first] = this.waiting.values();
    if (first !== undefined) this.peer.start(this.machine.state.next, first.command);
  }

  private executeDecided(): void {
    const { env, machine, waiting } = this;
    let state: string | undefined;
    for (;;) {
      const status = this.peer.status(machine.state.next);
      if (status.is !== 'decided') break;
      const command = status.value as Command;
      const reply = machine.doOp(command);
      state = machine.snapshot();
      env.show({ executed: machine.state.next });
      this.config.report({ type: 'executed', count: machine.state.next, state });
      const request = waiting.get(command.client);
      if (request?.command.number !== command.number) continue;
      waiting.delete(command.client);
      request.reply.answer(reply);
    }
    if (state === undefined) return;
    // After `done`, all peers may forget these commands, so their effects must be on disk first.
    env.disk.save(STATE_FILE, state);
    env.point(BEFORE_DONE);
    this.releaseExecuted();
  }

  private releaseExecuted(): void {
    const seq = this.machine.state.next - 1;
    this.config.report({ type: 'done', seq });
    this.peer.done(seq);
  }
}
