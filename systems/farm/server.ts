/**
 * The server process of a FaRM machine. It renews the machine's lease, handles configuration
 * changes (§5.2), and processes the records that other machines have written to its logs.
 */
import type { Env } from '../../sim/index.ts';
import { Lease } from '../parts/lease.ts';
import { renewIfReachable } from '../parts/membership.ts';
import { ServiceClient } from '../parts/service.ts';
import type {
  FarmCoordinator,
  LockReply,
  MakeFarmCoordinator,
  TransactionAtRegion,
  TransactRequest,
  WriteRecord,
} from './contract.ts';
import { type ArrivedEntry, type Entry, Logs } from './logs.ts';
import { Machine, type MachineConfig } from './machine.ts';
import { type Configuration, isFounder, type ManagerRequest } from './manager.ts';
import type { Memory } from './memory.ts';
import { Recovery, type RecoveryVote, type VoteRequest } from './recovery.ts';
import type { Region, RegionState } from './region.ts';

/** The reply that an application gets from a machine that was removed from the configuration. */
export const REMOVED = 'out';

/**
 * Ties an application's requests to one membership of its machine. A machine that has rejoined has
 * forgotten which requests it executed, so it must reject their retransmissions.
 */
export interface Session {
  /** The machine's name as a member. It is left out for a member of the first configuration. */
  readonly member?: string;
}

/** The name of the fault injection point (`env.buggify`) that delays a CPU's poll of its logs. */
export const SLOW_CPU = 'the processor comes late';

/** Maps each type of log record to the function that processes it. */
type Handlers = Readonly<Record<string, (content: never, from: string) => void>>;

export class Server {
  readonly machine: Machine;
  readonly name: string;
  readonly session: Session;
  private readonly env: Env;
  private readonly manager: ServiceClient;
  private readonly memory: Memory;
  private readonly logs: Logs;
  private readonly coordinator: FarmCoordinator;
  private readonly config: MachineConfig;
  /** The records for empty replicas. They apply on top of the objects that the primary sends. */
  private deferred: ArrivedEntry[] = [];
  private recovery: Recovery;
  private isRemoved = false;
  private isPollScheduled = false;

  constructor(env: Env, config: MachineConfig, makeCoordinator: MakeFarmCoordinator) {
    const { layout, memory, rules } = config;
    this.env = env;
    this.config = config;
    this.memory = memory;
    this.name = config.member;
    this.session = isFounder(this.name) ? {} : { member: this.name };
    this.manager = new ServiceClient(env, layout.managers, layout.leaseMs);
    const types = Object.keys({ ...this.regionHandlers, ...this.controlHandlers });
    const lease = new Lease(env, layout.leaseMs);
    const records = rules.isDurableWhenAcked() ? memory.records : [];
    this.logs = new Logs(env, config, types, records, lease, () => this.schedulePoll());
    this.machine = new Machine(env, config, lease, this.logs);
    this.coordinator = makeCoordinator(this.machine);
    this.recovery = new Recovery(this.machine, this.coordinator);
    env.serve({
      attach: () => (lease.isHeld ? this.session : undefined),
      transact: ({ member, ...request }: TransactRequest & Session, client) =>
        this.isRemoved || member !== this.session.member
          ? REMOVED
          : this.coordinator.transact(request, client),
      read: ({ key }: { readonly key: string }) => {
        const region = this.machine.regions.get(layout.regionOf(key));
        return region?.isOpen === true ? region.read(key) : undefined;
      },
    });
    if (isFounder(this.name)) this.maintainLease();
    else this.join();
  }

  /**
   * Returns the IDs of the transaction attempts that this machine is still coordinating, or that
   * one of its region replicas has not truncated.
   */
  unfinished(): string[] {
    const { machine, coordinator } = this;
    const known = [...machine.regions.values()].flatMap((region) => [...region.known.keys()]);
    return [...coordinator.unfinished(), ...known];
  }

  // --- Configurations (§5.2) --------------------------------------------------------------------

  /**
   * Asks the manager for admission until this machine is a member. It first tests that replies
   * arrive in time, because a member that cannot confirm a configuration stops all the others.
   */
  private join(): void {
    const { env, machine, manager, name } = this;
    if (this.isRemoved) return;
    if (machine.c > 0) return this.maintainLease();
    const request: ManagerRequest = {
      op: this.memory.isComplete ? 'resume' : 'join',
      member: name,
    };
    manager.ask({ op: 'look' }, () =>
      manager.ask<Configuration>(request, ({ members, wasRemoved }) => {
        if (members.includes(name) || wasRemoved === true) this.renew();
      }),
    );
    env.setTimer(machine.layout.leaseMs / 4, () => this.join());
  }

  private maintainLease(): void {
    if (this.isRemoved) return;
    renewIfReachable(this.manager, this.machine.lease, () => this.renew());
    const { configuration, layout } = this.machine;
    this.env.setTimer(layout.leaseMs / (configuration.isCommitted ? 4 : 20), () =>
      this.maintainLease(),
    );
  }

  /**
   * Renews the lease. The request carries this machine's configuration number, which confirms to
   * the manager that the machine has received that configuration.
   */
  private renew(): void {
    const { env, machine, name: member } = this;
    const sentAt = env.monotonic();
    const isReady = [...machine.regions.values()].every(({ isEmpty }) => !isEmpty);
    this.memory.isComplete = isReady;
    const request = { op: 'renew', member, epoch: machine.c, isReady };
    this.manager.ask<Configuration>(request, (next) => {
      if (this.isRemoved || next.epoch < machine.c) return;
      if (!next.members.includes(member)) return this.leave(next);
      machine.lease.granted(sentAt);
      if (next.epoch > machine.c) this.onNewConfig(next);
      else if (next.isCommitted && !machine.configuration.isCommitted) this.onNewConfigCommit(next);
    });
  }

