/** Runs a compiled Go program as a WebAssembly instance whose clocks and I/O are simulated. */
import type { StepLog } from '../../../framework/definitions/recording/step-log.ts';
import type { StepReader } from '../record/step-reader.ts';
import { Script } from 'node:vm';
import { OPEN_FLAGS, type FileCall } from './file-call.ts';
import { callWithoutFileSystem } from './no-file-system.ts';
import type { Program } from './node-build.ts';
import { InstancePool, type Imports, type WasmInstance } from './node-instance-pool.ts';
import type { ProcessFiles } from './process-files.ts';

/** A message between the simulator and a program. See shims/host/host.go. */
export interface Frame {
  readonly op: number;
  readonly id: number;
  readonly n: number;
  readonly parts: readonly Bytes[];
  /** In a recorded run, the ID of the step that produced the frame, if that is known. */
  readonly step?: number | undefined;
}

/** Binary data as a string with one character per byte, which is cheaper than a typed array. */
export type Bytes = string;

/** Methods of Buffer that Node's type declarations leave out. */
type RawBuffer = Buffer & {
  latin1Slice(start: number, end: number): string;
  latin1Write(text: string, offset: number): number;
};

/** Everything that a program can observe of the outside. All of it must be deterministic. */
export interface InstanceHost {
  /** The monotonic clock, in ns. */
  readonly elapsedNs: number;
  /** The wall clock, in ns since {@link EPOCH_S}. Nanoseconds since 1970 would not be exact. */
  readonly clockNs: number;
  readonly pid: number;
  /** Returns the next random number. */
  uint32(): number;
  /** Receives each line that the program prints. */
  print(line: string): void;
  /**
   * Called with a lock's address when the program takes that lock, if the integer that was passed
   * to {@link Instance.watch} has changed.
   */
  changed(lock: number): void;
  /** The address of each type that any process of the run has registered with gob, by name. */
  readonly gobTypes: Map<string, number>;
  /** The functions to call when the run has ended. All processes of a run share this list. */
  readonly runEnd: (() => void)[];
  /** True for a server that runs Raft. It needs more memory than a client. */
  readonly isReplica?: boolean;
  /** The files and sockets of the process. Undefined outside lab 1. */
  readonly system?: SystemCalls | undefined;
}

interface SystemCalls {
  readonly files: ProcessFiles;
  /** Stores a file call, to be executed once all goroutines are blocked. */
  queueFileCall(call: FileCall): void;
  /** Registers a listener, and returns the address that it must use. */
  bind(network: string, address: string): string;
}

/** An object of the class `Go` in the toolchain's wasm_exec.js. Each instance needs its own. */
interface GoGlue {
  readonly importObject: { readonly gojs: Imports };
  argv: string[];
  env: Record<string, string>;
  exit: (code: number) => void;
  exited: boolean;
  mem: DataView;
  run(instance: object): void;
}

/** The offsets of the fields of `mailbox` in shims/host/host.go. */
const MAILBOX = {
  outPtr: 0,
  outLen: 4,
  inPtr: 8,
  inLen: 12,
  inCap: 16,
  needsGC: 20,
  switchSeed: 24,
  watched: 28,
  seen: 32,
  iterations: 36,
  maxStallMs: 40,
  stepsPtr: 44,
  stepsLen: 48,
  skipsSteps: 52,
  elapsedNs: 56,
  isTimer: 64,
};

/** The size of a frame's header in bytes: four 32-bit integers (op, id, n and the part count). */
const FRAME_HEADER_BYTES = 16;

/** The Unix time at which virtual time starts: January 1, 2026. */
const EPOCH_S = 1_767_225_600;

/**
 * While the program runs, its wall clock advances by 1 µs per this many loop iterations, so that a
 * long computation does not take zero time. Prints and short debugging loops do not move the clock.
 */
const ITERATIONS_PER_MICROSECOND = 8192;

/** The memory limit of one process. A typical server of the labs uses 1% of it. */
const MAX_MEMORY_BYTES = 1 << 30;

const NO_FRAMES: readonly Frame[] = [];
const NO_MEMORY = Buffer.alloc(0) as RawBuffer;
const decoder = new TextDecoder();

/** The globals that wasm_exec.js uses. They are shadowed by parameters with simulated values. */
const GLOBALS = ['fs', 'process', 'path', 'crypto', 'performance', 'Date', 'console'];

/** Receives what an instrumented program records. */
export interface ProgramRecorder {
  readonly steps: StepReader;
  /** Returns false if the running event's code is not needed. */
  isWanted(): boolean;
  warn(node: string, text: string): void;
  /** The recording's log, which has to know whose output the simulator is handling. */
  readonly log: Pick<StepLog, 'outputStep'>;
}

