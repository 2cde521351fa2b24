import type { EventInvariant } from '../../harness/index.ts';
import type { Problem } from '../../sim/index.ts';
import { TOKEN_BATCH } from './admission.ts';
import type { TableEvent, TableObserver } from './cluster.ts';
import type { PartitionSummary } from './contract.ts';

type Invariant<Params = unknown> = EventInvariant<TableEvent, TableObserver, Params>;

/** A partition commits or cancels a transaction only after the ledger has that decision (§3.3). */
export const ledgerDecides: Invariant = {
  name: 'the ledger decides',
  needs: [],
  start:
    ({ outcomes }) =>
    (event, { node }) => {
      if (event.type !== 'COMMITTED' && event.type !== 'CANCELLED') return undefined;
      const outcome = outcomes.get(event.id);
      if (outcome === (event.type === 'COMMITTED' ? 'COMMITTING' : 'CANCELLING')) return undefined;
      const inLedger = outcome === undefined ? 'has no outcome' : `is ${outcome}`;
      return `${event.id} is ${event.type} at ${node}, and in the ledger it ${inLedger}`;
    },
};

/**
 * Checks that the timestamps and sequence numbers with which a partition recognizes late requests
 * never decrease (§3.2).
 */
export const timestampsGrow: Invariant = {
  name: 'time stamps only grow',
  needs: ['summary'],
  start({ table }) {
    const latest = new Map<readonly string[], PartitionSummary>();
    return (event, { node }) => {
      if (event.type !== 'summary' || event.after === 'prepare') return undefined;
      const replicas = table.partitions.find((nodes) => nodes.includes(node))!;
      const before = latest.get(replicas);
      // A replica that is behind repeats earlier states.
      if (before !== undefined && event.summary.lsn <= before.lsn) return undefined;
      latest.set(replicas, event.summary);
      return before && regression(node, before, event.summary);
    };
  },
};

function regression(
  node: string,
  before: PartitionSummary,
  after: PartitionSummary,
): Problem | undefined {
  for (const [key, old] of [
    ...Object.entries(before.items),
    [undefined, before.deleted] as const,
  ]) {
    const now = (key === undefined ? undefined : after.items[key]) ?? after.deleted;
    if (now.ts >= old.ts && now.lsn >= old.lsn) continue;
    const [was, is] = [old, now].map(({ ts, lsn }) => `${ts} (${lsn})`);
    return {
      message:
        `the timestamp (and lsn) of ${key ?? 'the last delete'} at ${node} ` +
        `fell from ${was} to ${is}`,
      kind: `${key ?? 'what is gone'} at ${node} was of ${was}, and is of ${is}`,
    };
  }
  const client = Object.keys(before.written).find(
    (id) => (after.written[id]?.number ?? -1) < before.written[id]!.number,
  );
  return client === undefined ? undefined : `${node} has forgotten the last write of ${client}`;
}

export const CAPACITY_CHECK = 'the table keeps to its capacity';

/**
 * Returns a function to call with the time of each admitted request. It returns a problem if any
 * time window had more requests than the capacity allows. The allowance also includes one second of
 * saved tokens, and the batch that each router may hold.
 */
export function capacityCheck(
  perSecond: number,
  routers: number,
): (nowMs: number) => Problem | undefined {
  const burst = perSecond + routers * TOKEN_BATCH;
  // Track the start of the window with the largest excess. It is the last time at which the number
  // of requests was below the capacity.
  let fromMs = 0;
  let count = 0;
  return (nowMs) => {
    if (count <= (perSecond * (nowMs - fromMs)) / 1000) [fromMs, count] = [nowMs, 0];
    const windowMs = nowMs - fromMs;
    const allowed = Math.ceil(burst + (perSecond * windowMs) / 1000);
    if (++count <= allowed) return undefined;
    return {
      message:
        `${count} requests were admitted within ${Math.ceil(windowMs)} ms, ` +
        `but ${perSecond} per second allow at most ${allowed}`,
      kind: `${count} requests were admitted, of ${allowed} at most`,
    };
  };
}

/**
 * Checks that global admission control keeps the whole table within its capacity (USENIX ATC 2022,
 * §4). The check assumes accurate clocks.
 */
export const withinCapacity: Invariant<{ readonly capacity: number }> = {
  name: CAPACITY_CHECK,
  needs: [],
  start(_, { params, world, clients }) {
    if (params.capacity === 0) return () => undefined;
    // Each client is a router, and so is the auditor.
    const check = capacityCheck(params.capacity, clients.length + 1);
    return (event) => (event.type === 'admitted' ? check(world.now()) : undefined);
  },
};
