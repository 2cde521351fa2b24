import { perRun, runEndOf } from '../../../framework/definitions/define/per-run.ts';
import { CrashSignal, type Env, type Peer, type Timer } from '../../../sim/index.ts';
import { FileError, type FileCall } from './file-call.ts';
import type { LockWatcher } from './raft-fields/memory-reader.ts';
import type { Bytes, Frame, Instance, InstanceHost } from './node-instance.ts';
import type { Memory, Shape } from './raft-fields/memory.ts';
import {
  outputBeforeExit,
  GoExitError,
  BlockedCallError,
  describeBlockedHandler,
  placeWithin,
} from './panic.ts';
import type { ProcessFiles } from './process-files.ts';
import { FloodWatch } from './flood-watch.ts';
import { registerServer, whyRejected } from './labrpc-rules.ts';
import { afterRunning, runningMs } from './running-time.ts';
import { SlowHandlers } from './slow-handlers.ts';
import { utf8 } from './text.ts';
import { ownLines, traceLines, WARNING } from './trace-lines.ts';
import { parseFields, wireName } from './wire-names.ts';

/**
 * The type codes of the messages (frames) to and from a Go program. They must match
 * shims/host/host.go.
 */
const TO = { make: 1, request: 2, answer: 3, ask: 4, collect: 5, seed: 6, trace: 7, stacks: 8 };
const FROM = { made: 1, call: 2, reply: 3, result: 4, save: 5, apply: 6 };

/** The `n` of an answer that makes the calling goroutine panic. */
const REJECTED = 2;

/** A call that should return at once is deadlocked after this many ms, not counting pauses. */
const STUCK_MS = 10_000;

/**
 * A call that is blocked for this many ms is noted in the trace, because the test may fail before
 * {@link STUCK_MS} is reached.
 */
const SLOW_MS = 1000;

/** Go code cannot set the timeout of a `Call`, so it waits for a running handler on any network. */
const AS_LABRPC = { waitsForHandler: true };

const NO_LINES: readonly string[] = [];

/** Approximately the largest process ID on Linux. */
const MAX_PID = 4_000_000;

/** The types that the processes of a run have registered with gob. */
const gobTypesOf = perRun(() => new Map<string, number>());

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** Starts a program for a node. The program has been initialized when this returns. */
export type Start = (host: InstanceHost) => Instance;

/** A function of the simulator that a program can call. It may call `done` synchronously. */
export type Target = (
  method: string,
  args: readonly Bytes[],
  n: number,
  done: (answer: Bytes) => void,
) => void;

/** Handles the messages with which a Go program saves its state or applies a log entry. */
export interface Receiver {
  save(frame: Frame): void;
  /** Called only if the program is a Raft whose service is written in TypeScript. */
  apply?(frame: Frame): void;
}

/** The operating system services of a process of lab 1, which may also exit on its own. */
export interface ProcessSystem {
  readonly files: ProcessFiles;
  /** Registers a listener, and returns the address that it must use. */
  bind(network: string, address: string): string;
  /** Called when the process exits or panics. It may throw `exit` to fail the run. */
  onExit(exit: GoExitError): void;
  /** Called with an error that occurs in a promise callback, where it cannot be thrown. */
  onError(error: unknown): void;
}

/**
 * One incarnation of a node that runs a Go program.
 *
 * The program runs until all its goroutines are blocked. Its effects, such as messages and saves,
 * are queued as frames meanwhile, and are then applied in order within the same simulator event.
 */
