import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { Waiters } from '../parts/waiters.ts';
import {
  type AuroraRequest,
  type AuroraWriter,
  type AuroraWriterConfig,
  type DurablePoint,
  INITIAL_BALANCE,
  pageOf,
  type RedoRecord,
} from './contract.ts';
import { PageReader } from './page-reader.ts';
import { Recovery, tailsAfter } from './recovery.ts';

/** The row that stores a client's last transaction, so that a retry is not executed again. */
interface Session {
  readonly number: number;
  readonly values: readonly number[];
}

/** The prefix of the names of {@link Session} rows. Account names must not use this prefix. */
export const SESSION_PREFIX = 'session of ';

type Reply = (values: readonly number[]) => void;

/**
 * The database instance that executes transactions. It sends the storage nodes one redo record per
 * changed row, and never a page (§3.2).
 */
export class Writer implements AuroraWriter {
  protected readonly env: Env;
  protected readonly config: AuroraWriterConfig;
  /**
   * The records that are not yet durable, in LSN order. `acks` holds the storage nodes that have
   * acknowledged the record.
   */
  protected readonly inFlight: { readonly record: RedoRecord; readonly acks: Set<string> }[] = [];
  /** The pages as of the end of recovery. Undefined until recovery has finished. */
  protected pages: PageReader | undefined;
  /** The rows that this writer has changed. With `pages`, they form the buffer cache. */
  protected readonly changed: Map<string, RedoRecord> = new Map();
  /** This writer's records, which the read replica polls. */
  private readonly records: RedoRecord[] = [];
  /** The records that wait for the next batch of their protection group. */
  private unsent: Writer['inFlight'] = [];
  /** The segment complete LSN (SCL) that each storage node has last reported. */
  private readonly scls: Map<string, number>;
  /** The LSN of the latest record in each protection group. */
  private links: number[] = [];
  private lastLsn = 0;
  private durable: DurablePoint = { vdl: 0, tails: [] };
  private readonly waiting = new Waiters();

  constructor(
    env: Env,
    config: AuroraWriterConfig,
    recovery: Recovery = new Recovery(env, config),
  ) {
    this.env = env;
    this.config = config;
    env.show({ role: 'recovering', epoch: config.epoch });
    this.scls = recovery.scls;
    recovery.run((point) => {
      this.pages = new PageReader(env, config, point, this.knownScls());
      this.links = [...point.tails];
      this.lastLsn = point.vdl;
      env.show({ role: 'writer' });
      this.setDurable(point);
    });
  }

  transact(request: AuroraRequest, reply: Reply): void {
    const keys = request.steps.map(({ key }) => key);
    if (request.steps.every(({ add }) => add === undefined))
      this.pages?.load(keys, () => this.read(request, reply));
    else this.pages?.load([...keys, sessionRow(request)], () => this.write(request, reply));
  }

  logAfter(after: number): ReturnType<NonNullable<AuroraWriter['logAfter']>> {
    if (this.pages === undefined) return undefined;
    const { point: start } = this.pages;
    const records = this.records.slice(Math.max(0, after - start.vdl));
    return { records, vdl: this.durable.vdl, start };
  }

  /** Returns the state from which the writer knows which single node can serve a page (§4.2.3). */
  protected knownScls(): ReadonlyMap<string, number> {
    return this.scls;
  }

  /**
   * Executes a read-only transaction. Replies once the rows that it read are durable, but only if
   * this writer still holds its lease at that time.
   */
  private read({ steps }: AuroraRequest, reply: Reply): void {
    const values = steps.map(({ key }) => this.balanceOf(key));
    this.whenDurable(Math.max(...steps.map(({ key }) => this.lsnOf(key))), () => {
      if (this.config.isLeaseHeld()) reply(values);
    });
  }

