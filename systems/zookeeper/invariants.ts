/** Records the history of the replicated tree, and defines the invariants on it. */
import type { EventInvariant, Tester } from '../../framework/authoring/index.ts';
import type { Problem } from '../../sim/index.ts';
import { childrenOf } from './messages.ts';
import type { AppliedEvent, Replica } from './replica.ts';
import { childrenIn, type Nodes, parentOf } from './tree.ts';
import { jsonText } from '../../framework/common/value-text.ts';
import { isSameJson, plainJson } from '../../sim/network/canonical-json.ts';

/**
 * Returns the names of the watches that a change to the tree must trigger. It compares the two
 * states instead of trusting the outcome that the tree reported.
 */
function differences(before: Nodes, after: Nodes): string[] {
  return Object.keys({ ...before, ...after }).flatMap((path) => {
    const [old, current] = [before[path], after[path]];
    if (old === undefined || current === undefined) {
      return [path, childrenOf(path), childrenOf(parentOf(path))];
    }
    return old.data === current.data && old.version === current.version ? [] : [path];
  });
}

/**
 * Records the tree of znodes after every log entry of one run. The checks compare replies with
 * these states, and faults use the other fields to find their targets.
 */
export class ZooKeeperObserver {
  readonly replicas: Map<string, Replica> = new Map();
  /**
   * The client that is between its read and its write while holding the lock, if any. The scenario
   * `zookeeper/paused-holder` pauses this client.
   */
  holder: string | undefined;
  /** Maps each session that has expired to the zxid of its `expire` entry. */
  readonly expiries: Map<number, number> = new Map();
  /** The sequential znodes that clients have created. */
  readonly sequentialNodes: { readonly zxid: number; readonly path: string }[] = [];
  /**
   * True if the most recently applied log entry had not been applied by any other server before.
   * Invariants use this flag to check the state after each entry only once.
   */
  isNewEntry = false;
  private readonly t: Pick<Tester<unknown, unknown>, 'reveal'>;
  private readonly states = new Map<number, Nodes>();
  /**
   * Maps each watch name (a path, or "children of PATH") to the zxids of the entries that trigger
   * it.
   */
  private readonly changes = new Map<string, number[]>();

  constructor(t: Pick<Tester<unknown, unknown>, 'reveal'>) {
    this.t = t;
  }

  onEvent({ entry, outcome, state: { zxid, nodes } }: AppliedEvent): void {
    this.isNewEntry = !this.states.has(zxid);
    if (!this.isNewEntry) return;
    if (entry.op === 'expire' && outcome.isValid) this.expiries.set(entry.session, zxid);
    const copy = { ...nodes };
    this.states.set(zxid, copy);
    this.t.reveal('tree', '', () => copy);
    for (const watch of differences(this.nodesAt(zxid - 1), nodes)) {
      this.changes.set(watch, [...(this.changes.get(watch) ?? []), zxid]);
    }
  }

  /** Returns the znodes after the entry number `zxid`. */
  nodesAt(zxid: number): Nodes {
    return this.states.get(zxid) ?? {};
  }

  /** Returns the children of a znode in the newest state that any server has. */
  newestChildren(path: string): string[] {
    return childrenIn(this.nodesAt(this.states.size), path);
  }

  /** Returns the data of the sequential child of a znode that has the lowest number, if any. */
  firstChildData(path: string): string | undefined {
    const numberOf = (child: string): number => Number(child.slice(-10));
    const [first] = this.newestChildren(path).toSorted((a, b) => numberOf(a) - numberOf(b));
    return first && this.nodesAt(this.states.size)[first]!.data;
  }

  /** Returns true if a log entry with a zxid in the range (`after`, `upTo`] triggers the watch. */
  hasChanged(watch: string, after: number, upTo: number): boolean {
    return this.changes.get(watch)?.some((zxid) => zxid > after && zxid <= upTo) ?? false;
  }
}

type Invariant = EventInvariant<AppliedEvent, ZooKeeperObserver>;

/**
 * Checks that all servers get the same outcome for each log entry, and that a session's writes are
 * applied in order and before the session ends.
 */
const sameEntries: Invariant = {
  name: 'all servers apply the same writes, in the order of each session',
  needs: [],
  isObserved: true,
  start(observer) {
    const outcomes = new Map<number, string>();
    const checkSession = sessionOrderCheck();
    return (event, { node }) => {
      const { zxid, nodes } = event.state;
      const { outcome } = event;
      const result = plainJson([outcome, outcome.changed.map((path) => nodes[path])]);
      const firstResult = outcomes.get(zxid);
      if (isSameJson(firstResult, result)) return undefined;
      if (firstResult !== undefined) {
        return {
          message:
            `log entry ${zxid} had the result ${jsonText(result, Infinity)} on ${node}, but ` +
            `the result ${jsonText(firstResult, Infinity)} on the first server that applied it`,
          kind: `entry ${zxid} comes to ${result} on ${node}, not ${firstResult}`,
        };
      }
      outcomes.set(zxid, result);
      const before = observer.nodesAt(zxid - 1);
      const znodePath = Object.keys(before).find(
        (path) => nodes[path] !== undefined && nodes[path].owner !== before[path]!.owner,
      );
      if (znodePath !== undefined) return `entry ${zxid} changes the owner of ${znodePath}`;
      return outcome.isValid ? checkSession(event) : undefined;
    };
  },
};

function sessionOrderCheck(): (event: AppliedEvent) => Problem | undefined {
  const ended = new Set<number>();
  const lastWrites = new Map<number, number>();
  return ({ entry }) => {
    if (entry.op === 'lead') return undefined;
    const { session } = entry;
    if (ended.has(session)) {
      const message = `an entry of session ${session} was applied after the session had expired`;
      return { message, kind: `session ${session} goes on after its end` };
    }
    if (entry.op === 'expire') ended.add(session);
    if (entry.op !== 'write') return undefined;
    const { id } = entry.write;
    const previous = lastWrites.get(session) ?? 0;
    lastWrites.set(session, id);
    if (id > previous) return undefined;
    return {
      message:
        `request ${id} of session ${session} was applied after request ${previous} of the same ` +
        'session, which violates FIFO order',
      kind: `request ${id} of session ${session} is carried out after its request ${previous}`,
    };
  };
}

const ephemeralNodesHaveSessions: Invariant = {
  name: 'ephemeral nodes have live sessions',
  needs: [],
  isObserved: true,
  start:
    (observer) =>
    ({ state: { nodes, sessions } }) => {
      if (!observer.isNewEntry) return undefined;
      const [path] =
        Object.entries(nodes).find(([, { owner }]) => owner !== 0 && !sessions[owner]) ?? [];
      if (path === undefined) return undefined;
      return {
        message: `the ephemeral znode ${path} still exists although its session has ended`,
        kind: `the session of ${path} has ended`,
      };
    },
};

const parentsAreRegular: Invariant = {
  name: 'only regular nodes have children',
  needs: [],
  isObserved: true,
  start:
    (observer) =>
    ({ state: { nodes } }) => {
      if (!observer.isNewEntry) return undefined;
      const orphan = Object.keys(nodes).find((path) => nodes[parentOf(path)]?.owner !== 0);
      if (orphan === undefined) return undefined;
      return {
        message:
          `znode ${orphan} exists, but its parent ${parentOf(orphan)} is ephemeral or does not ` +
          'exist',
        kind: `${orphan} is there, and ${parentOf(orphan)} is ephemeral or gone`,
      };
    },
};

export const invariants: readonly Invariant[] = [
  sameEntries,
  ephemeralNodesHaveSessions,
  parentsAreRegular,
];
