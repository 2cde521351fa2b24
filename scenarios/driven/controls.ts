/** The faults and the clock, which the clusters of all labs have in common. */
import { z } from 'zod';
import type { Operation } from '../../porcupine-ts/index.ts';
import type { Check } from '../../harness/judge/check.ts';
import { toOperation } from '../../porcupine-ts/history/recorded.ts';
import { UsageError } from '../../harness/judge/usage-error.ts';
import { hashString } from '../../sim/index.ts';
import type { Session } from './session.ts';

/** The name of one node, or a list of names. */
export type Nodes = string | readonly string[];

/** The members of every lab's cluster. A fault takes effect at once, and needs no `await`. */
export interface ClusterControls<Input = unknown, Output = unknown> {
  /** The names of all servers, whether they are up or down. */
  readonly servers: readonly string[];
  /** The operations so far, ready for `checkOperations`. It can also be read after the run. */
  readonly history: Operation<Input, Output>[];
  /** Crashes servers, and keeps them down until `restart` or `heal`. Only their disks survive. */
  crash(servers: Nodes): void;
  /**
   * Starts servers from their disks. A server that is running is crashed first. One that the option
   * `crash` keeps down starts when that fault ends, or at `heal`.
   */
  restart(servers: Nodes): void;
  /**
   * Splits the network into sides, and replaces the previous split. The servers that you do not
   * name form one more side. A client reaches all sides, unless you put its `id` on one.
   * @example
   * cluster.partition(['s0', client.id]); // These two can reach only each other.
   */
  partition(...sides: Nodes[]): void;
  /**
   * Ends all partitions, and restarts the servers that are down. The loss, latency and later
   * faults of the options continue. To end only your partition, call `partition()` without sides.
   */
  heal(): void;
  /** Waits for `ms` of virtual time. Use it with `Promise.race` to limit the wait for a call. */
  sleep(ms: number): Promise<void>;
  /** Returns the virtual time since the start of the run, in ms. */
  now(): number;
}

const NODES = z.union([z.string(), z.array(z.string())], 'expected a name or a list of names');

/** Returns the names as a list, or throws a `UsageError` if one is not among `known`. */
export function knownNodes(method: string, nodes: Nodes, known: readonly string[]): string[] {
  const ids = [nodes].flat();
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown === undefined) return ids;
  throw new UsageError(`${method}: unknown node "${unknown}"; use one of: ${known.join(', ')}`);
}

/** Implements {@link ClusterControls}. */
export class Controls {
  private readonly session: Session;
  private readonly servers: readonly string[];
  private readonly members: () => readonly string[];
  /** The ID of the fault that keeps each crashed server down. */
  private readonly crashes = new Map<string, string>();
  private sides: readonly Nodes[] = [];
  private partitionId: string | undefined = undefined;

  /** @param members returns the nodes that a partition separates even if it does not name them */
  constructor(
    session: Session,
    servers: readonly string[],
    members: () => readonly string[] = () => servers,
  ) {
    this.session = session;
    this.servers = servers;
    this.members = members;
  }

  /**
   * Returns a cluster with the common members and a lab's own.
   * @param check the lab's check of the history, which decides how an uncertain result is read
   */
  cluster<Own extends object, I, O>(own: Own, check?: Check): Own & ClusterControls<I, O> {
    const { session } = this;
    const { t } = session;
    const partition = session.method('partition', { sides: z.array(NODES) }, (sides: Nodes[]) =>
      this.partition(sides),
    );
    // A replay must notice if the test would have read another history.
    const hashHistory = session.method('history', {}, () =>
      hashString(JSON.stringify(t.history.lines)),
    );
    const controls: ClusterControls<I, O> = {
      servers: [...this.servers],
      get history() {
        if (session.isDriversTurn && !session.hasEnded) hashHistory();
        const { plan, history, world } = t;
        const { counters } = world.network;
        const run = { plan, history: history.lines, counters, activity: new Map<string, number>() };
        const lines = history.lines.filter(({ status }) => status !== 'failed');
        return (check?.operations?.(run) ?? lines.map(toOperation)) as Operation<I, O>[];
      },
      crash: session.method('crash', { servers: NODES }, (servers: Nodes) =>
        knownNodes('crash', servers, this.servers).forEach((id) => this.crash(id)),
      ),
      restart: session.method('restart', { servers: NODES }, (servers: Nodes) =>
        this.restart(knownNodes('restart', servers, this.servers)),
      ),
      partition: (...sides) => partition(sides),
      heal: session.method('heal', {}, () => {
        for (const { id, kind } of t.world.activeFaults)
          if (kind !== 'loss' && kind !== 'delay') t.heal(id);
        this.crashes.clear();
        this.sides = [];
      }),
      sleep: session.asyncMethod('sleep', { ms: z.number().min(0).max(1e9) }, (ms: number) => {
        session.progressMs = Math.max(session.progressMs, t.now() + ms);
        return t.sleep(ms);
      }),
      now: session.method('now', {}, () => t.now()),
    };
    return Object.assign(controls, own);
  }

  /** Extends the current partition to a node that has just been added. */
  nodeAdded(id: string): void {
    if (this.sides.length > 0 && this.members().includes(id)) this.partition(this.sides);
  }

  private crash(node: string): void {
    const { crashes, session } = this;
    if (!crashes.has(node)) crashes.set(node, session.t.inject({ kind: 'crash', node }));
  }

  private restart(ids: readonly string[]): void {
    for (const id of ids) this.crash(id);
    for (const id of new Set(ids)) {
      this.session.t.heal(this.crashes.get(id));
      this.crashes.delete(id);
    }
  }

  private partition(sides: readonly Nodes[]): void {
    const { t } = this.session;
    const named = sides.map((side) => knownNodes('partition', side, t.world.targets()));
    const rest = this.members().filter((id) => !named.flat().includes(id));
    const groups = [...named, rest].filter((group) => group.length > 0);
    if (this.partitionId !== undefined) t.heal(this.partitionId);
    this.partitionId = groups.length > 1 ? t.inject({ kind: 'partition', groups }) : undefined;
    this.sides = sides;
  }
}
