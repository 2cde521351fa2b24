import { Script } from 'node:vm';
import type { Program } from './node-build.ts';

/** A message over the border; see shims/host/host.go. */
export interface Frame {
  readonly op: number;
  readonly id: number;
  readonly n: number;
  readonly parts: readonly Bytes[];
}

/** Bytes as a string in which each is a character: cheaper to make and to keep than an array. */
export type Bytes = string;

/** What Node's types leave out. */
type RawBuffer = Buffer & {
  latin1Slice(start: number, end: number): string;
  latin1Write(text: string, at: number): number;
};

/** A function of Node's `fs` that a program calls, with its arguments and what takes the result. */
export interface FileCall {
  readonly name: string;
  readonly args: readonly unknown[];
  readonly done: (error: unknown, value?: unknown) => void;
}

/** What a program sees of the world around it; all of it must be the same in every run. */
export interface Surroundings {
  /** Time that has passed, in ns. */
  readonly elapsedNs: number;
  /** What the clock shows, in ns since {@link EPOCH_S}: since 1970 they would not be exact. */
  readonly clockNs: number;
  uint32(): number;
  /** It has printed a line. */
  print(line: string): void;
  /** See {@link Instance.watch}: the integer is another one, and this lock has been taken. */
  changed(lock: number): void;
  /** The number of its process. */
  readonly pid: number;
  /** Takes what it asks of files, carried out when all goroutines wait. Absent = it has none. */
  readonly files?: ((call: FileCall) => void) | undefined;
}

/** Go's own support code: an object for each instance. */
interface Support {
  readonly importObject: { readonly gojs: Record<string, (sp: number) => void> };
  readonly argv: string[];
  env: Record<string, string>;
  exit: (code: number) => void;
  exited: boolean;
  mem: DataView;
  _inst: { readonly exports: Exports };
  run(instance: object): void;
}

interface Exports {
  readonly mem: { readonly buffer: ArrayBuffer };
  resume(): void;
}

/** What is used of it: Node's types name no more than its namespace. */
const { WebAssembly: wasm } = globalThis as unknown as {
  readonly WebAssembly: {
    readonly Module: new (code: Uint8Array) => object;
    readonly Instance: new (module: object, imports: object) => { readonly exports: Exports };
  };
};

type MakeSupport = (world: object, ...names: unknown[]) => new () => Support;

/** Wake up once time has come so far. */
export interface Alarm {
  readonly atNs: number;
}

const BOX = {
  outPtr: 0,
  outLen: 4,
  inPtr: 8,
  inLen: 12,
  inCap: 16,
  garbage: 20,
  switches: 24,
  watched: 28,
  seen: 32,
};
/** What all files are to a program that only writes them; node-patches.ts has the same number. */
const LOG_FILE = 1000;

/** What programs do with their logs, besides writing them. */
const WITHOUT_EFFECT = ['close', 'mkdir', 'fsync', 'unlink', 'rename', 'truncate', 'ftruncate'];

/** When virtual time begins, on the clocks of programs: the first day of 2026. */
const EPOCH_S = 1_767_225_600;

/** What a server may take: those of the labs take a hundredth. */
const MOST_BYTES = 1 << 30;

const NOTHING: readonly Frame[] = [];
const decoder = new TextDecoder();

/** Names that Go's support code takes from the page or from Node, given to it as parameters. */
const NAMES = ['globalThis', 'fs', 'process', 'path', 'crypto', 'performance', 'Date', 'console'];

/** Compiled code of a program, for any number of instances. */
export class Template {
  readonly code: object;
  /** The name of the module in Go that it was built of. */
  readonly module: string;
  readonly variables: Program['variables'];
  private readonly makeSupport: MakeSupport;

  constructor({ code, support, variables, module }: Program) {
    this.code = new wasm.Module(code);
    this.module = module;
    this.variables = variables;
    // It would leave a promise behind that nobody needs.
    const text = support
      .replace('async run(instance)', 'run(instance)')
      .replace('await this._exitPromise;', '');
    const source = `(function (${NAMES.join(', ')}) {${text}\nreturn globalThis.Go;\n})`;
    this.makeSupport = new Script(source, {
      filename: 'wasm_exec.js',
    }).runInThisContext() as MakeSupport;
  }

  support(world: Record<string, unknown>): Support {
    const Go = this.makeSupport(world, ...NAMES.slice(1).map((name) => world[name]));
    return new Go();
  }
}

