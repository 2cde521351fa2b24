import { EventEmitter } from 'node:events';
import {
  CrashSignal,
  InvariantViolation,
  LeakError,
  usToMs,
  type Env,
  type Machine,
  type Random,
  type World,
} from '../../../sim/index.ts';
import type { NodeRun, RunningNode } from '../running-node.ts';
import { EventLoop, type LoopOwner } from './event-loop.ts';

/** One incarnation of a node, as the simulator represents it. */
export type Incarnation = NonNullable<Machine['currentIncarnation']>;

/** The settings and callbacks of a process that runs an entry file, as opposed to a library. */
export interface Launch {
  readonly argv: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** The working directory, in the simulated file system. */
  readonly cwd: string;
  /** The real folder that the program sees as `/app`. */
  readonly root: string;
  /** True if standard input stays open. */
  readonly hasInput: boolean;
  readonly formatStack: NonNullable<ErrorConstructor['prepareStackTrace']>;
  onOutput(line: string, stream: 'stdout' | 'stderr'): void;
  /** Called at the end of the event in which the process ended. */
  onExit(exit: Exit): void;
}

/** How a process ended. */
export interface Exit {
  readonly code: number;
  /** `finished` means that the event loop had nothing left to do. */
  readonly cause: 'finished' | 'process.exit' | 'uncaught exception';
  /** The uncaught exception, if there was one. */
  readonly error?: unknown;
}

/** Node's exit code if the event loop is empty while the entry file still awaits a promise. */
const UNSETTLED_AWAIT = 13;

const FIRST_PID = 100;

/** Code that reads a clock this often in one event is waiting for that clock to advance. */
const FREE_CLOCK_READS = 10_000;
/** The time that each further read takes. */
const CLOCK_READ_US = 10;

/** The state of Node.js on one incarnation of one node. A crash discards it. */
export class SimulatedProcess implements LoopOwner {
  readonly run: NodeRun;
  readonly world: World;
  readonly incarnation: Incarnation;
  readonly loop: EventLoop;
  /** The base of the `process` object, on which the code listens for `exit` and other events. */
  readonly events: EventEmitter & { exitCode?: number | string } = new EventEmitter();
  /** The time of the process's start on the node's monotonic clock, in ms. */
  readonly startedMs: number;
  /** Undefined if the node's program only calls libraries that use Node.js. */
  readonly launch: Launch | undefined;
  /** The state of each simulated module; see `perProcess`. */
  readonly slots: unknown[] = [];
  /** Functions that close the process's sockets when it ends. A crash of the node skips them. */
  readonly closers: (() => void)[] = [];
  /** The node's env, which stays usable after the process has exited. */
  readonly nodeEnv: Env;
  /** Identifies the process within its run, such as `api#2.1`. */
  readonly name: string;
  /** True while the entry file is suspended in a top-level `await`. */
  isAwaitingMain = false;
  private exit: Exit | undefined = undefined;
  private isExiting = false;
  private hasEmittedExit = false;
  private hasReportedExit = false;
  private firstEvent: number;
  private settledEvent = -1;
  private clockReads = { event: -1, count: 0 };

  /** @param ordinal the number of this process among those of the node's incarnation */
  constructor({ env, run }: RunningNode, ordinal: number, launch?: Launch) {
    this.name = `${env.id}#${env.incarnation}.${ordinal}`;
    this.launch = launch;
    this.loop = new EventLoop(this);
    this.nodeEnv = env;
    this.run = run;
    this.world = run.world;
    this.incarnation = run.world.kernel.current as Incarnation;
    this.startedMs = this.monotonicMs;
    this.firstEvent = this.world.kernel.event;
  }

  /** The node's env. Throws the crash signal after an exit, which unwinds the code that ran on. */
  get env(): Env {
    if (this.exit !== undefined && this.exit.cause !== 'finished') throw CrashSignal.instance;
    return this.nodeEnv;
  }

  get isAlive(): boolean {
    return this.incarnation.alive && (this.exit === undefined || this.exit.cause === 'finished');
  }

  /**
   * Like `env.now()`, but not an env call. Reading a clock is therefore never a crash point, and
   * code that only mentions Node.js keeps its digests.
   */
  get nowMs(): number {
    return usToMs(this.incarnation.clock.read(this.world.kernel.stepNow));
  }

  /** Like `env.monotonic()`, but not an env call. */
  get monotonicMs(): number {
    return usToMs(this.incarnation.clock.elapsed(this.world.kernel.stepNow));
  }

