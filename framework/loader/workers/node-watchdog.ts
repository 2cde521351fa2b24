import { onUserStep } from '../../definitions/judge/user-step.ts';
import type { KnownFailure } from '../../definitions/define/verdict.ts';
import type { LastSeen } from './killed-run.ts';
import type { Monitor } from '../../../sim/index.ts';
import { LOOK_MS, systemThreadId } from './node-thread-time.ts';

/**
 * The layout of the memory that a worker shares with the thread that watches it. The worker counts
 * each entry into code under test and records the node. If the count stops increasing, that code
 * has not returned.
 */
const ENTRIES = 0;
const TIMEOUT_FACTOR = 1;
const INCARNATION = 2;
const NAME_LENGTH = 3;
const EVENT = 4;
const THREAD = 5;
const SEED_INDEX = 6;
/** The number of the call of a user's `step` that a check is making, or 0. */
const STEP = 7;
/** The number of the call of a `step` that has taken as long as a hang. The reader writes it. */
const HUNG_STEP = 8;
/** The reader sets this to 1 to ask for a new status of the run. */
const WANTS_STATUS = 9;
const SEARCHED_RUN = 10;
/**
 * The number of 32-bit integers at the start of the shared memory. It is even, so that the 64-bit
 * time that follows them is aligned.
 */
const INTS = 12;
const NAME_BYTES = 1024;
const TIME_OFFSET = INTS * 4;
const NAME_OFFSET = TIME_OFFSET + 8;
const STATUS_OFFSET = NAME_OFFSET + NAME_BYTES;
const STATUS_BYTES = 512;

/** Maximum number of cached node names, because the code under test may create any number. */
const MAX_CACHED_NAMES = 4096;

/**
 * The simulator's own work before and after a run may take this many times as long as the hang
 * limit.
 */
const SIMULATOR_FACTOR = 12;

/** Separates the texts that take the place of a node's name during the checks. */
const SEPARATOR = '\0';

/** Each check at the end of a run may take this many times as long as the hang limit. */
const CHECKS_FACTOR = 6;

export function watchdogMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(STATUS_OFFSET + STATUS_BYTES);
}

/** The shared integers of each watchdog that follows this thread. */
const watchers: Int32Array[] = [];

/** Waits for a tool, such as a compiler, whose time must not count as a hang of the user's code. */
export async function awaitTool<T>(running: Promise<T>): Promise<T> {
  const timer = setInterval(() => {
    for (const ints of watchers) Atomics.add(ints, ENTRIES, 1);
  }, LOOK_MS);
  try {
    return await running;
  } finally {
    clearInterval(timer);
  }
}

/** The worker's side of the watchdog, which records its progress in the shared memory. */
export class WatchdogWriter {
  private readonly ints: Int32Array;
  private readonly time: Float64Array;
  private readonly name: Uint8Array;
  /** Caches encoded node names, because encoding one takes longer than an event. */
  private readonly encoded = new Map<string, Uint8Array>();
  private lastNode = '';
  private readonly status: Uint8Array;
  /** Describes the run that is being simulated, if there is one. */
  private statusOfRun: (() => string) | undefined;

  constructor(memory: SharedArrayBuffer) {
    this.ints = new Int32Array(memory, 0, INTS);
    this.time = new Float64Array(memory, TIME_OFFSET, 1);
    this.name = new Uint8Array(memory, NAME_OFFSET, NAME_BYTES);
    this.status = new Uint8Array(memory, STATUS_OFFSET);
    this.monitor.onRun = (status) => (this.statusOfRun = status);
    this.ints[THREAD] = systemThreadId();
    watchers.push(this.ints);
    onUserStep((call) => (this.ints[STEP] = call));
  }

  /** Records that the code under test is being loaded, outside of any node. */
  readonly loading = (): void => this.monitor({ id: '', incarnation: 0 }, 0, 0);

  /** Records an event that enters a node. This is a hot path, so it does only a few stores. */
  readonly monitor: Monitor = (owner, timeUs, event) => {
    this.time[0] = timeUs;
    this.ints[EVENT] = event;
    this.ints[INCARNATION] = owner.incarnation;
    if (owner.id !== this.lastNode) this.rename(owner.id);
    this.ints[ENTRIES] = (this.ints[ENTRIES] as number) + 1;
    this.ints[TIMEOUT_FACTOR] = 1;
    if (this.ints[WANTS_STATUS] === 1) this.writeStatus();
  };

  /** Records that the checks, or one of them, have started. A hard history needs more time. */
  readonly judging = (check?: string, stall?: KnownFailure): void => {
    this.statusOfRun = undefined;
    const texts = ['the checks', check, ...(stall ? [stall.check, stall.message] : [])];
    this.monitor({ id: texts.join(SEPARATOR), incarnation: 0 }, this.time[0] as number, 0);
    this.ints[TIMEOUT_FACTOR] = CHECKS_FACTOR;
    this.ints[STEP] = 0;
  };

