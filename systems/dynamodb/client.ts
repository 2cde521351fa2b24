import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { GroupCaller } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { RouterTokens } from './admission.ts';
import { STALLED_MS, type Table } from './contract.ts';
import type { Found, Operation, ReadResult, Refusal, TransactionResult, Vote } from './messages.ts';

/** The number of clients that may attempt transactions at once. More mostly refuse each other. */
const MAX_CONTENDERS = 8;

/** A transaction step that may also overwrite its item with the value `set`. */
export interface TableStep extends Step {
  readonly set?: number | undefined;
}

/**
 * The callback for a successful transaction. `values` has the value that each step read, or null
 * where the client did not learn it. `place` is the coordinator's ID for a read transaction.
 */
export type Done = (values: readonly (number | null)[], place?: string) => void;

/** The callback for an attempt that was rejected or throttled, and therefore had no effect. */
export type Refused = (reason: Refusal | 'throttled') => void;

/** A client's settings for admission control. Each client acts as its own request router. */
export interface Admission {
  /** The router's admission tokens. Each attempt of a transaction takes one. Default: no limit. */
  readonly tokens?: RouterTokens | undefined;
  /** Called when an attempt is sent to the table. */
  readonly onAdmitted?: () => void;
  /** The number of clients that compete for the table's items. Default: 1. */
  readonly clients?: number | undefined;
}

/**
 * A client that runs the transactions of the bank workload on a table. DynamoDB's write
 * transactions cannot return values. To read and write atomically, the client first reads the
 * items, and then writes on the condition that they still have the values that it read.
 */
export class TableClient {
  private readonly env: Env;
  private readonly table: Table;
  private readonly firstValue: number;
  private readonly admission: Admission;
  private readonly caller: GroupCaller;
  private requests: number;

  /** @param firstValue the value that a missing item is treated as having */
  constructor(env: Env, table: Table, firstValue: number, admission: Admission = {}) {
    this.env = env;
    this.requests = firstRequestNumber(env);
    this.table = table;
    this.firstValue = firstValue;
    this.admission = admission;
    // Use a longer retry timeout, because a coordinator needs several round trips to reply.
    this.caller = new GroupCaller(env, 3 * table.repeatMs);
  }

  /**
   * Executes all steps atomically, and retries until that succeeds.
   * @param name the prefix of the IDs of all attempts
   * @throws RangeError if the steps are invalid. Nothing has been sent in that case
   */
  transact(name: string, steps: readonly TableStep[], done: Done, onRefused?: Refused): void {
    checkSteps(steps.map(({ set, ...step }) => (set === undefined ? step : { ...step, add: set })));
    let waitMs = this.table.repeatMs / 4;
    let previousTurnMs = 0;
    const start = (): void => {
      const othersTurnMs = this.startTurn();
      this.attempt(name, steps, done, (reason) => {
        onRefused?.(reason);
        // An overload slows every attempt down, whereas an outage delays only one. The shorter of
        // the last two attempts therefore decides the turn.
        const turnMs = Math.min(previousTurnMs, othersTurnMs());
        previousTurnMs = othersTurnMs();
        this.env.setTimer(this.env.random.between(1, waitMs + turnMs), start);
        // Back off exponentially. Even an attempt that fails reserves items for a short time, which
        // can make other clients' transactions fail.
        waitMs = Math.min(2 * waitMs, STALLED_MS);
      });
    };
    start();
  }

  /**
   * Times an attempt, and returns a function that computes the additional range of the random wait
   * after it. With 24 clients, a refused client waits twice as long as its attempt took on average,
   * so that only {@link MAX_CONTENDERS} attempts are in flight.
   */
  private startTurn(): () => number {
    const { env } = this;
    const otherTurns = (this.admission.clients ?? 1) / MAX_CONTENDERS - 1;
    if (otherTurns <= 0) return () => 0;
    const startMs = env.monotonic();
    // The limit bounds the wait after a series of outages.
    return () => Math.ceil(2 * otherTurns * Math.min(env.monotonic() - startMs, STALLED_MS / 2));
  }

  /** Makes one attempt to execute the steps, if admission control allows it. */
  attempt(name: string, steps: readonly TableStep[], done: Done, refused: Refused): void {
    const { tokens, onAdmitted } = this.admission;
    const send = (): void => {
      onAdmitted?.();
      const id = `${name}.${this.requests++}`;
      const single = steps.length === 1 ? steps[0] : undefined;
      if (steps.some(writes)) {
        if (single === undefined) this.write(id, steps, done, refused);
        else this.writeOne(id, single, done, refused);
      } else if (single === undefined) this.read(steps, done, refused);
      else this.get(single.key, ({ value }) => done([value]), refused);
    };
    if (tokens === undefined) send();
    else tokens.take((isAdmitted) => (isAdmitted ? send() : refused('throttled')));
  }

