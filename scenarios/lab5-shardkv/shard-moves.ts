import {
  type ConfigNum,
  FIRST_NUM,
  type Gid,
  type GroupClerk,
  type ShardConfig,
} from '../../shardkv/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { forwardMethods } from '../../framework/authoring/workload/forward-methods.ts';

/** Counts a script's successful change. JSON results also keep the earlier name of the counter. */
export function countReconfiguration(t: Pick<Tester<unknown, unknown>, 'count'>): void {
  t.count('reconfigurations');
  t.count('changes');
}

/**
 * Counts shard moves. A move can be observed in a server's shard state, in a group's reply to a
 * controller, or in both, and it is counted only once.
 */
export class Moves {
  /** The number of the configuration with which the run starts, after an experiment's set-up. */
  initialNum: ConfigNum = FIRST_NUM;
  private readonly t: Pick<Tester<unknown, unknown>, 'count' | 'probe'>;
  private readonly made = new Set<string>();
  private readonly moved = new Set<number>();
  private readonly present = new Map<number, Gid>();
  /**
   * Has an entry such as `3 at 2` (shard 3, group 2) for every group that has ever served a shard.
   */
  private readonly homes = new Set<string>();

  constructor(t: Pick<Tester<unknown, unknown>, 'count' | 'probe'>) {
    this.t = t;
  }

  /** Number of moves that were not observed directly, but inferred by comparing configurations. */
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
    if (num <= this.initialNum || this.made.has(move)) return;
    this.made.add(move);
    this.moved.add(shard);
    this.t.count('shards moved');
    this.t.probe('a shard moved');
    if (wasHere) this.t.probe('a shard came back');
  }

  /**
   * Counts the moves that a newly effective configuration implies. This is a fallback for when
   * moves cannot be observed directly, because the groups do not expose their shards and the
   * controller does not use the test's group clerks.
   */
  inForce({ num, shards }: ShardConfig): void {
    if (this.made.size > this.fromConfigs) return;
    for (const [shard, gid] of shards.entries()) {
      if (this.present.get(shard) !== gid) this.add(gid, shard, num);
    }
    this.fromConfigs = this.made.size;
  }

  /**
   * Wraps the clerk through which a controller calls group `gid`, to count each shard move that the
   * group's replies confirm.
   */
  heard(gid: Gid, own: GroupClerk): GroupClerk {
    return forwardMethods(own, {
      installShard: (args, givesUp) => {
        const { shard, num, part } = args;
        const tried = own.installShard(args, givesUp);
        const isWhole = part === undefined || part.index === part.of - 1;
        void tried.then(
          ({ reply }) => {
            if (reply?.err === 'OK' && isWhole) this.add(gid, shard, num);
          },
          // Ignore a rejected promise here, because the caller receives the same promise and
          // handles it.
          () => {},
        );
        return tried;
      },
    });
  }
}
