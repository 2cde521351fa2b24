/**
 * Tries each kind of RPC that a solution sends with each of four faults. The kinds are learned from
 * the run itself, so a solution can have any RPCs. All faults are tried in one run, because setting
 * up a cluster costs more than a round of the workload.
 */
import { z } from 'zod';
import type { Random, SentMessage } from '../../../sim/index.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { InjectedFault, Tester } from '../../definitions/define/tester.ts';
import { lasting } from '../../definitions/define/plan.ts';

/** The activity counter of the faults that were tried. */
export const RPC_FAULTS = 'RPC faults';

/** The parameter with the numbers of the faults that a run leaves out. */
export const SKIPPED_FAULTS = 'skippedFaults';

/** Adds the parameter {@link SKIPPED_FAULTS} to a scenario if it requires faults of RPCs. */
export function withSkippableFaults(scenario: Scenario): Scenario {
  if (scenario.atLeast?.[RPC_FAULTS] === undefined) return scenario;
  const field = z
    .array(z.int().min(1))
    .optional()
    .describe('the faults of RPCs to leave out, counted from 1, so that a run reaches later ones');
  return { ...scenario, params: scenario.params.extend({ [SKIPPED_FAULTS]: field }) };
}

/** How long the other nodes can work before a caller learns that its reply is lost, in ms. */
const STALL_MS = 500;

/** The time that a crashed node stays down, in ms. */
const DOWN_MS = 20;

/** The time limit for a round of the workload, in addition to the length of an outage. */
const ROUND_MS = 60_000;

/** Limits the rounds for a solution with very many kinds of RPC. */
const MAX_ROUNDS = 100;

/** The faults that a lab's handout allows at a request. A lost reply is always allowed. */
export interface RpcTarget {
  /** Distinguishes requests with the same method and roles, such as those of two phases. */
  readonly variant?: string | undefined;
  /** The length of an outage in ms. Default: no outage. */
  readonly outageMs?: number | undefined;
  /** The nodes that restart right after the reply was sent. Default: none. */
  readonly servers?: readonly string[] | undefined;
  /** `restart`, or a function that stops the caller after its request. Default: none. */
  readonly crashCaller?: 'restart' | (() => void) | undefined;
}

/** Returns the faults for a request, or undefined to leave it alone. */
export type TargetOf = (request: SentMessage) => RpcTarget | undefined;

/** One fault of one kind of RPC. */
interface Trial {
  readonly name: string;
  /** Calls often reach a follower first, so some trials start at a later call of their kind. */
  readonly maxSkipped: number;
  start(): void;
}

/** Nodes whose names differ only in their digits, such as `g1.s0` and `g2.s1`, have one role. */
const roleOf = (id: string): string => id.replaceAll(/\d+/g, '');

export class RpcFaults {
  private readonly t: Tester<unknown, unknown>;
  private readonly targetOf: TargetOf;
  private readonly random: Random;
  /** For each trial, the number of calls to skip before it starts. Negative once it has started. */
  private readonly countdowns = new Map<string, number>();
  /** The actions to take at the next reply of a type on a link. */
  private readonly atReply = new Map<string, () => void>();
  private readonly faultIds: string[] = [];
  /** The end of each caller's outage, during which its calls start no other trial. */
  private readonly outageEndsMs = new Map<string, number>();
  /** Undefined unless the workload runs in rounds, each of which gets one trial. */
  private round: { trial?: string; hasUntried: boolean } | undefined;
  private trials = 0;
  /** Number of calls of {@link start}. */
  private workloads = 0;
  private stopListening: (() => void) | undefined;

  constructor(t: Tester<unknown, unknown>, targetOf: TargetOf) {
    this.t = t;
    this.targetOf = targetOf;
    this.random = t.world.streams.stream('rpc faults');
  }

  /** Starts each trial at its first opportunity. Use it for a workload that cannot be repeated. */
  start(): void {
    this.workloads++;
    this.countdowns.clear();
    this.stopListening?.();
    this.stopListening = this.t.world.network.tap((message) => this.onMessage(message), false);
  }

  /**
   * Repeats a short workload until it has met every fault. After each round, the fault ends and
   * `audit` reads everything, before a later round can repair the damage. Another call tries all
   * faults again, with another workload.
   */
  async inRounds(work: () => Promise<unknown>, audit: () => Promise<unknown>): Promise<void> {
    const { t } = this;
    this.start();
    for (let n = 0; n < MAX_ROUNDS; n++) {
      const round: RpcFaults['round'] = (this.round = { hasUntried: false });
      await this.finish(work());
      round.trial ??= 'no fault';
      for (const id of this.faultIds) t.heal(id);
      this.atReply.clear();
      this.outageEndsMs.clear();
      await this.finish(audit());
      if (!round.hasUntried) return;
    }
    t.skipCheck('some faults of RPCs', `the solution needs more than ${MAX_ROUNDS} rounds`);
  }

