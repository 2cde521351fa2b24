import type { TraceRecord, TraceSink } from '../trace/record.ts';
import type { Device, Meter, MeterSource } from './meter.ts';
import { Metrics, type MetricsData } from './metrics.ts';
import { Usage } from './usage.ts';

/** A message that was sent and has neither arrived nor been lost yet. */
interface Sending {
  readonly sentUs: number;
  readonly from: string;
  readonly to: string;
  bytes: number;
  /** Number of copies in flight: 2 for a duplicated message. */
  copies: number;
}

/**
 * The message that arrives in the current event. It is not counted as received yet, because a later
 * trace record of the same event may mark it as lost or held.
 */
interface Arrival {
  readonly key: string;
  readonly label: string;
  readonly atUs: number;
}

/** A period in which at least one fault was active, in µs. */
export interface FaultTime {
  readonly fromUs: number;
  readonly untilUs: number;
}

/**
 * Collects the metrics of a run. It receives the kernel's trace records and forwards them to the
 * real trace, if there is one. Other measurements arrive through {@link Meter}. Collecting metrics
 * never changes a run.
 *
 * It has these counters, each followed by the meaning of its `node` and its `type`:
 * - `events` (node, kind): events that ran, by a kind such as `timer` or `message`. Those that
 *   belong to no node, such as faults, are in entries without a `node`.
 * - `sent`, `sent bytes` (sender, message type): calls, one-way messages and replies. A reply to
 *   `Get` has the type `Get.reply`.
 * - `received`, `received bytes` (receiver, message type): delivered messages, including each copy
 *   of a duplicated message.
 * - `lost` (sender, message type): messages that were lost in transit or arrived at a node that was
 *   down. `missed` counts the same messages by their intended receiver.
 * - `held`, `duplicated`, `corrupted` (sender, message type): messages that a fault has affected.
 * - `late` (node, method): requests that arrived after the caller had given up.
 * - `gave-up` (node, method): calls that failed or timed out.
 * - `crash` (node): crashes.
 * - `busy` (node, component): the time in µs for which `cpu` (all cores together), `disk`, `nic in`
 *   or `nic out` was busy. It needs a hardware profile, which `--hardware` selects.
 * - `servers` (node, component): the number of jobs that a component can process at once, such as
 *   a CPU's cores. Divide `busy` by this number and the run's duration to get the utilization.
 *
 * It measures these durations:
 * - `message` (receiver, message type): from sending a message to its arrival.
 * - `rpc` (caller, method): from a call to its reply.
 * - `fsync` (node): from the start of an fsync to its completion.
 * - `wait` (node, component): the time that a job waited in the queue of a hardware component.
 * - `operation` (client, operation): from the call of a client operation to its return.
 *   `operation under faults` has only the operations that overlapped a fault.
 */
export class RunMetrics implements TraceSink, Meter {
  readonly metrics: Metrics = new Metrics();
  /** The sink that records are forwarded to. Set by the world. */
  next: TraceSink | undefined = undefined;
  private nowUs = 0;
  private readonly usage = new Usage(this.metrics);
  private readonly flying = new Map<string, Sending>();
  private lastSent: { readonly sending: Sending; readonly label: string } | undefined = undefined;
  private arrival: Arrival | undefined = undefined;
  private readonly inForce = new Set<string>();
  private readonly times: { fromUs: number; untilUs: number }[] = [];

  /** Number of messages in flight, including duplicates. */
  get underWay(): number {
    this.settle();
    return [...this.flying.values()].reduce((sum, { copies }) => sum + copies, 0);
  }

  /** The periods in which faults were active, in order. An ongoing period ends at Infinity. */
  get faultTimes(): readonly FaultTime[] {
    return this.times;
  }

  record(record: TraceRecord): void {
    this.next?.record(record);
    const { kind, node = '', label, timeUs } = record;
    this.nowUs = timeUs;
    switch (kind) {
      case 'message':
      case 'answer':
        this.event(node, kind);
        this.arrives(record);
        break;
      case 'start':
      case 'timer':
      case 'wake':
      case 'invoke':
      case 'action':
        this.event(node, kind);
        break;
      case 'send':
        this.sent(record);
        break;
      case 'lost':
        this.lost(record);
        break;
      case 'held':
        this.arrival = undefined;
        this.count('world', 'held', record.from ?? '', label, 1);
        break;
      case 'duplicated':
        if (this.lastSent !== undefined) this.lastSent.sending.copies = 2;
        this.count('world', kind, record.from ?? '', label, 1);
        break;
      case 'corrupted':
        this.count('world', kind, record.from ?? '', label, 1);
        break;
      case 'late':
      case 'gave-up':
      case 'crash':
        this.count('world', kind, node, kind === 'crash' ? '' : label, 1);
        break;
      case 'fault':
        // Skip `fault` records without text. They mark a change of network profile, which has no
        // end.
        if (record.text !== undefined) this.faultBegins(label);
        break;
      case 'heal':
        this.faultEnds(label);
        break;
      default:
    }
  }

