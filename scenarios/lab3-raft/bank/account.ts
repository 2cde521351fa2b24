/** The state machine of `raft/bank`: one bank account, which must not be overdrawn. */
import { ILLEGAL, type Model } from '../../../porcupine-ts/model/model.ts';

/** A deposit or a withdrawal, as a client sends it and as the log stores it. */
export interface Payment {
  /** The amount in dollars. It is negative for a withdrawal. */
  readonly amount: number;
  readonly client: string;
  /** The payment's number among those of its client. A retry has the same number (§8). */
  readonly serial: number;
}

/** The replicated state. A snapshot is its JSON. */
export interface Account {
  balance: number;
  /** For each client, the serial number of its latest payment and the balance that resulted. */
  readonly latest: Record<string, { readonly serial: number; readonly balance: number }>;
}

/** Returns the balance after a payment. A withdrawal that exceeds the balance changes nothing. */
function balanceAfter(balance: number, amount: number): number {
  return balance + amount < 0 ? balance : balance + amount;
}

/**
 * Applies a committed payment, and returns the balance to report to its client.
 * @param detectsDuplicates if true, a payment that was already applied only returns its old result
 */
export function applyPayment(
  account: Account,
  { amount, client, serial }: Payment,
  detectsDuplicates: boolean,
): number {
  const latest = account.latest[client];
  if (detectsDuplicates && latest !== undefined && serial <= latest.serial) return latest.balance;
  account.balance = balanceAfter(account.balance, amount);
  account.latest[client] = { serial, balance: account.balance };
  return account.balance;
}

/** Describes a payment, such as `deposit $50` or `withdraw $30`. */
export function paymentText({ amount }: Pick<Payment, 'amount'>): string {
  return amount < 0 ? `withdraw $${-amount}` : `deposit $${amount}`;
}

/** The specification of the account. Each payment returns the balance that it leaves. */
export const accountModel: Model<number, Pick<Payment, 'amount'>, { readonly balance: number }> = {
  name: 'bank account',
  init: () => 0,
  step(balance, { amount }, output) {
    const after = balanceAfter(balance, amount);
    return (output?.balance ?? after) === after ? after : ILLEGAL;
  },
  describeOperation: (input, output) =>
    paymentText(input) + (output === undefined ? '' : ` -> balance $${output.balance}`),
  describeState: (balance) => `balance $${balance}`,
};