  private async finish(work: Promise<unknown>): Promise<void> {
    const { t } = this;
    if (await t.inTime(ROUND_MS, work)) return;
    const leftMs = Math.max(
      0,
      ...[...this.outageEndsMs.values()].map((ms) => ms + ROUND_MS - t.now()),
    );
    await t.expectDone('all clients finish after the faults have ended', leftMs, work, () => ({
      kind: 'an operation is pending after a fault of an RPC',
      message:
        `an operation did not return within ${ROUND_MS / 1000} s, ` +
        `in a round with ${this.round?.trial ?? 'no fault'}`,
    }));
  }

  private onMessage(message: SentMessage): void {
    const { from, to, type } = message;
    const { round, countdowns, t } = this;
    if (type.endsWith('.reply')) {
      const key = `${from} ${to} ${type}`;
      this.atReply.get(key)?.();
      return void this.atReply.delete(key);
    }
    if (round?.trial !== undefined || t.now() < (this.outageEndsMs.get(from) ?? 0)) return;
    if (this.atReply.has(`${to} ${from} ${type}.reply`)) return;
    const target = this.targetOf(message);
    // A solution may call a node that does not exist, which a fault cannot name.
    if (target === undefined || t.world.network.endpoint(to) === undefined) return;
    for (const trial of this.trialsOf(message, target)) {
      const key = [trial.name, type, roleOf(from), roleOf(to), target.variant].join();
      const left = countdowns.get(key) ?? this.random.between(0, trial.maxSkipped);
      if (left < 0) continue;
      // A trial that shrinking has removed takes no round, so that the run gets shorter too.
      if (t.skips(`workload ${this.workloads}: ${key}`)) continue;
      countdowns.set(key, left - 1);
      if (round !== undefined) round.hasUntried = true;
      if (left > 0) continue;
      if (round !== undefined) round.trial = `${trial.name} ${from}'s ${type}`;
      t.count(RPC_FAULTS);
      const skipped = (t.plan.params[SKIPPED_FAULTS] ?? []) as readonly number[];
      return skipped.includes(++this.trials) ? undefined : trial.start();
    }
  }

  private trialsOf(request: SentMessage, { crashCaller, servers, outageMs }: RpcTarget): Trial[] {
    const { from, to, type } = request;
    const restart = (node: string | readonly string[]) => (): void =>
      this.schedule({ kind: 'crash', node }, DOWN_MS);
    const trials: (Trial | undefined)[] = [
      crashCaller && {
        name: 'a crash of the caller after',
        maxSkipped: 2,
        start: crashCaller === 'restart' ? restart(from) : crashCaller,
      },
      { name: 'a lost reply to', maxSkipped: 0, start: () => this.loseReply(request) },
      { name: 'a later lost reply to', maxSkipped: 2, start: () => this.loseReply(request) },
      servers && {
        name: 'a crash of the server after',
        maxSkipped: 2,
        start: () => void this.atReply.set(`${to} ${from} ${type}.reply`, restart(servers)),
      },
      outageMs === undefined
        ? undefined
        : {
            name: `an outage of ${outageMs / 1000} s for`,
            maxSkipped: 0,
            start: () => this.block(request, outageMs),
          },
    ];
    return trials.filter((trial) => trial !== undefined);
  }

  private loseReply({ from: caller, to: server, type }: SentMessage): void {
    const reply = `${type}.reply`;
    const id = this.begin({
      kind: 'loss',
      from: server,
      to: caller,
      types: [reply],
      ppm: 1_000_000,
    });
    this.atReply.set(`${server} ${caller} ${reply}`, () => {
      this.t.heal(id);
      this.schedule({ kind: 'pause', node: caller }, STALL_MS);
    });
  }

  /** Fails this request, and all of its kind from the same caller for `ms`. */
  private block({ from, to, type }: SentMessage, ms: number): void {
    const { t } = this;
    const { kernel } = t.world;
    const id = this.begin({ kind: 'cut', from, to: this.peersOf(to), types: [type] });
    this.outageEndsMs.set(from, t.now() + ms);
    kernel.schedule('action', undefined, kernel.now + ms * 1000, () => t.heal(id));
  }

  private peersOf(node: string): string[] {
    return this.t.world.targets().filter((id) => roleOf(id) === roleOf(node));
  }

  private begin(fault: InjectedFault): string {
    return this.t.inject({ ...fault, id: this.nextId() });
  }

  /** Starts a fault after the current event, in which the node may still be running. */
  private schedule(fault: InjectedFault, ms: number): void {
    const { world } = this.t;
    world.inject([{ ...fault, id: this.nextId(), ...lasting(world.kernel.now + 1, ms) }]);
  }

  private nextId(): string {
    const id = `rpc-${this.faultIds.length + 1}`;
    this.faultIds.push(id);
    return id;
  }
}
