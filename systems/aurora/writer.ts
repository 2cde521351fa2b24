import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { partOf } from '../parts/transaction.ts';
import {
  type AuroraRequest,
  type AuroraWriter,
  type AuroraWriterConfig,
  INITIAL_BALANCE,
  type RedoRecord,
} from './contract.ts';
import { Recovery } from './recovery.ts';

/** The page that stores a client's last transaction, so that a retry is not executed again. */
interface Session {
  readonly number: number;
  readonly values: readonly number[];
}

/** The prefix of the names of {@link Session} pages. Account names must not use this prefix. */
export const SESSION_PREFIX = 'session of ';

type Reply = (values: readonly number[]) => void;

/**
 * The database instance that executes transactions. It sends only redo records to the storage
 * nodes, and never whole pages (§3.2).
 */
export class Writer implements AuroraWriter {
  protected readonly env: Env;
  protected readonly config: AuroraWriterConfig;
  /**
   * The records that are not yet durable, in LSN order. `acks` holds the storage nodes that have
   * acknowledged the record.
   */
  protected readonly inFlight: { readonly record: RedoRecord; readonly acks: Set<string> }[] = [];
  /**
   * The buffer cache, by page name. `lsn` is the LSN of the page's last change, or 0 if this writer
   * has not changed the page.
   */
  private readonly cache = new Map<string, { value: unknown; lsn: number }>();
  /** The whole redo log, which the read replica polls. Undefined until recovery has finished. */
  private records: RedoRecord[] | undefined;
  /** The LSN of the latest record in each protection group. */
  private readonly links = new Map<number, number>();
  /**
   * The LSN of the last recovered record in each protection group. Pages are read from storage as
   * of this LSN.
   */
  private readonly readPoints = new Map<number, number>();
  private lastLsn = 0;
  private vdl = 0;
  private waiting: { readonly lsn: number; readonly reply: () => void }[] = [];

  constructor(
    env: Env,
    config: AuroraWriterConfig,
    recovery: Recovery = new Recovery(env, config),
  ) {
    this.env = env;
    this.config = config;
    env.show({ role: 'recovering', epoch: config.epoch });
    recovery.run(({ records, vdl }) => {
      this.records = [...records];
      for (const { group, lsn } of records) {
        this.links.set(group, lsn);
        this.readPoints.set(group, lsn);
      }
      this.lastLsn = vdl;
      env.show({ role: 'writer' });
      this.setVdl(vdl);
    });
  }

  transact(request: AuroraRequest, reply: Reply): void {
    if (this.records === undefined) return;
    const isReadOnly = request.steps.every(({ add }) => add === undefined);
    const pages = new Set([
      ...request.steps.map(({ key }) => key),
      ...(isReadOnly ? [] : [sessionPage(request)]),
    ]);
    let missing = pages.size;
    for (const page of pages) {
      this.load(page, () => {
        if (--missing > 0) return;
        if (isReadOnly) this.read(request, reply);
        else this.write(request, reply);
      });
    }
  }

  logAfter(after: number): { records: RedoRecord[]; vdl: number } | undefined {
    return (
      this.records && { records: this.records.filter(({ lsn }) => lsn > after), vdl: this.vdl }
    );
  }

  /** Reads a page from a single storage node, without a quorum (§4.2.3). */
  private load(page: string, done: () => void): void {
    if (this.cache.has(page)) return done();
    const { groups, retryMs, isDeposed } = this.config;
    const group = partOf(page, groups.length);
    // Read the page as of the end of recovery. This writer cannot have changed the page since then,
    // because a changed page stays in the cache forever.
    const request = { page, at: this.readPoints.get(group) ?? 0 };
    const onReply = ({ value }: { value?: unknown }): void => {
      if (!this.cache.has(page)) this.cache.set(page, { value, lsn: 0 });
      done();
    };
    retryUntilReply(this.env, groups[group]!, 'page', request, onReply, {
      repeatMs: retryMs,
      isOver: isDeposed,
    });
  }

  /**
   * Executes a read-only transaction. Replies once the pages that it read are durable, but only if
   * this writer still holds its lease at that time.
   */
  private read({ steps }: AuroraRequest, reply: Reply): void {
    const values = steps.map(({ key }) => this.balanceOf(key));
    this.whenDurable(Math.max(...steps.map(({ key }) => this.cache.get(key)!.lsn)), () => {
      if (this.config.isLeaseHeld()) reply(values);
    });
  }

