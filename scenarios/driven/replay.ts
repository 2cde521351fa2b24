import { UsageError } from '../../framework/common/usage-error.ts';
import { shortenedText } from '../../framework/common/value-text.ts';
import { describeCall, type Call, type Callback, type Driver, type Session } from './session.ts';

/** Everything that a test has passed to its cluster. */
export interface Recording {
  readonly calls: readonly Call[];
  readonly callbacks: readonly Callback[];
}

/**
 * Repeats a test's calls without the test. Its assertions are not recorded, but as long as every
 * call returns what it did before, they must have the same outcome. Once a result differs, as it
 * may after a fix, only the lab's own checks can still fail the run.
 */
export class Replay implements Driver {
  private readonly session: Session;
  private readonly calls: readonly Call[];
  /** The indexes of the recorded calls that follow each return. */
  private readonly followers: ReadonlyMap<number, readonly number[]>;
  private readonly callbacks: ReadonlyMap<string, Callback[]>;
  /** For each call of this run, the index of the recorded call that it repeats. */
  private readonly origins: number[] = [];

  constructor(session: Session, { calls, callbacks }: Recording) {
    this.session = session;
    this.calls = calls;
    this.followers = Map.groupBy([...calls.keys()], (i) => calls[i]!.after);
    this.callbacks = Map.groupBy(callbacks, ([call]) => call);
  }

  promise<T>(_call: Call, result: Promise<T>): Promise<T> {
    // A rejection is compared with the recording, like any other result.
    result.catch(() => {});
    return result;
  }

  waiting(): void {
    const { session, origins } = this;
    if (session.after >= 0) this.compare(session.after);
    for (const origin of this.followers.get(origins[session.after] ?? -1) ?? []) {
      const call = this.calls[origin]!;
      const index = origins.push(origin) - 1;
      if (index !== origin) session.difference ??= 'the calls return in another order than before';
      try {
        const result = session.invoke(call.name, JSON.parse(call.args) as unknown[]);
        if (!(result instanceof Promise)) this.compare(index);
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
        if (session.difference !== undefined) return session.fail(error.message);
        return session.t.refuse(`params.calls[${origin}]: ${error.message}`);
      }
    }
    if (session.pending.size === 0) session.end();
  }

  recall(call: string): unknown {
    const results = this.callbacks.get(call) ?? [];
    // A task may run more often than it did in the recorded run.
    const [, result] = (results.length > 1 ? results.shift() : results[0]) ?? [];
    if (result !== undefined) return JSON.parse(result);
    throw new UsageError(
      `the saved run has no result of ${shortenedText(call, 60, 0)}; run the test again`,
    );
  }

  private compare(index: number): void {
    const call = this.session.calls[index]!;
    const { result } = this.calls[this.origins[index]!]!;
    if (call.result === result) return;
    const change =
      result === undefined
        ? ', which it did not in the test'
        : ` ${shortenedText(call.result!, 80, 0)} instead of ${shortenedText(result, 80, 0)}`;
    this.session.difference ??= `${describeCall(call)} now returns${change}`;
  }
}
