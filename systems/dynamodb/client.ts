import type { Env } from '../../sim/index.ts';
import { GroupCaller } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { Answer, Snapshot, Table } from './coordinator.ts';
import { FORGOTTEN_MS, type Found, type Operation, type Refusal, type Vote } from './partition.ts';

/** A step may also say what an item becomes, whatever it was. */
export interface TableStep extends Step {
  readonly set?: number | undefined;
}

/** How a transaction has ended: what each step has found; null = its client was not told. */
export type Done = (values: readonly (number | null)[], place?: string) => void;

/** What came of a try. */
export type Refused = (reason: Refusal) => void;

/**
 * A bank's client of a table. A transaction is a single request and answers no values, so what a
 * step only reads is read before, and the request has the condition that it is still the same.
 */
export class TableClient {
  private readonly env: Env;
  private readonly table: Table;
  private readonly firstValue: number;
  private readonly refused: Refused;
  private readonly asker: GroupCaller;
  private requests = 0;

  /** @param firstValue an item that is not there stands for it */
  constructor(env: Env, table: Table, firstValue: number, refused: Refused) {
    this.env = env;
    this.table = table;
    this.firstValue = firstValue;
    this.refused = refused;
    // A transaction takes several requests.
    this.asker = new GroupCaller(env, 3 * table.repeatMs);
  }

  /**
   * Carry out all steps, or none, as often as it takes.
   * @param name begins the ids of all tries
   * @throws RangeError if that is no transaction; then no server has heard of it
   */
  transact(name: string, steps: readonly TableStep[], done: Done): void {
    checkSteps(steps.map(({ set, ...step }) => (set === undefined ? step : { ...step, add: set })));
    const [first] = steps;
    let waitMs = this.table.repeatMs / 4;
    const begin = (): void => {
      const id = `${name}.${this.requests++}`;
      const retry: Refused = (reason) => {
        this.refused(reason);
        this.env.setTimer(this.env.random.between(1, waitMs), begin);
        // Requests that are refused get in the way of others.
        waitMs = Math.min(2 * waitMs, FORGOTTEN_MS);
      };
      if (steps.every((step) => !writes(step))) {
        if (steps.length === 1) this.get(first!.key, ({ value }) => done([value]));
        else this.read(steps, done, retry);
      } else if (steps.length === 1) this.writeOne(id, first!, done, retry);
      else this.write(id, steps, done, retry);
    };
    begin();
  }

  // --- single requests --------------------------------------------------------------------------

  private get(key: string, done: (found: Found) => void): void {
    this.asker.ask(this.nodesOf(key), 'get', { keys: [key] }, ([found]: [Found]) => done(found));
  }

  private writeOne(id: string, step: TableStep, done: Done, retry: Refused): void {
    const [client, number] = [this.env.id, this.requests];
    const request = { id, client, number, operation: this.operation(step.key, [step]) };
    this.asker.ask(this.nodesOf(step.key), 'write', request, (answer: Vote) => {
      if (answer === 'yes') done([null]);
      else retry(answer);
    });
  }

  // --- transactions -----------------------------------------------------------------------------

  private read(steps: readonly TableStep[], done: Done, retry: Refused): void {
    const keys = [...new Set(steps.map(({ key }) => key))];
    this.asker.ask(this.coordinators(), 'read items', { keys }, (answer: Snapshot) => {
      if (answer === 'conflict') return retry(answer);
      const values = new Map(answer.items.map(({ key, value }) => [key, value]));
      done(
        steps.map(({ key }) => values.get(key)!),
        answer.place,
      );
    });
  }

  private write(id: string, steps: readonly TableStep[], done: Done, retry: Refused): void {
    const read = [...new Set(steps.flatMap((step) => (writes(step) ? [] : step.key)))];
    const values = new Map<string, number>();
    const submit = (): void => {
      const keys = [...new Set(steps.map(({ key }) => key))];
      const operations = keys.map((key) => {
        const mine = steps.filter((step) => step.key === key);
        return this.operation(key, mine, values.get(key));
      });
      this.asker.ask(this.coordinators(), 'write items', { id, operations }, (answer: Answer) => {
        if (answer === 'committed') done(answersOf(steps, values));
        else retry(answer);
      });
    };
    if (read.length === 0) return submit();
    for (const key of read) {
      this.get(key, ({ value }) => {
        values.set(key, value);
        if (values.size === read.length) submit();
      });
    }
  }

  /** All steps of an item as one: a transaction names each item once. */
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

  /** Another one each time: a slow clock makes a coordinator refuse much. */
  private coordinators(): readonly string[] {
    return this.env.random.shuffle(this.table.coordinators);
  }
}

function writes({ add, set }: TableStep): boolean {
  return add !== undefined || set !== undefined;
}

/** What each step has found, where it follows from what was read before. */
function answersOf(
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
