import type { FaultNow } from '../../../sim/index.ts';
import { startUnasked } from './chaos.ts';
import type { Cluster } from '../cluster.ts';
import { ADVERSARY, type Round } from './shifting-majority-plan.ts';
import { Waiter } from './waiter.ts';

/** Polling interval and timeout when looking for the leader, in ms. */
const ASK_MS = 5;
const TIMEOUT_MS = 2000;

/** Downtime of a crashed server, in ms. It is short enough that no election starts meanwhile. */
const DOWN_MS = 1;

type WithoutId<F> = F extends FaultNow ? Omit<F, 'id'> : never;

/**
 * Injects faults that test the overlap between majorities, on which Raft's safety depends. In each
 * round, it connects only a minimal majority of the servers, waits for their leader, and
 * submits commands that only some followers receive. The next round's majority may share just one
 * server with this one, and that server may be crashed and restarted in between. A later round may
 * reconnect a deposed leader.
 */
export class MajorityShifter {
  private readonly t: Cluster['t'];
  private readonly cluster: Cluster;
  private readonly waiter: Waiter;
  private readonly endMs: number;
  /** Ids of the faults that are active in the current round. */
  private inForce: string[] = [];
  private begun = 0;
  private commands = 0;
  private majority: readonly number[] = [];
  private leader: number | undefined = undefined;
  /** The previous leader. */
  private deposed: number | undefined = undefined;

  /** @param endMs the virtual time at which fault injection must stop, in ms */
  constructor(cluster: Cluster, endMs: number) {
    this.t = cluster.t;
    this.cluster = cluster;
    this.waiter = new Waiter(cluster);
    this.endMs = endMs;
  }

  async carryOut(rounds: readonly Round[]): Promise<void> {
    for (const round of rounds) {
      if (this.isOver) break;
      await this.go(round);
    }
  }

  private get isOver(): boolean {
    // If the tester's clock is fast, it heals the world shortly before `endMs`.
    return this.t.now() >= this.endMs || this.t.world.healedMs !== undefined;
  }

  private async go(round: Round): Promise<void> {
    const { t, majority: before, leader: last } = this;
    const majority = this.next(round);
    this.majority = majority;
    this.isolate(majority, round);
    if (round.crashes) await this.crash(majority.filter((i) => i !== last && before.includes(i)));
    const leader = await this.findLeader();
    if (leader === undefined) return;
    if (leader !== last) this.deposed = last;
    this.leader = leader;
    t.count('rounds');
    await this.sleep(round.beforeMs);
    const heard = majority.filter((i) => i !== leader).slice(0, round.audience);
    this.isolate([leader, ...heard], round);
    for (let n = 0; n < round.commands && !this.isOver; n++) {
      await startUnasked(this.waiter, ADVERSARY, leader, `${ADVERSARY}.${this.commands++}`);
      await this.sleep(round.paceMs);
    }
    await this.sleep(round.afterMs);
  }

  /** Returns the servers that can communicate in the next round. See {@link Round.move}. */
  private next({ move, order }: Round): readonly number[] {
    const { leader, deposed, majority } = this;
    const all = order.filter((i) => i < this.cluster.size);
    if (move === 'all') return all;
    const others = all.filter((i) => !majority.includes(i));
    const followers = all.filter((i) => majority.includes(i) && i !== leader);
    // For the move `around`, which keeps the leader, `guest` is the server that joins from outside
    // the previous majority.
    const [guest, ...rest] = others.filter((i) => i !== deposed);
    const around = guest === undefined ? all : [guest, ...followers, ...rest];
    const wanted = move === 'around' ? around : [...others, ...followers];
    const first = move === 'around' ? leader : move === 'back' ? deposed : undefined;
    const chosen = first === undefined ? wanted : [first, ...wanted.filter((i) => i !== first)];
    return chosen.slice(0, (this.cluster.size >> 1) + 1);
  }

  /** Connects only `servers` to each other. All other servers are disconnected or crashed. */
  private isolate(servers: readonly number[], { others, lateMs }: Round): void {
    const { ids } = this.cluster;
    for (const id of this.inForce) this.t.heal(id);
    this.inForce = [];
    const named = (some: readonly number[]): string[] => some.map((i) => ids[i]!);
    const out = [...ids.keys()].filter((i) => !servers.includes(i));
    const groups = [named(servers), ...out.map((i) => named([i]))];
    if (out.length > 0) this.begin({ kind: 'partition', groups });
    // Do not crash the current or the previous leader. A restart would turn it into a follower, and
    // the scenario needs servers that still believe that they are the leader.
    const down = named(out.filter((i) => i !== this.leader && i !== this.deposed));
    if (down.length > 0 && others === 'down') this.begin({ kind: 'crash', node: down });
    if (lateMs > 0) this.begin({ kind: 'delay', between: [ids, ids], extraMs: [0, lateMs] });
  }

  private async crash(servers: readonly number[]): Promise<void> {
    if (servers.length === 0 || this.isOver) return;
    const id = this.begin({ kind: 'crash', node: servers.map((i) => this.cluster.ids[i]!) });
    await this.t.sleep(DOWN_MS);
    this.t.heal(id);
    this.t.count('hinges crashed');
  }

  private begin(fault: WithoutId<FaultNow>): string {
    const id = `${ADVERSARY} ${++this.begun}: ${fault.kind}`;
    // No fault may start after the fault phase has ended.
    if (!this.isOver) this.t.inject({ id, ...fault, isOptional: true });
    this.inForce.push(id);
    return id;
  }

  /** Waits for a leader in the current majority, and returns the one with the highest term. */
  private async findLeader(): Promise<number | undefined> {
    const { t, cluster, waiter } = this;
    for (let waitedMs = 0; waitedMs < TIMEOUT_MS && !this.isOver;) {
      let latest: { readonly i: number; readonly term: number } | undefined;
      for (const i of this.majority) {
        if (!waiter.shouldAsk(i)) continue;
        const state = await waiter.ask(i, () => cluster.state(i));
        if (state?.isLeader !== true || state.term <= (latest?.term ?? -1)) continue;
        latest = { i, term: state.term };
      }
      if (latest !== undefined) return latest.i;
      // No pause may end after the fault phase.
      const limitMs = Math.min(TIMEOUT_MS - waitedMs, this.endMs - t.now() - ASK_MS);
      if (limitMs < 0) await this.sleep(ASK_MS);
      else
        waitedMs += ASK_MS * (await waiter.pauseUntilAsking(this.majority, () => ASK_MS, limitMs));
    }
    return undefined;
  }

  private sleep(ms: number): Promise<void> {
    return this.t.sleep(Math.max(0, Math.min(ms, this.endMs - this.t.now())));
  }
}
