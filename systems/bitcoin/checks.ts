/**
 * The correctness checks for Bitcoin. They replay the nodes' best chains, and share no code with
 * the ledger of the reference implementation.
 */
import { fleet, type Tester } from '../../framework/authoring/index.ts';
import { ChainReplay } from './chain-replay.ts';
import { type BitcoinNode, type Block, GENESIS } from './contract.ts';
import { BitcoinNetwork, genesisOf } from './network.ts';

/** The scenario parameters that Bitcoin's correctness checks use. */
interface Settings {
  readonly miners: number;
  readonly blockMs: number;
  readonly confirmations: number;
}

/** The number of blocks at the end of the chain on which honest nodes may still disagree. */
const UNSETTLED_BLOCKS = 3;
/** The time that nodes get to agree after all faults have ended, in mean block intervals. */
const SETTLE_INTERVALS = 200;

/** Tracks a run's nodes and the payments that merchants have accepted, and checks them. */
export class BitcoinObserver {
  readonly network: BitcoinNetwork;
  readonly nodes: Map<string, BitcoinNode> = new Map();
  readonly accepted: Set<string> = new Set();
  /** The IDs of the payments for which the payer also spent the same coin a second time. */
  readonly contested: Set<string> = new Set();
  /** The miners to which each wallet submits its current payment and its refund. */
  readonly usedMiners: Map<string, readonly string[]> = new Map();
  /**
   * If true, the run fails as soon as a merchant accepts a payment with too few confirmations. If
   * false, the run fails only if an accepted payment later disappears from the best chain.
   */
  checksAcceptance = true;
  private readonly t: Tester<Settings, unknown>;

  constructor(t: Tester<Settings, unknown>) {
    this.t = t;
    const wallets = t.clients
      .filter(({ id }) => id !== 'x0')
      .map(({ id, intents }) => [id, intents.length] as const);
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
   * @param enough the search for an older copy of the transaction ends at this depth
   */
  private depthIn(chain: readonly Block[], id: string, enough: number): number {
    const { idOfTransaction } = this.network;
    let depth = 0;
    for (let i = chain.length - 1; i >= 0 && depth < enough; i--)
      if (chain[i]!.transactions.map(idOfTransaction).includes(id)) depth = chain.length - i;
    return depth;
  }

  /** Asserts that the payment `id`, which `node` has just accepted, has enough confirmations. */
  checkAcceptance(node: string, id: string): void {
    if (!this.checksAcceptance) return;
    const { confirmations } = this.t.params;
    const depth = this.depthIn(this.nodes.get(node)!.bestChain(), id, confirmations);
    this.t.expect('a merchant waits for enough confirmations', depth >= confirmations, () => {
      return `${node} accepted a payment with ${depth} confirmations instead of ${confirmations}`;
    });
  }

  /**
   * Asserts that a node's best chain contains only valid blocks and transactions.
   * @param replay the replay of the node's earlier chains. Default: the whole chain is replayed
   */
  checkLedger(node: string, replay: ChainReplay = new ChainReplay(this.network)): void {
    const violation = replay.firstViolation(this.nodes.get(node)?.bestChain() ?? []);
    this.t.expect('the best chain contains only valid blocks', violation === undefined, () => {
      return `the best chain of ${node} is invalid: ${violation}`;
    });
  }

  /** Asserts that the block that a node is trying to mine would be valid with a proof of work. */
  checkCandidate(node: string, candidate: Block): void {
    const chain = this.nodes.get(node)!.bestChain();
    const tip = chain.at(-1);
    if (candidate.parent !== (tip === undefined ? GENESIS : this.network.idOfBlock(tip))) return;
    const violation = new ChainReplay(this.network).firstViolation(
      [...chain, candidate],
      candidate,
    );
    this.t.expect('a node tries to mine only valid blocks', violation === undefined, () => {
      return `the candidate block of ${node} is invalid: ${violation}`;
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
      const untilMs = t.now() + limitMs;
      while (problemOf() !== undefined && t.now() < untilMs) await t.sleep(blockMs);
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
      return (
        `the honest nodes have not all reached height ${height + UNSETTLED_BLOCKS} with the ` +
        `same block at height ${height}; their heights are ${heights}`
      );
    });
    await expectSoon('a valid payment stays in the chain', () => {
      const missing = this.undone().find((id) => !this.contested.has(id));
      return (
        missing &&
        `the accepted payment ${missing} is not in the best chain, although no other ` +
          'transaction spends its coin'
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
    const { idOfTransaction } = this.network;
    const included = new Set(
      chain.flatMap(({ transactions }) => transactions.map(idOfTransaction)),
    );
    return [...this.accepted.difference(included)];
  }
}