/** A program compiled to machine code, from which any number of instances can be started. */
export class Template {
  readonly pool: InstancePool;
  /** The descriptors of the types that instances have registered with gob, by their name. */
  readonly descriptors: Map<string, string> = new Map();
  readonly program: Omit<Program, 'code' | 'support'>;
  private readonly defineGlue: (...globals: unknown[]) => new () => GoGlue;

  constructor({ code, support, ...program }: Program) {
    this.pool = new InstancePool(code);
    this.program = program;
    // run() is made synchronous, so that it leaves no pending promise behind.
    const glue = support
      .replace('async run(instance)', 'run(instance)')
      .replace('await this._exitPromise;', '');
    const parameters = ['globalThis', ...GLOBALS].join(', ');
    const source = `(function (${parameters}) {${glue}\nreturn globalThis.Go;\n})`;
    const script = new Script(source, { filename: 'wasm_exec.js' });
    this.defineGlue = script.runInThisContext() as typeof this.defineGlue;
  }

  createGlue(globals: Record<string, unknown>): GoGlue {
    const Go = this.defineGlue(globals, ...GLOBALS.map((name) => globals[name]));
    return new Go();
  }
}

/**
 * A running Go program. It executes only while the simulator calls into it, and each call returns
 * when all goroutines are blocked.
 */
export class Instance {
  /** Undefined until the program exits. */
  exitCode: number | undefined = undefined;
  /** The monotonic time at which to call {@link wake}, in ns. Infinity if no timer is set. */
  wakeAtNs: number = Infinity;
  /** The import path of the student's module. */
  readonly module: string;
  readonly recorder: ProgramRecorder | undefined;
  private readonly go: GoGlue;
  private readonly host: InstanceHost;
  /** Undefined once the run has ended and another process may be using the instance. */
  private wasm: WasmInstance | undefined;
  private memoryView = NO_MEMORY;
  /**
   * The address of the struct through which the simulator and the Go program exchange data, or 0
   * until the program has reported it.
   */
  private mailbox = 0;
  private timeoutId = 0;
  private unfinishedLine = '';

  /** Starts the program and runs its initialization. */
  constructor(template: Template, host: InstanceHost, recorder?: ProgramRecorder) {
    this.recorder = recorder;
    const { module, variables, sharesGobTypes } = template.program;
    this.host = host;
    this.module = module;
    this.go = template.createGlue(
      this.createGlobals(sharesGobTypes ? host.gobTypes : new Map(), template),
    );
    this.go.argv = ['faultlab'];
    this.go.env = { ...variables, GODEBUG: 'randautoseed=1' };
    this.go.exit = (code) => void (this.exitCode = code);
    Object.assign(this.go.importObject.gojs, this.createClockImports());
    const { gojs } = this.go.importObject;
    const { instance, release } = template.pool.take(gojs, host.runEnd, host.isReplica === true);
    this.wasm = instance;
    // Return the instance to the pool only when the run ends, and not when the process crashes,
    // because invariant checks may still read the memory of a crashed process.
    if (release !== undefined) host.runEnd.push(() => this.detach(), release);
    this.go.run(instance);
  }

  private get exports(): WasmInstance['exports'] {
    if (this.wasm === undefined) throw new Error('a Go process was used after its run had ended');
    return this.wasm.exports;
  }

  private detach(): void {
    this.wasm = undefined;
    this.memoryView = NO_MEMORY;
    this.go.exited = true;
  }

  /** The program's wall clock, in ms since 1970. */
  get wallClockMs(): number {
    return EPOCH_S * 1000 + Math.floor(this.host.clockNs / 1e6);
  }

  /** Passes the host's monotonic clock to the program. Call it after each change of that clock. */
  updateClock(): void {
    // The package that has the mailbox may be initialized after one that blocks, or exits.
    if (this.mailbox === 0) return;
    this.memory().writeDoubleLE(this.host.elapsedNs, this.mailbox + MAILBOX.elapsedNs);
  }

  /** Runs the timers that are due. */
  wake(): void {
    this.wakeAtNs = Infinity;
    if (this.mailbox !== 0) this.memory().writeUInt32LE(1, this.mailbox + MAILBOX.isTimer);
    this.resume();
  }

