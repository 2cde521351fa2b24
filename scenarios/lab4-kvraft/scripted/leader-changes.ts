/**
 * A scenario that reads during leader changes. A service that serves reads without logging them may
 * return stale data only if a read arrives within a few ms of a particular step of a leader change.
 * Random faults rarely produce that timing, so each round of this scenario sets it up deliberately.
 * The linearizability check verifies the results.
 */
import { DEPOSITIONS, type ClientPlan } from '../../../framework/definitions/define/plan.ts';
import type { DrawStream, Scenario } from '../../../framework/definitions/define/scenario.ts';
import { MAX_COVERED_DRIFT_PPM } from '../../../framework/harness/experiment/fault-effects.ts';
import { FaultSwitch } from '../../../framework/authoring/workload/fault-switch.ts';
import type { Random } from '../../../sim/index.ts';
import { scriptedScenario, type ScriptRun } from '../kv-scripted.ts';
import type { ScriptedClient } from '../scripted-client.ts';
import { expectServed } from './stale-leader.ts';

const KEY = 'x';
const ALL_PPM = 1_000_000;

/**
 * How long a server is isolated to make it start an election, in ms. This exceeds the usual
 * election timeouts.
 */
const CAMPAIGN_MS = 1500;
/**
 * Time allowed for a request to reach the leader and for the leader to contact its followers, in
 * ms.
 */
const SEND_MS = 120;
/** Time allowed for the old leader to reply to a read at the end of a round, in ms. */
const REPLY_MS = 150;
/** The rounds that search for the end of a follower's promise. Each halves the range. */
const SEARCH_ROUNDS = 7;
/** A candidate that has not won this long after its requests arrived was refused, in ms. */
const VOTE_MS = 20;

/**
 * The ways in which the scenario replaces the leader. Each exposes a different unsafe way to serve
 * reads without logging them:
 * - `isolate`: the leader is cut off before its followers learn that the last put is committed.
 * - `restart`: like `isolate`, but the followers also restart, so they have applied nothing.
 * - `hold`: the followers' replies reach the old leader after its successor has committed a put.
 * - `pause`: the old leader is paused, so its timers fire late.
 * - `ambush`: a candidate wins while the old leader's latest heartbeat is only a few ms old.
 */
const HANDOVERS = ['isolate', 'restart', 'hold', 'pause', 'ambush'] as const;
type Handover = (typeof HANDOVERS)[number];

/**
 * An attack on a lease. `restart` makes the voter forget its promise, and `search` looks for the
 * end of that promise within `maxMs` of the leader's last message. A restart loses the held vote
 * requests, and a candidate need not repeat them. With `wakes`, the challenger is therefore paused
 * until the restart, so that its election timer fires just then.
 */
type Attack =
  | { readonly op: 'restart'; readonly wakes?: boolean }
  | { readonly op: 'search'; readonly maxMs: number };

function drawAttacks(stream: DrawStream): ClientPlan[] {
  const maxMs = stream('leases').between(CAMPAIGN_MS / 2, CAMPAIGN_MS);
  const intents: Attack[] = [
    { op: 'restart', wakes: true },
    { op: 'search', maxMs },
  ];
  return [{ id: DEPOSITIONS, settings: {}, intents }];
}

/** The three servers of a round: the old leader and its two followers. */
interface Roles {
  readonly old: string;
  readonly challenger: string;
  readonly voter: string;
}

class LeaderChanger {
  private readonly run: ScriptRun;
  private readonly random: Random;
  private readonly faults: FaultSwitch;
  /** `writer` and `reader` are the clients that switch to the new leader. */
  private readonly writer: ScriptedClient;
  private readonly reader: ScriptedClient;
  /**
   * `early` and `late` are clients that can reach only the old leader. `early` reads before the new
   * leader commits a put, and `late` reads afterwards.
   */
  private readonly early: ScriptedClient;
  private readonly late: ScriptedClient;
  private pending: Promise<unknown>[] = [];
  private puts = 0;

  constructor(run: ScriptRun) {
    this.run = run;
    this.random = run.t.world.streams.stream('leader changes');
    this.faults = new FaultSwitch(run.t.world);
    this.writer = run.addClient('writer');
    this.reader = run.addClient('reader');
    this.early = run.addClient('early');
    this.late = run.addClient('late');
  }

