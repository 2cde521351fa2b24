/** Runs the TCP code of a process: in the process while it lives, and afterwards without it. */
import type { NetworkInterface, Route } from './interface.ts';

/** Takes a message for a machine, and returns true, if it belongs to an ended process. */
type Receiver = (payload: unknown, from: string) => boolean;

/**
 * The timers and the output of a process's connections. When the process ends, its connections are
 * orphans, as Linux calls them. They continue in events that belong to no node, until a power cut.
 */
export class Driver {
  private readonly nic: NetworkInterface;
  private receiver: Receiver | undefined = undefined;
  private readonly deferred: (() => void)[] = [];

  constructor(nic: NetworkInterface) {
    this.nic = nic;
  }

  get isOrphaned(): boolean {
    return this.receiver !== undefined;
  }

  /** True from the end of the process until a power cut or {@link stop}. */
  get servesOrphans(): boolean {
    return this.receiver !== undefined && this.receivers.has(this.receiver);
  }

  private get receivers(): Set<Receiver> {
    const { world, incarnation: life } = this.nic.owner;
    return (world.network.endpoint(life.id)!.orphans ??= new Set());
  }

  /** Continues without the process. This drops all pending timers. */
  orphan(receiver: Receiver): void {
    this.receiver = receiver;
    this.receivers.add(receiver);
  }

  stop(): void {
    this.receivers.delete(this.receiver!);
  }

  /** Runs code of the orphans, and then everything that it has deferred. */
  run(work: () => void): void {
    work();
    while (this.deferred.length > 0) this.deferred.shift()!();
  }

  atEndOfEvent(work: () => void): void {
    if (this.isOrphaned) this.deferred.push(work);
    else this.nic.owner.loop.atEndOfEvent(work);
  }

  /** Runs `work` after `ms`, if `isWanted` then returns true. */
  after(ms: number, isWanted: () => boolean, work: () => void): void {
    const { owner } = this.nic;
    const { kernel } = owner.world;
    if (this.isOrphaned) {
      kernel.schedule('timer', undefined, kernel.now + 1000 * ms, () => {
        if (this.servesOrphans && isWanted()) this.run(work);
      });
    } else {
      owner.env.setTimer(ms, () => {
        if (!this.isOrphaned && isWanted()) owner.loop.run(work);
      });
    }
  }

  send(to: Route, type: string, packet: object): void {
    const { nic } = this;
    const { world, incarnation: life } = nic.owner;
    if (!this.isOrphaned) nic.send(to, type, packet);
    else if (!to.isLocal) world.network.send(life, to.node, nic.register(type), packet);
  }
}
