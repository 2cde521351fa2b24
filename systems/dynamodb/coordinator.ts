/**
 * A transaction coordinator (USENIX ATC 2023, §3.3 to §3.5). It has no persistent state. After a
 * crash, any coordinator can finish its transactions from their records in the ledger.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { GroupCaller } from '../parts/retry.ts';
import { type CoordinatorConfig, STALLED_MS, type Table } from './contract.ts';
import type {
  Entry,
  Found,
  LedgerRequest,
  Operation,
  Outcome,
  TransactionRequest,
  TransactionResult,
  Vote,
} from './messages.ts';

/**
 * The coordinator's protocol decisions, as separate functions so that a known bug (see `bugs.ts`)
 * can replace one of them.
 */
export const coordinatorRules = {
  /**
   * Writes this coordinator's decision to the ledger, and then notifies the partitions (§3.5). If
   * another coordinator has already recorded a decision, the partitions receive that one instead.
   */
  decide: (
    _proposed: Entry,
    record: (done: (entry: Entry) => void) => void,
    notify: (entry: Entry) => void,
  ): void => record(notify),
  /**
   * Returns true if a read transaction's two rounds of gets saw no pending item, and the same
   * version of every item (§3.4).
   */
  isUnchanged: (first: readonly Found[], second: readonly Found[]): boolean =>
    [...first, ...second].every(({ isPending }) => !isPending) &&
    first.every(({ lsn }, i) => lsn === second[i]!.lsn),
};
export type CoordinatorRules = typeof coordinatorRules;

export class Coordinator {
  private readonly env: Env;
  private readonly table: Table;
  private readonly report: CoordinatorConfig['report'];
  private readonly rules: CoordinatorRules;
  private readonly caller: GroupCaller;
  /** The callers that wait for each transaction on which this coordinator is working, by ID. */
  private readonly waiting = new Map<string, ((result: TransactionResult) => void)[]>();
  private reads = 0;

  constructor(env: Env, { table, report }: CoordinatorConfig, rules: CoordinatorRules) {
    this.env = env;
    this.table = table;
    this.report = report;
    this.rules = rules;
    this.caller = new GroupCaller(env, table.repeatMs, { slowsDown: true });
    env.serve({
      'write items': (request: TransactionRequest) => this.write(request),
      'read items': ({ keys }: { readonly keys: readonly string[] }) => this.read(keys),
      recover: ({ id }: { readonly id: string }) => {
        this.callLedger({ op: 'look', id }, (entry: Entry | null) => {
          if (entry !== null) this.recover(entry);
        });
      },
    });
    this.recoverStalled();
  }

  // --- write transactions (§3.3) ----------------------------------------------------------------

  private write({ id, operations }: TransactionRequest): LaterReply {
    const reply = new LaterReply();
    const transaction = { id, ts: this.timestamp(), operations };
    this.callLedger({ op: 'begin', transaction }, (entry: Entry) => {
      this.env.point('coordinator:after-ledger');
      this.resume(entry, (result) => reply.answer(result));
    });
    return reply;
  }

  /**
   * Returns a transaction timestamp: the local time in µs times the number of coordinators, plus
   * this coordinator's index. No two coordinators can therefore produce the same timestamp.
   */
  private timestamp(): number {
    const { coordinators } = this.table;
    const clock = Math.max(0, Math.floor(1000 * this.env.now()));
    return clock * coordinators.length + coordinators.indexOf(this.env.id);
  }

  /**
   * Continues a transaction from its state in the ledger. Several coordinators may do so at once,
   * but each does so only once at a time, because retries would otherwise multiply an overload.
   */
  private resume(entry: Entry, done: (result: TransactionResult) => void = () => {}): void {
    const callers = this.waiting.get(entry.id) ?? [];
    if (callers.push(done) > 1) return;
    this.waiting.set(entry.id, callers);
    const onResult = (result: TransactionResult): void => {
      this.waiting.delete(entry.id);
      for (const caller of callers) caller(result);
    };
    if (entry.state === 'PREPARING') this.prepare(entry, onResult);
    else this.finish(entry, onResult);
  }

