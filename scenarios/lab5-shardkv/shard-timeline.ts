import type { Gid, ShardView } from '../../shardkv/index.ts';
import type { Span } from '../../framework/definitions/define/span.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';

type SpanRecorder = Pick<Tester<unknown, unknown>, 'beginSpan'>;

/** The maximum number of shards for which the timeline has one row per shard. */
export const MAX_ROWS = 32;

const MOVING = { what: 'in transit', mark: '~' };
const SERVING = { what: 'serves shards', mark: 's' };
const LEAVING = { what: 'has frozen shards', mark: '~' };

/** Timeline symbols for the first groups. All later groups use `#`. */
const MARKS = '123456789abcdefghijklmnopqrstuvwxyz';

type What = Omit<Span, 'row' | 'fromMs' | 'toMs'>;

interface Line {
  readonly is: string;
  readonly end: () => void;
}

/**
 * Records a timeline of which group serves which shard. Its first row shows the latest
 * configuration number. Below that, it has one row per shard, or one row per group if there are
 * more than `MAX_ROWS` shards.
 */
export class ShardTimeline {
  private readonly t: SpanRecorder;
  private readonly isByShard: boolean;
  private readonly lines = new Map<string, Line>();
  /** For each shard, the group that the timeline currently shows as its holder. */
  private readonly holders = new Map<number, Gid>();
  private readonly groups = new Map<Gid, { serving: number; frozen: number }>();
  private num = 0;

  /** @param shards number of shards */
  constructor(t: SpanRecorder, shards: number) {
    this.t = t;
    this.isByShard = shards <= MAX_ROWS;
  }

  /** Records a change of a shard in a group. `before` is undefined for its first observed state. */
  changed(gid: Gid, shard: number, now: ShardView, before: ShardView | undefined): void {
    if (now.num > this.num) {
      this.num = now.num;
      this.show('config', { what: 'configuration', mark: '|', label: String(now.num) });
    }
    if (this.isByShard) this.showShard(gid, shard, now);
    else this.showGroup(gid, now, before);
  }

  private showShard(gid: Gid, shard: number, { status }: ShardView): void {
    const row = `shard ${shard}`;
    // If the first observed state of a shard is frozen, treat the group that froze it as its
    // holder.
    if (status !== 'absent' && !this.holders.has(shard)) this.holders.set(shard, gid);
    if (status === 'serving') {
      this.holders.set(shard, gid);
      this.show(row, { what: `group ${gid}`, mark: MARKS[gid - 1] ?? '#' });
    } else if (this.holders.get(shard) === gid) {
      // The shard was frozen or deleted, and no other group serves it yet.
      this.show(row, status === 'frozen' ? MOVING : undefined);
    }
  }

  private showGroup(gid: Gid, now: ShardView, before: ShardView | undefined): void {
    const has = this.groups.get(gid) ?? { serving: 0, frozen: 0 };
    this.groups.set(gid, has);
    if (before !== undefined && before.status !== 'absent') has[before.status]--;
    if (now.status !== 'absent') has[now.status]++;
    const what = has.frozen > 0 ? LEAVING : has.serving > 0 ? SERVING : undefined;
    this.show(`group ${gid}`, what);
  }

  private show(row: string, what: What | undefined): void {
    const before = this.lines.get(row);
    const is = what === undefined ? undefined : what.mark + (what.label ?? '');
    if (before?.is === is) return;
    before?.end();
    if (what === undefined || is === undefined) this.lines.delete(row);
    else this.lines.set(row, { is, end: this.t.beginSpan({ row, ...what }) });
  }
}
