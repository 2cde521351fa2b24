import {
  bankModel,
  type Check,
  type Cluster,
  type EventInvariant,
  judgedOn,
  witnessed,
} from '../../framework/authoring/index.ts';
import type { Problem } from '../../sim/index.ts';
import { ownValue } from '../parts/json-machine.ts';
import { TOKEN_BATCH } from './admission.ts';
import { withoutGets } from './checks.ts';
import type { TableEvent, TableObserver } from './cluster.ts';
import type { PartitionSummary } from './contract.ts';

type Invariant<Params = unknown> = EventInvariant<TableEvent, TableObserver, Params>;

/** Checks that the serial order that the nodes report explains all results except single gets. */
export const serialOrder: Check<Cluster<TableObserver>> = judgedOn(
  witnessed(bankModel, ({ observer }: Cluster<TableObserver>) => observer.witness()),
  withoutGets,
);

/**
 * Checks that a partition commits or cancels a transaction only after the ledger has recorded that
 * decision (§3.5).
 */
export const ledgerDecides: Invariant = {
  name: 'partitions commit or cancel only as the ledger has decided',
  needs: [],
  start:
    ({ outcomes }) =>
    (event, { node }) => {
      if (event.type !== 'COMMITTED' && event.type !== 'CANCELLED') return undefined;
      const outcome = outcomes.get(event.id);
      if (outcome === (event.type === 'COMMITTED' ? 'COMMITTING' : 'CANCELLING')) return undefined;
      const inLedger = outcome === undefined ? 'has no outcome' : `is ${outcome}`;
      return {
        message:
          `partition replica ${node} ${event.type.toLowerCase()} transaction ${event.id}, ` +
          `but the ledger's decision is ${outcome ?? 'not recorded yet'}`,
        kind: `${event.id} is ${event.type} at ${node}, and in the ledger it ${inLedger}`,
      };
    },
};

/**
 * Checks that a partition's timestamps and sequence numbers never decrease. The partition relies on
 * them to reject late requests (§3.2).
 */
export const timestampsGrow: Invariant = {
  name: "a partition's timestamps never decrease",
  needs: ['summary'],
  start({ table }) {
    const latest = new Map<readonly string[], PartitionSummary>();
    return (event, { node }) => {
      if (event.type !== 'summary' || event.after === 'prepare') return undefined;
      const replicas = table.partitions.find((nodes) => nodes.includes(node))!;
      const before = latest.get(replicas);
      // Skip a summary from a lagging replica. Another replica has already reported a later state.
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
    const now = (key === undefined ? undefined : ownValue(after.items, key)) ?? after.deleted;
    if (now.ts >= old.ts && now.lsn >= old.lsn) continue;
    const [oldStamp, newStamp] = [old, now].map(({ ts, lsn }) => `${ts} (${lsn})`);
    return {
      message:
        `the timestamp (and lsn) of ${key ?? 'the last delete'} at ${node} ` +
        `fell from ${oldStamp} to ${newStamp}`,
      // Saved failure signatures contain this wording, so it must not change.
      kind: `${key ?? 'what is gone'} at ${node} was of ${oldStamp}, and is of ${newStamp}`,
    };
  }
  const client = Object.keys(before.written).find(
    (id) => (after.written[id]?.number ?? -1) < before.written[id]!.number,
  );
  return client === undefined ? undefined : `${node} has forgotten the last write of ${client}`;
}

export const CAPACITY_CHECK = 'the table does not exceed its capacity';

/**
 * Returns a check to call with the time of each admitted request. The check returns a problem if
 * the requests in any time window exceed the capacity plus a burst allowance. The allowance is one
 * second's worth of tokens, plus one batch of tokens per router.
 */
export function capacityCheck(
  perSecond: number,
  routers: number,
): (nowMs: number) => Problem | undefined {
  const burst = perSecond + routers * TOKEN_BATCH;
  // `count` is the number of requests since `fromMs`. Both are reset whenever the average rate
  // since `fromMs` is within the capacity, so they describe the window with the largest excess.
  let fromMs = 0;
  let count = 0;
  return (nowMs) => {
    if (count <= (perSecond * (nowMs - fromMs)) / 1000) [fromMs, count] = [nowMs, 0];
    const windowMs = nowMs - fromMs;
    const allowed = Math.ceil(burst + (perSecond * windowMs) / 1000);
    if (++count <= allowed) return undefined;
    return {
      message:
        `${count} requests were admitted within ${Math.ceil(windowMs)} ms, but a capacity of ` +
        `${perSecond} per second allows at most ${allowed}`,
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
    // Each client acts as a request router. Add one for the client that runs the final audit.
    const check = capacityCheck(params.capacity, clients.length + 1);
    return (event) => (event.type === 'admitted' ? check(world.now()) : undefined);
  },
};
