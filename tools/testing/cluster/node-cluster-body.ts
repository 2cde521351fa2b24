/** Runs the body of `withCluster`, and notices the misuses that would make it hang or pass. */
import { isAbsolute, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { describeThrown } from '../../../sim/index.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { shortenMiddle } from '../../../framework/common/shorten.ts';
import {
  describeCall,
  END,
  isTimer,
  LINGER,
  type Call,
  type Driver,
  type Session,
} from '../../../scenarios/driven/session.ts';
import { libraryAssertions } from '../../../framework/harness/run/library-assertions.ts';
import { stackFrames } from '../../../framework/definitions/judge/stack-frames.ts';
import { isOwn, pathOf } from '../code/node-origin.ts';
import { WatchedCall } from '../run/watched-promise.ts';

/** The reason of a run whose body has returned false, which fails a property of fast-check. */
export const RETURNED_FALSE = 'the test returned false';

const FOREIGN_WAIT =
  'the body waits for something other than its cluster, such as a real timer or a file. Use ' +
  'cluster.sleep(ms), and do other asynchronous work before withCluster';

/**
 * The virtual time and the number of further calls that a body's background tasks get once it has
 * returned. Without them, the assertions of a helper that lacks an `await` would never run.
 */
const LINGER_LIMITS = { ms: 3000, calls: 100 };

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

/** Returns the innermost line of the user's files in an error's stack, such as `a.test.ts:12`. */
function placeOf(error: unknown): string | undefined {
  const own = stackFrames(describeThrown(error).stack ?? '')
    .map(({ path, line }) => ({ file: pathOf(path), line }))
    .find(({ file }) => isAbsolute(file) && !isOwn(file) && !/[/\\]node_modules[/\\]/.test(file));
  return own && `${relative('.', own.file).replaceAll('\\', '/')}:${own.line}`;
}

/** Drives a cluster with the body of a test. */
export class ClusterBody<T> implements Driver {
  readonly session: Session;
  /** Set once the body has returned or thrown. */
  ending: { readonly value: T } | { readonly error: unknown } | undefined = undefined;
  /** Set if the body has broken a rule of `withCluster`, so that its run means nothing. */
  misuse: UsageError | undefined = undefined;
  /** The error for a task that the body's last step has started, and that never got any further. */
  cutOff: string | undefined = undefined;
  private readonly body: () => T | Promise<T>;
  private readonly promises = new Map<Call, WatchedCall<unknown>>();
  /** The number of `resolves` and `rejects` assertions whose promises have not settled. */
  private openAssertions = 0;
  /** The number of calls before the event in which the body returned. Undefined until then. */
  private earlierCalls: number | undefined = undefined;
  /** The index of the call that limits the time of background tasks, once it has been made. */
  private lingerIndex: number | undefined = undefined;

  constructor(session: Session, body: () => T | Promise<T>) {
    this.session = session;
    this.body = body;
  }

  /** The calls whose promises the body has ignored so far. */
  get unawaited(): Call[] {
    return [...this.promises].flatMap(([call, { isAwaited }]) => (isAwaited ? [] : [call]));
  }

  resuming(): void {
    libraryAssertions.onAsync = (promise) => {
      this.openAssertions++;
      // A failure passes through, so it is an unhandled rejection unless the body awaits it.
      return promise.finally(() => this.openAssertions--);
    };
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

  interrupt(name: string): never {
    throw new Error(`withCluster: the run has failed during ${name}, so the body cannot continue`);
  }

  promise<R>(call: Call, result: Promise<R>): Promise<R> {
    const promise = new WatchedCall<R>((resolve) => resolve(result));
    // The body may await a rejected call later. If it never does, that is reported at its end.
    void Promise.prototype.then.call(promise, undefined, () => {});
    promise.firstUse = undefined;
    this.promises.set(call, promise);
    return promise;
  }

  waiting(): void {
    const { session, ending } = this;
    libraryAssertions.onAsync = undefined;
    if (session.t.world.kernel.stopped) return;
    if (ending === undefined) {
      if (session.pending.size === 0) this.reject(FOREIGN_WAIT);
    } else if ('error' in ending) {
      const isFailure = !isSkip(ending.error) && !(ending.error instanceof UsageError);
      const message = summaryOf(ending.error);
      session.invoke(
        END,
        isFailure ? [`the test threw: ${message}`, placeOf(ending.error)] : [null],
      );
    } else if (ending.value === false) session.invoke(END, [RETURNED_FALSE]);
    else this.finish();
  }

  /** Ends the run of a body that has returned, once its background tasks have had their time. */
  private finish(): void {
    const { session } = this;
    const { calls, pending } = session;
    if (this.earlierCalls === undefined) {
      this.earlierCalls = calls.findLastIndex(({ after }) => after !== session.after) + 1;
      const [call] = this.unawaited;
      if (call !== undefined) {
        this.reject(`the body returned without waiting for ${describeCall(call)}; add an await`);
        return;
      }
    }
    // Like Vitest, wait for an assertion for as long as it takes.
    if (this.openAssertions > 0) {
      if (pending.size === 0) this.reject(FOREIGN_WAIT);
      return;
    }
    const { lingerIndex = calls.length } = this;
    const isOver =
      calls[lingerIndex]?.result !== undefined || calls.length > lingerIndex + LINGER_LIMITS.calls;
    // A sleep from earlier is usually the timeout of a race, for which nothing waits any more.
    const isBusy = [...pending].some(
      (call) => call.name !== LINGER && (!isTimer(call) || calls.includes(call, this.earlierCalls)),
    );
    if (isOver || !isBusy) {
      this.noteCutOffTask();
      session.invoke(END, [null]);
    } else if (this.lingerIndex === undefined) {
      this.lingerIndex = lingerIndex;
      session.invoke(LINGER, [LINGER_LIMITS.ms]);
    }
  }

  private noteCutOffTask(): void {
    const { pending, calls, t } = this.session;
    const waiting = [...pending].filter((one) => {
      const isTimeout = isTimer(one) && this.promises.get(one)?.mayBeTimeout === true;
      return one.name !== LINGER && (!isTimeout || calls.includes(one, this.earlierCalls));
    });
    // An older task may be a loop or the loser of a race, but one of these has done nothing yet.
    const ofLastStep = calls.slice(this.earlierCalls, this.lingerIndex);
    const unstarted = waiting.find(
      (one) => ofLastStep.includes(one) && this.promises.get(one)?.isRaced !== true,
    );
    const call = unstarted ?? waiting[0];
    if (call === undefined) return;
    const text =
      `withCluster cut off a task that still waited for ${call.name} after the body had ` +
      'returned, so the rest of that task did not run. If it has assertions, await it';
    if (unstarted === undefined) t.warn(text);
    else this.cutOff = text;
  }

  private reject(problem: string): UsageError {
    const error = new UsageError(`withCluster: ${problem}`);
    if (!this.session.hasEnded) this.misuse = error;
    this.session.end();
    return error;
  }
}