export class GoProcess implements LockWatcher {
  /** The RPC methods that the program serves, such as `Raft.RequestVote`. */
  methods: readonly string[] = [];
  /** The memory layout of the program's Raft. Undefined if it has none yet. */
  shape: Shape | undefined = undefined;
  /** Called each time the program has run and all its goroutines are blocked again. */
  afterEntry: (() => void) | undefined = undefined;
  /** Called instead of `afterEntry` if the program has panicked, or a check has rejected it. */
  onFailure: (() => void) | undefined = undefined;
  /** Called when the program takes a lock, if Raft's commit index has changed in its memory. */
  changed: LockWatcher['changed'] = undefined;
  /** Called with each RPC that may have promised something. See shims/host/outline.go. */
  onPromise: ((method: string, outline: string) => void) | undefined = undefined;
  /** Called with each RPC that the program sends. It returns a listener for the reply. */
  onRequest: ((to: string, method: string, args: unknown) => (reply: unknown) => void) | undefined =
    undefined;
  private readonly env: Env;
  private readonly program: Instance;
  private readonly receiver: Receiver | undefined;
  private readonly system: ProcessSystem | undefined;
  private readonly fileCalls: FileCall[] = [];
  hasExited = false;
  /** The step of a result that is checked after the program's effects, but in the same event. */
  resultStep: number | undefined = undefined;
  /** Called once, when the process terminates for any reason. */
  afterExit: (() => void) | undefined = undefined;
  /** True once the trace has reported a blocked call. */
  private hasReportedBlock = false;
  private readonly peers = new Map<string, Peer>();
  private readonly targets = new Map<string, Target>();
  /**
   * A random offset for this process's clocks. Real clocks never agree to the nanosecond, and
   * programs use them as seeds.
   */
  private offsetNs: number;
  /**
   * The number of calls into the program so far. It is added to the wall clock, so that no two
   * calls see the same time. Some programs use timestamps as unique IDs.
   */
  private entries = 0;
  /** The node's monotonic clock at the last call into the program. */
  private enteredMs = 0;
  /**
   * The clocks and I/O that the program sees. The clocks are updated before each call into the
   * program.
   */
  private readonly host: Writable<InstanceHost>;
  private switchSeed: number;
  private isSwitching = false;
  /** An invariant violation that was found while the program was running. */
  private violation: { readonly error: unknown } | undefined = undefined;
  private timer: Timer | undefined = undefined;
  private timerNs = Infinity;
  private readonly printed: string[] = [];
  private readonly pendingCalls = new Map<number, (frame: Frame) => void>();
  private readonly slowHandlers = new SlowHandlers();
  private readonly flood = new FloodWatch();
  private lastCallId = 0;
  /** In a recorded run, the step that has produced the frame that is being handled. */
  private frameStep: number | undefined = undefined;

  constructor(env: Env, start: Start, receiver?: Receiver, system?: ProcessSystem) {
    this.env = env;
    this.receiver = receiver;
    this.system = system;
    this.offsetNs = env.random.below(1_000_000);
    this.switchSeed = env.random.uint32();
    this.host = {
      elapsedNs: 0,
      clockNs: 0,
      uint32: () => env.random.uint32(),
      print: (line) => {
        if (line.startsWith(WARNING)) this.warn(line.slice(1));
        this.printed.push(line);
      },
      pid: (this.switchSeed % MAX_PID) + 2,
      changed: (lock) => {
        try {
          this.changed?.(lock);
        } catch (error) {
          // Store the violation for later, because throwing here would cause a panic in the
          // program.
          this.violation = { error };
        }
      },
      gobTypes: gobTypesOf(env),
      runEnd: runEndOf(env),
      isReplica: receiver !== undefined,
      system: system && {
        files: system.files,
        bind: (network, address) => system.bind(network, address),
        queueFileCall: (call) => void this.fileCalls.push(call),
      },
    };
    this.readClocks();
    this.program = start(this.host);
    // If a Go `init` function has opened a file, it is still waiting for the result. Execute its
    // file calls now, so that `main` can start.
    if (system !== undefined) this.executeFileCalls(system);
    this.program.enter(TO.seed, env.random.uint32() | 0, env.random.uint32() | 0, []);
    // Only a traced run calls this function, and only such a run needs the program's trace.
    env.log(() => {
      this.program.enter(TO.trace, 0, 0, []);
      return NO_LINES;
    });
    this.applyEffects();
  }

