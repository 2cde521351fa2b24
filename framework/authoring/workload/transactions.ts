import { z } from 'zod';
import { ILLEGAL, type Model } from '../../../porcupine-ts/index.ts';
import type { Env, Random } from '../../../sim/index.ts';
import { fleet } from '../../definitions/define/fleet.ts';
import { type HistoryLine, NO_ANSWER } from '../../definitions/define/history.ts';
import type { ClientPlan, Intent } from '../../definitions/define/plan.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { Check } from '../../definitions/define/check.ts';
import { linearizable } from '../../definitions/judge/linearizable.ts';
import { namingAnomalies } from '../../definitions/judge/name-anomaly.ts';
import { judgedOn } from '../../definitions/judge/part-of-history.ts';
import { withReplacements } from './awkward-inputs.ts';
import { bankSteps } from './bank-registers.ts';
import { remainingIntents } from '../../definitions/define/clients.ts';
import { sleepUntil, startField } from '../../definitions/define/follow-faults.ts';
import { valueText } from '../../common/value-text.ts';

/** One step of a transaction. It reads an account and may change it. */
export interface Step {
  readonly key: string;
  /** The amount to add to the balance. It may be negative. */
  readonly add?: number | undefined;
  /** A new balance that overwrites the old one. Not every system supports this. */
  readonly set?: number | undefined;
}

/** A client's transaction. `op` is only a label; the steps define its effect. */
export interface Transaction {
  readonly op: string;
  readonly steps: readonly Step[];
}

/** The balance that each step read, or null if the client did not learn it. */
export type Told = readonly (number | null)[];

export interface TransactionAnswer {
  readonly values: Told;
}

/** The initial balance of every account. */
export const FIRST_BALANCE = 100;

/** The balances of the accounts that have been changed. */
type Bank = Readonly<Record<string, number>>;

/** A model that treats the whole database as one object and each transaction as one operation. */
export const bankModel: Model<Bank, Transaction, TransactionAnswer> = {
  name: 'bank',
  init: () => ({}),
  step(bank, { steps }, answer) {
    let after = bank;
    for (const [i, { key, add, set }] of steps.entries()) {
      const value = Object.hasOwn(after, key) ? after[key]! : FIRST_BALANCE;
      const told = answer === undefined ? null : answer.values[i];
      if (told !== null && told !== value) return ILLEGAL;
      if (add !== undefined) after = { ...after, [key]: value + add };
      if (set !== undefined) after = { ...after, [key]: set };
    }
    return after;
  },
  isReadOnly: ({ steps }) => steps.every(isRead),
  describeOperation(transaction, answer) {
    const told = answer?.values.map((value) => value ?? '?') ?? ['?'];
    return `${transactionText(transaction)} -> ${told.join(', ')}`;
  },
};

/** Returns true if the step leaves the account unchanged. */
export function isRead({ add, set }: Step): boolean {
  return add === undefined && set === undefined;
}

function transactionText({ op, steps }: Transaction): string {
  return `${op}(${steps.map(stepText).join(', ')})`;
}

function stepText({ key, add, set }: Step): string {
  if (set !== undefined) return `${key} = ${set}`;
  if (add === undefined) return key;
  return `${key} ${add < 0 ? '-' : '+'} ${Math.abs(add)}`;
}

/**
 * Checks strict serializability by search, and names the anomaly if it fails. Suitable for about
 * 100 transactions over a few keys.
 */
export const transactionsAreSerializable: Check = namingAnomalies(
  linearizable(bankModel, {
    name: 'the transactions are strictly serializable',
    description:
      'each transaction appears to take effect atomically between its call and its return',
  }),
  {
    model: bankModel,
    initialValue: FIRST_BALANCE,
    stepsOf: (lines) => bankSteps(lines, FIRST_BALANCE),
  },
);

/**
 * Checks that each account on its own is linearizable. Use it for systems that guarantee nothing
 * across accounts.
 */
