import { perRun } from '../harness/define/per-run.ts';
import type { Env, Peer, Timer } from '../sim/index.ts';
import { FileError, type FileCall } from './file-call.ts';
import type { LockWatcher } from './raft-view.ts';
import type { Bytes, Frame, Instance, InstanceHost } from './node-instance.ts';
import type { Memory, Shape } from './memory.ts';
import { beforeEnd, GoPanic, Standstill } from './panic.ts';
import type { ProcessFiles } from './process-files.ts';
import { textIn, utf8 } from './text.ts';

/** Frames to a program and from it; the same numbers as in shims/host/host.go. */
const TO = { make: 1, request: 2, answer: 3, ask: 4, collect: 5, seed: 6, trace: 7, stacks: 8 };
const FROM = { made: 1, call: 2, reply: 3, result: 4, save: 5, apply: 6 };

/** A program that has not answered for so long, in virtual time, never will. */
const STUCK_MS = 10_000;

/** A test may fail before that: after so long a trace says what the program is at. */
const SLOW_MS = 1000;

/** The largest number of a process on Linux. */
const MOST_PID = 4_000_000;

const gobTypesOf = perRun(() => new Map<string, number>());

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** Makes a program for a node; it is running when it is returned. */
export type Start = (around: InstanceHost) => Instance;

/** Something of ours that a program calls; `done` may be called at once. */
export type Target = (
  method: string,
  args: readonly Bytes[],
  n: number,
  done: (answer: Bytes) => void,
) => void;

/** What a layer does with what its program sends. */
export interface Receiver {
  save(frame: Frame): void;
  /** Only a Raft under a service of ours hands it anything. */
  apply?(frame: Frame): void;
}

/** A program that has files, and may end by itself. */
export interface Process {
  readonly files: ProcessFiles;
  bind(network: string, address: string): string;
  onExit(exit: GoPanic): void;
  /** It has failed after something that this took time for. */
  onError(error: unknown): void;
}

/**
 * One life of a node as a program in Go. Whatever the program does in an event is carried out at
 * the end of it, in its order: until then all of it is within the program.
 */
export class Life implements LockWatcher {
  /** The remote methods of its layers. */
  methods: readonly string[] = [];
  /** What its Raft is like inside; undefined if it has none, or was not made at once. */
  shape: Shape | undefined = undefined;
  /** Called at the end of each entry. */
  looked: (() => void) | undefined = undefined;
  /** See {@link LockWatcher}. */
  changed: LockWatcher['changed'] = undefined;
  private readonly env: Env;
  private readonly program: Instance;
  private readonly receiver: Receiver | undefined;
  private readonly process: Process | undefined;
  private readonly fileCalls: FileCall[] = [];
  hasExited = false;
  afterExit: (() => void) | undefined = undefined;
  /** It has been told that this program does not answer. */
  private isSlow = false;
  private readonly peers = new Map<string, Peer>();
  private readonly targets = new Map<string, Target>();
  /** Clocks of two machines never agree to the nanosecond, and programs seed by them. */
  private offsetNs: number;
  /** Nor does a clock show the same in two entries: programs name requests by it. */
  private entries = 0;
  /** What the program reads is that of the event, however often it looks. */
  private readonly around: Writable<InstanceHost>;
  private moments: number;
  private isSwitching = false;
  /** What an invariant has said in the middle of an event. */
  private broken: { readonly error: unknown } | undefined = undefined;
  private timer: Timer | undefined = undefined;
  private timerNs = Infinity;
  private readonly printed: string[] = [];
  private readonly answers = new Map<number, (frame: Frame) => void>();
  private asked = 0;

  constructor(env: Env, start: Start, receiver?: Receiver, process?: Process) {
    this.env = env;
    this.receiver = receiver;
    this.process = process;
    this.offsetNs = env.random.below(1_000_000);
    this.moments = env.random.uint32();
    this.around = {
      elapsedNs: 0,
      clockNs: 0,
      uint32: () => env.random.uint32(),
      print: (line) => void this.printed.push(line),
      pid: (this.moments % MOST_PID) + 2,
      changed: (lock) => {
        try {
          this.changed?.(lock);
        } catch (error) {
          // The program must not take it for a panic of its own.
          this.broken = { error };
        }
      },
      gobTypes: gobTypesOf(env),
      system: process && {
        files: process.files,
        bind: (network, address) => process.bind(network, address),
        queueFileCall: (call) => void this.fileCalls.push(call),
      },
    };
    this.readClocks();
    this.program = start(this.around);
    this.program.enter(TO.seed, env.random.uint32() | 0, env.random.uint32() | 0, []);
    env.log(() => {
      this.program.enter(TO.trace, 0, 0, []);
      return 'a program in Go begins';
    });
    this.settle();
  }