/** A running program. It does something only while it is entered. */
export class Instance {
  /** The code with which it has ended. */
  exitCode: number | undefined = undefined;
  /** When it wants to be woken up; undefined = never. */
  alarm: Alarm | undefined = undefined;
  readonly module: string;
  private readonly go: Support;
  private readonly around: Surroundings;
  private readonly exports: Exports;
  private seen = Buffer.alloc(0) as RawBuffer;
  private box = 0;
  private alarms = 0;
  private alarmId = 0;
  private line = '';

  constructor(template: Template, around: Surroundings) {
    this.around = around;
    this.module = template.module;
    this.go = template.support(this.world());
    this.go.argv.splice(0, this.go.argv.length, 'faultlab');
    this.go.env = { ...template.variables, GODEBUG: 'randautoseed=1' };
    this.go.exit = (code) => void (this.exitCode = code);
    Object.assign(this.go.importObject.gojs, this.imports());
    const instance = new wasm.Instance(template.code, this.go.importObject);
    this.exports = instance.exports;
    this.go.run(instance);
  }

  /** Time has come so far that it should look at its timers. */
  wake(): void {
    this.alarm = undefined;
    this.resume();
  }

  /** Hand it a frame, and let it run until all its goroutines wait. */
  enter(op: number, id: number, n: number, parts: readonly Bytes[]): void {
    if (this.exitCode !== undefined) return;
    let size = 16;
    for (const part of parts) size += 4 + part.length;
    if (size > this.memory().readUInt32LE(this.box + BOX.inCap)) {
      this.memory().writeUInt32LE(size, this.box + BOX.inLen);
      this.exports.resume();
    }
    const memory = this.memory();
    let at = memory.readUInt32LE(this.box + BOX.inPtr);
    memory.writeInt32LE(op, at);
    memory.writeInt32LE(id, at + 4);
    memory.writeInt32LE(n, at + 8);
    memory.writeInt32LE(parts.length, at + 12);
    at += 16;
    for (const part of parts) {
      memory.writeInt32LE(part.length, at);
      memory.latin1Write(part, at + 4);
      at += 4 + part.length;
    }
    memory.writeUInt32LE(size, this.box + BOX.inLen);
    this.resume();
  }

  /** Let it run until all its goroutines wait. */
  private resume(): void {
    try {
      this.exports.resume();
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw failure('stack overflow: a function calls itself without end');
    }
  }

  /** What it has sent since this was last asked. */
  frames(): readonly Frame[] {
    const memory = this.memory();
    const sent = memory.readUInt32LE(this.box + BOX.outLen);
    if (sent === 0) return NOTHING;
    memory.writeUInt32LE(0, this.box + BOX.outLen);
    let at = memory.readUInt32LE(this.box + BOX.outPtr);
    const end = at + sent;
    const frames: Frame[] = [];
    while (at < end) {
      const op = memory.readUInt32LE(at);
      const id = memory.readUInt32LE(at + 4);
      const n = memory.readInt32LE(at + 8);
      const parts: Bytes[] = [];
      let left = memory.readUInt32LE(at + 12);
      at += 16;
      for (; left > 0; left--) {
        const next = at + 4 + memory.readUInt32LE(at);
        parts.push(memory.latin1Slice(at + 4, next));
        at = next;
      }
      frames.push({ op, id, n, parts });
    }
    return frames;
  }

  /** Goroutines switch at moments that follow from a seed, in what is entered next; 0 = at none. */
  switchBy(seed: number): void {
    this.memory().writeUInt32LE(seed, this.box + BOX.switches);
  }

  /** Look at an integer whenever a lock is taken, and tell if it has changed. */
  watch(at: number): void {
    const memory = this.memory();
    memory.writeUInt32LE(at, this.box + BOX.watched);
    memory.writeInt32LE(memory.readInt32LE(at), this.box + BOX.seen);
  }

  /** Is it time to collect garbage? Says so once. */
  isFull(): boolean {
    const memory = this.memory();
    if (memory.readUInt32LE(this.box + BOX.garbage) === 0) return false;
    memory.writeUInt32LE(0, this.box + BOX.garbage);
    return true;
  }

  /** Its memory; growing makes another object of it. */
  memory(): RawBuffer {
    // The old one is emptied then, which is quicker to see than to ask for the present one.
    if (this.seen.length === 0) {
      const { buffer } = this.exports.mem;
      if (buffer.byteLength > MOST_BYTES) {
        throw failure(`the program takes more than ${MOST_BYTES >> 20} MB of memory`);
      }
      this.seen = Buffer.from(buffer) as RawBuffer;
      this.go.mem = new DataView(buffer);
    }
    return this.seen;
  }

