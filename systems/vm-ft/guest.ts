/**
 * The guest: the virtual machine that VMware FT replicates. It runs a key-value server for strings,
 * and is deterministic except for its interrupts and the results of its devices. It uses at most
 * one device per instruction.
 *
 * To make divergence visible to clients, every reply includes a token for its key. The guest
 * derives the token from a random number, the clock and the timing of interrupts when the key is
 * first used. A backup that has diverged therefore returns a different token.
 */

/** A client's request. */
export interface Packet {
  readonly client: string;
  readonly number: number;
  readonly key: string;
  /** The string to append. Undefined for a read. */
  readonly text?: string | undefined;
}

/** The guest's reply to a {@link Packet}. */
export interface Reply {
  readonly number: number;
  /**
   * The string "TOKEN TEXT". TOKEN is a random value that stays the same for a key, and TEXT is the
   * key's string before the request was executed.
   */
  readonly value: string;
}

/** An event that the host delivers to the guest between two instructions. */
export type Interrupt =
  | { readonly kind: 'packet'; readonly packet: Packet }
  | { readonly kind: 'timer' }
  /** The guest's pending disk write has completed. */
  | { readonly kind: 'written' };

/** The virtual devices that the host provides to the guest. */
export interface Devices {
  clock(): number;
  random(): number;
  /** Returns a disk block, or undefined if the disk is unavailable. The guest then tries again. */
  read(block: string): string | undefined;
  /** Starts writing a disk block. The guest then waits for a `written` interrupt. */
  write(block: string, content: string): void;
  send(client: string, reply: Reply): void;
}

/** The request that the guest is serving. */
interface Task {
  readonly packet: Packet;
  /** The next action that the guest takes for this request. */
  next: 'read' | 'random' | 'clock' | 'write' | 'wait' | 'answer';
  /** The instruction count at which `next` runs. Until then, the guest simulates computation. */
  until: number;
  token: string;
}

interface State {
  /** The instruction counter: the number of instructions (steps) executed so far. */
  ic: number;
  /** A hash of the instruction counts at which timer interrupts arrived. */
  ticks: number;
  task: Task | null;
  /** The cached copy of the last disk block that was used. */
  block: { readonly key: string; text: string } | null;
  readonly packets: Packet[];
  readonly tokens: [key: string, token: string][];
  readonly replies: [client: string, reply: Reply][];
}

/** The number of instructions between an input and the output that depends on it. */
const WORK = 6;

/** One copy of the virtual machine. */
export class Guest {
  private readonly state: State;
  private readonly devices: Devices;

  /**
   * Creates a guest.
   * @param copy the result of another guest's {@link copy}. Default: a machine that just booted
   */
  constructor(devices: Devices, copy?: string) {
    this.devices = devices;
    const empty = { task: null, block: null, packets: [], tokens: [], replies: [] };
    this.state = copy === undefined ? { ic: 0, ticks: 0, ...empty } : (JSON.parse(copy) as State);
  }

  /** The number of instructions (steps) that the guest has executed. */
  get ic(): number {
    return this.state.ic;
  }

  /** Returns the guest's whole state as JSON. Pass it to the constructor to clone the guest. */
  copy(): string {
    return JSON.stringify(this.state);
  }

  /** The packets that wait for the guest, oldest first. */
  get queue(): readonly Packet[] {
    return this.state.packets;
  }

  /**
   * Returns a short fingerprint of the guest's state, for comparing the primary with the backup. It
   * covers the fields that show a divergence first, and is much cheaper than `copy`.
   */
  summary(): string {
    const { ic, ticks, task, block, packets, replies } = this.state;
    const at = `${task?.packet.client} ${task?.next} ${task?.token}`;
    const last = replies.at(-1)?.[1].number;
    return `${ic} ${ticks} ${at} ${block?.text.length} ${packets.length} ${last}`;
  }

  /** Delivers an interrupt before the guest's next instruction. */
  interrupt(interrupt: Interrupt): void {
    const { state } = this;
    const { task, ic } = state;
    if (interrupt.kind === 'packet') state.packets.push(interrupt.packet);
    if (interrupt.kind === 'timer') state.ticks = (31 * state.ticks + ic) % 1_000_003;
    if (interrupt.kind === 'written' && task?.next === 'wait') {
      Object.assign(task, { next: 'answer', until: ic + WORK });
    }
  }

  /**
   * Issues the pending disk write again, if there is one. Call it after a failover, because the old
   * primary may not have completed the write (§3.4).
   */
  repeatWrite(): void {
    if (this.state.task?.next === 'wait') this.write(this.state.task);
  }

  /** Executes one instruction. */
  step(): void {
    const { state } = this;
    state.ic++;
    if (state.task === null) this.startTask(state.packets.shift());
    else if (state.ic >= state.task.until) this.execute(state.task);
  }

  private startTask(packet: Packet | undefined): void {
    if (packet === undefined) return;
    const { state, devices } = this;
    const last = lookUp(state.replies, packet.client);
    if (last === undefined || packet.number > last.number) {
      const next = state.block?.key === packet.key ? 'random' : 'read';
      state.task = { packet, next, until: 0, token: '' };
    } else if (packet.number === last.number) devices.send(packet.client, last);
  }

  private execute(task: Task): void {
    const { state, devices } = this;
    const { key, text } = task.packet;
    switch (task.next) {
      case 'read': {
        const content = devices.read(key);
        if (content === undefined) return;
        state.block = { key, text: content };
        task.next = 'random';
        return;
      }
      case 'random':
        task.token = String(devices.random());
        task.next = 'clock';
        return;
      case 'clock':
        task.token += `.${devices.clock()}`;
        task.next = text === undefined ? 'answer' : 'write';
        task.until = state.ic + WORK;
        return;
      case 'write':
        task.next = 'wait';
        return this.write(task);
      case 'wait':
        return;
      case 'answer':
        return this.reply(task);
    }
  }

  private write({ packet }: Task): void {
    this.devices.write(packet.key, this.state.block!.text + packet.text!);
  }

  private reply({ packet, token }: Task): void {
    const { state, devices } = this;
    const { client, number, key, text = '' } = packet;
    if (lookUp(state.tokens, key) === undefined) {
      state.tokens.push([key, `${token}.${state.ticks}`]);
    }
    const reply = { number, value: `${lookUp(state.tokens, key)} ${state.block!.text}` };
    state.block!.text += text;
    const last = state.replies.findIndex(([id]) => id === client);
    state.replies.splice(last, last < 0 ? 0 : 1);
    state.replies.push([client, reply]);
    state.task = null;
    devices.send(client, reply);
  }
}

function lookUp<T>(entries: readonly (readonly [string, T])[], name: string): T | undefined {
  return entries.find(([known]) => known === name)?.[1];
}
