/** Checks a history during its run, so that a trial of the shrinker can stop at its violation. */
import { toOperation } from '../../../porcupine-ts/history/recorded.ts';
import type { Model, Operation } from '../../../porcupine-ts/index.ts';
import { OnlineChecker } from '../../../porcupine-ts/online/online-checker.ts';
import type { HistoryLine, HistoryWatcher } from '../define/history.ts';

/**
 * The limit of the general online search, after which a trial runs to its end. It is low because
 * there are many trials. A model's own online algorithm does not count towards it.
 */
const MAX_STEPS = 200_000;

type Reading<I, O> = () => (operation: Operation<I, O>) => Operation<I, O>;

/** Returns a watcher that calls `violated` once the history so far is not linearizable. */
export function watchHistory<S, I, O>(
  model: Model<S, I, O>,
  read: Reading<I, O>,
  violated: () => void,
): HistoryWatcher {
  // The general algorithm judges a result only when all calls that overlap it have ended. A second
  // checker leaves out the overtaken reads, so that one stuck read does not prolong every trial.
  const feeds = [new Feed(model, read)];
  if (model.online === undefined && model.isReadOnly !== undefined)
    feeds.push(new Feed(model, read, (input) => isRead(model, input)));
  return {
    called(line) {
      for (const feed of feeds) feed.called(line);
    },
    settled(line) {
      for (const feed of feeds) feed.settled(line);
      if (feeds.some(({ checker }) => checker.verdict === 'illegal')) violated();
    },
  };
}

/** Returns true if a model knows that a call writes nothing before the call has returned. */
function isRead<S, I, O>(model: Model<S, I, O>, input: I): boolean {
  try {
    return model.isReadOnly!(input, undefined as O);
  } catch {
    // The model needs the output to decide.
    return false;
  }
}

/** Passes operations to an online checker. Treating a call as pending never causes a violation. */
class Feed<S, I, O> {
  readonly checker: OnlineChecker<S, I, O>;
  private readonly read: Reading<I, O>;
  private readonly mayDrop: ((input: I) => boolean) | undefined;
  /** The call in progress of each client. */
  private readonly open = new Map<string, HistoryLine>();

  /** @param mayDrop returns true for a call that is abandoned as soon as another one returns */
  constructor(model: Model<S, I, O>, read: Reading<I, O>, mayDrop?: (input: I) => boolean) {
    this.checker = new OnlineChecker(model, { maxSteps: MAX_STEPS });
    this.read = read;
    this.mayDrop = mayDrop;
  }

  called(line: HistoryLine): void {
    // If the client still has an open operation, it crashed during that one, or its calls overlap.
    this.abandon(line.client);
    this.open.set(line.client, line);
    this.checker.call(line.id, line.client, line.input as I);
  }

  settled(line: HistoryLine): void {
    const { id, client, status } = line;
    if (this.open.get(client)?.id !== id) return;
    const { return: returned, output } = this.read()(toOperation<I, O>(line));
    if (status !== 'ok' || returned === undefined) return this.abandon(client);
    this.open.delete(client);
    for (const other of this.open.values())
      if (this.mayDrop?.(other.input as I) === true) this.abandon(other.client);
    this.checker.return(id, output);
  }

  private abandon(client: string): void {
    const line = this.open.get(client);
    if (line !== undefined) this.checker.abandon(line.id);
    this.open.delete(client);
  }
}
