/** The validity of transactions and blocks: Nakamoto, 2008, §2, §5 and §6. */
import { type CoinLookup, CoinSet } from './coin-set.ts';
import {
  type BitcoinConfig,
  type Block,
  type Output,
  retarget,
  SUBSIDY,
  type Transaction,
} from './contract.ts';

/**
 * The decisions that a node makes about transactions, blocks and chains. Each is a separate method
 * so that a known bug can override it.
 */
export interface BitcoinRules {
  /**
   * Returns the coins that a transaction may spend, which are the coins that remain unspent after
   * the earlier transactions of the same block.
   */
  spendable(current: CoinLookup, beforeBlock: CoinLookup): CoinLookup;
  /** Returns true if no coin is listed twice among a transaction's inputs. */
  areDistinct(inputs: readonly string[]): boolean;
  /** Returns true if a transaction with this fee and these outputs creates money. */
  createsMoney(fee: number, outputs: readonly Output[]): boolean;
  /** Returns how much a block of this difficulty adds to the work of its chain. */
  workOf(difficulty: number): number;
  isRewardAllowed(reward: number, fees: number): boolean;
  /**
   * Returns true if a chain with `work` replaces the best chain. If both have the same work, the
   * node stays on the chain that it received first (§5).
   */
  isBetter(work: number, bestWork: number): boolean;
  /**
   * Returns true if a merchant that requires `z` confirmations accepts a payment. A payment that is
   * not yet in a block has 0 confirmations.
   */
  isConfirmed(confirmations: number, z: number): boolean;
  readonly retarget: typeof retarget;
}

export const bitcoinRules: BitcoinRules = {
  spendable: (current) => current,
  areDistinct: (inputs) => new Set(inputs).size === inputs.length,
  createsMoney: (fee, outputs) => fee < 0 || outputs.some(({ amount }) => amount < 0),
  workOf: (difficulty) => difficulty,
  isRewardAllowed: (reward, fees) => reward <= SUBSIDY + fees,
  isBetter: (work, bestWork) => work > bestWork,
  isConfirmed: (confirmations, z) => confirmations >= z,
  retarget,
};

/** Validates transactions one at a time, and tracks the coins that remain unspent. */
export class Ledger {
  readonly coins: CoinSet;
  /** The sum of the fees of the applied transactions. */
  fees = 0;
  private readonly before: CoinLookup;
  private readonly config: BitcoinConfig;
  private readonly rules: BitcoinRules;

  constructor(before: CoinLookup, config: BitcoinConfig, rules: BitcoinRules) {
    this.coins = new CoinSet(before);
    this.before = before;
    this.config = config;
    this.rules = rules;
  }

  /** Applies a transaction if it is valid. Otherwise returns the reason and changes nothing. */
  apply(transaction: Transaction): string | undefined {
    const { inputs, outputs } = transaction;
    const spendable = this.rules.spendable(this.coins, this.before);
    if (inputs.length === 0 || !this.rules.areDistinct(inputs))
      return 'the transaction has no inputs, or lists an input twice';
    let fee = 0;
    for (const name of inputs) {
      const coin = spendable.get(name);
      if (coin === undefined) return `the coin ${name} is spent or does not exist`;
      if (!this.config.isSignedBy(transaction, coin.owner))
        return `${coin.owner}, who owns the coin ${name}, has not signed the transaction`;
      fee += coin.amount;
    }
    for (const { amount } of outputs) fee -= amount;
    if (this.rules.createsMoney(fee, outputs))
      return 'the transaction has a negative output, or its outputs exceed its inputs';
    const id = this.config.idOfTransaction(transaction);
    for (const name of inputs) this.coins.spend(name);
    for (const [i, output] of outputs.entries()) this.coins.create(`${id}:${i}`, output);
    this.fees += fee;
    return undefined;
  }

  /** Applies a block's transactions and its reward, or returns why the block is invalid. */
  applyBlock(id: string, { transactions, reward, miner }: Block): string | undefined {
    for (const transaction of transactions) {
      const problem = this.apply(transaction);
      if (problem !== undefined) return `the block has an invalid transaction (${problem})`;
    }
    if (!this.rules.isRewardAllowed(reward, this.fees))
      return `the miner's reward of ${reward} exceeds the subsidy plus the fees`;
    this.coins.create(`${id}:reward`, { owner: miner, amount: reward });
    return undefined;
  }
}