  /** Executes a transaction as one mini-transaction, and replies when it is durable (§4.2.2). */
  private write(request: AuroraRequest, reply: Reply): void {
    const { number, steps } = request;
    const page = sessionPage(request);
    const session = (): Session | undefined => this.cache.get(page)!.value as Session | undefined;
    if (number > (session()?.number ?? 0)) {
      // Drop the transaction if its records would exceed the LSN allocation limit (§4.2.1). The
      // client will retry.
      if (!this.canAllocate(steps.length + 1)) return;
      const first = this.inFlight.length;
      const values = steps.map(({ key, add }) => {
        const balance = this.balanceOf(key);
        if (add !== undefined) this.change(key, balance + add, false);
        return balance;
      });
      this.change(page, { number, values }, true);
      this.send(this.inFlight.slice(first));
    }
    const { number: latest, values } = session()!;
    if (latest !== number) return;
    this.whenDurable(this.cache.get(page)!.lsn, () => {
      reply(values);
      this.env.point('writer:after-answer');
    });
  }

  /** Returns true if `count` more records stay within the LSN allocation limit. */
  protected canAllocate(count: number): boolean {
    return this.lastLsn + count <= this.vdl + this.config.lal;
  }

  private balanceOf(key: string): number {
    return (this.cache.get(key)!.value as number | undefined) ?? INITIAL_BALANCE;
  }

  private change(page: string, value: unknown, isLast: boolean): void {
    const group = partOf(page, this.config.groups.length);
    const lsn = ++this.lastLsn;
    const record = { lsn, link: this.links.get(group) ?? 0, group, page, value, isLast };
    this.links.set(group, lsn);
    this.cache.set(page, { value, lsn });
    this.records!.push(record);
    this.inFlight.push({ record, acks: new Set() });
  }

  /**
   * Sends records to all nodes of their protection groups, and retransmits until a write quorum has
   * acknowledged them. The remaining nodes catch up through gossip (§4.1).
   */
  private send(entries: Writer['inFlight']): void {
    const { groups, epoch, retryMs, writeQuorum, isDeposed } = this.config;
    for (const [group, nodes] of groups.entries()) {
      const batch = entries.filter(({ record }) => record.group === group);
      if (batch.length === 0) continue;
      const request = { epoch, records: batch.map(({ record }) => record) };
      const isOver = (): boolean => isDeposed() || batch[0]!.acks.size >= writeQuorum;
      const onAck = (_: unknown, node: string): void => {
        for (const { acks } of batch) acks.add(node);
        this.advance();
      };
      for (const node of nodes)
        retryUntilReply(this.env, [node], 'store', request, onAck, { repeatMs: retryMs, isOver });
      this.env.point('writer:after-send');
    }
  }

  /**
   * Returns the length of the prefix of `inFlight` in which every record has reached a write
   * quorum. The last of those records is at the volume complete LSN (§4.1).
   */
  protected completeCount(): number {
    const gap = this.inFlight.findIndex(({ acks }) => acks.size < this.config.writeQuorum);
    return gap < 0 ? this.inFlight.length : gap;
  }

  /**
   * Advances the volume durable LSN (VDL) to the end of the last mini-transaction up to which all
   * records have reached a write quorum (§4.1).
   */
  private advance(): void {
    const last = this.inFlight
      .slice(0, this.completeCount())
      .findLastIndex(({ record }) => record.isLast);
    if (last >= 0) this.setVdl(this.inFlight.splice(0, last + 1).at(-1)!.record.lsn);
  }

  private setVdl(vdl: number): void {
    this.vdl = vdl;
    this.config.report({ type: 'durable', epoch: this.config.epoch, vdl });
    this.env.show({ vdl });
    const ready = this.waiting.filter(({ lsn }) => lsn <= vdl);
    this.waiting = this.waiting.filter(({ lsn }) => lsn > vdl);
    for (const { reply } of ready) reply();
  }

  private whenDurable(lsn: number, reply: () => void): void {
    if (lsn <= this.vdl) reply();
    else this.waiting.push({ lsn, reply });
  }
}

function sessionPage({ client }: AuroraRequest): string {
  return `${SESSION_PREFIX}${client}`;
}