  /** What stands in for clocks, timers and randomness of the host. */
  private imports(): Record<string, (sp: number) => void> {
    const { go, around } = this;
    const setInt64 = (at: number, value: number): void => {
      go.mem.setUint32(at, value, true);
      go.mem.setUint32(at + 4, Math.floor(value / 2 ** 32), true);
    };
    return {
      'runtime.nanotime1': (sp) => setInt64((sp >>> 0) + 8, around.elapsedNs),
      'runtime.walltime': (sp) => {
        const seconds = Math.floor(around.clockNs / 1e9);
        setInt64((sp >>> 0) + 8, EPOCH_S + seconds);
        go.mem.setInt32((sp >>> 0) + 16, around.clockNs - seconds * 1e9, true);
      },
      'runtime.scheduleTimeoutEvent': (sp) => {
        const delayMs = go.mem.getUint32((sp >>> 0) + 8, true);
        this.alarm = { atNs: around.elapsedNs + delayMs * 1e6 };
        this.alarmId = ++this.alarms;
        go.mem.setInt32((sp >>> 0) + 16, this.alarmId, true);
      },
      'runtime.clearTimeoutEvent': (sp) => {
        if (go.mem.getInt32((sp >>> 0) + 8, true) === this.alarmId) this.alarm = undefined;
      },
    };
  }

  /** What the program finds in place of a page. */
  private world(): Record<string, unknown> {
    const { around } = this;
    const getRandomValues = (bytes: Uint8Array): Uint8Array => {
      for (let i = 0; i < bytes.length; i++) bytes[i] = around.uint32();
      return bytes;
    };
    const world: Record<string, unknown> = {
      Object,
      Array,
      Uint8Array,
      Uint8ClampedArray,
      Error,
      TextEncoder,
      TextDecoder,
      crypto: { getRandomValues },
      performance: { now: () => around.elapsedNs / 1e6 },
      Date: Calendar,
      console: { log: this.print, warn: this.print, error: this.print },
      fs: this.files(),
      process: { pid: around.pid, ppid: 1, cwd: () => '/', getuid: () => 0, getgid: () => 0 },
      path: { resolve: (...parts: string[]) => parts.join('/') },
      changed: (lock: number) => around.changed(lock),
      box: (address: number) => void (this.box = address),
    };
    return world;
  }

  private readonly print = (text: string): void => this.say(`${text}\n`);

  private say(text: string): void {
    const lines = (this.line + text).split('\n');
    this.line = lines.pop()!;
    for (const line of lines) this.around.print(line);
  }

  /**
   * Where there are no files, programs may still keep a log: what they write stands in the trace.
   * Who reads one is told that there is none, as a program is by its system.
   */
  private files(): object {
    const flags = { O_WRONLY: 1, O_RDWR: 2, O_CREAT: 64, O_TRUNC: 512, O_APPEND: 1024 };
    const fs = {
      constants: { ...flags, O_EXCL: 128, O_DIRECTORY: 65536 },
      writeSync: (_fd: number, bytes: Uint8Array) => {
        this.say(decoder.decode(bytes));
        return bytes.length;
      },
    };
    const isForWriting = (mode: unknown): boolean =>
      (Number(mode) & (flags.O_WRONLY | flags.O_RDWR)) !== 0;
    return new Proxy(fs, {
      get: (target, name): unknown => {
        if (name in target) return target[name as keyof typeof fs];
        return (...args: unknown[]) => {
          const done = args.pop() as FileCall['done'];
          const { files } = this.around;
          if (files !== undefined) return files({ name: String(name), args, done });
          if (name === 'open' && isForWriting(args[1])) return done(null, LOG_FILE);
          if (WITHOUT_EFFECT.includes(String(name))) return done(null);
          if (name === 'open') {
            this.around.print(`opens ${String(args[0])}: there are no files here`);
          }
          // Who makes room for a log asks first whether there is one.
          const code = name === 'stat' || name === 'lstat' ? 'ENOENT' : 'ENOSYS';
          done(Object.assign(new Error('there are no files here'), { code }));
        };
      },
    });
  }
}

/** An error of the program, of which our own frames say nothing. */
function failure(text: string): Error {
  return Object.assign(new Error(text), { stack: text });
}

/** All that Go asks of a date: the time zone, which is UTC. */
class Calendar {
  getTimezoneOffset(): number {
    return 0;
  }

  static now(): number {
    return 0;
  }
}