  /**
   * Handles a new configuration that is not committed yet (§5.2, steps 5 and 6). The machine stops
   * serving reads, and confirms the configuration to the manager.
   */
  private onNewConfig(next: Configuration): void {
    const { machine, coordinator } = this;
    for (const region of machine.regions.values()) region.isOpen = false;
    machine.configuration = { ...next, isCommitted: false };
    for (const other of machine.layout.machines) {
      if (!machine.isMember(other)) this.logs.close(other);
    }
    for (const member of next.members) this.logs.connect(member);
    this.env.show({ configuration: next.epoch, is: 'recovering' });
    coordinator.onNewConfiguration();
    this.recovery = new Recovery(machine, coordinator);
    this.renew();
  }

  /**
   * Handles the commit of a new configuration (§5.2, step 7). All members have stopped serving the
   * previous configuration, so this machine can drain its logs (§5.3, step 2) and start recovery.
   */
  private onNewConfigCommit(next: Configuration): void {
    this.machine.configuration = next;
    for (; this.memory.drained < next.epoch; this.memory.drained++) this.processLogs();
    // An empty replica gets the effects of earlier records from its primary.
    this.deferred = [];
    this.env.show({ is: 'member' });
    this.recovery.start();
    this.processLogs();
    this.coordinator.onConfigurationCommitted();
  }

  /** Stops serving permanently, because this member has been removed from the configuration. */
  private leave(next: Configuration): void {
    this.isRemoved = true;
    for (const other of this.machine.layout.machines) this.logs.close(other);
    for (const region of this.machine.regions.values()) region.isOpen = false;
    this.env.show({ is: 'out' });
    this.rejoin(next);
  }

  /** Lets the machine start again as a new member. */
  protected rejoin(next: Configuration): void {
    // A configuration that is never committed ends the coordinator's attempts, and starts no more.
    this.machine.configuration = { ...next, isCommitted: false };
    this.config.onRemoved();
  }

  // --- The logs ---------------------------------------------------------------------------------

  /** Schedules the CPU's next poll of the logs. */
  private schedulePoll(): void {
    if (this.isPollScheduled) return;
    this.isPollScheduled = true;
    const { env } = this;
    const ms = env.buggify(SLOW_CPU) ? env.random.between(10, 200) : 0;
    env.setTimer(ms, () => {
      this.isPollScheduled = false;
      this.processLogs();
    });
  }

  /** Processes the records of the current configuration, and discards older ones (§5.3). */
  private processLogs(): void {
    if (this.isRemoved) return;
    for (let next; (next = this.logs.take(this.memory.drained)) !== undefined;) {
      const [{ c, type, content }, from] = next;
      if (c < this.memory.drained) continue;
      if (type in this.regionHandlers) this.applyToRegion(...next);
      // Skip lock replies and recovery messages once this machine knows a newer configuration.
      if (c === this.machine.c) this.controlHandlers[type]?.(content, from);
    }
    this.config.onProcessed?.(this.machine);
  }

  private applyToRegion(entry: Entry, from: string): void {
    const { type, content } = entry;
    const wasEmpty = this.machine.regions.get((content as RegionState).region)?.isEmpty === true;
    if (wasEmpty && type !== 'REPLICATE-TX-STATE') {
      this.deferred.push([entry, from]);
      return;
    }
    this.regionHandlers[type]!(content, from);
    if (wasEmpty) for (const record of this.deferred.splice(0)) this.applyToRegion(...record);
  }

  /**
   * Handlers for the log records that change a region replica. They also run for records of the
   * previous configuration, while the machine drains its logs after a configuration change.
   */
  private readonly regionHandlers: Handlers = {
    LOCK: (record: WriteRecord, from) => {
      const { tx, region } = record;
      const isLocked = this.region(record).lock(record);
      this.machine.writeTo(from, 'LOCK-REPLY', { tx, region, isLocked });
    },
    'COMMIT-BACKUP': (record: WriteRecord) =>
      this.region(record).learn({ record, seen: 'commit-backup' }),
    'COMMIT-PRIMARY': (content: TransactionAtRegion) => this.commit(content),
    ABORT: (content: TransactionAtRegion) => {
      this.region(content).abort(content.tx);
      this.region(content).truncate(content.tx);
    },
    TRUNCATE: (content: TransactionAtRegion) => this.region(content).truncate(content.tx),
    'REPLICATE-TX-STATE': (state: RegionState) => this.region(state).adopt(state),
    'COMMIT-RECOVERY': (content: TransactionAtRegion) => this.commit(content),
    'ABORT-RECOVERY': (content: TransactionAtRegion) => this.region(content).abort(content.tx),
  };

  /** Handlers for the records that are addressed to the coordinator or to recovery. */
  private readonly controlHandlers: Handlers = {
    'LOCK-REPLY': (reply: LockReply) => this.coordinator.onLockReply(reply),
    'NEED-RECOVERY': (state: RegionState, from) => this.recovery.onNeedRecovery(state, from),
    'REQUEST-VOTE': (request: VoteRequest, from) => this.recovery.onVoteRequest(request, from),
    'RECOVERY-VOTE': (vote: RecoveryVote) => this.recovery.onVote(vote),
  };

  private region({ region }: { readonly region: string }): Region {
    return this.machine.regions.get(region)!;
  }

  private commit({ tx, region }: TransactionAtRegion): void {
    this.region({ region }).commit(tx);
    this.env.point('primary:applied');
  }
}
