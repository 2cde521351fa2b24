import type { GroupClerk } from '../../shardkv/index.ts';
import { forwardMethods } from '../../framework/authoring/workload/forward-methods.ts';

/** The three steps of a shard move. For each step, a controller sends one request to a group. */
export const steps = ['freezing', 'installing', 'deleting'] as const;
export type Step = (typeof steps)[number];

/** Tracks the pending requests that one incarnation of a controller has sent to groups. */
export class StepsUnderWay {
  private readonly counts: Record<Step, number> = { freezing: 0, installing: 0, deleting: 0 };

  /**
   * The steps of shard moves for which the controller is waiting for a reply. There may be several,
   * because shards can move concurrently.
   */
  get now(): readonly Step[] {
    return steps.filter((step) => this.counts[step] > 0);
  }

  /** Wraps a group clerk so that its freeze, install and delete requests are tracked. */
  watched(own: GroupClerk): GroupClerk {
    const during = async <T>(step: Step, request: Promise<T>): Promise<T> => {
      this.counts[step]++;
      const answer = await request;
      this.counts[step]--;
      return answer;
    };
    return forwardMethods(own, {
      freezeShard: (args, givesUp) => during('freezing', own.freezeShard(args, givesUp)),
      installShard: (args, givesUp) => during('installing', own.installShard(args, givesUp)),
      deleteShard: (args, givesUp) => during('deleting', own.deleteShard(args, givesUp)),
    });
  }
}