  // --- single requests --------------------------------------------------------------------------

  private get(key: string, done: (found: Found) => void, refused: Refused): void {
    this.caller.ask(this.nodesOf(key), 'get', { keys: [key] }, (reply: [Found] | 'throttled') => {
      if (reply === 'throttled') refused(reply);
      else done(reply[0]);
    });
  }

  private writeOne(id: string, step: TableStep, done: Done, retry: Refused): void {
    const [client, number] = [this.env.id, this.requests];
    const request = { id, client, number, operation: this.operation(step.key, [step]) };
    this.caller.ask(this.nodesOf(step.key), 'write', request, (reply: Vote) => {
      if (reply === 'yes') done([null]);
      else retry(reply);
    });
  }

  // --- transactions -----------------------------------------------------------------------------

  private read(steps: readonly TableStep[], done: Done, retry: Refused): void {
    const keys = [...new Set(steps.map(({ key }) => key))];
    this.caller.ask(this.coordinators(), 'read items', { keys }, (reply: ReadResult) => {
      if (reply === 'conflict') return retry(reply);
      const values = new Map(reply.items.map(({ key, value }) => [key, value]));
      done(
        steps.map(({ key }) => values.get(key)!),
        reply.place,
      );
    });
  }

  private write(id: string, steps: readonly TableStep[], done: Done, retry: Refused): void {
    const read = [...new Set(steps.flatMap((step) => (writes(step) ? [] : step.key)))];
    const values = new Map<string, number>();
    const submit = (): void => {
      const keys = [...new Set(steps.map(({ key }) => key))];
      const operations = keys.map((key) => {
        const own = steps.filter((step) => step.key === key);
        return this.operation(key, own, values.get(key));
      });
      this.caller.ask(
        this.coordinators(),
        'write items',
        { id, operations },
        (reply: TransactionResult) => {
          if (reply === 'committed') done(valuesSeenBy(steps, values));
          else retry(reply);
        },
      );
    };
    if (read.length === 0) return submit();
    let replies = 0;
    const onReply = (found?: Found): void => {
      if (found !== undefined) values.set(found.key, found.value);
      if (++replies < read.length) return;
      if (values.size === read.length) submit();
      else retry('throttled');
    };
    for (const key of read) this.get(key, onReply, () => onReply());
  }

  /**
   * Combines the steps on one item into a single operation, because a transaction may name each
   * item only once.
   */
  private operation(key: string, steps: readonly TableStep[], expected?: number): Operation {
    const condition = expected === undefined ? {} : { expected };
    const writing = steps.filter(writes);
    const from = writing.findLastIndex(({ set }) => set !== undefined);
    const added = writing.slice(from + 1).reduce((sum, { add = 0 }) => sum + add, 0);
    if (writing.length === 0) return { op: 'check', key, ...condition };
    if (from < 0) return { op: 'update', key, value: added, ...condition };
    const value = writing[from]!.set! + added;
    if (value === this.firstValue) return { op: 'delete', key, ...condition };
    return { op: 'put', key, value, ...condition };
  }

  // --- messages ---------------------------------------------------------------------------------

  private nodesOf(key: string): readonly string[] {
    return this.table.partitions[this.table.partitionOf(key)]!;
  }

  /**
   * Returns the coordinators in random order, so that retries do not always go to the same one. A
   * coordinator with a slow clock assigns low timestamps, which partitions often reject.
   */
  private coordinators(): readonly string[] {
    return this.env.random.shuffle(this.table.coordinators);
  }
}

function writes({ add, set }: TableStep): boolean {
  return add !== undefined || set !== undefined;
}

/**
 * Returns the value of each step's item just before that step, starting from the values in `read`.
 * An element is null if the item was neither read nor set by an earlier step.
 */
function valuesSeenBy(
  steps: readonly TableStep[],
  read: ReadonlyMap<string, number>,
): (number | null)[] {
  const values = new Map(read);
  return steps.map(({ key, add = 0, set }) => {
    const value = values.get(key);
    const after = set ?? (value === undefined ? undefined : value + add);
    if (after !== undefined) values.set(key, after);
    return value ?? null;
  });
}
