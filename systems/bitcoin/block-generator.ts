/**
 * Generates valid blocks that use the whole transaction format, and blocks with exactly one defect.
 * It shares no code with the reference ledger, so it knows by construction which blocks are valid.
 */
import type { Random } from '../../sim/index.ts';
import {
  type Block,
  DIFFICULTY,
  GENESIS,
  type Output,
  retarget,
  RETARGET_BLOCKS,
  SUBSIDY,
  type Transaction,
} from './contract.ts';
import type { BitcoinNetwork } from './network.ts';

type Coin = readonly [name: string, output: Output];

/** A valid chain, and its coins. */
export interface Branch {
  readonly blocks: readonly Block[];
  readonly unspent: readonly Coin[];
}

const OWNERS = ['alice', 'bob', 'carol', 'x0'];

/** The transactions of a block that is being built. */
class Draft {
  readonly transactions: Transaction[] = [];
  /** The coins that remain after `transactions`, oldest first. */
  unspent: Coin[];
  fees = 0;
  private readonly network: BitcoinNetwork;
  private readonly random: Random;

  constructor(network: BitcoinNetwork, random: Random, unspent: readonly Coin[]) {
    this.network = network;
    this.random = random;
    this.unspent = [...unspent];
  }

  /**
   * Removes up to `count` coins of different owners, and returns them. The newest are likeliest.
   */
  take(count: number): Coin[] {
    const { random } = this;
    const order = random.chance(1, 2) ? this.unspent.toReversed() : random.shuffle(this.unspent);
    const byOwner = order.filter(
      ([, { owner }], i) => order.findIndex(([, other]) => other.owner === owner) === i,
    );
    const taken = random.shuffle(byOwner.slice(0, count));
    this.unspent = this.unspent.filter((coin) => !taken.includes(coin));
    return taken;
  }

  /**
   * Returns a transaction that spends `coins`, signed by their owners. By default it has no fee.
   */
  spend(coins: readonly Coin[], amounts: readonly number[] = [valueOf(coins)]): Transaction {
    const owners = this.random.shuffle(OWNERS);
    const outputs = amounts.map((amount, i) => ({ owner: owners[i]!, amount }));
    const payers = [...new Set(coins.map(([, { owner }]) => owner))];
    // The data gives two transactions with the same inputs and outputs different IDs.
    const data = this.random.token();
    return this.network.sign(payers, { inputs: coins.map(([name]) => name), outputs, data });
  }

  /** Adds a valid transaction with up to three inputs and three outputs, and returns its inputs. */
  addPayment(): Coin[] {
    const { random } = this;
    const coins = this.take(random.between(1, 3));
    const fee = Math.min(valueOf(coins), random.below(3));
    const total = valueOf(coins) - fee;
    const cuts = Array.from({ length: random.pick([0, 1, 2, 2]) }, () => random.between(0, total));
    const ends = [...cuts.toSorted((a, b) => a - b), total];
    const transaction = this.spend(
      coins,
      ends.map((end, i) => end - (ends[i - 1] ?? 0)),
    );
    this.transactions.push(transaction);
    this.unspent.push(...coinsOf(this.network, transaction));
    this.fees += fee;
    return coins;
  }
}

/** The values from which a defect is built. */
interface Material {
  /** A block with some valid transactions, after which the defective ones follow. */
  readonly draft: Draft;
  readonly random: Random;
  /** The coins that earlier blocks have spent, or that only other branches have created. */
  readonly gone: readonly Coin[];
  /** The transactions of the earlier blocks. */
  readonly confirmed: readonly Transaction[];
  readonly network: BitcoinNetwork;
}

/** Returns a transaction in which `change` has replaced the signature of one random owner. */
function missigned(
  { draft, random }: Material,
  change: (own: Transaction['signatures'][number], coins: Coin[]) => Transaction['signatures'],
): Transaction[] {
  const coins = draft.take(random.between(2, 3));
  const transaction = draft.spend(coins);
  const { signatures } = transaction;
  const at = random.below(signatures.length);
  return [
    { ...transaction, signatures: signatures.toSpliced(at, 1, ...change(signatures[at]!, coins)) },
  ];
}

/** Returns a transaction that has `coin` among its inputs, and may or may not use its value. */
function alsoSpending({ draft, random }: Material, coin: Coin): Transaction {
  const others = draft.take(random.below(3));
  const coins = random.shuffle([coin, ...others]);
  return draft.spend(coins, [valueOf(random.pick([coins, others]))]);
}

/**
 * Each function returns transactions that make a block invalid, if they follow those of `draft`.
 */
const TRANSACTION_DEFECTS: Readonly<Record<string, (material: Material) => Transaction[]>> = {
  'a signature is missing': (material) => missigned(material, () => []),
  'a signature is forged': (material) => missigned(material, (own) => [{ ...own, signature: -1 }]),
  'a signature is for another transaction': (material) =>
    missigned(material, (own, coins) =>
      material.draft.spend(coins).signatures.filter(({ by }) => by === own.by),
    ),
  'a coin is spent or belongs to another branch': (material) => [
    alsoSpending(material, material.random.pick(material.gone)),
  ],
  'a coin has been spent in the same block': (material) => [
    alsoSpending(material, material.random.pick(material.draft.addPayment())),
  ],
  'a coin has never existed': (material) => [
    alsoSpending(material, ['nothing:0', { owner: 'x0', amount: 1 }]),
  ],
  'a coin is created later in the block': ({ draft, network }) => {
    const parent = draft.spend(draft.take(1));
    return [draft.spend(coinsOf(network, parent)), parent];
  },
  'a transaction appears twice in the block': ({ draft }) => {
    const transaction = draft.spend(draft.take(2));
    return [transaction, transaction];
  },
  'a transaction is already in the chain': ({ confirmed, random }) => [random.pick(confirmed)],
  'an input is listed twice': (material) => {
    const { draft, random } = material;
    const coins = draft.take(random.between(1, 3));
    const inputs = random.shuffle([...coins, random.pick(coins)]);
    return [draft.spend(inputs, [valueOf(random.pick([inputs, coins]))])];
  },
  'the outputs exceed the inputs by one': ({ draft, random }) => {
    const coins = draft.take(random.between(1, 3));
    return [draft.spend(coins, random.pick([[valueOf(coins) + 1], [valueOf(coins), 1]]))];
  },
  'an output is negative': ({ draft, random }) => {
    const coins = draft.take(random.between(1, 2));
    return [draft.spend(coins, random.shuffle([valueOf(coins), 1, -1]))];
  },
};

