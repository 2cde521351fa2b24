import { PassThrough } from 'node:stream';
import { Worker } from 'node:worker_threads';
import { formatUs } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import type { Finding } from '../judge/verdict.ts';
import type { Answer, Order, PortableError } from './node-protocol.ts';
import type { JobReport, Killed } from '../run/job.ts';
import { HEAP_LIMIT_MB, watchLimits, type Limits } from './node-limits.ts';
import { stackOf } from './node-stack.ts';
import { WatchdogReader, watchdogMemory } from './node-watchdog.ts';
import { isInBundle } from '../user-code/node-user-code.ts';
import type { WorkerData } from './node-worker.ts';

/** A worker could not do what it was told; `name` is that of the error it met. */
export class WorkerError extends Error {
  constructor({ name, message, stack }: PortableError) {
    super(message);
    this.name = name;
    if (stack !== undefined) this.stack = stack;
  }
}

/** Thrown by what waits on workers when they are closed. */
export class WorkersClosed extends Error {
  constructor() {
    super('the workers were closed');
    this.name = 'WorkersClosed';
  }
}

/** What comes of something that was asked. */
export type Reply =
  | Exclude<Answer, { kind: 'planned' | 'done' }>
  | { readonly kind: 'done'; readonly report: JobReport }
  | Killed;

/** What node code prints in any worker: there may be many of them. */
const printed = new PassThrough().setMaxListeners(0);
printed.pipe(process.stderr, { end: false });

/** From now on, what node code prints is cut off after so many bytes. That it is, is told. */
export function limitPrinting(bytes: number): void {
  let left = bytes;
  printed.unpipe(process.stderr);
  printed.on('data', (chunk: Buffer) => {
    if (left <= 0) return;
    process.stderr.write(chunk.subarray(0, left));
    left -= chunk.length;
    if (left > 0) return;
    process.stderr.write(`\n(node code has printed ${bytes} bytes; more is not shown)\n`);
  });
  // What has lost its reader stands still, and with it whoever prints.
  printed.resume();
}

/** One worker thread, asked one thing at a time, and watched while it answers. */
export class Thread {
  isDead = false;
  /** It has been asked, and has not answered yet. */
  isBusy = false;
  private isAskedToEnd = false;
  private readonly worker: Worker;
  private readonly watchdog: WatchdogReader;
  private plan: Plan | undefined;
  private askedAtMs = 0;
  private settle: ((reply: Reply) => void) | undefined;
  private refuse: ((error: Error) => void) | undefined;

  constructor(catalogue: URL) {
    const memory = watchdogMemory();
    const workerData: WorkerData = { memory, catalogue: catalogue.href };
    this.watchdog = new WatchdogReader(memory);
    this.worker = new Worker(new URL('./node-worker.js', import.meta.url), {
      workerData,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_LIMIT_MB },
      // What node code prints must not mix with the data on stdout.
      stdout: true,
    });
    this.worker.stdout.pipe(printed, { end: false });
    this.worker.on('message', (answer: Answer) => this.heard(answer));
    this.worker.on('error', (error) => this.died(error));
    this.worker.on('exit', (code) => this.ended(code));
  }

  /** Ask for something that runs code under test: if that does not come back, it is killed. */
  async ask(order: Order, limits: Limits): Promise<Reply> {
    const { threadId } = this.worker;
    const endWatch = watchLimits(threadId, this.watchdog, limits, ({ check, what, kind }) => {
      this.tookDown(check, what, stackOf(threadId, isInBundle), kind);
      void this.kill();
    });
    this.isBusy = true;
    try {
      return await this.send(order);
    } finally {
      this.isBusy = false;
      endWatch();
    }
  }

  /** End the worker at once, whatever it does. */
  async kill(): Promise<void> {
    this.isDead = true;
    this.isAskedToEnd = true;
    await this.worker.terminate();
  }

  private send(order: Order): Promise<Reply> {
    // A plan that is drawn over there is told when it is.
    this.plan = order.kind === 'run' && 'plan' in order.job.from ? order.job.from.plan : undefined;
    this.askedAtMs = performance.now();
    return new Promise<Reply>((resolve, reject) => {
      this.settle = (reply) =>
        reply.kind === 'failed' ? reject(new WorkerError(reply.error)) : resolve(reply);
      this.refuse = reject;
      if (this.isDead) reject(new WorkersClosed());
      else this.worker.postMessage(order);
    });
  }

  private heard(answer: Answer): void {
    const { plan } = this;
    if (answer.kind === 'planned') this.plan = answer.plan;
    else if (answer.kind !== 'done') this.settle?.(answer);
    else {
      const settled = plan && { ...plan, ...answer.settled };
      this.settle?.({ kind: 'done', report: { ...answer.report, plan: settled } });
    }
  }

  private died(error: Error): void {
    this.isDead = true;
    const isMemory = (error as { code?: string }).code === 'ERR_WORKER_OUT_OF_MEMORY';
    if (isMemory) this.tookDown('out of memory', `used more than ${HEAP_LIMIT_MB} MB of heap`);
    else this.tookDown('worker crashed', `took its worker down: ${error.message}`, error.stack);
  }

  private ended(code: number): void {
    this.isDead = true;
    if (this.isAskedToEnd) this.refuse?.(new WorkersClosed());
    else this.tookDown('worker exited', `ended its worker with code ${code}`);
  }

  private tookDown(check: string, what: string, stack?: string, kind: string = what): void {
    const { node, incarnation, timeUs, event } = this.watchdog.lastSeen();
    const who = incarnation === 0 ? node : `${node}#${incarnation}`;
    const where =
      node === '' ? 'the code under test, while loading,' : `${who} at ${formatUs(timeUs)}`;
    const message = `${where} ${what}`;
    const finding: Finding = {
      verdict: 'crash',
      check,
      message,
      kind: `${where} ${kind}`,
      where,
      event,
      stack,
    };
    const wallMs = Math.round(performance.now() - this.askedAtMs);
    this.settle?.({ kind: 'killed', finding, plan: this.plan, wallMs });
  }
}