  make(layer: string, n: number, ...parts: Bytes[]): void {
    this.enter(TO.make, 0, n, [layer, ...parts]);
  }

  /**
   * Creates a server inside the Go program. The server must be ready for RPCs when this method
   * returns. If its constructor sleeps, the process's clocks are therefore moved forward, as if the
   * process had been started that much earlier.
   */
  makeServer(layer: string, n: number, ...parts: Bytes[]): void {
    this.make(layer, n, ...parts);
    const untilNs = this.host.elapsedNs + STUCK_MS * 1e6;
    while (this.methods.length === 0 && this.timerNs <= untilNs) {
      this.timer!.cancel();
      this.offsetNs += this.timerNs - this.host.elapsedNs;
      this.wake();
    }
    if (this.methods.length === 0) throw this.blockedCall('make', STUCK_MS);
  }

  /**
   * Returns the program's memory. Its contents are consistent only while the program is not
   * running.
   */
  readonly memory = (): Memory => this.program.memory();

  watch(at: number): void {
    this.program.watch(at);
  }

  /** Routes later calls to these nodes through the given peers instead of `env.peer`. */
  usePeers(peers: readonly Peer[]): void {
    for (const peer of peers) this.peers.set(peer.id, peer);
  }

  /** Makes a function of the simulator callable by the program under the given name. */
  provide(name: string, target: Target): void {
    this.targets.set(name, target);
  }

  /**
   * Calls a function of the program. `done` is called synchronously unless that function blocks.
   */
  invoke(name: string, n: number, parts: readonly Bytes[], done?: (frame: Frame) => void): void {
    const id = ++this.lastCallId;
    if (done !== undefined) this.pendingCalls.set(id, done);
    this.enter(TO.ask, id, n, [name, ...parts]);
  }

  /**
   * Like {@link invoke}, for a function that must not block for long. If it does, the node fails
   * with the stacks of its blocked goroutines.
   */
  invokeNonBlocking(name: string, parts: readonly Bytes[], done: (frame: Frame) => void): void {
    let hasReply = false;
    this.invoke(name, 0, parts, (frame) => {
      hasReply = true;
      done(frame);
    });
    if (hasReply) return;
    const isBlocked = (): boolean => !hasReply && !this.hasExited;
    afterRunning(this.env, this.enteredMs, SLOW_MS, isBlocked, () => {
      if (this.hasReportedBlock) return;
      this.hasReportedBlock = true;
      this.env.log(() => {
        const blockedCall = this.blockedCall(name, SLOW_MS);
        return blockedCall.isAllowed ? [] : this.warn(blockedCall.line);
      });
    });
    afterRunning(this.env, this.enteredMs, STUCK_MS, isBlocked, () => {
      const blockedCall = this.blockedCall(name, STUCK_MS);
      if (!blockedCall.isAllowed) throw blockedCall;
    });
  }

  /** Executes an RPC from another node, which may be written in Go or in TypeScript. */
  request(method: string, args: unknown, done: (reply: unknown) => void): void {
    const id = ++this.lastCallId;
    const isPlain = typeof args !== 'string';
    this.pendingCalls.set(id, ({ parts: [reply, outline = ''] }) => {
      if (outline !== '') this.onPromise?.(wireName(method), outline);
      done(isPlain ? parseFields(reply!) : reply);
    });
    const content = isPlain ? utf8(JSON.stringify(args)) : args;
    this.enter(TO.request, id, isPlain ? 1 : 0, [method, content]);
    if (this.pendingCalls.has(id)) this.slowHandlers.add(id, method, runningMs(this.env));
  }

  /** Says where the goroutine that runs a function of the solution is blocked. */
  placeWithin(name: string): string | undefined {
    return this.hasExited ? undefined : placeWithin(name, this.dumpStacks(), this.program.module);
  }