/** Each function makes a valid block with the highest allowed reward invalid. */
const HEADER_DEFECTS: Readonly<Record<string, (block: Block) => Partial<Block>>> = {
  'the reward is too high by one': ({ reward }) => ({ reward: reward + 1 }),
  'the difficulty is too low by one': ({ difficulty }) => ({ difficulty: difficulty - 1 }),
  'the difficulty is too high by one': ({ difficulty }) => ({ difficulty: difficulty + 1 }),
};

/** The defect of a block that is otherwise valid, and that the caller must not record as mined. */
export const NO_WORK = 'the proof of work is missing';

/** The descriptions of all defects. */
export const DEFECTS: readonly string[] = [
  ...Object.keys(TRANSACTION_DEFECTS),
  ...Object.keys(HEADER_DEFECTS),
  NO_WORK,
];

export class BlockGenerator {
  private readonly network: BitcoinNetwork;
  private readonly random: Random;
  /** Every coin that any generated block has created or spent, by name. */
  private readonly coins = new Map<string, Output>();

  constructor(network: BitcoinNetwork, random: Random) {
    this.network = network;
    this.random = random;
  }

  /** Returns the chain without blocks. */
  genesis(): Branch {
    return { blocks: [], unspent: [...this.network.genesis] };
  }

  /** Returns a branch with one more valid block, which has at least one transaction. */
  extend({ blocks, unspent }: Branch, timeMs: number): Branch {
    const draft = this.draftOf(unspent, this.random.between(1, 3));
    const reward = SUBSIDY + draft.fees - this.random.pick([0, 0, 0, 5]);
    const block = this.blockAfter(blocks, timeMs, draft.transactions, reward);
    draft.unspent.push([
      `${this.network.idOfBlock(block)}:reward`,
      { owner: 'x0', amount: reward },
    ]);
    for (const [name, output] of [...unspent, ...draft.unspent]) this.coins.set(name, output);
    return { blocks: [...blocks, block], unspent: draft.unspent };
  }

  /** Returns a child of a branch with one of {@link DEFECTS}. The branch must not be empty. */
  defective({ blocks, unspent }: Branch, timeMs: number, defect: string): Block {
    const { network, random } = this;
    const draft = this.draftOf(unspent, random.below(3));
    const makeTransactions = TRANSACTION_DEFECTS[defect];
    if (makeTransactions === undefined) {
      // A valid sibling always has a transaction of its own, so it cannot equal this block.
      const block = this.blockAfter(blocks, timeMs, draft.transactions, SUBSIDY + draft.fees);
      return { ...block, ...HEADER_DEFECTS[defect]?.(block) };
    }
    const gone = [...this.coins].filter(([name]) => !unspent.some(([other]) => other === name));
    const confirmed = blocks.flatMap(({ transactions }) => transactions);
    const invalid = makeTransactions({ draft, random, gone, confirmed, network });
    draft.transactions.push(...invalid);
    if (draft.unspent.length > 0 && random.chance(1, 2)) draft.addPayment();
    // Claim no reward, so that a node cannot reject the block for its fees instead.
    return this.blockAfter(blocks, timeMs, draft.transactions, 0);
  }

  /** Returns a copy of a transaction that every owner has signed. It has the same ID. */
  fullySigned({ inputs, outputs, data }: Transaction): Transaction {
    const owners = [...this.network.genesis.values()].map(({ owner }) => owner);
    return this.network.sign([...new Set([...OWNERS, ...owners])], { inputs, outputs, data });
  }

  /** Returns the block that follows `blocks`, with the difficulty that the chain requires. */
  blockAfter(
    blocks: readonly Block[],
    timeMs: number,
    transactions: readonly Transaction[] = [],
    reward: number = SUBSIDY,
  ): Block {
    const { idOfBlock, blockMs } = this.network;
    const last = blocks.at(-1);
    let difficulty: number = last?.difficulty ?? DIFFICULTY.initial;
    if (last !== undefined && blocks.length % RETARGET_BLOCKS === 0) {
      const tookMs = last.timeMs - (blocks.at(-1 - RETARGET_BLOCKS)?.timeMs ?? 0);
      difficulty = retarget(difficulty, tookMs, blockMs);
    }
    const parent = last === undefined ? GENESIS : idOfBlock(last);
    return { parent, miner: 'x0', timeMs, difficulty, reward, transactions };
  }

  private draftOf(unspent: readonly Coin[], payments: number): Draft {
    const draft = new Draft(this.network, this.random, unspent);
    for (let i = 0; i < payments; i++) draft.addPayment();
    return draft;
  }
}

function valueOf(coins: readonly Coin[]): number {
  return coins.reduce((sum, [, { amount }]) => sum + amount, 0);
}

function coinsOf({ idOfTransaction }: BitcoinNetwork, transaction: Transaction): Coin[] {
  return transaction.outputs.map((output, i) => [`${idOfTransaction(transaction)}:${i}`, output]);
}