  private prepare(entry: Entry, done: (result: TransactionResult) => void): void {
    const { id, ts, operations } = entry;
    const request = (own: readonly Operation[]): object => ({ id, ts, operations: own });
    this.callPartitions(operations, 'prepare', request, (votes: Vote[]) => {
      const refusal = votes.find((vote) => vote !== 'yes');
      const state: Outcome = refusal === undefined ? 'COMMITTING' : 'CANCELLING';
      this.rules.decide(
        { ...entry, state },
        (decided) => this.callLedger({ op: 'decide', id, state, refusal }, decided),
        (decided) => {
          this.env.point('coordinator:decided');
          this.finish(decided, done);
        },
      );
    });
  }

  private finish(
    { id, operations, state, refusal }: Entry,
    done: (result: TransactionResult) => void,
  ): void {
    const method = state === 'COMMITTING' ? 'commit' : 'cancel';
    this.callPartitions(
      operations,
      method,
      () => ({ id }),
      () => {
        this.callLedger({ op: 'complete', id }, () => {});
        done(refusal ?? 'committed');
      },
    );
  }

  // --- read transactions (§3.4) -----------------------------------------------------------------

  private read(keys: readonly string[]): LaterReply {
    const reply = new LaterReply();
    const items = keys.map((key) => ({ key }));
    const round = (done: (found: readonly Found[]) => void): void => {
      const request = (own: typeof items): object => ({ keys: own.map(({ key }) => key) });
      this.callPartitions(items, 'get', request, (replies: Found[][]) => done(replies.flat()));
    };
    round((first) => {
      const place = `read ${this.reads++} of ${this.env.id}#${this.env.incarnation}`;
      this.report({ type: 'reading', place });
      round((second) => {
        const isUnchanged = this.rules.isUnchanged(first, second);
        reply.answer(isUnchanged ? { items: first, place } : 'conflict');
      });
    });
    return reply;
  }

  // --- recovery (§3.5) --------------------------------------------------------------------------

  /**
   * Resumes a transaction that a partition has found pending. Unlike in the paper, this includes a
   * completed transaction, because a late copy of its prepare may have arrived after its cancel.
   */
  protected recover(entry: Entry): void {
    this.resume(entry);
  }

  /** Periodically resumes the transactions that are unfinished `STALLED_MS` after they started. */
  private recoverStalled(): void {
    const { env, table } = this;
    const before = this.timestamp() - 1000 * STALLED_MS * table.coordinators.length;
    this.callLedger({ op: 'open', before }, (entries: readonly Entry[]) => {
      for (const entry of entries) this.resume(entry);
      env.setTimer(STALLED_MS, () => this.recoverStalled());
    });
  }

  // --- messages ---------------------------------------------------------------------------------

  private callLedger<Reply>(request: LedgerRequest, done: (reply: Reply) => void): void {
    this.caller.ask(this.table.ledger, 'ask', request, done);
  }

  /** Calls each partition that stores some of the items, and waits for all replies. */
  private callPartitions<Item extends { readonly key: string }, Reply>(
    items: readonly Item[],
    method: string,
    request: (own: Item[]) => object,
    done: (replies: Reply[]) => void,
  ): void {
    const { partitions, partitionOf } = this.table;
    const used = [...new Set(items.map(({ key }) => partitionOf(key)))];
    const replies = new Map<number, Reply>();
    for (const partition of used) {
      const own = items.filter(({ key }) => partitionOf(key) === partition);
      const onReply = (reply: Reply): void => {
        replies.set(partition, reply);
        if (replies.size === used.length) done(used.map((one) => replies.get(one)!));
      };
      this.caller.ask(partitions[partition]!, method, request(own), onReply);
      this.env.point(`coordinator:after-one-${method}`);
    }
  }
}