export const accountsAreLinearizable: Check = judgedOn(
  linearizable(
    { ...bankModel, partitionKey: ({ steps }) => steps[0]!.key },
    {
      name: 'the operations on each account are linearizable',
      description: 'the steps on each single account are linearizable',
    },
  ),
  splitByAccount,
);

/** Splits a transaction into one operation per account. Each keeps the line's ID. */
export function splitByAccount(line: HistoryLine): HistoryLine[] {
  const { op, steps } = line.input as Transaction;
  const answer = line.output as TransactionAnswer | undefined;
  return [...new Set(steps.map(({ key }) => key))].map((key) => {
    const isOf = (_: unknown, i: number): boolean => steps[i]!.key === key;
    const output = answer && { values: answer.values.filter(isOf) };
    // The transaction is split into one operation per account, and those operations overlap in
    // time. One client cannot have overlapping operations, so each gets its own client name.
    const client = `${line.client} at ${key}`;
    return { ...line, client, input: { op, steps: steps.filter(isOf) }, output };
  });
}

/** Maximum number of steps per transaction. */
export const MAX_STEPS = 16;

const OPS = ['transfer', 'withdraw', 'exchange', 'read', 'audit', 'write'] as const;

const intent = z.strictObject({
  op: z.enum(OPS),
  steps: z
    .array(z.strictObject({ key: z.string(), add: z.int().optional(), set: z.int().optional() }))
    .min(1)
    .max(MAX_STEPS),
  thinkMs: z.number().min(0).max(3_600_000).default(0),
  atMs: startField,
});

/** The size of one client's transaction workload. */
export interface TransactionWork {
  readonly operations: number;
  readonly keys: number;
  /** The longest pause between two transactions, in ms. */
  readonly thinkMs: number;
}

/**
 * Draws one client's transactions: transfers, audits of all accounts, short reads, and withdrawals
 * that first read another account. Half of them are made to involve `k0`, to cause conflicts.
 */
export function drawTransactions(random: Random, work: TransactionWork): Intent[] {
  const all = accounts(work.keys);
  return Array.from({ length: work.operations }, () => {
    const op = random.pick(['transfer', 'transfer', 'withdraw', 'exchange', 'read', 'audit']);
    const add = random.between(1, 99);
    const [first, second = first] = drawPair(random, all);
    const thinkMs = random.between(0, work.thinkMs);
    return { op, steps: stepsOf(op, first!, second!, add, all), thinkMs };
  });
}

/** Returns the account names `k0`, `k1`, ... */
export function accounts(count: number): string[] {
  return fleet('k', count);
}

function drawPair(random: Random, keys: readonly string[]): string[] {
  const shuffled = random.shuffle(keys);
  if (!random.chance(1, 2)) return shuffled;
  return random.shuffle([keys[0]!, ...shuffled.filter((key) => key !== keys[0]).slice(0, 1)]);
}

/** A step without undefined fields, which a JSON plan cannot hold. */
type PlannedStep = { readonly key: string } | { readonly key: string; readonly add: number };

function stepsOf(
  op: string,
  first: string,
  second: string,
  add: number,
  all: readonly string[],
): PlannedStep[] {
  if (op === 'audit') return all.map((key) => ({ key }));
  if (op === 'read') return [{ key: first }];
  const [give, take] = [
    { key: first, add: -add },
    { key: second, add },
  ];
  if (op === 'transfer') return [give, take];
  // An exchange is a transfer with two extra reads. It covers both writing an account after reading
  // it, and reading an account after writing it.
  if (op === 'exchange') return [{ key: first }, take, give, { key: second }];
  return [{ key: first }, { key: second, add: -add }];
}

/**
 * Executes a transaction and resolves with the balances read. Resolves with undefined if the client
 * gives up, in which case the transaction may still take effect at any time.
 */
export type Transact = (steps: readonly Step[]) => Promise<Told | undefined>;

/**
 * The number of writing transactions with an unknown outcome beyond which clients become cautious.
 * Each one doubles the work of the check, which must find out which of them took effect.
 */
const MAX_UNKNOWN_WRITES = 8;

