/** Simulates the standard streams and `console`. A program's output goes to the trace. */
import { Console } from 'node:console';
import { Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { format, inspect } from 'node:util';
import { watchShared } from './patches.ts';
import { isScenarioCallback } from '../running-node.ts';
import { mapValues } from './callbacks.ts';
import { currentProcess, perProcess } from './current.ts';
import { LoopReference } from './event-loop.ts';
import type { SimulatedProcess } from './simulated-process.ts';
import { uptimeMs } from './date.ts';

type OutputName = 'stdout' | 'stderr';

/** Splits the output of a process into lines. */
class Output {
  private readonly decoder = new StringDecoder();
  private readonly owner: SimulatedProcess;
  private readonly name: OutputName;
  private partial = '';

  constructor(owner: SimulatedProcess, name: OutputName) {
    this.owner = owner;
    this.name = name;
  }

  write(data: string | Buffer): void {
    if (!this.owner.isAlive) return;
    const text = typeof data === 'string' ? data : this.decoder.write(data);
    const lines = (this.partial + text).split('\n');
    this.partial = lines.pop()!;
    for (const line of lines) this.print(line);
  }

  /** Prints the last line if it has no line break. */
  flush(): void {
    if (this.partial !== '') this.print(this.partial);
    this.partial = '';
  }

  private print(line: string): void {
    const { launch } = this.owner;
    if (launch !== undefined && !isScenarioCallback()) return launch.onOutput(line, this.name);
    // Code that only calls libraries prints to the terminal, like any other node code.
    console[this.name === 'stdout' ? 'log' : 'error']('%s', line);
  }
}

export const outputs: (owner?: SimulatedProcess) => Record<OutputName, Output> = perProcess(
  (owner) => ({ stdout: new Output(owner, 'stdout'), stderr: new Output(owner, 'stderr') }),
);

function writable(output: Output, fd: number): Writable {
  const write = (chunk: Buffer, _encoding: unknown, done: () => void): void => {
    output.write(chunk);
    done();
  };
  return Object.assign(new Writable({ write }), { fd, _isStdio: true });
}

export const stdout: (owner?: SimulatedProcess) => Writable = perProcess((owner) =>
  writable(outputs(owner).stdout, 1),
);
export const stderr: (owner?: SimulatedProcess) => Writable = perProcess((owner) =>
  writable(outputs(owner).stderr, 2),
);

export const stdin: (owner?: SimulatedProcess) => Readable = perProcess((owner) => {
  const input = new Readable({ read() {} });
  const reference = new LoopReference(owner.loop);
  if (owner.launch?.hasInput === true) {
    input.on('resume', () => reference.setActive(true));
    input.on('pause', () => reference.setActive(false));
    input.on('close', () => reference.setActive(false));
  } else owner.loop.operation(() => input.push(null));
  return Object.assign(input, {
    fd: 0,
    ref: () => reference.setReferenced(true),
    unref: () => reference.setReferenced(false),
  });
});

/** Returns a new `console` object for the current process. */
export function createConsole(): object {
  const owner = currentProcess();
  watchShared('console.Console', Console, 0);
  const printer =
    (name: OutputName) =>
    (...args: unknown[]): void =>
      outputs(owner)[name].write(`${format(...args)}\n`);
  const [log, error] = [printer('stdout'), printer('stderr')];
  const started = new Map<string, number>();
  const timeLog = (label = 'default', ...args: unknown[]): void =>
    log('%s: %dms', label, uptimeMs() - (started.get(label) ?? 0), ...args);
  // Creating a Console is slow, and the methods that need one are rarely called.
  let full: Record<string, (...args: unknown[]) => void> | undefined;
  const rare = mapValues(RARE_METHODS, (_unused, name) => (...args: unknown[]) => {
    full ??= new Console(stdout(owner), stderr(owner)) as never;
    full[name]!(...args);
  });
  return {
    ...rare,
    Console,
    log,
    info: log,
    debug: log,
    error,
    warn: error,
    dir: (value: unknown, options?: object) => log('%s', inspect(value, options)),
    time: (label = 'default') => void started.set(label, uptimeMs()),
    timeLog,
    timeEnd: timeLog,
    // These methods only report to a debugger.
    ...{ profile() {}, profileEnd() {}, timeStamp() {} },
    context: () => new Console(new Writable({ write: (_chunk, _encoding, done) => done() })),
    createTask: () => ({ run: (task: () => unknown) => task() }),
    get _stdout() {
      return stdout(owner);
    },
    get _stderr() {
      return stderr(owner);
    },
  };
}

const RARE_METHODS = Object.fromEntries(
  'assert clear count countReset dirxml group groupCollapsed groupEnd table trace'
    .split(' ')
    .map((name) => [name, true]),
);
