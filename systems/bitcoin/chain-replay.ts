/** Validates a node's chain for the checks. It shares no code with the reference's ledger. */
import {
  type Block,
  DIFFICULTY,
  GENESIS,
  type Output,
  retarget,
  RETARGET_BLOCKS,
  SUBSIDY,
} from './contract.ts';
import type { BitcoinNetwork } from './network.ts';

/** Remembers the blocks that it has found valid, so that a growing chain is not replayed again. */
export class ChainReplay {
  private readonly network: BitcoinNetwork;
  private readonly coins: Map<string, Output | undefined>;
  /** The valid blocks so far, each with the length of `undo` after it. */
  private readonly valid: { readonly block: Block; readonly changes: number }[] = [];
  /** The value of each coin before each change. */
  private readonly undo: [name: string, coin: Output | undefined][] = [];

  constructor(network: BitcoinNetwork) {
    this.network = network;
    this.coins = new Map(network.genesis);
  }

  /** Describes the first invalid block of a chain. The block `unmined` needs no proof of work. */
  firstViolation(chain: readonly Block[], unmined?: Block): string | undefined {
    const { valid, undo, coins } = this;
    const fork = valid.findIndex(({ block }, i) => block !== chain[i]);
    if (fork >= 0) valid.length = fork;
    while (undo.length > (valid.at(-1)?.changes ?? 0)) coins.set(...undo.pop()!);
    for (const block of chain.slice(valid.length)) {
      const problem = this.headerProblem(block, block === unmined) ?? this.apply(block);
      if (problem !== undefined) return `block ${valid.length + 1} ${problem}`;
      valid.push({ block, changes: undo.length });
    }
    return undefined;
  }

  private headerProblem(block: Block, isUnmined: boolean): string | undefined {
    const { mined, blockMs, idOfBlock } = this.network;
    const { valid } = this;
    const parent = valid.at(-1)?.block;
    let difficulty = parent?.difficulty ?? DIFFICULTY.initial;
    if (parent !== undefined && valid.length % RETARGET_BLOCKS === 0) {
      const tookMs = parent.timeMs - (valid.at(-1 - RETARGET_BLOCKS)?.block.timeMs ?? 0);
      difficulty = retarget(difficulty, tookMs, blockMs);
    }
    if (block.parent !== (parent === undefined ? GENESIS : idOfBlock(parent)))
      return 'does not name the previous block as its parent';
    if (!isUnmined && !mined.has(idOfBlock(block))) return 'has no proof of work';
    if (block.difficulty === difficulty) return undefined;
    return `has difficulty ${block.difficulty} instead of ${difficulty}`;
  }

  private apply(block: Block): string | undefined {
    const { idOfBlock, idOfTransaction, isSignedBy } = this.network;
    let allowed = SUBSIDY;
    for (const transaction of block.transactions) {
      let fee = 0;
      for (const name of transaction.inputs) {
        const coin = this.coins.get(name);
        if (coin === undefined) return 'spends a coin that is already spent or does not exist';
        if (!isSignedBy(transaction, coin.owner))
          return 'spends a coin without the signature of its owner';
        this.setCoin(name, undefined);
        fee += coin.amount;
      }
      for (const [n, output] of transaction.outputs.entries()) {
        this.setCoin(`${idOfTransaction(transaction)}:${n}`, output);
        if (output.amount < 0) return 'has an output with a negative amount';
        fee -= output.amount;
      }
      if (fee < 0) return 'has a transaction whose outputs exceed its inputs';
      allowed += fee;
    }
    if (block.reward > allowed)
      return `pays a reward of ${block.reward}, but the limit is ${allowed}`;
    this.setCoin(`${idOfBlock(block)}:reward`, { owner: block.miner, amount: block.reward });
    return undefined;
  }

  private setCoin(name: string, coin: Output | undefined): void {
    this.undo.push([name, this.coins.get(name)]);
    this.coins.set(name, coin);
  }
}
