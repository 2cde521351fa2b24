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
  /** The term in which the transaction started. */
  readonly life: number;
  readonly record: CommitRecord;
  /** Earlier transactions that all workers have acknowledged. Their records are deleted. */
  readonly finished: readonly string[];
}

export type OutcomeCommand = CommitCommand | { readonly op: 'begin life' };

export interface OutcomeState {
  /** The current term. A new term starts after each restart, and when another node takes over. */
  readonly life: number;
  /** The committed transactions that some worker may not have acknowledged. */
  readonly unfinished: readonly CommitRecord[];
  /** Each client's last committed transaction, for retransmitted requests (not in the book). */
  readonly last: Readonly<Record<string, CommitRecord>>;
}

export class Outcomes extends JsonMachine<OutcomeState> {
  constructor() {
    super({ life: 0, unfinished: [], last: {} });
  }

  /** Returns the new term for `begin life`. For `commit`, returns true if the record is stored. */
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
    const last = { ...this.state.last, [record.client]: record };
    this.state = { ...this.state, unfinished, last };
  }
}
