/** Runs the body of `withCluster`, and notices the misuses that would make it hang or pass. */
import { stripVTControlCharacters } from 'node:util';
import { describeThrown } from '../sim/index.ts';
import { UsageError } from '../harness/judge/usage-error.ts';
import { shortenMiddle } from '../harness/shorten.ts';
import {
  describeCall,
  END,
  type Call,
  type Driver,
  type Session,
} from '../scenarios/driven/session.ts';

const FOREIGN_WAIT =
  'the body waits for something other than its cluster, such as a real timer or a file. Use ' +
  'cluster.sleep(ms), and do other asynchronous work before withCluster';

/** A promise that knows whether it was used. `await` calls `then` only on a subclass. */
class CallPromise<T> extends Promise<T> {
  isAwaited = false;

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  // oxlint-disable-next-line unicorn/no-thenable -- This is a promise.
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isAwaited = true;
    return super.then(onValue, onError);
  }
}

/** Returns true for the errors with which `fc.pre` and Vitest's `skip` abandon a run. */
function isSkip(error: unknown): boolean {
  const { footprint, code } = Object(error) as { footprint?: unknown; code?: unknown };
  return footprint === Symbol.for('fast-check/PreconditionFailure') || code === 'VITEST_PENDING';
}

/** Returns an error's message as one short line. The runner prints the whole error as a cause. */
function summaryOf(error: unknown): string {
  const text = stripVTControlCharacters(describeThrown(error).message);
  return shortenMiddle(text.replaceAll(/\s*\n\s*/g, ' ').trim(), 300);
}

/** Drives a cluster with the body of a test. */
export class ClusterBody<T> implements Driver {
  readonly session: Session;
  /** Set once the body has returned or thrown. */
  ending: { readonly value: T } | { readonly error: unknown } | undefined = undefined;
  /** Set if the body has broken a rule of `withCluster`, so that its run means nothing. */
  misuse: UsageError | undefined = undefined;
  private readonly body: () => T | Promise<T>;
  private readonly promises = new Map<Call, CallPromise<unknown>>();

  constructor(session: Session, body: () => T | Promise<T>) {
    this.session = session;
    this.body = body;
  }

  /** The calls whose promises the body has ignored so far. */
  get unawaited(): Call[] {
    return [...this.promises].flatMap(([call, { isAwaited }]) => (isAwaited ? [] : [call]));
  }

  start(): void {
    void new Promise<T>((resolve) => resolve(this.body()))
      .then(
        (value) => ({ value }),
        (error: unknown) => ({ error }),
      )
      .then((ending) => {
        this.ending = ending;
        if (!this.session.isDriversTurn) this.reject(FOREIGN_WAIT);
      });
  }

  calling(name: string): void {
    const { hasEnded, isDriversTurn, t } = this.session;
    if (hasEnded || t.world.kernel.stopped) {
      throw new UsageError(
        `${name} was called after its cluster had ended. Use a cluster and its clients only ` +
          'inside the body of withCluster, and await every call',
      );
    }
    if (!isDriversTurn) throw this.reject(FOREIGN_WAIT);
  }

  promise<R>(call: Call, result: Promise<R>): Promise<R> {
    const promise = new CallPromise<R>((resolve) => resolve(result));
    // The body may await a rejected call later. If it never does, that is reported at its end.
    void Promise.prototype.then.call(promise, undefined, () => {});
    this.promises.set(call, promise);
    return promise;
  }

  waiting(): void {
    const { session, ending } = this;
    if (session.t.world.kernel.stopped) return;
    if (ending === undefined) {
      if (session.pending.size === 0) this.reject(FOREIGN_WAIT);
    } else if ('error' in ending) {
      const isFailure = !isSkip(ending.error) && !(ending.error instanceof UsageError);
      const message = summaryOf(ending.error);
      session.invoke(END, [isFailure ? `the test threw: ${message}` : null]);
    } else {
      // A call that has lost a `Promise.race` may stay pending, but it has had some time to run.
      const unstarted = [...session.pending].find(({ after }) => after === session.after);
      const call = this.unawaited[0] ?? unstarted;
      if (call === undefined) session.invoke(END, [null]);
      else this.reject(`the body returned without waiting for ${describeCall(call)}; add an await`);
    }
  }

  private reject(problem: string): UsageError {
    const error = new UsageError(`withCluster: ${problem}`);
    if (!this.session.hasEnded) this.misuse = error;
    this.session.end();
    return error;
  }
}