  /** Passes a frame to the program and runs it until all its goroutines are blocked. */
  enter(op: number, id: number, n: number, parts: readonly Bytes[]): void {
    if (this.exitCode !== undefined) return;
    let size = FRAME_HEADER_BYTES;
    for (const part of parts) size += 4 + part.length;
    if (size > this.memory().readUInt32LE(this.mailbox + MAILBOX.inCap)) {
      // The frame does not fit into the program's input buffer. Pass only the required size first,
      // which makes the program grow the buffer and return.
      this.memory().writeUInt32LE(size, this.mailbox + MAILBOX.inLen);
      this.exports.resume();
    }
    const memory = this.memory();
    let at = memory.readUInt32LE(this.mailbox + MAILBOX.inPtr);
    memory.writeInt32LE(op, at);
    memory.writeInt32LE(id, at + 4);
    memory.writeInt32LE(n, at + 8);
    memory.writeInt32LE(parts.length, at + 12);
    at += FRAME_HEADER_BYTES;
    for (const part of parts) {
      memory.writeInt32LE(part.length, at);
      memory.latin1Write(part, at + 4);
      at += 4 + part.length;
    }
    memory.writeUInt32LE(size, this.mailbox + MAILBOX.inLen);
    this.resume();
  }

  /** Removes and returns the frames that the program has sent. */
  takeFrames(): readonly Frame[] {
    const memory = this.memory();
    const size = this.mailbox === 0 ? 0 : memory.readUInt32LE(this.mailbox + MAILBOX.outLen);
    if (size === 0) return NO_FRAMES;
    memory.writeUInt32LE(0, this.mailbox + MAILBOX.outLen);
    let at = memory.readUInt32LE(this.mailbox + MAILBOX.outPtr);
    const [start, end] = [at, at + size];
    const outputs = this.recorder?.steps.takeOutputs();
    const frames: Frame[] = [];
    while (at < end) {
      const step = outputs?.get(at - start)?.step;
      const op = memory.readUInt32LE(at);
      const id = memory.readUInt32LE(at + 4);
      const n = memory.readInt32LE(at + 8);
      const parts: Bytes[] = [];
      let remaining = memory.readUInt32LE(at + 12);
      at += FRAME_HEADER_BYTES;
      for (; remaining > 0; remaining--) {
        const next = at + 4 + memory.readUInt32LE(at);
        parts.push(memory.latin1Slice(at + 4, next));
        at = next;
      }
      frames.push({ op, id, n, parts, step });
    }
    return frames;
  }

  /**
   * Sets the seed for extra goroutine switches in later calls into the program. 0 turns them off.
   */
  setSwitchSeed(seed: number): void {
    this.memory().writeUInt32LE(seed, this.mailbox + MAILBOX.switchSeed);
  }

  /**
   * Lets the simulator stall a goroutine for up to `ms` at some of the goroutine switches that
   * {@link setSwitchSeed} adds.
   */
  allowStalls(ms: number): void {
    this.memory().writeUInt32LE(ms, this.mailbox + MAILBOX.maxStallMs);
  }

  /**
   * Makes the program call {@link InstanceHost.changed} whenever it takes a lock and the integer at
   * `address` differs from its present value.
   */
  watch(address: number): void {
    const memory = this.memory();
    memory.writeUInt32LE(address, this.mailbox + MAILBOX.watched);
    memory.writeInt32LE(memory.readInt32LE(address), this.mailbox + MAILBOX.seen);
  }

  /** Returns true if the program has asked for a garbage collection, and clears that request. */
  takeGcRequest(): boolean {
    const memory = this.memory();
    if (memory.readUInt32LE(this.mailbox + MAILBOX.needsGC) === 0) return false;
    memory.writeUInt32LE(0, this.mailbox + MAILBOX.needsGC);
    return true;
  }

  /** Returns a view of the program's memory. The view becomes invalid when the memory grows. */
  memory(): RawBuffer {
    // When the memory grows, the old view gets length 0. Testing for that is faster than fetching
    // the current buffer every time.
    if (this.memoryView.length === 0) {
      const { buffer } = this.exports.mem;
      if (buffer.byteLength > MAX_MEMORY_BYTES) {
        throw programError(`the process uses more than ${MAX_MEMORY_BYTES >> 20} MB of memory`);
      }
      this.memoryView = Buffer.from(buffer) as RawBuffer;
      this.go.mem = new DataView(buffer);
    }
    return this.memoryView;
  }

  private resume(): void {
    if (this.recorder !== undefined) {
      this.memory().writeUInt32LE(
        Number(!this.recorder.isWanted()),
        this.mailbox + MAILBOX.skipsSteps,
      );
    }
    try {
      this.exports.resume();
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw programError('stack overflow, probably caused by infinite recursion');
    } finally {
      if (this.recorder !== undefined) this.takeSteps(this.recorder);
    }
  }

  private takeSteps(recorder: ProgramRecorder): void {
    const memory = this.memory();
    const start = memory.readUInt32LE(this.mailbox + MAILBOX.stepsPtr);
    const length = memory.readUInt32LE(this.mailbox + MAILBOX.stepsLen);
    memory.writeUInt32LE(0, this.mailbox + MAILBOX.stepsLen);
    if (length > 0) recorder.steps.read(memory.toString('utf8', start, start + length));
  }

