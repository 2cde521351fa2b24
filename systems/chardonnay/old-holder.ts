/** Scripted scenarios in which a former lease holder becomes the Raft leader again. */
import {
  addTransactionClient,
  type Cluster,
  type Step,
  type Tester,
  transfer,
} from '../../framework/authoring/index.ts';
import { nodeOfHolder } from '../parts/leader-lease.ts';
import { type ClusterParams, connect, REPEAT_MS, replicasOf } from './cluster.ts';
import type { ChardonnayLayers } from './layers.ts';
import type { ChardonnayObserver } from './observer.ts';

type ScriptTester = Tester<ClusterParams, ChardonnayLayers>;

/** The maximum time that a scripted scenario waits for a condition before it continues, in ms. */
const STEP_TIMEOUT_MS = 5000;
/** The counter of runs in which the former lease holder was re-elected as the scenario intends. */
export const REELECTED_COUNTER = 'leads again in time';
const TRANSFER = transfer('k0', 'k1').steps;
const READ_BOTH = [{ key: 'k0' }, { key: 'k1' }];

/** Helpers for the scenarios in this file. They work with any implementation of Chardonnay. */
class Script {
  private readonly t: ScriptTester;
  private readonly observer: ChardonnayObserver;
  private readonly replicas: readonly string[];

  constructor(t: ScriptTester, observer: ChardonnayObserver) {
    this.t = t;
    this.observer = observer;
    this.replicas = replicasOf(t.params);
  }

  async waitUntil(condition: () => boolean): Promise<void> {
    for (let ms = 0; ms < STEP_TIMEOUT_MS && !condition(); ms++) await this.t.sleep(1);
  }

  async firstHolder(): Promise<string> {
    await this.waitUntil(() => this.observer.leaderOf('r0') !== undefined);
    return this.observer.leaderOf('r0') ?? this.replicas[0]!;
  }

  /** Adds a client that can reach only the replica `node`, and repeats one transaction. */
  addClientAt(node: string, id: string, steps: readonly Step[], times: number): void {
    const { t, observer } = this;
    const intent = { op: id, steps: steps as { key: string }[], thinkMs: 5 };
    const plan = { id, settings: {}, intents: Array.from({ length: times }, () => intent) };
    addTransactionClient(t, plan, (env) => connect(env, { layers: t.layers(env), observer }));
    const others = this.replicas.filter((other) => other !== node);
    t.inject({ id, kind: 'cut', between: [id, others] });
  }

  /**
   * Moves the lease from the replica `old` to a successor, partitions the successor from the other
   * replicas, and makes `old` the Raft leader again. Returns the successor as `next`, and the third
   * replica, which elected `old`, as `voter`.
   * @param mayPartition returns true once the successor, which has the lease, may be cut off
   */
  async deposeAndReelect(
    old: string,
    mayPartition: () => boolean = () => true,
  ): Promise<{ next: string; voter: string }> {
    const { t, observer } = this;
    const others = this.replicas.filter((node) => node !== old);
    t.inject({ id: 'mute', kind: 'cut', from: old, to: others });
    // To win again, the old holder needs the successor's entries, which it gets only if it replies.
    const leads = (node: string): boolean => observer.replicas.get(node)!.isRaftLeader();
    await this.waitUntil(() => !leads(old) && others.some(leads));
    t.heal('mute');
    await this.waitUntil(() => observer.leaderOf('r0') !== old && mayPartition());
    const next = observer.leaderOf('r0') ?? others[0]!;
    const voter = others.find((node) => node !== next)!;
    t.inject({ id: 'next', kind: 'cut', between: [next, [old, voter]] });
    // Speed up the old holder's clock and slow down the voter's, so that the old holder starts the
    // next election.
    t.inject({ id: 'ahead', kind: 'clock', node: old, driftPpm: 500_000 });
    t.inject({ id: 'behind', kind: 'clock', node: voter, driftPpm: -500_000 });
    await this.waitUntil(() => observer.replicas.get(old)!.isRaftLeader());
    return { next, voter };
  }
}

/**
 * Makes a client prepare a transaction at a replica that has lost its lease without knowing it. The
 * replica grants the client's locks, loses the lease, and becomes the Raft leader again. The
 * prepare request then reaches it while the new lease holder serves reads.
 * @param prepares how the prepare requests are held back until then. `clog` queues them and
 *   delivers them all at once. `cut` drops them, so that only a later retransmission arrives, and
 *   the client receives the vote on that retransmission
 */
export async function prepareAtOldHolder(
  t: ScriptTester,
  cluster: Cluster<ChardonnayObserver>,
  prepares: 'clog' | 'cut',
): Promise<void> {
  const { observer } = cluster;
  const script = new Script(t, observer);
  const old = await script.firstHolder();
  const hasLocks = (): boolean => observer.replicas.get(old)!.lockedKeys().length === 2;
  t.inject({ id: 'prepare', kind: prepares, types: ['prepare'], to: old });
  script.addClientAt(old, 'transfer', TRANSFER, 1);
  await script.waitUntil(hasLocks);
  const { next, voter } = await script.deposeAndReelect(old);
  if (hasLocks()) t.count(REELECTED_COUNTER);
  t.heal('prepare');
  if (prepares === 'cut') {
    // Hold back the old holder's Raft messages until the client has retransmitted its prepare.
    // Otherwise the old holder would commit and apply its successor's lease first, and step down.
    t.inject({ id: 'hold', kind: 'clog', from: old, to: voter });
    await t.sleep(3 * REPEAT_MS + 10);
    t.heal('hold');
  }
  script.addClientAt(next, 'audit', READ_BOTH, 20);
  await t.sleep(300);
  t.heal();
  await cluster.audit();
}

/**
 * Makes a former lease holder the Raft leader again, once it knows that its successor has the
 * lease. One client then sends transfers to the former holder, while another client reads from the
 * successor.
 */
export async function transactAtFormerHolder(
  t: ScriptTester,
  cluster: Cluster<ChardonnayObserver>,
): Promise<void> {
  const script = new Script(t, cluster.observer);
  const old = await script.firstHolder();
  const replica = () => cluster.observer.replicas.get(old)!;
  const knownHolder = (): string => nodeOfHolder(replica().loggedLease().holder);
  // Until the successor's lease has reached its log, the former holder cannot win an election.
  const { next } = await script.deposeAndReelect(old, () => knownHolder() !== old);
  if (replica().isRaftLeader() && knownHolder() === next) t.count(REELECTED_COUNTER);
  script.addClientAt(old, 'transfer', TRANSFER, 3);
  script.addClientAt(next, 'audit', READ_BOTH, 30);
  await cluster.healAndFinish(t.now() + 1000);
}
