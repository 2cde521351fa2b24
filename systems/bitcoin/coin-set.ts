import type { Coins, Output } from './contract.ts';

/** Finds an unspent coin by its name. */
export type CoinLookup = Pick<Coins, 'get'>;

/**
 * A set of unspent coins, stored as its changes to an earlier set. Every block of the tree has
 * one, so copies would make the cost of a chain quadratic in its length.
 */
export class CoinSet implements CoinLookup {
  private readonly before: CoinLookup;
  /** The coins that were created, and null for each coin that was spent. */
  private readonly changes = new Map<string, Output | null>();

  /** @param before the earlier set, which must not change afterwards */
  constructor(before: CoinLookup) {
    this.before = before;
  }

  get(name: string): Output | undefined {
    let coin = this.changes.get(name);
    let earlier = this.before;
    // A chain can be too long for recursion.
    for (; coin === undefined && earlier instanceof CoinSet; earlier = earlier.before)
      coin = earlier.changes.get(name);
    return coin === undefined ? earlier.get(name) : (coin ?? undefined);
  }

  create(name: string, coin: Output): void {
    this.changes.set(name, coin);
  }

  spend(name: string): void {
    this.changes.set(name, null);
  }
}
