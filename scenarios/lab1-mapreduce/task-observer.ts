import type { Application } from '../../mapreduce/index.ts';
import type { Env, Peer } from '../../sim/index.ts';
import type { Tester } from '../../harness/define/tester.ts';

/** One call of the application's map or reduce function. */
interface Attempt {
  readonly env: Env;
  /** The time before which the coordinator cannot have assigned the task, in ms. */
  readonly earliestMs: number;
  hasReturned: boolean;
}

/**
 * Checks that the coordinator waits for the task timeout before it reassigns a task. It sees a task
 * only when a worker calls the application, so it needs no knowledge of the solution's RPCs. Use it
 * only for a job without backup tasks, in which every node has a correct clock.
 */
export class TaskObserver {
  private readonly t: Pick<Tester<unknown, unknown>, 'expect' | 'now' | 'world'>;
  private readonly expiryMs: number;
  private readonly attempts = new Map<string, Attempt[]>();
  /** For each worker, when it sent the last request that the coordinator has answered, in ms. */
  private readonly askedMs = new Map<string, number>();

  constructor(t: Pick<Tester<unknown, unknown>, 'expect' | 'now' | 'world'>, expiryMs: number) {
    this.t = t;
    this.expiryMs = expiryMs;
  }

  /** Wraps a worker's connection to the coordinator. */
  coordinator({ id }: Env, peer: Peer): Peer {
    return {
      ...peer,
      call: async (method, args, options) => {
        const sentMs = this.t.now();
        const reply = await peer.call(method, args, options);
        if (reply !== undefined) this.askedMs.set(id, sentMs);
        return reply;
      },
    };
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
    const { t, expiryMs } = this;
    const earlier = this.attempts.get(task) ?? [];
    const attempt: Attempt = { env, earliestMs: this.askedMs.get(env.id) ?? 0, hasReturned: false };
    this.attempts.set(task, [...earlier, attempt]);
    // If an attempt has returned, its output may have been lost. If its worker has restarted, that
    // worker may have reported that it cannot finish. Either allows an early reassignment.
    const last = earlier.some(({ hasReturned }) => hasReturned) ? undefined : earlier.at(-1);
    if (
      last !== undefined &&
      t.world.machine(last.env.id).life?.incarnation === last.env.incarnation
    ) {
      const waitedMs = Math.ceil(t.now() - last.earliestMs);
      t.expect('a task is reassigned only after its timeout', waitedMs >= expiryMs, () => ({
        kind: 'a running task is started again early',
        subject: { node: [last.env.id, env.id] },
        message:
          `${env.id} started the ${task} at most ${waitedMs} ms after that task was assigned to ` +
          `${last.env.id}, which is still running it; job.expiryMs is ${expiryMs}`,
      }));
    }
    const result = await work();
    attempt.hasReturned = true;
    return result;
  }
}
