import type { Command, Raft } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';
import type { ObservedMessage } from './invariants/observed-message.ts';
import type { Chosen, Judge } from './service.ts';
import { Wire } from './wire.ts';

/** Interval at which a server is polled for leadership, in ms of that server's clock. */
const ASK_MS = 50;

/**
 * Checks servers that do not expose their state through `view()`. It polls them for leadership, as
 * the course's tests do, inspects their messages, and tracks the commands that they accepted.
 */
export class BlackBoxJudge {
  private readonly t: Judge;
  private readonly wire: Wire;
  /** The servers that have started and do not expose a view. */
  private readonly servers = new Set<string>();
  /** The leader that was observed in each term. */
  private readonly leaders = new Map<number, string>();
  /** The term of each server that claimed to be leader when it was last polled. */
  private readonly leading = new Map<string, number>();
  private readonly chosen: Pick<Chosen, 'isChosen' | 'is'>;
  /**
   * For each log index that no server has applied yet, the commands that leaders accepted at that
   * index.
   */
  private readonly accepted = new Map<number, Command[]>();

  /** @param chosen the commands that servers have applied, by index */
  constructor(t: Judge, chosen: Pick<Chosen, 'isChosen' | 'is'>) {
    this.t = t;
    this.wire = new Wire(t);
    this.chosen = chosen;
  }

  /** Registers a server that has just started, and begins polling it for leadership. */
  began(env: Env, raft: Pick<Raft, 'getState'>): void {
    this.servers.add(env.id);
    this.wire.isBack(env.id, raft.getState().term);
    const ask = (): void => {
      this.asked(env.id, raft.getState());
      env.setTimer(ASK_MS, ask);
    };
    ask();
  }

  /**
   * Checks a message that server `id` sent or received. `to` is set if the server sent a reply, and
   * names the recipient.
   */
  onMessage(id: string, message: ObservedMessage, to?: string): void {
    if (this.servers.has(id)) this.wire.said(id, message, to);
  }

  /** Returns the server in `ids` that claims to be leader in the highest term. */
  leader(ids: readonly string[]): string | undefined {
    const term = (id: string): number => this.leading.get(id)!;
    const leading = ids.filter((id) => this.leading.has(id));
    return leading.toSorted((a, b) => term(b) - term(a))[0];
  }

  /** Returns the term that a server claimed to lead when it was last polled. */
  ledTerm(id: string): number | undefined {
    return this.leading.get(id);
  }

  started(index: number, command: Command): void {
    if (this.chosen.isChosen(index)) return this.lostPlace(index, command);
    const others = this.accepted.get(index);
    if (others === undefined) this.accepted.set(index, [command]);
    else others.push(command);
  }

  /** Records that `index` was applied. Any other command accepted at that index is lost. */
  applied(index: number): void {
    for (const command of this.accepted.get(index) ?? []) this.lostPlace(index, command);
    this.accepted.delete(index);
  }

  /**
   * Counts a log truncation if the servers applied a command other than `command` at `index`. A
   * leader had accepted `command` at that index, so its entry must have been overwritten.
   */
  private lostPlace(index: number, command: Command): void {
    if (this.chosen.is(index, command)) return;
    this.t.probe('an entry was overwritten');
    this.t.count('truncations');
  }

  private asked(id: string, { term, isLeader }: ReturnType<Raft['getState']>): void {
    if (!isLeader) return void this.leading.delete(id);
    this.leading.set(id, term);
    const first = this.leaders.get(term);
    if (first === undefined) {
      this.leaders.set(term, id);
      this.t.count('leaders');
    }
    this.t.expect(
      'at most one leader is elected per term',
      first === undefined || first === id,
      () => ({
        kind: `${first} has led term ${term}, and ${id} says that it leads it`,
        subject: { node: [first!, id], term },
        message: `${first} and ${id} both claimed to be the leader of term ${term}`,
      }),
    );
  }
}
