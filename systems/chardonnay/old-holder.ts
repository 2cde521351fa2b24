/** Scripts in which a former lease holder becomes the Raft leader again. */
import {
  addTransactionClient,
  type Cluster,
  type Step,
  type Tester,
  transfer,
} from '../../harness/index.ts';
import { nodeOfHolder } from '../parts/leader-lease.ts';
import { type ClusterParams, connect, REPEAT_MS, replicasOf } from './cluster.ts';
import type { ChardonnayLayers } from './layers.ts';
import type { ChardonnayObserver } from './observer.ts';

type ScriptTester = Tester<ClusterParams, ChardonnayLayers>;

/** The longest time that a script waits for one of its steps. */
const STEP_TIMEOUT_MS = 5000;
const TRANSFER = transfer('k0', 'k1').steps;
const READ_BOTH = [{ key: 'k0' }, { key: 'k1' }];

/** The steps that the scripts in this file share. They depend only on the contract. */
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
    t.world.begin({ id, kind: 'cut', between: [id, others] });
  }

  /**
   * Lets a successor take the lease from `old`, cuts the successor off from the other replicas, and
   * makes `old` the Raft leader again. Returns the successor, and the replica that voted for `old`.
   */
  async deposeAndReelect(old: string): Promise<{ next: string; voter: string }> {
    const { observer } = this;
    const { world } = this.t;
    const others = this.replicas.filter((node) => node !== old);
    world.begin({ id: 'mute', kind: 'cut', from: old, to: others });
    await this.waitUntil(() => observer.leaderOf('r0') !== old);
    const next = observer.leaderOf('r0') ?? others[0]!;
    const voter = others.find((node) => node !== next)!;
    world.begin({ id: 'next', kind: 'cut', between: [next, [old, voter]] });
    // The clock drifts make the old holder's election timer expire first.
    world.begin({ id: 'ahead', kind: 'clock', node: old, driftPpm: 500_000 });
    world.begin({ id: 'behind', kind: 'clock', node: voter, driftPpm: -500_000 });
    world.lift('mute');
    await this.waitUntil(() => observer.replicas.get(old)!.isRaftLeader());
    return { next, voter };
  }
}

/**
 * Deposes a leader that holds a client's locks, and makes it the Raft leader again before it has
 * applied its successor's lease. The client then prepares there, while the successor serves reads.
 * @param prepares `clog` delivers all earlier copies of the prepare at once. `cut` drops them, and
 *   lets a later copy through, for whose reply the client is still waiting
 */
export async function prepareAtOldHolder(
  t: ScriptTester,
  cluster: Cluster<ChardonnayObserver>,
  prepares: 'clog' | 'cut',
): Promise<void> {
  const [{ world }, { observer }] = [t, cluster];
  const script = new Script(t, observer);
  const old = await script.firstHolder();
  const hasLocks = (): boolean => observer.replicas.get(old)!.lockedKeys().length === 2;
  world.begin({ id: 'prepare', kind: prepares, types: ['prepare'], to: old });
  script.addClientAt(old, 'transfer', TRANSFER, 1);
  await script.waitUntil(hasLocks);
  const { next, voter } = await script.deposeAndReelect(old);
  if (hasLocks()) t.count('leads again in time');
  world.lift('prepare');
  if (prepares === 'cut') {
    // Without a majority, the old holder cannot apply the new lease before the prepare arrives.
    world.begin({ id: 'hold', kind: 'clog', from: old, to: voter });
    await t.sleep(3 * REPEAT_MS + 10);
    world.lift('hold');
  }
  script.addClientAt(next, 'audit', READ_BOTH, 20);
  await t.sleep(300);
  world.heal();
  await cluster.audit();
}

/**
 * Makes a deposed leader the Raft leader again, and waits until it has applied its successor's
 * lease. One client then runs transfers there, while another reads at the successor.
 */
export async function transactAtFormerHolder(
  t: ScriptTester,
  cluster: Cluster<ChardonnayObserver>,
): Promise<void> {
  const script = new Script(t, cluster.observer);
  const old = await script.firstHolder();
  const { next } = await script.deposeAndReelect(old);
  const replica = () => cluster.observer.replicas.get(old)!;
  const knownHolder = (): string => nodeOfHolder(replica().loggedLease().holder);
  await script.waitUntil(() => knownHolder() !== old);
  if (replica().isRaftLeader() && knownHolder() === next) t.count('leads again in time');
  script.addClientAt(old, 'transfer', TRANSFER, 3);
  script.addClientAt(next, 'audit', READ_BOTH, 30);
  await cluster.healAndFinish(t.world.now() + 1000);
}
