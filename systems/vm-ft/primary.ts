/** The primary (§2.2). It runs the guest, logs its inputs, and delays its outputs. */
import { Stream } from '../parts/stream.ts';
import type { Devices, Interrupt, Packet } from './guest.ts';
import { type Entry, type EntryKind, RETRY_MS, type RoleContext } from './log.ts';
import { fileOfBlock, tryDisk } from './shared-disk.ts';

/** A guest output that is held until the backup acknowledges its log entry. */
interface HeldOutput {
  /** The number of the output's log entry. */
  readonly sn: number;
  /** The guest's instruction count when it produced the output. */
  readonly ic: number;
  readonly release: () => void;
}

/** The number of instructions that the primary's guest runs per time slice. */
const STEPS_PER_SLICE = 4;
const TIMER_INTERRUPT_MS = 6;
/** The number of waiting packets from which the guest gets no further copies of them. */
const LONG_QUEUE = 8;

/** A host's primary role. It lasts across backup failures, with a new log for each new backup. */
export class Primary implements Devices {
  protected context: RoleContext;
  /** The logging channel. Undefined while the primary runs without a backup. */
  private channel: Stream<Entry> | undefined;
  private logged = 0;
  private acknowledged = 0;
  private isAwaitingBackup = false;
  private readonly held: HeldOutput[] = [];
  private readonly interrupts: Interrupt[] = [];
  private lastTimerAt = 0;
  private isHalted = false;

  constructor(context: RoleContext) {
    this.context = context;
  }

  /**
   * Starts an empty log for a new backup. From now on, every output waits for that backup (§3.1).
   */
  startLogging(context: RoleContext, backupHasGuest: boolean): void {
    this.context = context;
    this.logged = 0;
    this.acknowledged = 0;
    this.channel = new Stream(context.env, RETRY_MS, (entry) => {
      context.sendToPeer('entry', { entry });
    });
    this.isAwaitingBackup = !backupHasGuest;
    if (backupHasGuest) this.channel.open(0);
  }

  /** Continues without a backup, which releases all held outputs (§2.3). */
  stopLogging(): void {
    this.channel?.close();
    this.channel = undefined;
    this.releaseOutputs();
  }

  /** Stops permanently, because the backup has gone live. */
  halt(): void {
    this.channel?.close();
    this.isHalted = true;
  }

  /** Runs the guest for one time slice. The guest stops while the log buffer is full (§3.2). */
  runSlice(): void {
    const { env, guest, config, sendToPeer } = this.context;
    const now = env.monotonic();
    if (now - this.lastTimerAt >= TIMER_INTERRUPT_MS) {
      this.lastTimerAt = now;
      // As in hardware, a pending timer interrupt absorbs later ones. They would otherwise pile up
      // faster than a slow logging channel can carry them.
      if (!this.interrupts.some(({ kind }) => kind === 'timer'))
        this.interrupts.push({ kind: 'timer' });
      if (this.channel !== undefined) sendToPeer('beat');
    }
    for (let i = 0; i < STEPS_PER_SLICE && this.unacknowledged < config.buffer; i++) {
      const interrupt = this.interrupts.shift();
      if (interrupt !== undefined) {
        this.log('interrupt', interrupt);
        guest.interrupt(interrupt);
      }
      guest.step();
    }
  }

  /** Queues a packet for the guest, unless it repeats one that is still queued. */
  onPacket(packet: Packet): void {
    const isCopy = ({ client, number }: Packet): boolean =>
      client === packet.client && number === packet.number;
    const { queue } = this.context.guest;
    // Each copy costs the guest a step, so the copies alone could keep a long queue full.
    if (queue.length >= LONG_QUEUE && queue.some(isCopy)) return;
    if (!this.interrupts.some((one) => one.kind === 'packet' && isCopy(one.packet)))
      this.interrupts.push({ kind: 'packet', packet });
  }

  /** Handles the backup's acknowledgement of the entries up to `sn`. */
  onReceived(sn: number): void {
    const { channel, context } = this;
    if (channel === undefined) return;
    if (this.isAwaitingBackup) channel.open(sn);
    this.isAwaitingBackup = false;
    this.acknowledged = Math.max(this.acknowledged, sn);
    channel.acknowledge(sn);
    context.config.report({ type: 'acknowledged', generation: context.generation, sn });
    this.releaseOutputs();
  }

  private get unacknowledged(): number {
    return this.channel?.unacknowledged.length ?? 0;
  }

  /** Sends a log entry to the backup, if there is a backup. Returns `data` unchanged. */
  protected log<T>(kind: EntryKind, data: T): T {
    if (this.channel === undefined) return data;
    const { env, config, guest, generation } = this.context;
    const sn = ++this.logged;
    config.report({ type: 'entry', generation, sn, guest: guest.summary() });
    env.show({ entries: sn });
    this.channel.send({ sn, ic: guest.ic, kind, data });
    return data;
  }

  // --- Inputs are logged ------------------------------------------------------------------------

  clock(): number {
    return this.log('clock', Math.floor(this.context.env.now()));
  }

  random(): number {
    return this.log('random', this.context.env.random.below(1_000_000));
  }

  read(block: string): string | undefined {
    const content = tryDisk(() => String(this.context.env.disk.read(fileOfBlock(block)) ?? ''));
    return this.log('read', content);
  }

  // --- Outputs follow the Output Rule -----------------------------------------------------------

  send(...[client, reply]: Parameters<Devices['send']>): void {
    this.holdOutput(() => this.context.env.send(client, 'reply', reply));
  }

  /**
   * Writes a disk block once the backup has acknowledged the write's log entry. A write counts as
   * an output under the Output Rule, because the backup uses the same disk after a failover (§4.1).
   */
  write(block: string, content: string): void {
    this.holdOutput(() => this.writeToDisk(block, content));
  }

  /**
   * Appends a log entry for an output, and delays the output until the backup has acknowledged that
   * entry. The entry makes the backup replay up to the output before the backup can go live.
   */
  private holdOutput(release: () => void): void {
    this.log('output', undefined);
    this.held.push({ sn: this.logged, ic: this.context.guest.ic, release });
    this.releaseOutputs();
  }

  private releaseOutputs(): void {
    const { env, config, rules, generation } = this.context;
    const hasBackup = this.channel !== undefined;
    while (this.held.length > 0) {
      const { sn, ic, release } = this.held[0]!;
      if (hasBackup && !rules.mayLeave(sn, this.acknowledged)) break;
      this.held.shift();
      env.point('primary:before-output');
      if (hasBackup) config.report({ type: 'output', generation, ic });
      release();
      env.point('primary:after-output');
    }
    env.show({ held: this.held.length });
  }

  private writeToDisk(block: string, content: string): void {
    if (this.isHalted) return;
    const { env } = this.context;
    const isWritten = tryDisk(() => {
      env.disk.save(fileOfBlock(block), content);
      return true;
    });
    if (isWritten) this.interrupts.push({ kind: 'written' });
    else env.setTimer(RETRY_MS, () => this.writeToDisk(block, content));
  }
}
