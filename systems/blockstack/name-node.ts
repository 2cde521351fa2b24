/**
 * A name node. It follows one miner's best chain, and processes a block only once the block has
 * enough confirmations (§4.1).
 */
import type { Env } from '../../sim/index.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';
import type { Level, Miner, NameNode, NameNodeConfig, NameRecord } from './contract.ts';
import type { BlockstackRules } from './rules.ts';
import { VirtualChain } from './virtual-chain.ts';

type ChainBlock = ReturnType<Miner['chain']>[number];

export class FollowingNode implements NameNode {
  private readonly env: Env;
  private readonly config: NameNodeConfig;
  private readonly rules: BlockstackRules;
  private readonly chain: VirtualChain;
  private readonly log: WriteAheadLog<ChainBlock & { readonly height: number }>;
  /** The ID of the last processed block. */
  private lastId: string | undefined;
  private isStopped = false;

  constructor(env: Env, config: NameNodeConfig, rules: BlockstackRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.chain = new VirtualChain(config, rules);
    this.log = new WriteAheadLog(env);
    // Blocks are not flushed, so a crash can leave a gap. The blocks after it are fetched again.
    for (const block of this.log.found) if (block.height === this.height() + 1) this.process(block);
    this.poll();
  }

  height(): number {
    return this.chain.levels.length - 1;
  }

  levelAt(height: number): Level {
    return this.chain.levels[height]!;
  }

  namesAt(height: number): ReadonlyMap<string, NameRecord> {
    return this.chain.names[height]!;
  }

  /**
   * Periodically fetches new blocks from the miner. The request includes the last processed block,
   * so that this node notices if a fork has replaced that block.
   */
  private poll(): void {
    const { env, config } = this;
    if (this.isStopped) return;
    const height = this.height();
    const onReply = (blocks: unknown): void => {
      if (blocks !== undefined && height === this.height())
        this.follow(blocks as readonly ChainBlock[]);
    };
    env.request(config.miner, 'chain', { from: Math.max(1, height) }, onReply, {
      timeoutMs: 5 * config.blockMs,
      backsOff: true,
    });
    env.setTimer(config.blockMs, () => this.poll());
  }

  private follow(blocks: readonly ChainBlock[]): void {
    const settled = blocks.filter((_, i) => this.rules.isSettled(blocks.length - 1 - i));
    if (this.isStopped || settled.length === 0) return;
    if (this.lastId !== undefined && settled.shift()!.id !== this.lastId) {
      // A fork has replaced a processed block. Stop, because users may have relied on the names in
      // the abandoned branch. The paper leaves the repair to human operators.
      this.isStopped = true;
      return this.config.onRewrite(this.height());
    }
    for (const block of settled) {
      this.process(block);
      this.log.write({ ...block, height: this.height() });
      this.env.point('node:names-saved');
    }
  }

  private process({ id, operations }: ChainBlock): void {
    for (const problem of this.chain.append(operations)) this.env.show({ ignored: problem });
    this.lastId = id;
    const height = this.height();
    const owners = [...this.namesAt(height)].map(([name, { owner }]) => [name, owner]);
    this.env.show({ height, consensus: this.levelAt(height).consensus, owners });
  }
}
