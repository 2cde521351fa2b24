/** Starts the nodes of a table, and collects the events that they report for the checks. */
import {
  type ClientLoad,
  type EventSource,
  FIRST_BALANCE,
  fleet,
  isRead,
  type Report,
  type Step,
  type SystemParams,
  type SystemScenario,
  type Tester,
  type Transact,
  type Witnessed,
} from '../../framework/authoring/index.ts';
import { withAllBalances } from '../../framework/authoring/workload/transactions.ts';
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import type { ServiceReplica } from '../parts/service.ts';
import { partOf } from '../parts/transaction.ts';
import type { TableClient } from './client.ts';
import type { DynamoPartition, Outcome, ReadingEvent, Table } from './contract.ts';
import { Ledger, type LedgerEvent, serveLedger } from './ledger.ts';
import type { TableLayers } from './reference.ts';
import { servePartition, type StorageEvent } from './storage-node.ts';
import { checkedResult } from '../../framework/definitions/judge/checked-result.ts';

/**
 * Any event that a node reports to the checks. A client reports `admitted` for each attempt that
 * passes admission control.
 */
export type TableEvent = ReadingEvent | LedgerEvent | StorageEvent | { readonly type: 'admitted' };

export interface TableSize {
  readonly partitions: number;
  readonly coordinators: number;
  readonly replicas: number;
}

export type Params = SystemParams<TableSize & { readonly capacity: number }, ClientLoad>;
export type TableScenario = SystemScenario<Params, TableLayers, TableObserver, TableEvent>;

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
    // Wait longer before a retry if the nodes run Raft, which adds a round trip to each reply.
    repeatMs: replicas === 1 ? 100 : 200,
  };
}

/**
 * Returns true if the steps are one read of one item, which is sent as a plain get instead of a
 * transaction.
 */
export function isGet(steps: readonly Step[]): boolean {
  return steps.length === 1 && steps.every(isRead);
}

/** The state that the nodes, checks and scenarios of one run share. */
export class TableObserver {
  readonly table: Table;
  /** The ledger's decision on each transaction. */
  readonly outcomes: Map<string, Outcome> = new Map();
  /** The number of transaction attempts, by all clients, that were rejected or throttled. */
  refused = 0;
  private readonly t: Pick<Tester<unknown, unknown>, 'count' | 'reveal'>;
  private readonly partitions = new Map<string, DynamoPartition>();
  private readonly replicas = new Map<string, ServiceReplica>();
  private readonly ledgers = new Map<string, Ledger>();
  /**
   * The IDs of the transactions, in serial order. The ID of a read transaction is the `place` field
   * of its coordinator's `reading` event.
   */
  private readonly order = new Set<string>();
  /**
   * Maps the ID of each read transaction to the name of the client operation that returned its
   * result, such as `c0.3`. The value is undefined if no client used the result.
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
    this.replicas.set(env.id, serveLedger(env, this.table.ledger, ledger, report));
  }

  /** Returns the replicas that believe that they lead a partition or the ledger. */
  leaders(): string[] {
    return [...this.replicas].filter(([, replica]) => replica.isLeader()).map(([id]) => id);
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
    this.replicas.set(
      env.id,
      servePartition(env, partition, { nodes, coordinators, report, admits }),
    );
  }

  /**
   * Wraps `client` in the `Transact` function that the bank workload calls. The wrapper also
   * records which read transaction supplied the result of each operation.
   */
  transactWith(env: Env, client: TableClient): Transact {
    let started = firstRequestNumber(env);
    const onRefused = (reason: string): void => {
      this.refused++;
      this.t.count(reason);
    };
    const transact: Transact = (steps) =>
      new Promise((resolve) => {
        // The serial-order check identifies an operation as `<client>.<index>`. That check skips
        // single gets, so a get does not advance the index.
        const name = `${env.id}.${isGet(steps) ? started : started++}`;
        const done = (values: readonly (number | null)[], place?: string): void => {
          if (place !== undefined && this.reads.has(place)) this.reads.set(place, name);
          else if (steps.length > 1 && steps.every(isRead)) this.isOrderComplete = false;
          resolve(values);
        };
        client.transact(name, steps, done, onRefused);
      });
    return withAllBalances(transact, { mayGiveUp: true, hasBlindWrites: true });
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
      checkedResult('summary', event.summary, { lsn: 'number', items: 'object' });
      this.t.reveal('items', node, () => {
        const pending = Object.fromEntries(this.partitions.get(node)!.pending());
        return { items: event.summary.items, pending };
      });
    }
  }

  /** Returns the keys that a prepared transaction has reserved on any partition replica. */
  pendingKeys(): string[] {
    return [...this.partitions.values()].flatMap((partition) => [...partition.pending().keys()]);
  }

  /**
   * Returns the IDs of the transactions that the ledger has not marked as completed. If the
   * ledger's replicas disagree, the shortest list is used.
   */
  openTransactions(): string[] {
    const lists = [...this.ledgers.values()].map(({ open }) => open.map(({ id }) => id));
    return lists.toSorted((a, b) => a.length - b.length)[0] ?? [];
  }

  /**
   * Returns the clients' operations in the serial order that the nodes reported, for the checker to
   * verify. Returns undefined if the implementation did not report the position of every operation.
   */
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
