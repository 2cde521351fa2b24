import {
  isEvent,
  operatingSystems,
  type DiskUse,
  type InterceptedMessage,
  type OverrideFate,
  type TraceRecord,
  type TraceSink,
  type World,
} from '../../../../sim/index.ts';
import { CheckTime } from './check-time.ts';
import { Sites, type AimPoint } from './sites.ts';

/** A message that was sent in a run. */
interface SentMessage extends Pick<InterceptedMessage, 'from' | 'to' | 'type'> {
  readonly atUs: number;
  /** The {@link NodeEffect.kind} of the step that has sent the message. */
  readonly step: string;
}

/** One effect of an event on a node: a message, a write to the disk or a change of shown state. */
export interface NodeEffect {
  /** The event's label and the effect, such as `vote>append`, `append:save2` or `timer:role`. */
  readonly kind: string;
  readonly node: string;
  /** The receiver of the message, or else the sender of the message that the event handles. */
  readonly peer: string | undefined;
  /** For a message that a node sends while it handles another one, the types of both. */
  readonly reaction?: { readonly handled: string; readonly sent: string } | undefined;
  /** The env call that is about to write to the disk. Undefined for other effects. */
  readonly write?: { readonly life: number; readonly call: number };
  /** The name of that call, such as `disk.append`. */
  readonly writeType?: string;
  /** True for a write to the disk that follows another one in the same event. */
  readonly isLaterWrite?: boolean;
}

/** Reacts to a run while it is in progress. */
export interface Listener {
  onStep?(step: NodeEffect): void;
  /** Returns the fate to force on a message. It is called after the message's step. */
  onMessage?(message: InterceptedMessage): OverrideFate | undefined;
}

const SENDS = new Set(['send', 'call', 'request', 'reply']);
const UNSYNCED = new Set(['disk.write', 'disk.append', 'disk.rename', 'disk.remove']);
const WRITES = new Set([...UNSYNCED, 'disk.save', 'disk.fsync', 'disk.flush']);

/** Limits the memory for a long run, of which only the first messages and writes are listed. */
const MAX_OBSERVED = 50_000;

/**
 * Follows a run until the world heals. It passes the steps to a listener, or else records them so
 * that the faults of a later run can be aimed at them. Immune nodes are ignored.
 */
export class Observer implements TraceSink {
  readonly ignoresContent = true;
  readonly messages: SentMessage[] = [];
  readonly sites: Sites = new Sites();
  readonly checkTime: CheckTime = new CheckTime();
  /** The immune nodes that have sent or received a message before the world healed. */
  readonly immunePeers: Set<string> = new Set();
  readonly stepKinds: Set<string> = new Set();
  /** The nodes that have written to their disks. */
  readonly diskUsers: Set<string> = new Set();
  /** The nodes whose unsynced writes would survive a crash only because their disk is perfect. */
  readonly sparedWriters: Set<string> = new Set();
  /** The name of the env call of each write that needs an fsync. */
  readonly unsyncedWrites: string[] = [];
  /** True if such a write went to a disk that can lose it. */
  hasVolatileWrites = false;
  /** True if some node has written to a disk with the `writeback` profile. */
  usesWriteback = false;
  /** The nodes that run a Node.js program. */
  readonly programs: Set<string> = new Set();
  /** The nodes with the option `takesDamaged`. */
  readonly takersOfDamage: Set<string> = new Set();
  /** For each node, the nodes with which it has opened a TCP connection. */
  readonly tcpPeers: Map<string, Set<string>> = new Map();
  /** The durations of the timers that nodes have set, in whole ms. */
  readonly timersMs: Set<number> = new Set();
  /** The time at which each node that has restarted did so last. */
  readonly restartsUs: Map<string, number> = new Map();
  /** The time of the last step. */
  endUs = 0;
  /** True if some event has written to the disk more than once. */
  hasLaterWrites = false;
  /** True if nodes that are not immune have exchanged messages after the world healed. */
  hasMessagesAfterHeal = false;
  /** True if some node has called `env.buggify`. */
  hasBuggifyPoints = false;
  private world!: World;
  private listener: Listener | undefined;
  private eventLabel = '';
  private sender: string | undefined;
  /** The node of the current event. */
  private eventNode = '';
  /** The site of the current event, until that sends or writes. */
  private silence: AimPoint | undefined;
  private writesInEvent = 0;
  /** The name of the latest env call that used a disk in this event. */
  private diskCall = '';
  /** The number of occurrences of each key in the microsecond `countedUs`. */
  private readonly counts = new Map<string, number>();
  private countedUs = -1;
  private readonly incarnations = new Map<string, number>();

