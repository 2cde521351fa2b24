/**
 * Fault tolerance for virtual machines: Scales, Nelson and Venkitachalam, 2010. Two hosts run the
 * same guest, as primary.ts and backup.ts describe. This file handles the changes of role: going
 * live after a failure (§2.3), and starting a new backup (§3.1).
 */
import type { Env } from '../../sim/index.ts';
import { Backup } from './backup.ts';
import type { FtHost, HostConfig, HostRole, HostStatus } from './contract.ts';
import { type Devices, Guest, type Packet } from './guest.ts';
import { type Entry, type HostRules, RETRY_MS, type RoleContext } from './log.ts';
import { Primary } from './primary.ts';
import { fence, testAndSet } from './shared-disk.ts';

/**
 * A message between a primary and its backup. `generation` is the number of their primary-backup
 * pair, so that a host can ignore messages from earlier pairs.
 */
export interface InGeneration {
  readonly generation: number;
}

/**
 * A copy of the guest for a new backup. `life` is the incarnation of the host that asked to join. A
 * host that has restarted since then must ignore the copy.
 */
interface GuestCopy extends InGeneration {
  readonly life: number;
  readonly guest: string;
}

const SLICE_MS = 2;

/** A host that acts as the primary, the backup or a spare. A restart creates a new `Host`. */
export class Host implements FtHost {
  protected readonly env: Env;
  private readonly config: HostConfig;
  private readonly rules: HostRules;
  private guest: Guest = new Guest(this.devices());
  /** At most one of `primary` and `backup` is defined. A spare host has neither. */
  private primary: Primary | undefined;
  private backup: Backup | undefined;
  private generation = 0;
  private peer: string | undefined;
  private heardAt = 0;
  /** True if this host has won the test-and-set, but has not gone live yet. */
  private hasWon = false;
  /** The copy of the guest for a new backup. It is kept until the backup acknowledges it. */
  private copyForPeer: string | undefined;

  constructor(env: Env, config: HostConfig, rules: HostRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    env.receive({
      packet: (packet: Packet) => this.onPacket(packet),
      entry: (message: InGeneration & { entry: Entry }) => {
        if (this.hearFromPeer(message)) this.backup?.onEntry(message.entry);
      },
      received: (message: InGeneration & { sn: number }) => {
        if (!this.hearFromPeer(message)) return;
        this.copyForPeer = undefined;
        this.primary?.onReceived(message.sn);
      },
      beat: (message: InGeneration) => {
        if (this.hearFromPeer(message)) this.backup?.acknowledge();
      },
      join: ({ life }: { life: number }, from) => this.onJoin(life, from),
      copy: (copy: GuestCopy, from) => this.onCopy(copy, from),
    });
    if (env.incarnation === 1) this.joinFirstPair();
    this.runSlice();
  }

  status(): HostStatus {
    const { role, generation, peer, hasWon } = this;
    return { role, generation, isPaired: peer !== undefined && !hasWon };
  }

  private get role(): HostRole {
    if (this.primary !== undefined) return 'primary';
    return this.backup === undefined ? 'spare' : 'backup';
  }

  protected createPrimary(context: RoleContext): Primary {
    return new Primary(context);
  }

  protected createBackup(context: RoleContext): Backup {
    return new Backup(context);
  }

  /**
   * Returns the guest's virtual devices. Each call is forwarded to the host's current role (primary
   * or backup), so that the guest can keep the same devices when the role changes.
   */
  protected devices(): Devices {
    const current = (): Devices => this.primary ?? this.backup!;
    return {
      clock: () => current().clock(),
      random: () => current().random(),
      read: (block) => current().read(block),
      write: (block, content) => current().write(block, content),
      send: (client, reply) => current().send(client, reply),
    };
  }

  /** Fences the shared disk off from earlier generations. Returns false if the disk failed. */
  protected fenceDisk(generation: number): boolean {
    return fence(this.env, generation);
  }

  protected onPacket(packet: Packet): void {
    this.primary?.onPacket(packet);
  }

  private joinFirstPair(): void {
    const [first, second] = this.config.hosts;
    if (this.env.id === first) {
      const context = this.enterGeneration(1, second);
      this.primary = this.createPrimary(context);
      this.primary.startLogging(context, true);
    }
    if (this.env.id === second) this.backup = this.createBackup(this.enterGeneration(1, first));
    this.show();
  }