  /** Terminates the process. Later calls into the program are ignored. */
  end(): void {
    if (this.hasExited) return;
    this.hasExited = true;
    this.timer?.cancel();
    this.afterExit?.();
  }

  /** Adds a line of the trace to the explanation, if the run is recorded. Returns the line. */
  private warn(line: string): string {
    this.program.recorder?.warn(this.env.id, line);
    return line;
  }

  private blockedCall(name: string, ms: number): BlockedCallError {
    return new BlockedCallError(name, ms, this.dumpStacks(), this.program.module);
  }

  private dumpStacks(): string[] {
    this.program.enter(TO.stacks, 0, 0, []);
    return this.printed.splice(0);
  }

  /**
   * Returns the trace's line about a handler that has been blocked for long, if one is due. It must
   * not call `env`, because crash points count those calls, and only a traced run gets here.
   */
  private readonly slowHandlerLine = (): string | string[] => {
    const slow = this.slowHandlers.takeDue(runningMs(this.env, this.enteredMs));
    if (slow === undefined) return [];
    return describeBlockedHandler(slow, this.dumpStacks(), this.program.module) ?? [];
  };

  private readClocks(): void {
    const { env, host, offsetNs } = this;
    this.enteredMs = env.monotonic();
    const elapsedNs = Math.round(this.enteredMs * 1e6) + offsetNs;
    host.elapsedNs = Math.max(host.elapsedNs, elapsedNs);
    host.clockNs = Math.round(env.now() * 1e6) + offsetNs + this.entries++;
  }

  private enter(op: number, id: number, n: number, parts: readonly Bytes[]): void {
    this.run(() => this.program.enter(op, id, n, parts));
  }

  /** Updates the clocks, runs the program, and applies its effects. */
  private run(resume: () => void): void {
    if (this.hasExited) return;
    this.readClocks();
    this.program.updateClock();
    this.drawSwitches();
    resume();
    try {
      this.applyEffects();
    } catch (error) {
      if (!(error instanceof CrashSignal)) this.onFailure?.();
      throw error;
    }
  }

  private wake(): void {
    this.timer = undefined;
    // Advance the clock to at least 1 ns past the timer's deadline. A real sleep always overshoots,
    // and programs check that strictly more than their timeout has elapsed.
    this.host.elapsedNs = Math.max(this.host.elapsedNs, this.timerNs + 1);
    this.timerNs = Infinity;
    this.run(() => this.program.wake());
  }

  /**
   * Decides whether the next call into the program also switches goroutines at lock releases, which
   * exposes races. A `buggify` fault in the run turns these extra switches on.
   */
  private drawSwitches(): void {
    const isSwitching = this.env.buggify('goroutine switches');
    if (isSwitching)
      this.switchSeed = (Math.imul(this.switchSeed, 1_664_525) + 1_013_904_223) >>> 0;
    if (isSwitching || this.isSwitching)
      this.program.setSwitchSeed(isSwitching ? this.switchSeed : 0);
    this.isSwitching = isSwitching;
  }

  /** Applies the messages, saves and other effects that the program queued while it was running. */
  private applyEffects(): void {
    // The handler of a frame may call into the program again.
    const outerStep = this.frameStep;
    this.setOutputStep(undefined);
    if (this.violation !== undefined) throw this.violation.error;
    if (this.system !== undefined) this.executeFileCalls(this.system);
    for (const frame of this.program.takeFrames()) {
      this.setOutputStep(frame.step);
      this.handleFrame(frame);
      this.setOutputStep(undefined);
    }
    const { exitCode } = this.program;
    const lines = this.printed.length === 0 ? NO_LINES : this.printed.splice(0);
    this.env.log(() => {
      traceLines(this.env, outputBeforeExit(lines));
      return NO_LINES;
    });
    const printed = ownLines(lines);
    if (exitCode !== undefined && !this.hasExited) {
      const exit = new GoExitError(exitCode, printed, this.program.module);
      if (this.system === undefined) throw exit;
      this.end();
      this.system.onExit(exit);
    }
    if (this.hasExited) return;
    this.flood.count(printed, this.host.elapsedNs);
    // Collect garbage in a separate call into the program, while all goroutines are blocked, so
    // that a collection cannot change their order.
    if (this.program.takeGcRequest()) this.program.enter(TO.collect, 0, 0, []);
    this.env.log(this.slowHandlerLine);
    this.setTimer();
    this.afterEntry?.();
    this.setOutputStep(outerStep, this.resultStep);
    this.resultStep = undefined;
  }

