import type { Device, Meter } from '../metrics/meter.ts';
import type { HardwareProfile } from './hardware-profile.ts';
import type { Pace } from './pace.ts';
import { ServiceQueue, transferUs } from './service-queue.ts';

/**
 * CPU work that a node requested with `env.compute` or `env.work`. It competes for a core with the
 * node's steps (the runs of its handlers and timers).
 */
export class CpuWork {
  readonly us: number;
  /** Earliest start time in µs. The step that requested the work must finish first. */
  readonly fromUs: number;
  isBegun = false;
  /** True if the work's core is reserved for the step that handles its completion. */
  hasCore = false;

  constructor(us: number, fromUs: number) {
    this.us = us;
    this.fromUs = fromUs;
  }
}

/** The CPU and network card queues of one incarnation. Queued work is lost in a crash. */
export class NodeHardware {
  private readonly profile: HardwareProfile;
  private readonly cpuPace: Pace;
  private readonly nicPace: Pace;
  private readonly cpu: ServiceQueue;
  private readonly out: ServiceQueue;
  private readonly in: ServiceQueue;
  private readonly devices: Device[] = [];
  private readonly meter: Meter | undefined;

  constructor(
    node: string,
    profile: HardwareProfile,
    cpuPace: Pace,
    nicPace: Pace,
    meter: Meter | undefined,
  ) {
    this.profile = profile;
    this.cpuPace = cpuPace;
    this.nicPace = nicPace;
    this.meter = meter;
    const queue = (part: Device['part'], servers: number): ServiceQueue => {
      if (meter === undefined) return new ServiceQueue(servers);
      const device = { node, part, servers };
      this.devices.push(device);
      return new ServiceQueue(servers, (asked, from, until) => {
        meter.served(device, asked, from, until);
      });
    };
    this.cpu = queue('cpu', profile.cores);
    this.out = queue('nic out', 1);
    this.in = queue('nic in', 1);
  }

  /** Reports to the metrics that the node crashed and its queued work was discarded. */
  drop(): void {
    for (const device of this.devices) this.meter?.dropped(device);
  }

  /** The earliest time at which a core is free, in µs. */
  get readyUs(): number {
    return this.cpu.readyUs;
  }

  /** Like {@link readyUs}, if the work of a node's waiting events is done first. */
  readyAfterUs(waiting: readonly { readonly subject: unknown }[]): number {
    let us = 0;
    for (const { subject } of waiting)
      us += subject instanceof CpuWork && !subject.isBegun ? subject.us : 0;
    return this.readyUs + Math.ceil((us * this.cpuPace.factor) / this.profile.cores);
  }

  /** The time at which the network card has sent and received all queued messages, in µs. */
  get nicReadyUs(): number {
    return Math.max(this.out.readyUs, this.in.readyUs);
  }

  /**
   * Starts a step of the node's code.
   * @param waitedUs how long the step has been waiting to run
   * @returns the CPU time of the step, in µs
   */
  step(nowUs: number, subject: unknown, waitedUs: number): number {
    const us = this.stepUs;
    const hasCore = subject instanceof CpuWork && subject.hasCore;
    if (!hasCore) this.cpu.serve(nowUs, us, nowUs - waitedUs);
    return us;
  }

  private get stepUs(): number {
    return this.profile.stepUs * this.cpuPace.factor;
  }

  /**
   * Assigns a core to a piece of CPU work. The core stays reserved for the callback that runs when
   * the work completes. Otherwise the callback would wait behind all work requested in the
   * meantime.
   * @returns the completion time, in µs
   */
  begin(work: CpuWork, nowUs: number): number {
    work.isBegun = true;
    work.hasCore = true;
    const { stepUs } = this;
    const us = work.us * this.cpuPace.factor + stepUs;
    return this.cpu.serve(Math.max(nowUs, work.fromUs), us, work.fromUs) - stepUs;
  }

  /** Returns how long it takes the network card to send `bytes` bytes, in µs. */
  sendingUs(bytes: number): number {
    return transferUs(bytes, this.profile.nicOutBytesPerMs) * this.nicPace.factor;
  }

  /** Queues an outgoing message. Returns the time at which its last byte leaves, in µs. */
  send(fromUs: number, sendingUs: number): number {
    return this.out.serve(fromUs, sendingUs);
  }

  /**
   * Queues an incoming message whose last byte would arrive at `nowUs` on an idle network card.
   * Returns the time at which it is fully received, in µs. Receiving overlaps with sending, because
   * bytes are received as they arrive.
   * @param sentInUs how long the sender took to transmit the message
   */
  receive(nowUs: number, bytes: number, sentInUs: number): number {
    const us = transferUs(bytes, this.profile.nicInBytesPerMs) * this.nicPace.factor;
    return this.in.serve(nowUs - Math.min(us, sentInUs), us);
  }
}
