import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { Application } from '../../mapreduce/index.ts';
import { pack, type Env } from '../../sim/index.ts';

type Run = Pick<Tester<unknown, unknown>, 'expect' | 'now' | 'world'>;

/** The share of the timeout that may pass between assigning a task and sending it to its worker. */
const TOLERANCE = 0.05;

/** One call of the application's map or reduce function. */
interface Attempt {
  readonly env: Env;
  /** The time before which the task cannot have been assigned, given its earlier attempts. */
  readonly earliestMs: number;
  readonly startedMs: number;
  returnedMs?: number;
  /** True once the end of this attempt has justified an early start of another one. */
  isSpent?: boolean;
}

/**
 * Checks that the coordinator waits for the task timeout before it reassigns a task. It sees a task
 * only when a worker calls the application, so it needs no knowledge of the solution's RPCs. A
 * worker may have received the task long before that call, so the check uses only the earliest time
 * at which the task can have been assigned. Use it only for a job without backup tasks, in which
 * every node has a correct clock.
 */
export class TaskObserver {
  private readonly t: Run;
  private readonly workers: number;
  private readonly expiryMs: number;
  private readonly attempts = new Map<string, Attempt[]>();
  /** For the hash of each message of the coordinator, when it was first sent to each worker. */
  private readonly sentMs = new Map<number, Map<string, number>>();

  constructor(t: Run, coordinator: string, workers: number, expiryMs: number) {
    this.t = t;
    this.workers = workers;
    this.expiryMs = expiryMs;
    t.world.network.tap(({ from, to, value }) => {
      if (from !== coordinator) return;
      const { hash } = pack(value);
      const times = this.sentMs.get(hash) ?? new Map<string, number>();
      if (!times.has(to)) this.sentMs.set(hash, times.set(to, t.now()));
    }, false);
  }

  /** Wraps a worker's application. Each of the job's reduce tasks must have at most one key. */
  application(env: Env, app: Application): Application {
    return {
      ...app,
      map: (file, content) => this.observe(env, `map of ${file}`, () => app.map(file, content)),
      reduce: (key, values) => this.observe(env, `reduce of ${key}`, () => app.reduce(key, values)),
    };
  }

  private async observe<T>(env: Env, task: string, work: () => T | Promise<T>): Promise<T> {
    const earlier = this.attempts.get(task) ?? [];
    const earliestMs = this.checkStart(env, task, earlier);
    const attempt: Attempt = { env, earliestMs, startedMs: this.t.now() };
    this.attempts.set(task, [...earlier, attempt]);
    const result = await work();
    attempt.returnedMs = this.t.now();
    return result;
  }

  /** Checks that a task may start again. Returns the earliest time of its new assignment. */
  private checkStart({ id }: Env, task: string, earlier: readonly Attempt[]): number {
    const { t, expiryMs } = this;
    const last = earlier.at(-1);
    if (last === undefined) return 0;
    const assignedMs = Math.max(last.earliestMs, this.firstAddressedMs(last.env.id));
    // If an attempt has returned, its output may have been lost. If its worker has restarted, that
    // worker may have reported that it cannot finish. Either allows one early reassignment.
    const ended = earlier.find(
      ({ env, returnedMs, isSpent }) =>
        isSpent !== true &&
        (returnedMs !== undefined ||
          t.world.machine(env.id).currentIncarnation?.incarnation !== env.incarnation),
    );
    const dueMs = assignedMs + (1 - TOLERANCE) * expiryMs;
    if (ended !== undefined) {
      ended.isSpent = t.now() < dueMs;
      return Math.min(dueMs, ended.returnedMs ?? 0);
    }
    // The new attempt may be the older assignment, whose reply was lost and has been sent again.
    const addressedMs = this.firstAddressedMs(id);
    if (addressedMs + (1 - TOLERANCE) * expiryMs <= last.startedMs) return addressedMs;
    t.expect('a task is reassigned only after its timeout', t.now() >= dueMs, () => ({
      kind: 'a running task is started again early',
      subject: { node: [last.env.id, id] },
      message:
        `${id} started the ${task} at most ${Math.ceil(t.now() - assignedMs)} ms after that task ` +
        `was assigned to ${last.env.id}, which is still running it; job.expiryMs is ${expiryMs}`,
    }));
    return dueMs;
  }

  /**
   * Returns when the coordinator first sent a worker something that may have been a task. A message
   * that most workers have received, such as a request to wait, is not one.
   */
  private firstAddressedMs(worker: string): number {
    const times = [...this.sentMs.values()]
      .filter(({ size }) => 2 * size <= this.workers)
      .flatMap((sent) => sent.get(worker) ?? []);
    return times.length === 0 ? 0 : Math.min(...times);
  }
}