  async changeInEveryWay(): Promise<void> {
    for (const handover of this.random.shuffle([...HANDOVERS]))
      if (!this.run.t.skips(`handover by ${handover}`)) await this.change(handover);
  }

  /** Runs the plan's attacks on a lease, which relies on the followers' promise not to vote. */
  async attackLeases(): Promise<void> {
    const attacks = (this.run.t.clients[0]?.intents ?? []) as readonly Attack[];
    // Without a promise, `ambush` has already found any lease.
    if (attacks.length === 0 || (await this.round('race at once', 0))) return;
    for (const attack of attacks) {
      if (attack.op === 'search') await this.searchForVote(attack.maxMs);
      else if (!this.run.t.skips('race after a restart'))
        await this.race(0, { restartsVoter: true, ...attack });
    }
  }

  /** Closes in on the earliest moment of a vote, at which a wrong lease may still be valid. */
  private async searchForVote(maxMs: number): Promise<void> {
    let [refusedMs, grantedMs] = [0, maxMs];
    for (let round = 0; round < SEARCH_ROUNDS; round++) {
      const waitMs = Math.round((refusedMs + grantedMs) / 2);
      if (await this.round(`race after ${waitMs} ms`, waitMs)) grantedMs = waitMs;
      else refusedMs = waitMs;
    }
  }

  /**
   * Runs a race that shrinking may remove. Later races depend on its outcome, so the name of the
   * step includes the outcome, and a skipped race still returns it.
   */
  private async round(name: string, waitMs: number): Promise<boolean> {
    const { t } = this.run;
    const stepOf = (hasWon: boolean): string => `${name}, which is ${hasWon ? 'won' : 'lost'}`;
    const skipped = [true, false].find((hasWon) => t.plan.skipped?.includes(stepOf(hasWon)));
    const hasWon = skipped ?? (await this.race(waitMs));
    t.skips(stepOf(hasWon));
    return hasWon;
  }

  /**
   * Like `ambush`, but the leader's clock is slow, the followers' clocks are fast, and the voter
   * gets the vote requests `waitMs` after the leader's last message. Returns true if it votes.
   */
  private async race(
    waitMs: number,
    { restartsVoter = false, wakes = false } = {},
  ): Promise<boolean> {
    const { faults } = this;
    const { t, replicas } = this.run;
    const roles = await this.prepare();
    if (roles === undefined) return false;
    const { old, challenger, voter } = roles;
    faults.begin({ kind: 'clock', node: old, driftPpm: -MAX_COVERED_DRIFT_PPM });
    faults.begin({ kind: 'clock', node: [challenger, voter], driftPpm: MAX_COVERED_DRIFT_PPM });
    let sentMs = t.now();
    const untap = t.world.network.tap(({ from, to }) => {
      if (from === old && to === voter) sentMs = t.now();
    }, false);
    const deliver = await this.campaign(roles);
    const wake = wakes ? faults.begin({ kind: 'pause', node: challenger }) : undefined;
    if (wakes) await t.sleep(CAMPAIGN_MS);
    untap();
    faults.begin({ kind: 'cut', between: [old, voter] });
    if (restartsVoter) faults.begin({ kind: 'crash', node: voter })();
    await t.sleep(Math.max(1, sentMs + waitMs - t.now()));
    deliver();
    wake?.();
    const rivals = [challenger, voter].map((id) => replicas.ids.indexOf(id));
    let hasWon = false;
    for (let ms = 0; ms < VOTE_MS && !hasWon; ms += 2)
      hasWon = await t.sleep(2).then(async () => (await replicas.leader(rivals)) !== undefined);
    this.block([this.writer.id], [old]);
    await this.finish([this.put()]);
    const read = this.late.get(KEY);
    await t.inTime(REPLY_MS, read);
    faults.liftAll();
    await this.finish([read]);
    return hasWon;
  }

  /** Starts a round, in which `early` and `late` can reach only the present leader. */
  private async prepare(): Promise<Roles | undefined> {
    const { early, late } = this;
    // Start with a put and two gets, so that the clerks find the current leader. If the service
    // uses leases for reads, the gets also let the leader acquire one.
    await this.finish([this.put().then(() => Promise.all([early.get(KEY), late.get(KEY)]))]);
    const roles = await this.drawRoles();
    if (roles !== undefined) this.block([early.id, late.id], [roles.challenger, roles.voter]);
    return roles;
  }