  /** Returns the functions that replace the real clocks and timers of wasm_exec.js. */
  private createClockImports(): Imports {
    const { go, host } = this;
    const setInt64 = (at: number, value: number): void => {
      go.mem.setUint32(at, value, true);
      go.mem.setUint32(at + 4, Math.floor(value / 2 ** 32), true);
    };
    return {
      'runtime.nanotime1': (sp) => setInt64((sp >>> 0) + 8, host.elapsedNs),
      'runtime.walltime': (sp) => {
        const clockNs = host.clockNs + this.computationNs();
        const seconds = Math.floor(clockNs / 1e9);
        setInt64((sp >>> 0) + 8, EPOCH_S + seconds);
        go.mem.setInt32((sp >>> 0) + 16, clockNs - seconds * 1e9, true);
      },
      'runtime.scheduleTimeoutEvent': (sp) => {
        const delayMs = go.mem.getUint32((sp >>> 0) + 8, true);
        this.wakeAtNs = host.elapsedNs + delayMs * 1e6;
        go.mem.setInt32((sp >>> 0) + 16, ++this.timeoutId, true);
      },
      'runtime.clearTimeoutEvent': (sp) => {
        if (go.mem.getInt32((sp >>> 0) + 8, true) === this.timeoutId) this.wakeAtNs = Infinity;
      },
    };
  }

  private computationNs(): number {
    if (this.mailbox === 0) return 0;
    const iterations = this.go.mem.getUint32(this.mailbox + MAILBOX.iterations, true);
    return Math.floor(iterations / ITERATIONS_PER_MICROSECOND) * 1000;
  }

  /** Returns the object that the program sees as JavaScript's global object. */
  private createGlobals(
    gobTypes: Map<string, number>,
    { descriptors }: Template,
  ): Record<string, unknown> {
    const { host } = this;
    const files = host.system?.files;
    const getRandomValues = (bytes: Uint8Array): Uint8Array => {
      for (let i = 0; i < bytes.length; i++) bytes[i] = host.uint32();
      return bytes;
    };
    const log = (text: string): void => this.write(`${text}\n`);
    const id = (): number => 0;
    return {
      Object,
      Array,
      Uint8Array,
      Uint8ClampedArray,
      Error,
      TextEncoder,
      TextDecoder,
      crypto: { getRandomValues },
      performance: { now: () => host.elapsedNs / 1e6 },
      Date: UtcDate,
      console: { log, warn: log, error: log },
      fs: this.createFs(),
      process: {
        pid: host.pid,
        ppid: 1,
        cwd: () => files?.cwd ?? '/',
        chdir: (folder: string) => files?.changeDirectory(folder),
        umask: () => 0o022,
        getuid: id,
        geteuid: id,
        getgid: id,
        getegid: id,
      },
      path: { resolve: (file: string) => files?.resolve(file) ?? file },
      // The remaining functions are called by Faultlab's shims.
      changed: (lock: number) => host.changed(lock),
      setMailbox: (address: number) => {
        this.mailbox = address;
        this.updateClock();
      },
      shareType: (name: string, address: number, descriptor: string) => {
        gobTypes.set(name, address);
        descriptors.set(name, descriptor);
      },
      sharedTypes: () => [...gobTypes],
      bind: (network: string, address: string) => host.system?.bind(network, address) ?? address,
    };
  }

  /** Returns the object that the program sees as Node's `fs` module. */
  private createFs(): object {
    const { host } = this;
    const fs = {
      constants: OPEN_FLAGS,
      writeSync: (_fd: number, bytes: Uint8Array) => {
        this.write(decoder.decode(bytes));
        return bytes.length;
      },
    };
    return new Proxy(fs, {
      get: (target, name): unknown => {
        if (name in target) return target[name as keyof typeof fs];
        return (...args: unknown[]) => {
          const done = args.pop() as FileCall['done'];
          const call = { name: String(name), args, done };
          if (host.system === undefined) callWithoutFileSystem(call, (line) => host.print(line));
          else host.system.queueFileCall(call);
        };
      },
    });
  }

  /** Splits the program's output into lines. */
  private write(text: string): void {
    const lines = (this.unfinishedLine + text).split('\n');
    this.unfinishedLine = lines.pop()!;
    for (const line of lines) this.host.print(line);
  }
}

/** Creates an error without a JavaScript stack, which would show only Faultlab's own frames. */
function programError(message: string): Error {
  return Object.assign(new Error(message), { stack: message });
}

/** Replaces `Date`. Go uses it only to find the time zone. */
class UtcDate {
  getTimezoneOffset(): number {
    return 0;
  }

  static now(): number {
    return 0;
  }
}
