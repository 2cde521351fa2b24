/**
 * A transaction coordinator of DynamoDB (USENIX ATC 2023, §3.3 to §3.5). It forgets all that it
 * does in a crash: the ledger has what is to be done, and any other coordinator goes on with it.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { GroupCaller } from '../parts/retry.ts';
import type { Entry, LedgerRequest, Outcome } from './ledger.ts';
import { FORGOTTEN_MS, type Found, type Operation, type Refusal, type Vote } from './partition.ts';

/** A write transaction. A client that asks again keeps the id, also at another coordinator. */
export interface TransactionRequest {
  readonly id: string;
  readonly operations: readonly Operation[];
}
export type Answer = 'committed' | Refusal;

/** What a read transaction has found; `place` names the instant between its two rounds. */
export type Snapshot = { readonly items: readonly Found[]; readonly place: string } | 'conflict';

/** Where everything is. */
export interface Table {
  readonly coordinators: readonly string[];
  /** The nodes of the ledger, and of each partition. */
  readonly ledger: readonly string[];
  readonly partitions: readonly (readonly string[])[];
  partitionOf(key: string): number;
  /** A request without an answer is repeated after so many ms. */
  readonly repeatMs: number;
}

/** The decisions of a coordinator. A known mistake is one of them replaced. */
export const coordinatorRules = {
  /** The partitions hear what the ledger says, and not before (§3.3). */
  decide: (
    wanted: Entry,
    record: (done: (entry: Entry) => void) => void,
    tell: (entry: Entry) => void,
  ): void => record(tell),
  /** Did nothing change between the two rounds of a read, and is nothing about to (§3.4)? */
  isUnchanged: (first: readonly Found[], second: readonly Found[]): boolean =>
    [...first, ...second].every(({ isPending }) => !isPending) &&
    first.every(({ lsn }, i) => lsn === second[i]!.lsn),
};
export type CoordinatorRules = typeof coordinatorRules;

/** What a sweep must have seen. */
export const TAKEN_ON = 'a coordinator went on with what was open for long';

export class Coordinator {
  private readonly env: Env;
  private readonly table: Table;
  private readonly rules: CoordinatorRules;
  private readonly asker: GroupCaller;
  private reads = 0;

  constructor(env: Env, table: Table, rules: CoordinatorRules) {
    this.env = env;
    this.table = table;
    this.rules = rules;
    this.asker = new GroupCaller(env, table.repeatMs);
    env.serve({
      'write items': (request: TransactionRequest) => this.write(request),
      'read items': ({ keys }: { readonly keys: readonly string[] }) => this.read(keys),
      recover: ({ id }: { readonly id: string }) => {
        this.ask({ op: 'look', id }, (entry: Entry | null) => {
          if (entry !== null) this.carryOut(entry);
        });
      },
    });
    this.watch();
  }

  // --- write transactions (§3.3) ----------------------------------------------------------------

  private write({ id, operations }: TransactionRequest): LaterReply {
    const reply = new LaterReply();
    const transaction = { id, ts: this.timestamp(), operations };
    this.ask({ op: 'begin', transaction }, (entry: Entry) => {
      this.env.point('coordinator:after-ledger');
      this.carryOut(entry, (answer) => reply.answer(answer));
    });
    return reply;
  }

  /** What the clock shows, in µs, and behind it the number of this coordinator. */
  private timestamp(): number {
    const { coordinators } = this.table;
    const clock = Math.max(0, Math.floor(1000 * this.env.now()));
    return clock * coordinators.length + coordinators.indexOf(this.env.id);
  }

  /** Go on where the ledger says that the transaction is. Several coordinators may be at it. */
  private carryOut(entry: Entry, done: (answer: Answer) => void = () => {}): void {
    if (entry.state === 'PREPARING') this.prepare(entry, done);
    else this.finish(entry, done);
  }

  private prepare(entry: Entry, done: (answer: Answer) => void): void {
    const { id, ts, operations } = entry;
    const request = (mine: readonly Operation[]): object => ({ id, ts, operations: mine });
    this.atEach(operations, 'prepare', request, (votes: Vote[]) => {
      const refusal = votes.find((vote) => vote !== 'yes');
      const state: Outcome = refusal === undefined ? 'COMMITTING' : 'CANCELLING';
      this.rules.decide(
        { ...entry, state },
        (decided) => this.ask({ op: 'decide', id, state, refusal }, decided),
        (decided) => {
          this.env.point('coordinator:decided');
          this.finish(decided, done);
        },
      );
    });
  }

  private finish({ id, operations, state, refusal }: Entry, done: (answer: Answer) => void): void {
    const method = state === 'COMMITTING' ? 'commit' : 'cancel';
    this.atEach(
      operations,
      method,
      () => ({ id }),
      () => {
        this.ask({ op: 'complete', id }, () => {});
        done(refusal ?? 'committed');
      },
    );
  }

  // --- read transactions (§3.4) -----------------------------------------------------------------

  private read(keys: readonly string[]): LaterReply {
    const reply = new LaterReply();
    const items = keys.map((key) => ({ key }));
    const round = (done: (found: readonly Found[]) => void): void => {
      const request = (mine: typeof items): object => ({ keys: mine.map(({ key }) => key) });
      this.atEach(items, 'get', request, (answers: Found[][]) => done(answers.flat()));
    };
    round((first) => {
      const place = `read ${this.reads++} of ${this.env.id}#${this.env.incarnation}`;
      this.env.show({ reads: place });
      round((second) => {
        const isUnchanged = this.rules.isUnchanged(first, second);
        reply.answer(isUnchanged ? { items: first, place } : 'conflict');
      });
    });
    return reply;
  }

  // --- recovery (§3.5) --------------------------------------------------------------------------

  /** Take on what has been open for long: its coordinator may have crashed. */
  private watch(): void {
    const { env, table } = this;
    const before = this.timestamp() - 1000 * FORGOTTEN_MS * table.coordinators.length;
    this.ask({ op: 'open', before }, (entries: readonly Entry[]) => {
      for (const entry of entries) this.carryOut(entry);
      if (entries.length > 0) env.probe(TAKEN_ON);
      env.setTimer(FORGOTTEN_MS, () => this.watch());
    });
  }

  // --- messages ---------------------------------------------------------------------------------

  private ask<Found>(request: LedgerRequest, done: (answer: Found) => void): void {
    this.asker.ask(this.table.ledger, 'ask', request, done);
  }

  /** Ask every partition that has some of these items, until all have answered. */
  private atEach<Item extends { readonly key: string }, Reply>(
    items: readonly Item[],
    method: string,
    request: (mine: Item[]) => object,
    done: (answers: Reply[]) => void,
  ): void {
    const { partitions, partitionOf } = this.table;
    const used = [...new Set(items.map(({ key }) => partitionOf(key)))];
    const answers = new Map<number, Reply>();
    for (const place of used) {
      const mine = items.filter(({ key }) => partitionOf(key) === place);
      const take = (answer: Reply): void => {
        answers.set(place, answer);
        if (answers.size === used.length) done(used.map((one) => answers.get(one)!));
      };
      this.asker.ask(partitions[place]!, method, request(mine), take);
      this.env.point(`coordinator:after-one-${method}`);
    }
  }
}