  /** Starts to follow a world that has no nodes yet. */
  attach(world: World, listener?: Listener): this {
    this.world = world;
    this.listener = listener;
    world.kernel.trace = this;
    world.network.interceptor = (message) => this.onMessage(message);
    world.recordCalls = (node, life, type, call) => this.onCall(node, life, type, call);
    return this;
  }

  /** The time at which `t.keepHealthy` has frozen the faults. Undefined if it has not. */
  get confinedMs(): number | undefined {
    return this.world.confinedMs;
  }

  record(record: TraceRecord): void {
    const { kind, node, label, payload } = record;
    this.checkTime.record(record);
    if (kind === 'state' && this.isOpen(node!)) {
      const [field] = Object.keys(payload as object);
      this.onStep({ kind: `${this.eventLabel}:${field}`, node: node!, peer: this.sender });
    } else if (kind !== 'send' && isEvent(record)) {
      this.eventLabel = label;
      this.sender = record.from;
      this.writesInEvent = 0;
      this.diskCall = '';
      if (this.silence !== undefined) this.sites.add(this.silence);
      this.silence = undefined;
      this.eventNode = node ?? '';
      if (record.incarnation === undefined) return;
      if (record.incarnation > (this.incarnations.get(this.eventNode) ?? 1)) {
        this.incarnations.set(this.eventNode, record.incarnation);
        this.restartsUs.set(this.eventNode, record.timeUs);
      }
      this.entered();
    }
  }

  entered(): void {
    const { eventNode: node, eventLabel: type } = this;
    if (this.listener !== undefined || !this.isOpen(node)) return;
    const place = { node, type, atUs: this.world.kernel.now };
    if (this.countNow(`step ${node}`) === 1) this.sites.add({ kind: 'step', ...place });
    this.silence = { kind: 'silence', ...place };
  }

  timerSet(node: string, delayUs: number): void {
    if (this.listener !== undefined || delayUs < 1000 || !this.isOpen(node)) return;
    if (this.timersMs.size < MAX_OBSERVED) this.timersMs.add(Math.round(delayUs / 1000));
  }

  private onMessage(message: InterceptedMessage): OverrideFate | undefined {
    const { from, to, type } = message;
    if (!this.isOpen(from) || !this.isOpen(to)) {
      const immune = [from, to].find((id) => this.world.isImmune(id));
      if (immune === undefined) this.hasMessagesAfterHeal = true;
      else if (this.world.healedMs === undefined) this.immunePeers.add(immune);
      return undefined;
    }
    const reaction =
      this.sender === undefined ? undefined : { handled: this.eventLabel, sent: type };
    const step = `${this.eventLabel}>${type}`;
    this.onStep({ kind: step, node: from, peer: to, reaction });
    if (this.listener !== undefined) return this.listener.onMessage?.(message);
    if (type === 'tcp.syn' && from !== to)
      this.tcpPeers.set(from, (this.tcpPeers.get(from) ?? new Set<string>()).add(to));
    const atUs = this.endUs;
    if (this.messages.length < MAX_OBSERVED) this.messages.push({ from, to, type, atUs, step });
    const { link, n, delayUs, isReply } = message;
    const place = { node: from, peer: to, type, atUs };
    this.sites.add({ kind: 'message', ...place, link, n, delayUs, isReply });
    if (this.countNow(`burst ${link} ${type}`) === 1) this.sites.add({ kind: 'burst', ...place });
    if (type.startsWith('tcp.') && this.countNow(`connection ${link}`) === 1)
      this.sites.add({ kind: 'connection', ...place });
    return undefined;
  }

