/**
 * Reads during a change of leader. A service that answers reads without its log is correct unless
 * a read arrives within a few ms of a particular step of the change. Random faults rarely hit that
 * window, so each round constructs one. The linearizability check judges the results.
 */
import type { Scenario } from '../../../harness/define/scenario.ts';
import { FaultSwitch } from '../../../harness/workload/fault-switch.ts';
import type { Random } from '../../../sim/index.ts';
import { scriptedScenario, type ScriptRun } from '../kv-scripted.ts';
import type { ScriptedClient } from '../scripted-client.ts';

const KEY = 'x';
const ALL_PPM = 1_000_000;

/** Longer than the usual election timeouts, so that an isolated server becomes a candidate. */
const CAMPAIGN_MS = 1500;
/** Long enough for a request to reach the leader, and for the leader to contact its followers. */
const SEND_MS = 120;
/** The time that the old leader gets to reply after the last step of a round. */
const REPLY_MS = 150;
/** The time limit for operations that can reach a connected majority. */
const LIMIT_MS = 30_000;

/**
 * The ways to replace the leader. Each defeats another shortcut for reads:
 * - `isolate`: the followers have not learned that the last put is committed.
 * - `restart`: in addition, the followers have not applied anything yet.
 * - `hold`: the followers' replies reach the old leader after its successor has committed a put.
 * - `pause`: the old leader's timers fire late.
 * - `ambush`: a candidate wins while the old leader's latest heartbeat is only a few ms old.
 */
const HANDOVERS = ['isolate', 'restart', 'hold', 'pause', 'ambush'] as const;
type Handover = (typeof HANDOVERS)[number];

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
  /** The clients that follow the new leader. */
  private readonly writer: ScriptedClient;
  private readonly reader: ScriptedClient;
  /** The clients that stay with the old leader. One reads before the new put, and one after it. */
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
    for (const handover of this.random.shuffle([...HANDOVERS])) await this.change(handover);
  }

  private async change(handover: Handover): Promise<void> {
    const { faults, random, reader, early, late } = this;
    const { t } = this.run;
    // The reads let each clerk find the leader, and let the leader start a lease.
    await this.finish([this.put().then(() => Promise.all([early.get(KEY), late.get(KEY)]))]);
    const roles = await this.drawRoles();
    if (roles === undefined) return;
    const { old, challenger, voter } = roles;
    this.block([early.id, late.id], [challenger, voter]);

    const release = await this.unseat(handover, roles);
    this.block([this.writer.id, reader.id], [old]);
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

  /** Returns undefined if no server claims to lead at the moment. */
  private async drawRoles(): Promise<Roles | undefined> {
    const { replicas } = this.run;
    const leader = await replicas.leader();
    if (leader === undefined) return undefined;
    const [challenger, voter] = this.random.shuffle(replicas.ids.toSpliced(leader, 1));
    return { old: replicas.ids[leader]!, challenger: challenger!, voter: voter! };
  }

  /** Cuts off the old leader. May return a function that releases what was held back from it. */
  private async unseat(handover: Handover, roles: Roles): Promise<(() => void) | undefined> {
    const { faults, random } = this;
    const { t } = this.run;
    const { old } = roles;
    const followers = [roles.challenger, roles.voter];
    let release: (() => void) | undefined;
    if (handover === 'ambush') {
      await this.ambush(roles);
    } else if (handover === 'hold') {
      release = faults.begin({ kind: 'clog', from: followers, to: old });
      this.pending.push(this.early.get(KEY));
      await t.sleep(SEND_MS);
    } else if (handover === 'pause') {
      this.pending.push(this.early.get(KEY));
      // A read takes four message delays of up to 1 ms, so the pause can start after any of them.
      await t.sleep(random.between(0, 4000) / 1000);
      release = faults.begin({ kind: 'pause', node: old });
    } else {
      await this.finish([this.put()]);
    }
    faults.begin({ kind: 'cut', between: [old, followers] });
    if (handover === 'restart') faults.begin({ kind: 'crash', node: followers })();
    return release;
  }

  /** Holds back the challenger's vote requests while it campaigns, and then delivers them. */
  private async ambush({ old, challenger, voter }: Roles): Promise<void> {
    const { faults } = this;
    const { t } = this.run;
    await t.sleep(SEND_MS);
    faults.begin({ kind: 'cut', between: [challenger, old] });
    const deliver = faults.begin({ kind: 'clog', from: challenger, to: voter });
    await t.sleep(CAMPAIGN_MS + this.random.below(SEND_MS));
    deliver();
  }

  /** Unlike a cut, a loss fails a call at once, so the clerk soon tries another server. */
  private block(clients: readonly string[], servers: readonly string[]): void {
    this.faults.begin({ kind: 'loss', from: clients, to: servers, ppm: ALL_PPM });
  }

  private put(): Promise<void> {
    return this.writer.putAtLeastOnce(KEY, `value ${++this.puts}`);
  }

  private finish(operations: readonly Promise<unknown>[]): Promise<void> {
    const all = Promise.all(operations);
    return this.run.t.expectDone('a majority serves requests', LIMIT_MS, all, () => ({
      kind: 'no reply from a connected majority',
      message: `a request to a connected majority got no reply within ${LIMIT_MS / 1000} s`,
    }));
  }
}

export const kvLeaderChanges: Scenario = scriptedScenario({
  name: 'kvraft/leader-changes',
  description: 'clients read from the old and the new leader during five kinds of leader change',
  servers: 3,
  maxRaftState: -1,
  atLeast: { 'leader changes': 3 },
  script: (run) => new LeaderChanger(run).changeInEveryWay(),
});
