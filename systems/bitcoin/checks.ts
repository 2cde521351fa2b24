/**
 * The correctness checks for Bitcoin. They replay the nodes' best chains, and share no code with
 * the ledger of the reference implementation.
 */
import { fleet, type Tester } from '../../harness/index.ts';
import {
  type BitcoinNode,
  type Block,
  DIFFICULTY,
  GENESIS,
  retarget,
  RETARGET_BLOCKS,
  SUBSIDY,
} from './contract.ts';
import { BitcoinNetwork, genesisOf } from './network.ts';

/** The parameters that the checks need. */
interface Settings {
  readonly miners: number;
  readonly blockMs: number;
  readonly confirmations: number;
}

/** Honest nodes may disagree about this many of the last blocks. */
const UNSETTLED_BLOCKS = 3;
/** After healing, the nodes get this many block intervals to agree. */
const SETTLE_INTERVALS = 200;

/** The honest nodes of one run, and the payments that merchants have accepted. */
export class BitcoinObserver {
  readonly network: BitcoinNetwork;
  readonly nodes: Map<string, BitcoinNode> = new Map();
  readonly accepted: Set<string> = new Set();
  /** The payments whose coins their owners also spent in another transaction. */
  readonly contested: Set<string> = new Set();
  /**
   * If false, accepting a payment too early is not an error by itself. The run then fails only if
   * such a payment is undone.
   */
  checksAcceptance = true;
  private readonly t: Tester<Settings, unknown>;

  constructor(t: Tester<Settings, unknown>) {
    this.t = t;
    const wallets = t.clients.map(({ id, intents }) => [id, intents.length] as const);
    this.network = new BitcoinNetwork(
      genesisOf([...wallets, ['x0', 1], ['merchant', 1]]),
      t.params.blockMs,
    );
  }

  /** Returns the best chain of each honest node. */
  chains(): (readonly Block[])[] {
    return fleet('m', this.t.params.miners).map((id) => this.nodes.get(id)?.bestChain() ?? []);
  }

  /**
   * Returns a transaction's confirmations: the number of blocks from the one that contains it to
   * the end of the chain. Returns 0 if the chain does not contain it.
   */
  depthIn(chain: readonly Block[], id: string): number {
    const { idOfTransaction } = this.network;
    const index = chain.findIndex(({ transactions }) =>
      transactions.map(idOfTransaction).includes(id),
    );
    return index < 0 ? 0 : chain.length - index;
  }

  /** Asserts that a payment that a node has just accepted is deep enough in its best chain. */
  checkAcceptance(node: string, id: string): void {
    if (!this.checksAcceptance) return;
    const { confirmations } = this.t.params;
    const depth = this.depthIn(this.nodes.get(node)!.bestChain(), id);
    this.t.expect('a merchant waits for its confirmations', depth >= confirmations, () => {
      return `${node} accepted a payment with ${depth} confirmations instead of ${confirmations}`;
    });
  }

  /** Asserts that a node's best chain is a legal ledger. */
  checkLedger(node: string): void {
    const problem = this.problemOf(this.nodes.get(node)?.bestChain() ?? []);
    this.t.expect('the best chain is a legal ledger', problem === undefined, () => {
      return `the best chain of ${node} has ${problem}`;
    });
  }

  /**
   * Asserts that the honest nodes eventually agree on a chain that contains every accepted payment
   * whose coin was not also spent in another transaction.
   */
  async expectAgreement(): Promise<void> {
    const { t } = this;
    const { blockMs, miners } = t.params;
    const limitMs = SETTLE_INTERVALS * blockMs;
    const expectSoon = async (
      check: string,
      problemOf: () => string | undefined,
    ): Promise<void> => {
      const untilMs = t.world.now() + limitMs;
      while (problemOf() !== undefined && t.world.now() < untilMs) await t.sleep(blockMs);
      const problem = problemOf();
      for (const id of fleet('m', miners)) this.checkLedger(id);
      t.expectInTime(check, problem === undefined, () => `after ${limitMs} ms, ${problem}`);
    };
    const height = Math.max(...this.chains().map(({ length }) => length)) + 1;
    await expectSoon('honest nodes agree', () => {
      const chains = this.chains();
      const ids = chains.map(
        (chain) => chain[height - 1] && this.network.idOfBlock(chain[height - 1]!),
      );
      const isSettled = chains.every(({ length }) => length >= height + UNSETTLED_BLOCKS);
      if (isSettled && new Set(ids).size === 1) return undefined;
      const heights = chains.map(({ length }) => length).join(', ');
      return `the nodes have heights ${heights} and no common block ${height}`;
    });
    await expectSoon('a valid payment stays in the chain', () => {
      const missing = this.undone().find((id) => !this.contested.has(id));
      return (
        missing && `the payment ${missing}, which conflicts with no other, is not in the chain`
      );
    });
  }

  /**
   * Asserts that every payment that a merchant has accepted is still in the best chain. Bitcoin
   * guarantees this only with high probability.
   */
  expectNothingUndone(): void {
    const [undone] = this.undone();
    this.t.expect('an accepted payment is not undone', undone === undefined, () => {
      return `a merchant accepted the payment ${undone}, but it is not in the best chain`;
    });
  }

  private undone(): string[] {
    const [chain = []] = this.chains();
    return [...this.accepted].filter((id) => this.depthIn(chain, id) === 0);
  }

  private problemOf(chain: readonly Block[]): string | undefined {
    const { genesis, mined, blockMs, idOfBlock, idOfTransaction, isSignedBy } = this.network;
    const coins = new Map(genesis);
    let difficulty: number = DIFFICULTY.initial;
    for (const [i, block] of chain.entries()) {
      const at = `in block ${i + 1}`;
      if (i > 0 && i % RETARGET_BLOCKS === 0) {
        const tookMs = chain[i - 1]!.timeMs - (chain[i - 1 - RETARGET_BLOCKS]?.timeMs ?? 0);
        difficulty = retarget(difficulty, tookMs, blockMs);
      }
      if (block.parent !== (i === 0 ? GENESIS : idOfBlock(chain[i - 1]!)))
        return `a wrong parent ${at}`;
      if (!mined.has(idOfBlock(block))) return `no proof of work ${at}`;
      if (block.difficulty !== difficulty)
        return `difficulty ${block.difficulty} instead of ${difficulty} ${at}`;
      let allowed = SUBSIDY;
      for (const transaction of block.transactions) {
        let fee = 0;
        for (const name of transaction.inputs) {
          const coin = coins.get(name);
          if (coin === undefined) return `a coin that is spent twice ${at}`;
          if (!isSignedBy(transaction, coin.owner)) return `a stolen coin ${at}`;
          coins.delete(name);
          fee += coin.amount;
        }
        for (const [n, output] of transaction.outputs.entries()) {
          coins.set(`${idOfTransaction(transaction)}:${n}`, output);
          if (output.amount < 0) return `a negative output ${at}`;
          fee -= output.amount;
        }
        if (fee < 0) return `a transaction whose outputs exceed its inputs ${at}`;
        allowed += fee;
      }
      if (block.reward > allowed) return `a reward of ${block.reward} instead of ${allowed} ${at}`;
      coins.set(`${idOfBlock(block)}:reward`, { owner: block.miner, amount: block.reward });
    }
    return undefined;
  }
}
