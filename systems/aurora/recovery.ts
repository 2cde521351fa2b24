/** Volume recovery (§4.3). */
import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { AuroraWriterConfig, RedoRecord, Segment, Truncation } from './contract.ts';
import { isAnnulled } from './storage.ts';

/**
 * The outcome of recovery: the surviving records, and the volume durable LSN (VDL). The new writer
 * assigns LSNs from `vdl + 1`.
 */
export interface RecoveredLog {
  readonly records: readonly RedoRecord[];
  readonly vdl: number;
}

/** Returns the durable prefix of the log, given a read quorum of each protection group. */
export function durablePrefix(
  segments: readonly Segment[],
): RecoveredLog & { ranges: Truncation['ranges'] } {
  const { truncation } = segments.reduce((a, b) =>
    b.truncation.epoch > a.truncation.epoch ? b : a,
  );
  const known = new Map(
    segments.flatMap(({ records }) => records.map((one) => [one.lsn, one] as const)),
  );
  const skips = new Map(truncation.ranges);
  let vdl = 0;
  for (let vcl = 0; skips.has(vcl) || known.has(vcl + 1);) {
    const isConsistent = skips.has(vcl) || known.get(vcl + 1)!.isLast;
    vcl = skips.get(vcl) ?? vcl + 1;
    if (isConsistent) vdl = vcl;
  }
  const records = [...known.values()].filter(
    ({ lsn }) => lsn <= vdl && !isAnnulled(truncation, lsn),
  );
  const ranges = truncation.ranges.filter(([, upTo]) => upTo <= vdl);
  return { records: records.toSorted((a, b) => a.lsn - b.lsn), vdl, ranges };
}

/** Recovers the volume for the writer of a new epoch. */
export class Recovery {
  private readonly env: Env;
  private readonly config: AuroraWriterConfig;

  constructor(env: Env, config: AuroraWriterConfig) {
    this.env = env;
    this.config = config;
  }

  /**
   * Fences off earlier writers, finds the volume durable LSN (VDL), and annuls all records above
   * that LSN.
   */
  run(done: (log: RecoveredLog) => void): void {
    const { epoch, readQuorum, writeQuorum, lal, report } = this.config;
    this.onQuorums<Segment>(
      'fence',
      readQuorum,
      () => ({}),
      (segments) => {
        this.env.point('recovery:after-epoch');
        const { records, vdl, ranges } = durablePrefix(segments);
        report({ type: 'recovered', epoch, vdl });
        this.env.show({ vdl });
        this.complete(records, () => {
          const truncation = { epoch, ranges: [...ranges, [vdl, vdl + lal]] };
          this.onQuorums(
            'store',
            writeQuorum,
            () => ({ truncation }),
            () => {
              this.env.point('recovery:after-truncate');
              done({ records, vdl: vdl + lal });
            },
          );
        });
      },
    );
  }

  /**
   * Writes the records of the recovered log to a write quorum, because some of them may exist on
   * only one storage node.
   */
  protected complete(records: readonly RedoRecord[], done: () => void): void {
    const requestOf = (index: number): object => ({
      records: records.filter(({ group }) => group === index),
    });
    this.onQuorums('store', this.config.writeQuorum, requestOf, done);
  }

  /**
   * Sends a request to all storage nodes, and retries until `needed` nodes of each protection group
   * have replied. Then calls `done` with the replies.
   */
  private onQuorums<Reply>(
    method: string,
    needed: number,
    requestOf: (group: number) => object,
    done: (replies: Reply[]) => void,
  ): void {
    const { groups, epoch, retryMs, isDeposed } = this.config;
    const replies = groups.map((): Reply[] => []);
    for (const [group, nodes] of groups.entries()) {
      const isOver = (): boolean => isDeposed() || replies[group]!.length >= needed;
      const onReply = (reply: Reply): void => {
        replies[group]!.push(reply);
        if (replies.every(({ length }) => length >= needed)) done(replies.flat());
      };
      const request = { epoch, ...requestOf(group) };
      for (const node of nodes)
        retryUntilReply(this.env, [node], method, request, onReply, { repeatMs: retryMs, isOver });
    }
  }
}
