/**
 * The durable state of a coordinator. It is a state machine, which runs either on one disk or on
 * Raft. With Raft, another node can take over, so prepared workers need not wait for a restart.
 */
import { JsonMachine } from '../parts/json-machine.ts';

/** The COMMITTED record. Storing it is the commit point of its transaction (§9.6.3). */
export interface CommitRecord {
  readonly tid: string;
  readonly workers: readonly string[];
  readonly client: string;
  readonly number: number;
  /** The value that each step of the transaction read. */
  readonly values: readonly number[];
}

export interface CommitCommand {
  readonly op: 'commit';
  /**
   * The coordinator's term when the transaction started. The command is rejected in later terms.
   */
  readonly life: number;
  readonly record: CommitRecord;
  /**
   * The IDs of earlier transactions whose COMMIT all workers have acknowledged. Applying this
   * command deletes their records.
   */
  readonly finished: readonly string[];
}

export type OutcomeCommand = CommitCommand | { readonly op: 'begin life' };

export interface OutcomeState {
  /** The current term. A new term starts after each restart, and when another node takes over. */
  readonly life: number;
  /** The committed transactions that some worker may not have acknowledged. */
  readonly unfinished: readonly CommitRecord[];
  /**
   * Each client's committed transaction with the highest number. The coordinator uses it to reply
   * to a retransmitted request without executing the request again. This is not in the book.
   */
  readonly last: Readonly<Record<string, CommitRecord>>;
}

export class Outcomes extends JsonMachine<OutcomeState> {
  constructor() {
    super({ life: 0, unfinished: [], last: {} });
  }

  /**
   * Applies a command. `begin life` starts a new coordinator term, and returns its number. `commit`
   * returns true if the COMMITTED record is stored, and false if the command is from an old term.
   */
  doOp(command: OutcomeCommand): number | boolean | null {
    const { life, unfinished, last } = this.state;
    if (command.op === 'begin life') {
      this.state = { life: life + 1, unfinished, last };
      return life + 1;
    }
    const left = unfinished.filter(({ tid }) => !command.finished.includes(tid));
    this.state = { ...this.state, unfinished: left };
    return this.decide(command);
  }

  hasRecord(tid: string): boolean {
    return this.state.unfinished.some((record) => record.tid === tid);
  }

  protected decide({ life, record }: CommitCommand): boolean | null {
    if (this.hasRecord(record.tid)) return true;
    // Reject a commit from an earlier term. The new coordinator may already have told a worker that
    // the transaction aborted.
    if (life !== this.state.life) return false;
    this.store(record);
    return true;
  }

  protected store(record: CommitRecord): void {
    const unfinished = [...this.state.unfinished, record];
    // The request that a client abandoned in a crash can commit after the client's next request.
    const isLatest = record.number >= (this.state.last[record.client]?.number ?? 0);
    const last = { ...this.state.last, ...(isLatest && { [record.client]: record }) };
    this.state = { ...this.state, unfinished, last };
  }
}