  private onCall(node: string, life: number, type: string, call: number): void {
    this.hasBuggifyPoints ||= type === 'buggify';
    const isWrite = WRITES.has(type);
    if (this.listener === undefined && this.isOpen(node)) {
      this.classify(node, type);
      this.recordCall(node, life, type, call);
    }
    if (!isWrite || !this.isOpen(node)) return;
    this.diskUsers.add(node);
    const kind = `${this.eventLabel}:save${++this.writesInEvent}`;
    const isLaterWrite = this.writesInEvent > 1;
    this.hasLaterWrites ||= isLaterWrite;
    this.onStep({
      kind,
      node,
      peer: this.sender,
      write: { life, call },
      writeType: type,
      isLaterWrite,
    });
  }

  private recordCall(node: string, life: number, name: string, call: number): void {
    if (name.startsWith('disk.')) {
      this.diskCall = name;
      this.world.disk(node).recordUse ??= (use) => this.onDiskUse(use);
    }
    const kind = WRITES.has(name) ? 'write' : SENDS.has(name) ? 'send' : undefined;
    if (kind === undefined) return;
    this.silence = undefined;
    const type = `${this.eventLabel}:${name}`;
    this.sites.add({ kind, node, type, atUs: this.world.kernel.now, life, call });
  }

  private onDiskUse(use: DiskUse): void {
    const { current, now: atUs } = this.world.kernel;
    if (current === undefined) return;
    const { id: node } = current;
    // A fault counts the uses by all nodes that share the disk.
    const nth = this.countNow(`${use} ${this.world.disk(node).name}`);
    const type = `${this.eventLabel}:${this.diskCall}:${use}`;
    if (this.isOpen(node)) this.sites.add({ kind: 'disk', node, type, atUs, use, nth });
  }

  /** Counts an occurrence of a key, and returns its number within the current microsecond. */
  private countNow(key: string): number {
    const { counts } = this;
    const { now } = this.world.kernel;
    if (now !== this.countedUs) counts.clear();
    this.countedUs = now;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return count;
  }

  /** Notes which of the rarer kinds of fault can affect a node that has made an env call. */
  private classify(node: string, type: string): void {
    const { currentIncarnation: life, takesDamaged } = this.world.machine(node);
    if (takesDamaged) this.takersOfDamage.add(node);
    const isProgram = life !== undefined && operatingSystems.has(life);
    if (isProgram) this.programs.add(node);
    // `env.disk.save` needs no fsync, but simulated Node.js also uses it on a perfect disk.
    if (!WRITES.has(type) || (type === 'disk.save' && !isProgram)) return;
    const { unsynced } = this.world.disk(node).profile;
    this.usesWriteback ||= unsynced === 'writeback';
    const isVolatile = unsynced !== 'durable';
    if (!isVolatile) this.sparedWriters.add(node);
    if (!UNSYNCED.has(type) || this.unsyncedWrites.length >= MAX_OBSERVED) return;
    this.unsyncedWrites.push(type);
    this.hasVolatileWrites ||= isVolatile;
  }

  private onStep(step: NodeEffect): void {
    this.endUs = this.world.kernel.now;
    if (this.listener !== undefined) return this.listener.onStep?.(step);
    const { kind: type, node } = step;
    this.stepKinds.add(type);
    if (this.countNow(`instant ${node}`) === 1)
      this.sites.add({ kind: 'instant', node, type, atUs: this.endUs });
  }

  private isOpen(node: string): boolean {
    return this.world.healedMs === undefined && !this.world.isImmune(node);
  }
}