  /** Executes a transaction as one mini-transaction, and replies when it is durable (§4.2.2). */
  private write(request: AuroraRequest, reply: Reply): void {
    const { number, steps } = request;
    const row = sessionRow(request);
    const session = (): Session | undefined => this.valueOf(row) as Session | undefined;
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
      this.change(row, { number, values }, true);
      this.send(this.takeSendable(this.inFlight.slice(first)));
    }
    const { number: latest, values } = session()!;
    if (latest !== number) return;
    this.whenDurable(this.lsnOf(row), () => {
      reply(values);
      this.env.point('writer:after-answer');
    });
  }

  /** Returns true if `count` more records stay within the LSN allocation limit. */
  protected canAllocate(count: number): boolean {
    return this.lastLsn + count <= this.durable.vdl + this.config.lal;
  }

  private balanceOf(key: string): number {
    return (this.valueOf(key) as number | undefined) ?? INITIAL_BALANCE;
  }

  private valueOf(row: string): unknown {
    return this.changed.get(row)?.value ?? this.pages!.pageWith(row).get(row);
  }

  /** Returns the LSN of a row's last change, or 0 if this writer has not changed the row. */
  private lsnOf(row: string): number {
    return this.changed.get(row)?.lsn ?? 0;
  }

  private change(row: string, value: unknown, isLast: boolean): void {
    const { page, group } = pageOf(row, this.config);
    const lsn = ++this.lastLsn;
    const record = { lsn, link: this.links[group]!, group, page, row, value, isLast };
    this.links[group] = lsn;
    this.changed.set(row, record);
    this.records.push(record);
    this.inFlight.push({ record: this.forStorage(record), acks: new Set() });
  }

  /** Returns the form in which a change crosses the network, which is the redo record itself. */
  protected forStorage(record: RedoRecord): RedoRecord {
    return record;
  }

  /**
   * Queues new records, and returns those that may be sent now. With batching, a protection group
   * gets its next batch once its previous batch has reached a write quorum (§3.2).
   */
  protected takeSendable(added: Writer['inFlight']): Writer['inFlight'] {
    const { isBatching = false, writeQuorum } = this.config;
    if (!isBatching) return added;
    const queued = new Set([...this.unsent, ...added]);
    const sent = this.inFlight.filter((one) => !queued.has(one) && one.acks.size < writeQuorum);
    const busy = new Set(sent.map(({ record }) => record.group));
    this.unsent = [...queued].filter(({ record }) => busy.has(record.group));
    return [...queued].filter(({ record }) => !busy.has(record.group));
  }

  /**
   * Sends records to all nodes of their protection groups, and retransmits until a write quorum has
   * acknowledged them. The remaining nodes catch up through gossip (§4.1). Each request
   * carries the durable point, above which the next recovery starts its search.
   */
  private send(entries: Writer['inFlight']): void {
    const { groups, epoch, retryMs, writeQuorum, isDeposed } = this.config;
    for (const [group, nodes] of groups.entries()) {
      const batch = entries.filter(({ record }) => record.group === group);
      if (batch.length === 0) continue;
      const request = { epoch, records: batch.map(({ record }) => record), durable: this.durable };
      const isOver = (): boolean => isDeposed() || batch[0]!.acks.size >= writeQuorum;
      const onAck = ({ scl }: { scl: number }, node: string): void => {
        this.scls.set(node, scl);
        for (const { acks } of batch) acks.add(node);
        this.advance();
        if (this.unsent.length > 0) this.send(this.takeSendable([]));
      };
      const options = { repeatMs: retryMs, isOver, slowsDown: true };
      for (const node of nodes) retryUntilReply(this.env, [node], 'store', request, onAck, options);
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
    if (last < 0) return;
    const records = this.inFlight.splice(0, last + 1).map(({ record }) => record);
    this.setDurable({ vdl: records.at(-1)!.lsn, tails: tailsAfter(this.durable, records) });
  }

  private setDurable(point: DurablePoint): void {
    const { vdl } = point;
    this.durable = point;
    this.config.report({ type: 'durable', epoch: this.config.epoch, vdl });
    this.env.show({ vdl });
    this.waiting.recheck();
  }

  private whenDurable(lsn: number, reply: () => void): void {
    this.waiting.when(() => lsn <= this.durable.vdl, reply);
  }
}

function sessionRow({ client }: AuroraRequest): string {
  return `${SESSION_PREFIX}${client}`;
}