  /** Call this when the program reads a clock, so that a loop that waits for a time can end. */
  countClockRead(): void {
    const { kernel } = this.world;
    if (this.clockReads.event !== kernel.event) this.clockReads = { event: kernel.event, count: 0 };
    if (++this.clockReads.count <= FREE_CLOCK_READS) return;
    kernel.spentUs += CLOCK_READ_US;
    this.incarnation.hold(kernel.stepNow);
  }

  /** Differs between machines, and is the same after a restart, as in a container. */
  get pid(): number {
    return FIRST_PID + this.world.nodeIds().indexOf(this.incarnation.id);
  }

  get exitCode(): number {
    return Number(this.events.exitCode ?? 0);
  }

  get isRunning(): boolean {
    return this.world.kernel.current === this.incarnation;
  }

  /** Returns a new random stream of this incarnation, which is independent of `env.random`. */
  randomStream(purpose: string): Random {
    return this.world.streams.once(`nodejs/${purpose}/${this.name}`);
  }

  /** Runs the ticks and microtasks of an event that did not go through the event loop. */
  settle(): void {
    if (this.settledEvent !== this.world.kernel.event) this.loop.run(() => {});
  }

  onUnsettled(): void {
    if (this.firstEvent !== this.world.kernel.event) return;
    // The process may have started too late in this event for `settle` to be called at its end.
    this.firstEvent = -1;
    this.incarnation.wake(() => {});
  }

  /** Implements `process.exit`. */
  exitNow(code: number): never {
    this.end({ code, cause: 'process.exit' });
    if (this.launch === undefined) {
      const machine = this.world.machine(this.incarnation.id);
      machine.ownExit = new Error(`process.exit(${code})`);
      machine.keepPower();
      this.world.crash(this.incarnation.id);
    }
    throw CrashSignal.instance;
  }

  onUncaught(error: unknown, origin: string = 'uncaughtException'): void {
    if (!this.isAlive) return;
    if (error instanceof InvariantViolation || error instanceof LeakError) {
      return this.world.kernel.thrown(this.incarnation, error);
    }
    try {
      this.events.emit('uncaughtExceptionMonitor', error, origin);
      if (!this.events.emit('uncaughtException', error, origin)) this.die(error, 1);
    } catch (again) {
      // Node.js exits with 7 if the handler itself throws.
      if (again !== CrashSignal.instance) this.die(again, 7);
    }
  }

  onRejection(reason: unknown, promise: unknown): boolean {
    const { events, loop } = this;
    if (events.listenerCount('unhandledRejection') > 0) {
      loop.nextTick(() => events.emit('unhandledRejection', reason, promise));
    } else if (this.launch !== undefined || events.listenerCount('uncaughtException') > 0) {
      this.onUncaught(reason, 'unhandledRejection');
    } else return false;
    return true;
  }

  onSettled(): void {
    this.settledEvent = this.world.kernel.event;
    const { launch, loop, events } = this;
    if (launch === undefined || !this.incarnation.alive) return;
    if (this.exit === undefined && loop.references === 0 && !this.isExiting) {
      this.isExiting = true;
      loop.run(() => events.emit('beforeExit', this.exitCode));
      this.isExiting = false;
      const code = this.exitCode || (this.isAwaitingMain ? UNSETTLED_AWAIT : 0);
      if (loop.references === 0) this.end({ code, cause: 'finished' });
    }
    if (this.exit === undefined || this.hasReportedExit) return;
    this.hasReportedExit = true;
    launch.onExit(this.exit);
  }

  /** True once the process has ended. Its node may still deliver the data that it has written. */
  get hasEnded(): boolean {
    return this.exit !== undefined;
  }

  private die(error: unknown, code: number): void {
    if (this.launch === undefined) this.world.kernel.thrown(this.incarnation, error);
    else this.end({ code, cause: 'uncaught exception', error });
  }

  private end(exit: Exit): void {
    if (this.exit !== undefined) return;
    const { events } = this;
    events.exitCode = exit.code;
    if (!this.hasEmittedExit) {
      this.hasEmittedExit = true;
      try {
        events.emit('exit', exit.code);
      } catch (error) {
        if (error !== CrashSignal.instance) this.die(error, 7);
      }
    }
    for (const close of this.closers) close();
    // Data that the process has written to its sockets is still sent.
    this.loop.flush();
    this.exit ??= { ...exit, code: this.exitCode };
  }
}