  make(layer: string, n: number, ...parts: Bytes[]): void {
    this.enter(TO.make, 0, n, [layer, ...parts]);
  }

  /**
   * The same of a server, which has to be there at once: if it sleeps before, it was started so
   * much earlier.
   */
  makeServer(layer: string, n: number, ...parts: Bytes[]): void {
    this.make(layer, n, ...parts);
    const untilNs = this.around.elapsedNs + STUCK_MS * 1e6;
    while (this.methods.length === 0 && this.timerNs <= untilNs) {
      this.timer!.cancel();
      this.offsetNs += this.timerNs - this.around.elapsedNs;
      this.wake();
    }
    if (this.methods.length === 0) throw this.standstill('make', STUCK_MS);
  }

  /** To be read between events alone. */
  readonly memory = (): Memory => this.program.memory();

  watch(at: number): void {
    this.program.watch(at);
  }

  /** Servers are called through these from now on; all others as the node's env has them. */
  reach(peers: readonly Peer[]): void {
    for (const peer of peers) this.peers.set(peer.id, peer);
  }

  /** What the program calls by this name is not another node, but something of ours. */
  offer(name: string, target: Target): void {
    this.targets.set(name, target);
  }

  /**
   * Ask a layer something; `done` is called at once if nothing keeps the program from answering.
   */
  ask(question: string, n: number, parts: readonly Bytes[], done?: (frame: Frame) => void): void {
    const id = ++this.asked;
    if (done !== undefined) this.answers.set(id, done);
    this.enter(TO.ask, id, n, [question, ...parts]);
  }

  /**
   * The same of something that should not take long: otherwise the program stands still, and its
   * node fails with what its goroutines are at.
   */
  askSoon(question: string, parts: readonly Bytes[], done: (frame: Frame) => void): void {
    let isAnswered = false;
    this.ask(question, 0, parts, (frame) => {
      isAnswered = true;
      done(frame);
    });
    if (isAnswered) return;
    this.env.setTimer(SLOW_MS, () => {
      if (isAnswered || this.isSlow || this.hasExited) return;
      this.isSlow = true;
      this.env.log(() => {
        const standstill = this.standstill(question, SLOW_MS);
        return standstill.isAllowed ? [] : standstill.line;
      });
    });
    this.env.setTimer(STUCK_MS, () => {
      if (isAnswered || this.hasExited) return;
      const standstill = this.standstill(question, STUCK_MS);
      if (!standstill.isAllowed) throw standstill;
    });
  }

  /** Carry out a request of another node, be that written in Go or in TypeScript. */
  request(method: string, args: unknown, done: (reply: unknown) => void): void {
    const id = ++this.asked;
    const isOurs = typeof args !== 'string';
    this.answers.set(id, ({ parts }) => done(isOurs ? fieldsIn(parts[0]!) : parts[0]));
    const content = isOurs ? utf8(JSON.stringify(args)) : args;
    this.enter(TO.request, id, isOurs ? 1 : 0, [method, content]);
  }

  /** The process is over: from now on nothing happens in it. */
  end(): void {
    if (this.hasExited) return;
    this.hasExited = true;
    this.timer?.cancel();
    this.afterExit?.();
  }

  private standstill(question: string, ms: number): Standstill {
    this.program.enter(TO.stacks, 0, 0, []);
    return new Standstill(question, ms, this.printed.splice(0), this.program.module);
  }

  private readClocks(): void {
    const { env, around, offsetNs } = this;
    const elapsedNs = Math.round(env.monotonic() * 1e6) + offsetNs;
    around.elapsedNs = Math.max(around.elapsedNs, elapsedNs);
    around.clockNs = Math.round(env.now() * 1e6) + offsetNs + this.entries++;
  }

  private enter(op: number, id: number, n: number, parts: readonly Bytes[]): void {
    this.during(() => this.program.enter(op, id, n, parts));
  }

