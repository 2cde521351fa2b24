/** The requests between workers, and helpers for sending them. */
import type { Future, TaskSpec, Value } from './contract.ts';
import type { Address, Session } from './session.ts';

/** The location of a large value. Each attempt to run a task stores its result under a new key. */
export interface Place {
  readonly worker: Address;
  readonly key: string;
}

/** A finished task's result: the value itself if it is small, or its location if it is large. */
export type Result =
  | { readonly value: Value }
  | { readonly place: Place; readonly futures: readonly Future[] };

/** The reply to `locate` and `execute`. It has no result if the owner of a needed future died. */
export interface ResultReply {
  readonly result?: Result | undefined;
}

export interface Locate {
  readonly id: string;
  /** The location at which the sender failed to fetch the value, if any. */
  readonly lost?: Place | undefined;
}

export interface Execute {
  readonly key: string;
  readonly spec: TaskSpec;
  readonly args: readonly Result[];
}

/** Returns the futures inside a result. */
export function futuresIn(result: Result): readonly Future[] {
  return 'value' in result ? result.value.futures : result.futures;
}

/** Returns the futures that a task receives, whether resolved or shared. */
export function inputsOf({ args, shared = [] }: TaskSpec): readonly Future[] {
  return [...args, ...shared];
}

/** Returns the workers whose death makes a future useless. */
export function ownersOf({ owner, lineageOwners = [] }: Future): readonly Address[] {
  return [owner, ...lineageOwners];
}

/** Runs `step` for all items at once. `done` receives the results when all steps have finished. */
export function forAll<T, R>(
  items: readonly T[],
  step: (item: T, done: (result: R) => void, index: number) => void,
  done: (results: R[]) => void,
): void {
  const results: R[] = [];
  let remaining = items.length;
  if (remaining === 0) return done(results);
  for (const [i, item] of items.entries()) {
    const onResult = (result: R): void => {
      results[i] = result;
      if (--remaining === 0) done(results);
    };
    step(item, onResult, i);
  }
}

/**
 * The references to futures that one task or one stored value holds. Each future's owner counts
 * these references, and frees the future's value when none is left.
 */
export class References {
  private readonly session: Session;
  private readonly held: Future[] = [];
  private isReleased = false;
  /** The number of calls of {@link postponeRelease} that are still in effect. */
  private postponements = 0;

  constructor(session: Session) {
    this.session = session;
  }

  /** Adds a reference that the future's owner has already counted. */
  add(future: Future): void {
    if (this.isReleased && this.postponements === 0)
      this.session.request(future.owner, 'release', { id: future.id });
    else this.held.push(future);
  }

  /** Registers a reference with each future's owner. `done` receives false if an owner has died. */
  borrow(futures: readonly Future[], done: (areAlive: boolean) => void): void {
    const register = (future: Future, registered: (isAlive: boolean) => void): void =>
      this.session.request(future.owner, 'hold', { id: future.id }, (reply) => {
        // Record the reference only now that the owner has replied. Otherwise a `release` request
        // could overtake this `hold` request.
        if (reply !== undefined) this.add(future);
        registered(reply !== undefined);
      });
    forAll(futures, register, (replies) => done(replies.every(Boolean)));
  }

  /** Keeps the references, even after {@link release}, until the returned function is called. */
  postponeRelease(): () => void {
    this.postponements++;
    return () => {
      if (--this.postponements === 0 && this.isReleased) this.release();
    };
  }

  /** Releases all references, including those whose registration is still in flight. */
  release(): void {
    this.isReleased = true;
    for (const future of this.held.splice(0)) this.add(future);
  }
}
