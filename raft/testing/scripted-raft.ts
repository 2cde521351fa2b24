import type { Apply, Command, MakeRaft, StartResult } from '../contract.ts';
import { synchronous } from '../factory.ts';

/** A fake Raft that a test controls directly. It starts as the leader of term 1. */
export class ScriptedRaft {
  term = 1;
  isLeader = true;
  leader: number | undefined = 0;
  /** Index of the last started command. Tests may also set it directly. */
  lastIndex = 0;
  /** The started commands by index. A later command overwrites an earlier one at the same index. */
  readonly log: Command[] = [];
  readonly snapshots: { readonly index: number; readonly snapshot: string }[] = [];
  /** If set, `start` throws this error. */
  error: Error | undefined = undefined;
  apply!: Apply;
  readonly make: MakeRaft;

  constructor(isSynchronous = true) {
    const make: MakeRaft = (_env, _peers, _me, _persister, apply) => {
      this.apply = apply;
      return {
        start: (command) => this.start(command),
        getState: () => ({ term: this.term, isLeader: this.isLeader, leader: this.leader }),
        snapshot: (index, snapshot) => void this.snapshots.push({ index, snapshot }),
        handlers: { RequestVote: () => 'a vote' },
      };
    };
    this.make = synchronous(make, isSynchronous);
  }

  /** Starts a new term with a different leader. */
  depose(leader?: number): void {
    this.term++;
    this.isLeader = false;
    this.leader = leader;
  }

  /** Starts a new term with this server as the leader. */
  elect(): void {
    this.term++;
    this.isLeader = true;
    this.leader = 0;
  }

  /** Commits the command that was started at `index`. */
  commit(index: number): void {
    this.commitOther(index, this.log[index]);
  }

  /** Commits an arbitrary command at `index`. */
  commitOther(index: number, command: Command): void {
    void this.apply({ kind: 'command', index, command });
  }

  install(index: number, snapshot: string): void {
    void this.apply({ kind: 'snapshot', index, term: this.term, snapshot });
  }

  private start(command: Command): StartResult {
    if (this.error !== undefined) throw this.error;
    const { term, isLeader } = this;
    if (!isLeader) return { index: -1, term, isLeader };
    this.log[++this.lastIndex] = command;
    return { index: this.lastIndex, term, isLeader };
  }
}