  /** Records which seed of the current request is starting. */
  startSeed(index: number): void {
    this.ints[SEED_INDEX] = index;
    this.startSearchedRun(0);
  }

  startSearchedRun(number: number): void {
    this.ints[SEARCHED_RUN] = number;
  }

  /** Records that no code under test is running. */
  readonly idle = (): void => {
    this.ints[TIMEOUT_FACTOR] = 0;
    this.statusOfRun = undefined;
  };

  private writeStatus(): void {
    this.ints[WANTS_STATUS] = 0;
    const bytes = new TextEncoder().encode(this.statusOfRun?.() ?? '');
    this.status.fill(0).set(bytes.subarray(0, STATUS_BYTES));
  }

  private rename(id: string): void {
    this.lastNode = id;
    const bytes = this.encoded.get(id) ?? this.encode(id);
    // For a short name, a loop is faster than `set`, which calls into the runtime.
    for (let i = 0; i < bytes.length; i++) this.name[i] = bytes[i] as number;
    this.ints[NAME_LENGTH] = bytes.length;
  }

  private encode(id: string): Uint8Array {
    if (this.encoded.size === MAX_CACHED_NAMES) this.encoded.clear();
    const bytes = new TextEncoder().encode(id).subarray(0, NAME_BYTES);
    this.encoded.set(id, bytes);
    return bytes;
  }
}

/** The main thread's side of the watchdog, which reads the worker's progress. */
export class WatchdogReader {
  private readonly ints: Int32Array;
  private readonly time: Float64Array;
  private readonly name: Uint8Array;
  private readonly statusBytes: Uint8Array;
  private entries = -1;
  private since = 0;
  private step = { call: 0, since: 0 };

  constructor(memory: SharedArrayBuffer) {
    this.ints = new Int32Array(memory, 0, INTS);
    this.time = new Float64Array(memory, TIME_OFFSET, 1);
    this.name = new Uint8Array(memory, NAME_OFFSET, NAME_BYTES);
    this.statusBytes = new Uint8Array(memory, STATUS_OFFSET);
  }

  /** The run's limit and waiting clients, as of the previous {@link heldMs}. May be empty. */
  get status(): string {
    return new TextDecoder().decode(this.statusBytes.slice()).split('\0')[0]!;
  }

  /** The operating system's ID of the worker thread, or 0 if it is unknown. */
  get systemThreadId(): number {
    return this.ints[THREAD] as number;
  }

  /** The number of the current run in its seed's search, or 0 outside a search. */
  get searchedRun(): number {
    return this.ints[SEARCHED_RUN]!;
  }

  /** The index of the running seed among those of the current request. */
  get seedIndex(): number {
    return this.ints[SEED_INDEX] as number;
  }

  /** The multiple of the hang limit that applies now. It is 1 while code under test runs. */
  get factor(): number {
    return (this.ints[TIMEOUT_FACTOR] as number) || SIMULATOR_FACTOR;
  }

  /** Resets the timer. Call it when the worker receives a request. */
  start(): void {
    this.entries = this.ints[ENTRIES] as number;
    this.since = 0;
    this.ints[SEED_INDEX] = 0;
  }

  /**
   * Returns how long the worker's current code has run without returning, in ms, for comparison
   * with the hang limit. In a phase that has a longer limit, such as the checks, the time is
   * divided by that phase's factor.
   * @param ranMs the worker's CPU time since {@link start}
   */
  heldMs(ranMs: number): number {
    this.ints[WANTS_STATUS] = 1;
    const entries = this.ints[ENTRIES] as number;
    if (entries !== this.entries) {
      this.entries = entries;
      this.since = ranMs;
    }
    const heldMs = (ranMs - this.since) / this.factor;
    const call = this.ints[STEP] as number;
    if (call !== this.step.call) this.step = { call, since: ranMs };
    this.ints[HUNG_STEP] = ranMs - this.step.since > heldMs ? call : 0;
    return heldMs;
  }

  lastSeen(): LastSeen {
    const name = new TextDecoder().decode(this.name.slice(0, this.ints[NAME_LENGTH]));
    const isChecking = this.factor === CHECKS_FACTOR;
    const isInStep = this.ints[STEP] !== 0 && this.ints[STEP] === this.ints[HUNG_STEP];
    const [node = '', check, failed, message = ''] = name.split(SEPARATOR);
    return {
      node,
      ...(isChecking && { check, isInStep }),
      ...(isChecking && failed !== undefined && { stall: { check: failed, message } }),
      incarnation: this.ints[INCARNATION] as number,
      timeUs: this.time[0] as number,
      event: this.ints[EVENT] as number,
    };
  }
}