  /** Let the program run by something that happens, and carry out what it asks for. */
  private during(happens: () => void): void {
    if (this.hasExited) return;
    this.readClocks();
    this.drawSwitches();
    happens();
    this.settle();
  }

  private wake(): void {
    this.timer = undefined;
    // No sleep is exact: programs ask afterwards whether more than so much time has passed.
    this.around.elapsedNs = Math.max(this.around.elapsedNs, this.timerNs + 1);
    this.timerNs = Infinity;
    this.during(() => this.program.wake());
  }

  /** A fault of kind `buggify` may let goroutines switch where they usually do not. */
  private drawSwitches(): void {
    const isSwitching = this.env.buggify('goroutine switches');
    if (isSwitching) this.moments = (Math.imul(this.moments, 1_664_525) + 1_013_904_223) >>> 0;
    if (isSwitching || this.isSwitching) this.program.setSwitchSeed(isSwitching ? this.moments : 0);
    this.isSwitching = isSwitching;
  }

  /** Carry out what the program has asked for. */
  private settle(): void {
    if (this.broken !== undefined) throw this.broken.error;
    if (this.process !== undefined) this.useFiles(this.process);
    for (const frame of this.program.takeFrames()) this.carryOut(frame);
    const { exitCode } = this.program;
    const printed = this.printed.splice(0);
    this.env.log(() => beforeEnd(printed));
    if (exitCode !== undefined && !this.hasExited) {
      const exit = new GoPanic(exitCode, printed, this.program.module);
      if (this.process === undefined) throw exit;
      this.end();
      this.process.onExit(exit);
    }
    if (this.hasExited) return;
    // In an entry of its own, when all goroutines wait: it must not come between any two of them.
    if (this.program.takeGcRequest()) this.program.enter(TO.collect, 0, 0, []);
    this.setTimer();
    this.looked?.();
  }

  /** Carry out what it asks of files, until it asks for nothing more. */
  private useFiles({ files, onError }: Process): void {
    for (let call = this.fileCalls.shift(); call !== undefined; call = this.fileCalls.shift()) {
      const { name, args, done } = call;
      try {
        const result = files.call(name, args, this.program.wallClockMs);
        if (result instanceof Promise) {
          result.then((value) => this.during(() => done(null, value))).catch(onError);
        } else done(null, result);
      } catch (error) {
        // What has a code is for the program to deal with.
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
    const delayMs = (atNs - this.around.elapsedNs) / 1e6;
    this.timer = atNs === Infinity ? undefined : this.env.setTimer(delayMs, () => this.wake());
  }

  private carryOut(frame: Frame): void {
    const { op, id, parts } = frame;
    switch (op) {
      case FROM.made:
        this.methods = parts[0]!.split(' ');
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
        this.answers.get(id)?.(frame);
        this.answers.delete(id);
    }
  }

  private call({ id, n, parts: [to = '', method = '', ...args] }: Frame): void {
    const target = this.targets.get(to);
    if (target !== undefined) {
      target(method, args, n, (answer) => this.enter(TO.answer, id, 1, [answer]));
      return;
    }
    const peer = this.peers.get(to) ?? this.env.peer(to);
    // A server of ours takes and answers fields, one in Go bytes.
    const isOurs = n === 1;
    peer.request(wireName(method), isOurs ? fieldsIn(args[0]!) : args[0], (reply) => {
      const isAnswered = isOurs ? reply !== undefined : typeof reply === 'string';
      const answer = isOurs ? utf8(JSON.stringify(reply ?? {})) : (reply as Bytes);
      this.enter(TO.answer, id, isAnswered ? 1 : 0, [isAnswered ? answer : '']);
    });
  }
}

/** Methods that the contracts of our layers name. */
const SHARED = ['Get', 'Put', 'FreezeShard', 'InstallShard', 'DeleteShard'];

/** What `Raft.RequestVote` and `KVServer.Get` are called between nodes: `RequestVote`, `get`. */
export function wireName(method: string): string {
  const name = method.slice(method.indexOf('.') + 1);
  return SHARED.includes(name) ? lowered(name) : name;
}

function lowered(name: string): string {
  return name.charAt(0).toLowerCase() + name.slice(1);
}

/** A reply in JSON, under the names that our layers give to its fields. */
function fieldsIn(text: Bytes): Readonly<Record<string, unknown>> {
  const fields = JSON.parse(textIn(text)) as Readonly<Record<string, unknown>>;
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [lowered(name), value]));
}
