import type { Monitor } from '../../sim/index.ts';
import { systemThreadId } from './node-thread-time.ts';

/**
 * Shared memory between a worker and the thread that watches it. The worker counts how often it
 * enters code under test, and writes whose: if the count stands still, that code did not return.
 */
const ENTRIES = 0;
const PATIENCE = 1;
const INCARNATION = 2;
const NAME_LENGTH = 3;
const EVENT = 4;
const THREAD = 5;
const INTS = 6;
const NAME_BYTES = 64;
const TIME_OFFSET = INTS * 4;
const NAME_OFFSET = TIME_OFFSET + 8;

/** Names are remembered up to so many, whatever the code under test calls its nodes. */
const MOST_NAMES = 4096;

/** How many times longer the simulator's own work around a run may take. */
const OWN_PATIENCE = 12;

/** How many times longer checks may take than an event. */
const JUDGING_PATIENCE = 6;

/** Where the code under test was when it was last seen. */
export interface LastSeen {
  readonly node: string;
  readonly incarnation: number;
  readonly timeUs: number;
  /** Number of the event. */
  readonly event: number;
}

export function watchdogMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(NAME_OFFSET + NAME_BYTES);
}

/** The worker's side. */
export class WatchdogWriter {
  private readonly ints: Int32Array;
  private readonly time: Float64Array;
  private readonly name: Uint8Array;
  /** What the names that were seen look like in memory: encoding one takes longer than an event. */
  private readonly encoded = new Map<string, Uint8Array>();
  private lastNode = '';

  constructor(memory: SharedArrayBuffer) {
    this.ints = new Int32Array(memory, 0, INTS);
    this.time = new Float64Array(memory, TIME_OFFSET, 1);
    this.name = new Uint8Array(memory, NAME_OFFSET, NAME_BYTES);
    this.ints[THREAD] = systemThreadId();
  }

  /** Code under test is loaded: it belongs to no node. */
  readonly loading = (): void => this.monitor({ id: '', incarnation: 0 }, 0, 0);

  /** Runs for every event that enters a node: a few plain stores. */
  readonly monitor: Monitor = (owner, timeUs, event) => {
    this.time[0] = timeUs;
    this.ints[EVENT] = event;
    this.ints[INCARNATION] = owner.incarnation;
    if (owner.id !== this.lastNode) this.rename(owner.id);
    this.ints[ENTRIES] = (this.ints[ENTRIES] as number) + 1;
    this.ints[PATIENCE] = 1;
  };

  /** The checks of a scenario run. They get longer, since a hard history takes its time. */
  readonly judging = (): void => {
    this.monitor({ id: 'the checks', incarnation: 0 }, this.time[0] as number, 0);
    this.ints[PATIENCE] = JUDGING_PATIENCE;
  };

  /** No code under test runs until the next entry. */
  readonly idle = (): void => {
    this.ints[PATIENCE] = 0;
  };

  private rename(id: string): void {
    this.lastNode = id;
    const bytes = this.encoded.get(id) ?? this.encode(id);
    // A name has a few letters: faster than `set`, which is a call out of compiled code.
    for (let i = 0; i < bytes.length; i++) this.name[i] = bytes[i] as number;
    this.ints[NAME_LENGTH] = bytes.length;
  }

  private encode(id: string): Uint8Array {
    if (this.encoded.size === MOST_NAMES) this.encoded.clear();
    const bytes = new TextEncoder().encode(id).subarray(0, NAME_BYTES);
    this.encoded.set(id, bytes);
    return bytes;
  }
}

/** The side of the thread that watches. */
export class WatchdogReader {
  private readonly ints: Int32Array;
  private readonly time: Float64Array;
  private readonly name: Uint8Array;
  private entries = -1;
  private since = 0;

  constructor(memory: SharedArrayBuffer) {
    this.ints = new Int32Array(memory, 0, INTS);
    this.time = new Float64Array(memory, TIME_OFFSET, 1);
    this.name = new Uint8Array(memory, NAME_OFFSET, NAME_BYTES);
  }

  /** The worker's thread, as the system numbers it: 0 if that is not known. */
  get systemThreadId(): number {
    return this.ints[THREAD] as number;
  }

  /** The worker is given something to do: from here on it counts how long it takes. */
  start(): void {
    this.entries = this.ints[ENTRIES] as number;
    this.since = 0;
  }

  /**
   * How long code has been running without returning, in ms, divided by how many times longer than
   * an event it may take.
   * @param ranMs for how long the worker has run since the start
   */
  heldMs(ranMs: number): number {
    const entries = this.ints[ENTRIES] as number;
    const patience = (this.ints[PATIENCE] as number) || OWN_PATIENCE;
    if (entries !== this.entries) {
      this.entries = entries;
      this.since = ranMs;
    }
    return (ranMs - this.since) / patience;
  }

  lastSeen(): LastSeen {
    const bytes = this.name.slice(0, this.ints[NAME_LENGTH]);
    return {
      node: new TextDecoder().decode(bytes),
      incarnation: this.ints[INCARNATION] as number,
      timeUs: this.time[0] as number,
      event: this.ints[EVENT] as number,
    };
  }
}
