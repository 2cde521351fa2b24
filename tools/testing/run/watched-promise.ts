/** A promise that knows whether it was used. `await` calls `then` only on a subclass. */
export class WatchedPromise<T> extends Promise<T> {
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

/** The promise of a cluster's call. It tells a task that waits from the loser of a race. */
export class WatchedCall<T> extends WatchedPromise<T> {
  /** Holds the stack of the code that first used the promise. */
  firstUse: Error | undefined;

  static {
    // `await` and `Promise.race` call `then` in a later job, but read the constructor at once.
    Reflect.defineProperty(this.prototype, 'constructor', {
      get(this: WatchedCall<unknown>) {
        this.firstUse ??= new Error('the first use');
        return WatchedCall;
      },
    });
  }

  /** True if the promise was first passed to a race. */
  get isRaced(): boolean {
    return /\.(race|any) \(<anonymous>/.test(this.firstUse?.stack ?? '');
  }

  /** True if the promise was first passed to a race, or chained as the timeout of one would be. */
  get mayBeTimeout(): boolean {
    return this.isRaced || /\.then \(<anonymous>/.test(this.firstUse?.stack ?? '');
  }
}