  entered(incarnation: number): void {
    this.next?.entered(incarnation);
  }

  restart(): void {
    this.next?.restart?.();
    this.metrics.clear();
    this.usage.clear();
    this.flying.clear();
    this.nowUs = 0;
    this.inForce.clear();
    this.times.length = 0;
    this.lastSent = undefined;
    this.arrival = undefined;
  }

  count(source: MeterSource, name: string, node: string, type: string, by: number): void {
    this.metrics.count(this.nowUs, source, name, node, type, by);
  }

  measure(source: MeterSource, name: string, node: string, type: string, value: number): void {
    this.metrics.measure(this.nowUs, source, name, node, type, value);
  }

  served(device: Device, askedUs: number, fromUs: number, untilUs: number): void {
    this.measure('world', 'wait', device.node, device.part, fromUs - askedUs);
    this.usage.add(this.nowUs, device, fromUs, untilUs);
  }

  dropped(device: Device): void {
    this.usage.drop(this.nowUs, device);
  }

  reached(nowUs: number): void {
    this.nowUs = Math.max(this.nowUs, nowUs);
  }

  postponed(): void {
    this.arrival = undefined;
  }

  weighed(bytes: number): void {
    if (this.lastSent === undefined) return;
    const { sending, label } = this.lastSent;
    sending.bytes = bytes;
    this.count('world', 'sent bytes', sending.from, label, bytes);
  }

  toData(): MetricsData {
    this.settle();
    this.usage.settle(this.nowUs);
    return this.metrics.toData();
  }

  private event(node: string, kind: string): void {
    this.settle();
    this.count('world', 'events', node, kind, 1);
  }

  private sent(record: TraceRecord): void {
    const { from = '', to = '', label, timeUs: sentUs } = record;
    const sending: Sending = { sentUs, from, to, bytes: 0, copies: 1 };
    this.flying.set(keyOf(record), sending);
    this.lastSent = { sending, label };
    this.count('world', 'sent', from, label, 1);
  }

  private arrives(record: TraceRecord): void {
    // The event that reports a failed call has no sender and delivers no message.
    if (record.from === undefined) return;
    this.arrival = { key: keyOf(record), label: record.label, atUs: record.timeUs };
  }

  private lost(record: TraceRecord): void {
    const { from = '', to = '', label } = record;
    const key = keyOf(record);
    // A duplicated message has two copies in flight. A loss on arrival removes only the arriving
    // copy, whereas a loss at send time removes both.
    if (this.arrival?.key === key) this.landed(key);
    else this.flying.delete(key);
    this.count('world', 'lost', from, label, 1);
    this.count('world', 'missed', to, label, 1);
  }

  /** Counts the previous event's message as received, since no record marked it as lost or held. */
  private settle(): void {
    const { arrival } = this;
    if (arrival === undefined) return;
    const { key, label, atUs } = arrival;
    const sending = this.landed(key);
    if (sending === undefined) return;
    const { sentUs, to, bytes } = sending;
    this.metrics.count(atUs, 'world', 'received', to, label, 1);
    this.metrics.count(atUs, 'world', 'received bytes', to, label, bytes);
    this.metrics.measure(atUs, 'world', 'message', to, label, atUs - sentUs);
  }

  /** Removes one in-flight copy of a message, and returns the message's entry. */
  private landed(key: string): Sending | undefined {
    this.arrival = undefined;
    const sending = this.flying.get(key);
    if (sending !== undefined && --sending.copies === 0) this.flying.delete(key);
    return sending;
  }

  private faultBegins(id: string): void {
    if (this.inForce.size === 0) this.times.push({ fromUs: this.nowUs, untilUs: Infinity });
    this.inForce.add(id);
  }

  private faultEnds(id: string): void {
    const last = this.times.at(-1);
    if (!this.inForce.delete(id) || this.inForce.size > 0 || last === undefined) return;
    last.untilUs = this.nowUs;
  }
}

/** Identifies a message by its link, type and sequence number. */
function keyOf({ from, to, label, n }: TraceRecord): string {
  return `${from}>${to} ${n} ${label}`;
}
