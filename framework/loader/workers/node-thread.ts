import { PassThrough } from 'node:stream';
import { Worker } from 'node:worker_threads';
import type { Plan } from '../../definitions/define/plan.ts';
import type { Answer, Order, PortableError, Envelope, InputsNotice } from './node-protocol.ts';
import type { JobReport, Killed } from '../../harness/job/job.ts';
import type { Finding } from '../../definitions/define/verdict.ts';
import { killedFinding, outOfTimeFinding } from './killed-run.ts';
import {
  HEAP_EXCESS,
  HEAP_LIMIT_MB,
  watchLimits,
  type Excess,
  type Limits,
} from './node-limits.ts';
import { shortenMiddle } from '../../common/shorten.ts';
import { ownFunctionsIn, withinStep } from './node-own-sources.ts';
import { sampleStacks, stackOf } from './internal/node-stack.ts';
import { WatchdogReader, watchdogMemory } from './node-watchdog.ts';
import type { WorkerData } from './node-worker.ts';
import { onEdit, reportInputs } from '../../nodejs/runtime/inputs.ts';

/** The number of samples of the stack that show whose code a slow check is running. */
const CHECK_SAMPLES = 9;

/** The maximum length of an error's message, which may hold a compiler's output. */
const MAX_ERROR_LENGTH = 12_000;

/** An error that was thrown in a worker. It keeps the name and details of the original error. */
export class WorkerError extends Error {
  constructor({ name, message, stack, ...details }: PortableError) {
    super(shortenMiddle(message, MAX_ERROR_LENGTH));
    Object.assign(this, details);
    this.name = name;
    if (stack !== undefined) this.stack = stack;
  }
}

/** Rejects pending requests when the workers are closed. */
export class WorkersClosed extends Error {
  constructor() {
    super('the workers were closed');
    this.name = 'WorkersClosed';
  }
}

/** The outcome of a request to a worker. */
export type Reply =
  | Exclude<Answer, { kind: 'planned' | 'done' }>
  | { readonly kind: 'done'; readonly report: JobReport }
  | KilledReply;

/** The reply for a worker that has died. */
export interface KilledReply extends Killed {
  /** The seed that was running, if the request was a list of seeds. */
  readonly seed: string | undefined;
}

/** Collects the output of node code from all workers, of which there may be many. */
const printed = new PassThrough().setMaxListeners(0);
printed.pipe(process.stderr, { end: false });

/** Limits the further output of node code to `bytes`, and prints a notice when it is cut off. */
export function limitPrinting(bytes: number): void {
  let left = bytes;
  printed.unpipe(process.stderr);
  // Each round of --watch sets the limit again.
  printed.removeAllListeners('data');
  printed.on('data', (chunk: Buffer) => {
    if (left <= 0) return;
    process.stderr.write(chunk.subarray(0, left));
    left -= chunk.length;
    if (left > 0) return;
    process.stderr.write(
      `\n(the code under test has printed ${bytes} bytes; further output is hidden)\n`,
    );
  });
  // Unpiping pauses the stream, which would block the code that prints.
  printed.resume();
}

let edits = 0;
onEdit(() => edits++);