  private enterGeneration(generation: number, peer: string | undefined): RoleContext {
    const { env, config, rules, guest } = this;
    this.generation = generation;
    this.peer = peer;
    this.heardAt = env.monotonic();
    this.hasWon = false;
    const sendToPeer = (type: string, message: object = {}): void => {
      if (peer !== undefined) env.send(peer, type, { generation, ...message });
    };
    return { env, config, rules, guest, generation, sendToPeer };
  }

  /** If a message is from the current peer, restarts the failure timeout and returns true. */
  private hearFromPeer({ generation }: InGeneration): boolean {
    const isCurrent = generation === this.generation && this.peer !== undefined;
    if (isCurrent) this.heardAt = this.env.monotonic();
    return isCurrent;
  }

  private runSlice(): void {
    const { env, config } = this;
    env.setTimer(SLICE_MS, () => this.runSlice());
    const active = this.primary ?? this.backup;
    if (active === undefined) return this.requestToJoin();
    active.runSlice();
    const isPeerSilent = env.monotonic() - this.heardAt > config.timeoutMs;
    if (this.peer !== undefined && isPeerSilent && !this.hasWon) this.competeToGoLive();
    if (this.hasWon && this.rules.hasReplayed(this.backup?.backlog ?? 0)) this.goLive();
  }

  // --- Failover when the peer stops responding (§2.3)
  // -----------------------------------------------

  /**
   * Tries to go live. Both hosts may be running and suspect each other, so they do a test-and-set
   * on the shared disk, which only one can win.
   */
  private competeToGoLive(): void {
    const { env, backup } = this;
    if (backup !== undefined) env.point('backup:before-test-and-set');
    const hasWon = testAndSet(env, this.generation);
    if (backup !== undefined) env.point('backup:after-test-and-set');
    if (hasWon === undefined) return;
    if (this.rules.mayGoLive(hasWon)) this.hasWon = true;
    else this.becomeSpare();
  }

  private goLive(): void {
    const { env, generation, config } = this;
    if (!this.fenceDisk(generation)) return;
    config.report({ type: 'live', generation });
    const context = this.enterGeneration(generation, undefined);
    if (this.primary === undefined) {
      this.backup = undefined;
      this.primary = this.createPrimary(context);
      this.guest.repeatWrite();
    } else this.primary.stopLogging();
    env.show({ live: generation });
    this.show();
  }

  private becomeSpare(): void {
    this.primary?.halt();
    this.primary = undefined;
    this.backup = undefined;
    this.enterGeneration(this.generation, undefined);
    this.show();
  }

  // --- Starting a new backup (§3.1)
  // -----------------------------------------------------------------

  private requestToJoin(): void {
    const { env, config } = this;
    if (env.monotonic() - this.heardAt < RETRY_MS) return;
    this.heardAt = env.monotonic();
    const life = env.incarnation;
    for (const host of config.hosts) if (host !== env.id) env.send(host, 'join', { life });
  }

  private onJoin(life: number, from: string): void {
    if (this.primary === undefined) return;
    if (this.peer === undefined) {
      this.primary.startLogging(this.enterGeneration(this.generation + 1, from), false);
      this.copyForPeer = this.guest.copy();
      this.show();
    }
    if (this.peer !== from || this.copyForPeer === undefined) return;
    const copy: GuestCopy = { generation: this.generation, life, guest: this.copyForPeer };
    this.env.send(from, 'copy', copy);
  }

  private onCopy({ generation, life, guest }: GuestCopy, from: string): void {
    if (this.role !== 'spare' || generation <= this.generation) return;
    if (life !== this.env.incarnation) return;
    // When the primary went live, it fenced the shared disk with the previous generation's number.
    // Adopt that number, or the disk would reject this host's test-and-set.
    if (!this.fenceDisk(generation - 1)) return;
    this.guest = new Guest(this.devices(), guest);
    this.backup = this.createBackup(this.enterGeneration(generation, from));
    this.backup.acknowledge();
    this.show();
  }

  private show(): void {
    const { role, generation, peer } = this;
    this.env.show({ role, generation, isAlone: peer === undefined });
  }
}