  private async change(handover: Handover): Promise<void> {
    const { faults, random, reader, late } = this;
    const { t } = this.run;
    const roles = await this.prepare();
    if (roles === undefined) return;

    const release = await this.unseat(handover, roles);
    this.block([this.writer.id, reader.id], [roles.old]);
    if (handover === 'isolate' || handover === 'restart') await this.finish([reader.get(KEY)]);
    await this.finish([this.put()]);
    t.count('leader changes');

    this.pending.push(late.get(KEY));
    await t.sleep(random.pick([0, SEND_MS]));
    release?.();
    await t.sleep(REPLY_MS);
    faults.liftAll();
    await this.finish(this.pending.splice(0));
  }

  /**
   * Finds the current leader, and randomly picks one follower as the challenger and the other as
   * the voter. Returns undefined if no server currently claims to be the leader.
   */
  private async drawRoles(): Promise<Roles | undefined> {
    const { replicas } = this.run;
    const leader = await replicas.leader();
    if (leader === undefined) return undefined;
    const [challenger, voter] = this.random.shuffle(replicas.ids.toSpliced(leader, 1));
    return { old: replicas.ids[leader]!, challenger: challenger!, voter: voter! };
  }

  /**
   * Cuts the old leader off from its followers in the way that `handover` names. For `hold` and
   * `pause`, returns a function that delivers the delayed replies or resumes the old leader.
   */
  private async unseat(handover: Handover, roles: Roles): Promise<(() => void) | undefined> {
    const { faults, random } = this;
    const { t } = this.run;
    const { old } = roles;
    const followers = [roles.challenger, roles.voter];
    let release: (() => void) | undefined;
    if (handover === 'ambush') {
      (await this.campaign(roles))();
    } else if (handover === 'hold') {
      release = faults.begin({ kind: 'clog', from: followers, to: old });
      this.pending.push(this.early.get(KEY));
      await t.sleep(SEND_MS);
    } else if (handover === 'pause') {
      this.pending.push(this.early.get(KEY));
      // A read involves four messages that take up to 1 ms each. Wait for a random 0 to 4 ms, so
      // that the pause can start at any step of the read.
      await t.sleep(random.between(0, 4000) / 1000);
      release = faults.begin({ kind: 'pause', node: old });
    } else {
      await this.finish([this.put()]);
    }
    faults.begin({ kind: 'cut', between: [old, followers] });
    if (handover === 'restart') faults.begin({ kind: 'crash', node: followers })();
    return release;
  }

  /**
   * Cuts one follower (the challenger) off from the leader until it starts an election. Its vote
   * requests to the other follower are held. Returns a function that delivers them all at once.
   */
  private async campaign({ old, challenger, voter }: Roles): Promise<() => void> {
    const { faults } = this;
    const { t } = this.run;
    await t.sleep(SEND_MS);
    faults.begin({ kind: 'cut', between: [challenger, old] });
    const deliver = faults.begin({ kind: 'clog', from: challenger, to: voter });
    await t.sleep(CAMPAIGN_MS + this.random.below(SEND_MS));
    return deliver;
  }

  /**
   * Drops all requests from `clients` to `servers`. This uses a `loss` fault instead of a `cut`,
   * because a lost call fails immediately, so the clerk soon tries another server.
   */
  private block(clients: readonly string[], servers: readonly string[]): void {
    this.faults.begin({ kind: 'loss', from: clients, to: servers, ppm: ALL_PPM });
  }

  private put(): Promise<void> {
    return this.writer.putAtLeastOnce(KEY, `value ${++this.puts}`);
  }

  private finish(operations: readonly Promise<unknown>[]): Promise<void> {
    return expectServed(this.run.t, Promise.all(operations));
  }
}

export const kvLeaderChanges: Scenario = scriptedScenario({
  name: 'kvraft/leader-changes',
  description: 'clients read from the old and the new leader during leader changes and clock drift',
  servers: 3,
  maxRaftState: -1,
  atLeast: { 'leader changes': 3 },
  draw: drawAttacks,
  async script(run) {
    const changer = new LeaderChanger(run);
    await changer.changeInEveryWay();
    await changer.attackLeases();
  },
});
