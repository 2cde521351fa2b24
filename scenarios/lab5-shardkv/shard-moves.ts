import {
  type ConfigNum,
  FIRST_NUM,
  type Gid,
  type GroupClerk,
  type ShardConfig,
} from '../../shardkv/index.ts';
import type { Tester } from '../../harness/define/tester.ts';

/**
 * Counts shard moves. A move can be observed in a server's shard state, in a group's reply to a
 * controller, or in both, and it is counted only once.
 */
export class Moves {
  private readonly t: Pick<Tester<unknown, unknown>, 'count' | 'probe'>;
  private readonly made = new Set<string>();
  private readonly moved = new Set<number>();
  private readonly present = new Map<number, Gid>();
  /** All pairs of a shard and a group that has served that shard. */
  private readonly homes = new Set<string>();

  constructor(t: Pick<Tester<unknown, unknown>, 'count' | 'probe'>) {
    this.t = t;
  }

  /** Number of moves that were inferred from configurations alone. */
  private fromConfigs = 0;

  /** How many shards have moved at least once. */
  get shards(): number {
    return this.moved.size;
  }

  /** Records that group `gid` serves `shard` starting with configuration `num`. */
  add(gid: Gid, shard: number, num: ConfigNum): void {
    const [home, move] = [`${shard} at ${gid}`, `${shard} for ${num}`];
    const wasHere = this.homes.has(home);
    this.homes.add(home);
    this.present.set(shard, gid);
    // Do not count the initial assignment, or a move that was already counted.
    if (num === FIRST_NUM || this.made.has(move)) return;
    this.made.add(move);
    this.moved.add(shard);
    this.t.count('shards moved');
    this.t.probe('a shard moved');
    if (wasHere) this.t.probe('a shard came back');
  }

  /**
   * Infers moves from a configuration that has taken effect. This is the fallback if neither the
   * groups' state nor their replies can be observed, as with controllers that use their own clerks.
   */
  inForce({ num, shards }: ShardConfig): void {
    if (this.made.size > this.fromConfigs) return;
    for (const [shard, gid] of shards.entries()) {
      if (this.present.get(shard) !== gid) this.add(gid, shard, num);
    }
    this.fromConfigs = this.made.size;
  }

  /** Wraps a controller's group clerk to count the moves that its replies confirm. */
  heard(gid: Gid, own: GroupClerk): GroupClerk {
    // Copy the methods one by one. A spread would miss them if the user's clerk is a class
    // instance.
    return {
      get: (key, givesUp) => own.get(key, givesUp),
      put: (args, givesUp) => own.put(args, givesUp),
      freezeShard: (args, givesUp) => own.freezeShard(args, givesUp),
      deleteShard: (args, givesUp) => own.deleteShard(args, givesUp),
      installShard: (args, givesUp) => {
        const { shard, num, part } = args;
        const tried = own.installShard(args, givesUp);
        const isWhole = part === undefined || part.index === part.of - 1;
        void tried.then(
          ({ reply }) => {
            if (reply?.err === 'OK' && isWhole) this.add(gid, shard, num);
          },
          // Ignore a rejection here, because the caller handles it.
          () => {},
        );
        return tried;
      },
    };
  }
}