  private setOutputStep(frameStep: number | undefined, resultStep?: number): void {
    const { recorder } = this.program;
    this.frameStep = frameStep;
    if (recorder !== undefined) recorder.log.outputStep = frameStep ?? resultStep;
  }

  /** Executes the queued file calls. Each result resumes the program, which may queue more. */
  private executeFileCalls({ files, onError }: ProcessSystem): void {
    for (let call = this.fileCalls.shift(); call !== undefined; call = this.fileCalls.shift()) {
      // Another goroutine may have ended the process since this call was queued.
      if (this.program.exitCode !== undefined) break;
      const { name, args, done } = call;
      try {
        const result = files.call(name, args, this.program.wallClockMs);
        if (result instanceof Promise) {
          result.then((value) => this.run(() => done(null, value))).catch(onError);
        } else done(null, result);
      } catch (error) {
        // The program handles a FileError itself. Any other error fails the node.
        if (!(error instanceof FileError)) throw error;
        done(error);
      }
    }
    files.flush();
  }

  private setTimer(): void {
    const atNs = this.program.wakeAtNs;
    if (atNs === this.timerNs) return;
    this.timer?.cancel();
    this.timerNs = atNs;
    const delayMs = (atNs - this.host.elapsedNs) / 1e6;
    this.timer = atNs === Infinity ? undefined : this.env.setTimer(delayMs, () => this.wake());
  }

  private handleFrame(frame: Frame): void {
    const { op, id, parts } = frame;
    switch (op) {
      case FROM.made:
        this.methods = registerServer(this.env, parts[0]!);
        if (parts[1] !== '') this.shape = JSON.parse(parts[1]!) as Shape;
        break;
      case FROM.call:
        this.call(frame);
        break;
      case FROM.save:
        this.receiver!.save(frame);
        break;
      case FROM.apply:
        this.receiver!.apply!(frame);
        break;
      default:
        this.pendingCalls.get(id)?.(frame);
        this.pendingCalls.delete(id);
        this.slowHandlers.delete(id);
    }
  }

  private call({ id, n, parts }: Frame): void {
    const to = parts[0]!;
    const target = this.targets.get(to);
    if (target !== undefined) {
      target(parts[1]!, parts.slice(2), n, (answer) => this.enter(TO.answer, id, 1, [answer]));
      return;
    }
    const peer = this.peers.get(to) ?? this.env.peer(to);
    const rejection = whyRejected(this.env, peer.id, parts[1]!, parts[3]);
    if (rejection !== undefined) return this.enter(TO.answer, id, REJECTED, [rejection]);
    // A server in TypeScript exchanges plain objects. A server in Go exchanges encoded bytes.
    const isPlain = n === 1;
    const method = wireName(parts[1]!);
    const message = isPlain ? parseFields(parts[2]!) : parts[2];
    const onReply = this.onRequest?.(to, method, message);
    const done = (reply: unknown): void => {
      const hasReply = isPlain ? reply !== undefined : typeof reply === 'string';
      if (hasReply) onReply?.(reply);
      const answer = isPlain ? utf8(JSON.stringify(reply ?? {})) : (reply as Bytes);
      this.enter(TO.answer, id, hasReply ? 1 : 0, [hasReply ? answer : '']);
    };
    peer.request(method, message, done, AS_LABRPC);
  }
}
