/** The valid blocks that a node knows, and the best chain among them (§4, §5). */
import type { CoinLookup } from './coin-set.ts';
import {
  type BitcoinConfig,
  type Block,
  DIFFICULTY,
  GENESIS,
  RETARGET_BLOCKS,
} from './contract.ts';
import { type BitcoinRules, Ledger } from './ledger.ts';

/** A valid block in the block tree, with the unspent coins after that block. */
export interface Link {
  readonly id: string;
  /** The block itself. Undefined for the genesis block, which also has no `parent`. */
  readonly block: Block | undefined;
  readonly parent: Link | undefined;
  readonly height: number;
  /** The sum of the difficulties from the genesis block to this one. */
  readonly work: number;
  readonly coins: CoinLookup;
}

export class BlockTree {
  /** The last block of the best chain. */
  head: Link;
  readonly links: Map<string, Link> = new Map();
  private readonly config: BitcoinConfig;
  private readonly rules: BitcoinRules;

  constructor(config: BitcoinConfig, rules: BitcoinRules) {
    this.config = config;
    this.rules = rules;
    this.head = {
      id: GENESIS,
      block: undefined,
      parent: undefined,
      height: 0,
      work: 0,
      coins: config.genesis,
    };
    this.links.set(GENESIS, this.head);
  }

  /**
   * Adds a block that has a proof of work and a known parent, or returns why the block is invalid.
   */
  add(id: string, block: Block): string | undefined {
    const { config, rules } = this;
    const parent = this.links.get(block.parent)!;
    const difficulty = this.difficultyAfter(parent);
    if (block.difficulty !== difficulty)
      return `the block has difficulty ${block.difficulty}, but must have ${difficulty}`;
    const ledger = new Ledger(this.coinsAfter(parent), config, rules);
    const problem = ledger.applyBlock(id, block);
    if (problem !== undefined) return problem;
    const [height, work] = [parent.height + 1, parent.work + rules.workOf(difficulty)];
    const link: Link = { id, block, parent, height, work, coins: ledger.coins };
    this.links.set(id, link);
    if (rules.isBetter(work, this.head.work)) this.head = link;
    return undefined;
  }

  /** Returns the difficulty that a child of this block must have. */
  difficultyAfter(parent: Link): number {
    const { block, height } = parent;
    if (block === undefined) return DIFFICULTY.initial;
    if (height % RETARGET_BLOCKS !== 0) return block.difficulty;
    let first = parent;
    while (first.height > height - RETARGET_BLOCKS) first = first.parent!;
    const tookMs = block.timeMs - (first.block?.timeMs ?? 0);
    return this.rules.retarget(block.difficulty, tookMs, this.config.blockMs);
  }

  /** Returns the blocks of the chain that ends in `tip`, oldest first. */
  chainTo(tip: Link): Block[] {
    const blocks: Block[] = [];
    for (let link = tip; link.parent !== undefined; link = link.parent) blocks.push(link.block!);
    return blocks.toReversed();
  }

  /**
   * Returns the blocks that are in the chain ending in `oldHead` but not in the current best chain,
   * oldest first.
   */
  abandonedSince(oldHead: Link): Block[] {
    const abandoned: Block[] = [];
    for (let [old, best] = [oldHead, this.head]; old !== best;) {
      if (best.height > old.height) best = best.parent!;
      else {
        abandoned.push(old.block!);
        old = old.parent!;
      }
    }
    return abandoned.toReversed();
  }

  /**
   * Returns the unspent coins against which a child of `parent` is validated. They come from the
   * child's own branch, which need not be the best chain.
   */
  protected coinsAfter(parent: Link): CoinLookup {
    return parent.coins;
  }
}
