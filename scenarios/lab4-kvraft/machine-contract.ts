/** Observers of the contract between a replicated state machine and its state machine. */
import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { MakeRaft, RsmHost, StateMachine } from '../../raft/index.ts';
import { pack } from '../../sim/index.ts';
import { excerptsAtDifference } from './quotes.ts';

type Judge = Pick<Tester<unknown, unknown>, 'expect'>;

/** The number of earlier results that are compared with their hashes after each request. */
const WATCHED_RESULTS = 2;

/**
 * Returns true if two snapshots consist of the same words and numbers. Their format is unknown, and
 * the order of keys may differ between equal states.
 */
export function isSameState(one: unknown, other: unknown): boolean {
  if (one === other || typeof one !== 'string' || typeof other !== 'string') return one === other;
  return one.length === other.length && sortedWords(one) === sortedWords(other);
}

function sortedWords(snapshot: string): string {
  return snapshot.split(/\W+/).toSorted().join(' ');
}

/** Checks that `doOp` changes neither its request nor a result that it has returned. */
export class MutationObserver {
  private readonly t: Judge;
  private readonly node: string;
  private results: unknown[] = [];

  constructor(t: Judge, node: string) {
    this.t = t;
    this.node = node;
  }

  /**
   * Calls `doOp`. Only changes during that call count, because a server may edit a result later.
   */
  execute(request: unknown, index: number, doOp: () => unknown): unknown {
    const { node } = this;
    const watched = [request, ...this.results];
    const hashes = watched.map((value) => pack(value).hash);
    const result = doOp();
    const changed = watched.findIndex((value, i) => pack(value).hash !== hashes[i]);
    this.t.expect('doOp modifies neither its request nor an earlier result', changed < 0, () => ({
      kind: changed === 0 ? 'the request is modified' : 'an earlier result is modified',
      subject: { node, index, layer: 'service' },
      message:
        `doOp on ${node} modified ` +
        (changed === 0
          ? `the request at index ${index}, which Raft's log still holds`
          : `an object that it had returned earlier, while it executed index ${index}`),
    }));
    this.results = [result, ...this.results.slice(0, WATCHED_RESULTS - 1)];
    return result;
  }
}

/** Checks that a state machine is restored from each snapshot that its log continues from. */
export class RestoreObserver {
  private readonly t: Judge;
  private readonly node: string;
  /** The snapshot that the machine lacks: the saved one, or the last index of a delivered one. */
  private missing: 'saved' | number | undefined;
  /** The last index that the machine has executed. Undefined right after a restore. */
  private last: number | undefined = 0;
  private lastDelivered = 0;

  constructor(t: Judge, node: string, { persister }: RsmHost) {
    this.t = t;
    this.node = node;
    this.missing = (persister.readSnapshot() ?? '') === '' ? undefined : 'saved';
  }

  /** Wraps a Raft factory, to see the snapshots that Raft delivers. */
  raft(make: MakeRaft): MakeRaft {
    const observed: MakeRaft = (env, peers, me, persister, apply) =>
      make(env, peers, me, persister, (message, taken) => {
        const { kind, index } = message;
        // The first message after a restart may repeat the saved snapshot.
        const isKnown = this.lastDelivered > 0 || this.last === 0;
        if (kind === 'snapshot' && isKnown && index > this.lastDelivered) this.missing ??= index;
        this.lastDelivered = index;
        return apply(message, taken);
      });
    return Object.assign(observed, make);
  }

  /** Call this before the machine executes the request at `index`. */
  executing(index: number): void {
    const { node, missing } = this;
    // A queue may still hold commands that Raft delivered before the snapshot.
    const holds = missing === undefined || index <= (missing === 'saved' ? 1 : missing);
    this.t.expect('the state machine is restored from every snapshot', holds, () => ({
      kind: missing === 'saved' ? 'the saved snapshot' : 'a delivered snapshot',
      subject: { node, index, layer: 'service' },
      message:
        `${node} called doOp for index ${index} without having called restore for the snapshot ` +
        (missing === 'saved' ? 'in its persister' : `up to index ${missing} that Raft delivered`),
    }));
    // A Raft that replays its log from the start needs no snapshot.
    if (missing === 'saved') this.missing = undefined;
    this.last = index;
  }

  /** Restores the machine, and checks that its state is then that of the snapshot. */
  restore(machine: StateMachine, snapshot: string, wasTaken: boolean): void {
    const { node } = this;
    machine.restore(snapshot);
    this.missing = undefined;
    this.last = undefined;
    // If no machine has returned this string, the fault is not in this machine.
    if (!wasTaken) return;
    const again: unknown = machine.snapshot();
    this.t.expect(
      'restore recreates the state of the snapshot',
      isSameState(again, snapshot),
      () => {
        const [given, found] = excerptsAtDifference(snapshot, String(again));
        return {
          kind: 'snapshot() differs after restore()',
          subject: { node },
          message: `${node} restored the snapshot ${given}, but snapshot() then returned ${found}`,
        };
      },
    );
  }
}