/**
 * Adds a client that executes its planned transactions and records them in the history. After many
 * unknown outcomes, a client that has given up only reads its accounts until it gets a reply again.
 */
export function addTransactionClient(
  t: Pick<Tester<unknown, unknown>, 'intentsOf' | 'addClient' | 'record'> &
    Partial<Pick<Tester<unknown, unknown>, 'history'>>,
  client: ClientPlan,
  connect: (env: Env) => Transact,
): void {
  const intents = t.intentsOf(client, intent);
  t.addClient(client.id, async (env) => {
    const transact = recordedTransact(t, env, connect(env));
    let hasGivenUp = false;
    for (const [, { op, steps, thinkMs, atMs }] of remainingIntents(intents)) {
      await sleepUntil(env, atMs);
      const isCautious: boolean =
        hasGivenUp && unknownWrites(t.history?.lines ?? []) >= MAX_UNKNOWN_WRITES;
      const transaction: Transaction = isCautious
        ? { op: 'read', steps: steps.map(({ key }) => ({ key })) }
        : { op, steps };
      hasGivenUp = (await transact(transaction)) === undefined;
      await env.sleep(thinkMs);
    }
  });
}

function unknownWrites(lines: readonly HistoryLine[]): number {
  return lines.filter(
    ({ status, input }) => status === 'pending' && !(input as Transaction).steps.every(isRead),
  ).length;
}

/**
 * Reads every account after all clients are done, so that the final state is part of the history.
 */
export async function auditAtEnd(
  t: Pick<Tester<unknown, unknown>, 'addClient' | 'record' | 'clientsDone'>,
  keys: number,
  connect: (env: Env) => Transact,
): Promise<void> {
  await t.clientsDone();
  const steps = withReplacements(t, accounts(keys)).map((key) => ({ key }));
  t.addClient('auditor', async (env) => {
    await recordedTransact(t, env, connect(env))({ op: 'audit', steps });
  });
  await t.clientsDone();
}

/** Wraps a {@link Transact} so that its transactions are recorded in the history. */
export function recordedTransact(
  t: Pick<Tester<unknown, unknown>, 'record' | 'warn'>,
  env: Env,
  transact: Transact,
): (transaction: Transaction) => Promise<Told | undefined> {
  return (transaction) =>
    t.record(
      env,
      transaction,
      () => transact(transaction.steps),
      (values) => {
        const declared = fullResults.get(transact);
        if (values === undefined && declared?.mayGiveUp !== false) return NO_ANSWER;
        const { steps } = transaction;
        const isDue = steps.map(
          (step) => declared !== undefined && (isRead(step) || !declared.hasBlindWrites),
        );
        const balances = checkedBalances(values, isDue);
        if (steps.some((step, i) => isRead(step) && balances[i] === null))
          t.warn?.(
            'a committed transaction returned null for a read, so that read was not checked',
          );
        return { values: balances };
      },
      transactionText(transaction),
    );
}

/** The cases in which a client may omit balances. By default, there are none. */
interface BalanceExceptions {
  readonly mayGiveUp?: boolean;
  /** True if a step may write without reading. */
  readonly hasBlindWrites?: boolean;
}

/** The clients that were passed to {@link withAllBalances}. */
const fullResults = new WeakMap<Transact, BalanceExceptions>();

/** Declares that a client returns each step's balance. {@link recordedTransact} enforces that. */
export function withAllBalances(transact: Transact, exceptions: BalanceExceptions = {}): Transact {
  fullResults.set(transact, { mayGiveUp: false, ...exceptions });
  return transact;
}

/**
 * Validates the result of a committed transaction, because the model skips a balance that is null.
 * @param isDue for each step, true if it must have a balance
 * @throws TypeError if a balance is missing
 */
export function checkedBalances(values: Told | undefined, isDue: readonly boolean[]): Told {
  const step = Array.isArray(values) ? isDue.findIndex((due, i) => due && values[i] === null) : 0;
  if (step < 0) return values!;
  throw new TypeError(
    'a committed transaction must return the balance that each step read, but ' +
      `${valueText(values)} has none for step ${step + 1}`,
  );
}