/** One worker thread. It handles one request at a time, and is watched for hangs and memory use. */
export class Thread {
  isDead = false;
  /** True while a request is in progress. */
  isBusy = false;
  readonly watchdog: WatchdogReader;
  /** The plan of the latest request, if that is a single run whose plan has been drawn. */
  plan: Plan | undefined;
  private isAskedToEnd = false;
  private readonly worker: Worker;
  /** The seeds of the latest request. Empty if it is not a request to run seeds. */
  private seeds: readonly string[] = [];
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
      // Capture the output of node code, so that it does not mix with the results on stdout.
      stdout: true,
      stderr: true,
    });
    this.worker.stdout.pipe(printed, { end: false });
    this.worker.stderr.pipe(printed, { end: false });
    this.worker.on('message', (message: Answer | InputsNotice) =>
      message.kind === 'inputs' ? reportInputs(message.paths) : this.onMessage(message),
    );
    this.worker.on('error', (error: Error) => this.onError(error));
    this.worker.on('exit', (code) => this.onExit(code));
  }

  /** The seed that the worker is running. Undefined unless it is working on a list of seeds. */
  get runningSeed(): string | undefined {
    return this.isBusy ? this.seeds[this.watchdog.seedIndex] : undefined;
  }

  /** Sends a request that runs code under test. Kills the worker if it exceeds a limit. */
  async ask(order: Order, limits: Limits): Promise<Reply> {
    const { threadId } = this.worker;
    const onExcess = ({ check, what, kind, limitMs, isUninterruptible }: Excess): void => {
      if (isUninterruptible === true) {
        this.reportKilled(check, what, undefined, kind);
        return void this.kill();
      }
      const seen = this.watchdog.lastSeen();
      const stacks = seen.check === undefined ? [] : sampleStacks(threadId, CHECK_SAMPLES);
      const own = ownFunctionsIn(stacks);
      if (seen.isInStep === true) this.reportKilled(check, what, withinStep(stacks[0]!), kind);
      else if (limitMs !== undefined && own !== undefined)
        this.settleKilled(outOfTimeFinding(seen, limitMs, own));
      else this.reportKilled(check, what, stackOf(threadId), kind);
      void this.kill();
    };
    const endWatch = watchLimits(this.worker, this.watchdog, limits, onExcess, () => {
      const seed = order.kind === 'run' ? this.plan?.seed : this.runningSeed;
      if (seed !== undefined) limits.onSlowRun?.({ ...this.watchdog.lastSeen(), seed });
    });
    this.isBusy = true;
    this.seeds = order.kind === 'seeds' ? order.seeds : [];
    try {
      return await this.send(order);
    } finally {
      this.isBusy = false;
      endWatch();
    }
  }

  /** Terminates the worker immediately, even if it is busy. */
  async kill(): Promise<void> {
    this.isDead = true;
    this.isAskedToEnd = true;
    await this.worker.terminate();
  }

  private send(order: Order): Promise<Reply> {
    // If the job has only a seed, the worker sends the plan once it has drawn it.
    this.plan = order.kind === 'run' && 'plan' in order.job.from ? order.job.from.plan : undefined;
    this.askedAtMs = performance.now();
    return new Promise<Reply>((resolve, reject) => {
      this.settle = (reply) =>
        reply.kind === 'failed' ? reject(new WorkerError(reply.error)) : resolve(reply);
      this.refuse = reject;
      if (this.isDead) reject(new WorkersClosed());
      else this.worker.postMessage({ order, edits } satisfies Envelope);
    });
  }

  private onMessage(answer: Answer): void {
    const { plan } = this;
    if (answer.kind === 'planned') this.plan = answer.plan;
    else if (answer.kind !== 'done') this.settle?.(answer);
    else {
      const settled = plan && { ...plan, ...answer.settled };
      this.settle?.({ kind: 'done', report: { ...answer.report, plan: settled } });
    }
  }

  private onError(error: Error): void {
    this.isDead = true;
    const isMemory = (error as { code?: string }).code === 'ERR_WORKER_OUT_OF_MEMORY';
    if (isMemory)
      this.reportKilled(HEAP_EXCESS.check, HEAP_EXCESS.what, undefined, HEAP_EXCESS.kind);
    else this.reportKilled('worker crashed', `took its worker down: ${error.message}`, error.stack);
  }

  private onExit(code: number): void {
    this.isDead = true;
    if (this.isAskedToEnd) this.refuse?.(new WorkersClosed());
    else this.reportKilled('worker exited', `ended its worker with code ${code}`);
  }

  private reportKilled(check: string, what: string, stack?: string, kind: string = what): void {
    this.settleKilled(killedFinding(this.watchdog.lastSeen(), { check, what, kind }, stack));
  }

  private settleKilled(finding: Finding): void {
    const wallMs = Math.round(performance.now() - this.askedAtMs);
    const { plan, runningSeed: seed } = this;
    const searchedRun = seed === undefined ? 0 : this.watchdog.searchedRun;
    this.settle?.({ kind: 'killed', finding, plan, wallMs, seed, searchedRun });
  }
}
