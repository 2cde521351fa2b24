import { type Env, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';
import type { AuroraEvent, DurablePoint, RedoRecord, Segment } from './contract.ts';
import { CONTROL } from './instance.ts';
import { applyRecords, isAnnulled, SegmentLog } from './segment-log.ts';

/**
 * An update to a storage node's state: new records, a truncation, a durable point or an epoch. The
 * node appends each update to its write-ahead log.
 */
export type Change = Partial<Segment> & { readonly epoch?: number };

export interface StorageConfig {
  /** The other nodes of the protection group. */
  readonly peers: readonly string[];
  readonly readQuorum: number;
  /** True if the node has never run. Otherwise an empty disk means that its segment was lost. */
  readonly isNew: boolean;
  readonly retryMs: number;
  /** The size beyond which the node replaces its log with a checkpoint. Default: no limit. */
  readonly checkpointBytes?: number;
  readonly report: (event: AuroraEvent) => void;
}

/** The file whose absence after a restart shows that the node has a new, empty disk. */
const SEGMENT_MARK = 'has-segment';

/**
 * Returns one change with the effect of all. Replaying them one by one would relink the whole
 * segment for every truncation.
 */
function merged(changes: readonly Change[]): Change {
  const highest = (rankOf: (change: Change) => number | undefined): Change =>
    changes.reduce((best, one) => ((rankOf(one) ?? 0) > (rankOf(best) ?? 0) ? one : best));
  const { truncation } = highest((one) => one.truncation?.epoch);
  const { durable } = highest((one) => one.durable?.vdl);
  const { epoch = 0 } = highest((one) => one.epoch);
  const records = changes.flatMap((one) => one.records ?? []);
  return { records, durable, epoch, ...(truncation && { truncation }) };
}

/** A storage node, which holds one of the six segments of a protection group (§3.3). */
export class StorageNode {
  protected readonly env: Env;
  protected readonly log: WriteAheadLog<Change>;
  protected readonly segment: SegmentLog = new SegmentLog();
  private readonly config: StorageConfig;
  private durable: DurablePoint | undefined;
  private epoch = 0;
  private askedAtMs = -Infinity;

  constructor(env: Env, config: StorageConfig) {
    this.env = env;
    this.config = config;
    if (config.isNew) env.disk.save(SEGMENT_MARK, '');
    this.log = new WriteAheadLog(env);
    if (this.log.found.length > 0) this.apply(merged(this.log.found));
    if (env.disk.exists(SEGMENT_MARK)) this.serve();
    else this.repair();
  }

  private serve(): void {
    const { env, segment } = this;
    env.serve({
      fence: ({ epoch, isBrief }: { epoch: number; isBrief?: boolean }) =>
        this.onChange({ epoch }, () => {
          const durable = isBrief === true ? this.durable : undefined;
          const records = this.recordsForRecovery(durable?.vdl ?? 0);
          return { records, truncation: segment.truncation, durable, scl: segment.scl };
        }),
      copy: ({ epoch }: { epoch: number }) =>
        this.onChange({ epoch: Math.max(epoch, this.epoch) }, () => ({
          records: segment.above(0),
          truncation: segment.truncation,
          epoch: this.epoch,
        })),
      store: (change: Change) => this.onChange(change, () => ({ scl: segment.scl })),
      page: ({ page, at }: { page: string; at: number }) => this.readPage(page, at),
    });
    env.receive({
      gossip: ({ scl, epoch }: { scl: number; epoch: number }, from) => {
        const { truncation } = segment;
        const records = segment.above(scl).filter(({ lsn }) => !isAnnulled(truncation, lsn));
        if (records.length > 0 || truncation.epoch > epoch)
          env.send(from, 'fill', { records, truncation, durable: this.durable });
      },
      fill: (change: Change) => this.log.write(this.apply(change)),
    });
    this.scheduleGossip();
  }

  /**
   * Rebuilds a lost segment from a read quorum of the other nodes (§2.1), and serves nothing until
   * then. The lost disk may have acknowledged records that are still on their way to other nodes.
   * A new epoch makes those nodes reject the records, unless this node gets a copy of them.
   */
  protected repair(needed: number = this.config.readQuorum): void {
    const { env, config } = this;
    env.show({ role: 'repairing' });
    const segments: Change[] = [];
    const options = { repeatMs: config.retryMs, isOver: () => segments.length >= needed };
    const copyFromPeers = ({ epoch }: { epoch: number }): void => {
      const onSegment = (segment: Change): void => {
        if (segments.push(segment) < needed) return;
        for (const one of segments) this.log.write(this.apply(one));
        this.log.force({}, () => this.finishRepair());
      };
      for (const peer of config.peers)
        retryUntilReply(env, [peer], 'copy', { epoch }, onSegment, options);
    };
    const request = { repair: `${env.id}/${env.incarnation}` };
    retryUntilReply(env, [CONTROL], 'new_epoch', request, copyFromPeers, options);
  }

  protected finishRepair(): void {
    this.env.disk.save(SEGMENT_MARK, '');
    this.env.show({ role: 'repaired' });
    this.serve();
  }

  /**
   * Applies a writer's request, and replies once the change is on disk. Ignores the request if this
   * node has already seen a later epoch.
   */
  private onChange(change: Change, result: () => object): LaterReply<object> | undefined {
    if (change.epoch! < this.epoch) return undefined;
    const reply = new LaterReply<object>();
    this.persist(this.apply(change), () => reply.answer(result()));
    if (this.log.needsCheckpoint(this.config.checkpointBytes ?? Infinity)) this.checkpoint();
    return reply;
  }

  /** Discards the superseded truncations, durable points and epochs in the write-ahead log. */
  private checkpoint(): void {
    const { segment, durable, epoch } = this;
    const { truncation } = segment;
    this.log.checkpoint([{ records: [...segment.records.values()], truncation, durable, epoch }]);
  }

  protected persist(change: Change, done: () => void): void {
    this.log.force(change, done);
  }

  /**
   * Applies a change in memory. Returns the change without the records that this node already had,
   * so that the caller does not log them twice.
   */
  private apply(change: Change): Change {
    const { segment } = this;
    const { truncation, durable, epoch = 0 } = change;
    const records = (change.records ?? []).filter(({ lsn }) => !segment.records.has(lsn));
    if (truncation !== undefined) segment.truncate(truncation);
    for (const record of records) segment.add(record);
    if ((durable?.vdl ?? 0) > (this.durable?.vdl ?? 0)) this.durable = durable;
    this.epoch = Math.max(this.epoch, epoch);
    this.config.report({ type: 'stored', segment: { records, truncation: segment.truncation } });
    return { ...change, records };
  }

  /**
   * Returns the records above `lsn`, including those that this node's truncation annuls. That
   * truncation may come from a recovery that never finished, and a later one may have adopted them.
   */
  protected recordsForRecovery(lsn: number): RedoRecord[] {
    return this.segment.above(lsn);
  }

  /**
   * Builds a page from its records up to the read point `at` (§3.2). Returns undefined if this
   * segment lacks a record that may have changed the page.
   */
  protected readPage(page: string, at: number): { value?: unknown } | undefined {
    const records: RedoRecord[] = [];
    for (let lsn = at; lsn > 0;) {
      const record = this.segment.records.get(lsn);
      if (record === undefined) return this.askForGap();
      if (record.page === page) records.push(record);
      if (record.page === page && record.row === undefined) break;
      lsn = record.link;
    }
    return records.length === 0 ? {} : { value: applyRecords(records.toReversed()) };
  }

  /** Gossips with all peers because a reader is waiting, but at most once per retry interval. */
  private askForGap(): undefined {
    const now = this.env.monotonic();
    if (now < this.askedAtMs + this.config.retryMs) return;
    this.askedAtMs = now;
    this.gossipWith(this.config.peers);
  }

  private scheduleGossip(): void {
    const { env, config } = this;
    env.setTimer(env.random.between(2 * config.retryMs, 4 * config.retryMs), () => {
      this.gossipWith([env.random.pick(config.peers)]);
      this.scheduleGossip();
    });
  }

  /** Asks peers for the records above this node's segment complete LSN (§4.2.1). */
  private gossipWith(peers: readonly string[]): void {
    const { scl, truncation } = this.segment;
    for (const peer of peers) this.env.send(peer, 'gossip', { scl, epoch: truncation.epoch });
  }
}
