/** The setup of a table, and the record of what its nodes have reported. */
import {
  type EventSource,
  FIRST_BALANCE,
  fleet,
  isRead,
  type Report,
  type Step,
  type Tester,
  type Transact,
  type Witnessed,
} from '../../harness/index.ts';
import type { Env } from '../../sim/index.ts';
import { partOf } from '../parts/transaction.ts';
import type { TableClient } from './client.ts';
import type { DynamoPartition, Outcome, ReadingEvent, Table } from './contract.ts';
import { Ledger, type LedgerEvent, serveLedger } from './ledger.ts';
import type { TableLayers } from './reference.ts';
import { servePartition, type StorageEvent } from './storage-node.ts';

/** The events of all roles. A client reports `admitted` for each attempt that reaches the table. */
export type TableEvent = ReadingEvent | LedgerEvent | StorageEvent | { readonly type: 'admitted' };

export interface TableSize {
  readonly partitions: number;
  readonly coordinators: number;
  readonly replicas: number;
}

/** The node that runs global admission control. */
export const GAC = 'gac';

/** Returns the node names of a table of this size. */
export function tableOf({ partitions, coordinators, replicas }: TableSize): Table {
  const nodesOf = (name: string): string[] =>
    replicas === 1 ? [name] : fleet(`${name}-`, replicas);
  return {
    coordinators: fleet('co', coordinators),
    ledger: nodesOf('ledger'),
    partitions: fleet('p', partitions).map(nodesOf),
    partitionOf: (key) => partOf(key, partitions),
    // With Raft, a reply takes two round trips.
    repeatMs: replicas === 1 ? 100 : 200,
  };
}

/** Returns true for a single get, which has weaker guarantees than a transaction. */
export function isGet(steps: readonly Step[]): boolean {
  return steps.length === 1 && steps.every(isRead);
}

/** The state that the nodes, checks and scenarios of one run share. */
export class TableObserver {
  readonly table: Table;
  /** The ledger's decision on each transaction. */
  readonly outcomes: Map<string, Outcome> = new Map();
  /** The number of attempts that were rejected. */
  refused = 0;
  private readonly t: Pick<Tester<unknown, unknown>, 'count' | 'reveal'>;
  private readonly partitions = new Map<string, DynamoPartition>();
  private readonly ledgers = new Map<string, Ledger>();
  /**
   * The serial order of the transactions. A write is identified by its ID, and a read transaction
   * by the name (`place`) that its coordinator reported.
   */
  private readonly order = new Set<string>();
  /**
   * Maps the name (`place`) that a coordinator reported for a read transaction to the client
   * operation that used the result, or to undefined if no client did.
   */
  private readonly reads = new Map<string, string | undefined>();
  private isOrderComplete = true;

  constructor(t: Pick<Tester<unknown, unknown>, 'count' | 'reveal'>, table: Table) {
    this.t = t;
    this.table = table;
  }

  startLedger(env: Env, report: Report<TableEvent>): void {
    const ledger = new Ledger();
    this.ledgers.set(env.id, ledger);
    serveLedger(env, this.table.ledger, ledger, report);
  }

  /**
   * Starts one replica of a partition on this node.
   * @param admits returns false to throttle a client's `get`
   */
  startPartition(
    env: Env,
    layers: TableLayers,
    report: Report<TableEvent>,
    admits?: () => boolean,
  ): void {
    const { partitions, coordinators } = this.table;
    const partition = layers.makeDynamoPartition({ firstValue: FIRST_BALANCE }, layers.partition);
    this.partitions.set(env.id, partition);
    this.isOrderComplete &&= partition.summary !== undefined;
    const nodes = partitions.find((replicas) => replicas.includes(env.id))!;
    servePartition(env, partition, { nodes, coordinators, report, admits });
  }

  /** Adapts a client to the bank workload, and records which read transactions it used. */
  transactWith(env: Env, client: TableClient): Transact {
    let started = 0;
    const onRefused = (reason: string): void => {
      this.refused++;
      this.t.count(reason);
    };
    return (steps) =>
      new Promise((resolve) => {
        // Name the operation as the serial-order check expects. That check does not count single
        // gets.
        const name = `${env.id}.${isGet(steps) ? started : started++}`;
        const done = (values: readonly (number | null)[], place?: string): void => {
          if (place !== undefined && this.reads.has(place)) this.reads.set(place, name);
          else if (steps.length > 1 && steps.every(isRead)) this.isOrderComplete = false;
          resolve(values);
        };
        client.transact(name, steps, done, onRefused);
      });
  }

  onEvent(event: TableEvent, { node }: EventSource): void {
    if (event.type === 'reading') {
      this.reads.set(event.place, undefined);
      this.order.add(event.place);
    } else if (event.type === 'WRITTEN') {
      this.order.add(event.id);
    } else if (event.type === 'decided' && !this.outcomes.has(event.id)) {
      this.outcomes.set(event.id, event.state);
      if (event.state === 'COMMITTING') this.order.add(event.id);
      this.t.reveal('decisions', '', () => event);
    } else if (event.type === 'summary') {
      this.t.reveal('items', node, () => {
        const pending = Object.fromEntries(this.partitions.get(node)!.pending());
        return { items: event.summary.items, pending };
      });
    }
  }

  /** Returns the keys that are pending on any replica. */
  pendingKeys(): string[] {
    return [...this.partitions.values()].flatMap((partition) => [...partition.pending().keys()]);
  }

  /** Returns the transactions that are not completed, according to the most advanced replica. */
  openTransactions(): string[] {
    const lists = [...this.ledgers.values()].map(({ open }) => open.map(({ id }) => id));
    return lists.toSorted((a, b) => a.length - b.length)[0] ?? [];
  }

  /** Returns the serial order of the clients' operations, or undefined if it was not reported. */
  witness(): Witnessed[] | undefined {
    if (!this.isOrderComplete) return undefined;
    return [...this.order].flatMap((id, at): Witnessed[] => {
      const name = this.reads.has(id) ? this.reads.get(id) : id;
      if (name === undefined) return [];
      const [client = '', number] = name.split('.');
      return [{ client, number: Number(number), at }];
    });
  }
}
