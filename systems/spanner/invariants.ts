/**
 * Invariants that check the paper's requirements for timestamps against the true time. Do not
 * reword the `kind` of a violation: it identifies the failure in saved regression files.
 */
import {
  bankModel,
  type Check,
  type Cluster,
  type EventInvariant,
  witnessed,
} from '../../framework/authoring/index.ts';
import { groupOfReplica } from './cluster.ts';
import type { SpannerEvent } from './contract.ts';
import type { SpannerObserver } from './observer.ts';

type Invariant = EventInvariant<SpannerEvent, SpannerObserver>;

const withinLease: Invariant = {
  name: 'a leader acts within its lease (§4.1.1)',
  needs: ['timestamp'],
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'timestamp' && event.type !== 'promise') return undefined;
      const [now, { ts }, { from, until }] = [observer.nowUs(), event, event.lease];
      if (from <= now && Math.max(now, ts) < until) return undefined;
      return {
        message:
          `${node} used the timestamp ${ts} at ${now} µs, but its leader lease covers only ` +
          `${from} to ${until} µs`,
        kind: `${node} gives ${ts} at ${now} µs, and its lease is from ${from} to ${until}`,
      };
    },
};

const monotonicity: Invariant = {
  name: 'timestamps increase, also across leaders (§4.1.2)',
  needs: ['timestamp'],
  start() {
    const highest = new Map<string, number>();
    return (event, { node }) => {
      if (event.type !== 'timestamp' && event.type !== 'promise') return undefined;
      const [{ ts }, group] = [event, groupOfReplica(node)];
      const previousMax = highest.get(group) ?? -1;
      highest.set(group, Math.max(previousMax, ts));
      if (event.type === 'promise' || ts > previousMax) return undefined;
      return {
        message:
          `${node} assigned the timestamp ${ts}, but timestamps must increase, and its group had ` +
          `already used ${previousMax}`,
        kind: `${node} gives ${ts}, and its group has given or promised ${previousMax}`,
      };
    };
  },
};

const commitWait: Invariant = {
  name: 'a commit becomes visible only after its timestamp has passed (§4.1.2)',
  needs: ['returned'],
  start:
    (observer) =>
    (event, { node }) => {
      const now = observer.nowUs();
      if (event.type !== 'returned' || event.ts < now) return undefined;
      return {
        message: `at ${now} µs, ${node} returned a version with the future timestamp ${event.ts}`,
        kind: `${node} shows at ${now} µs what was written with the time stamp ${event.ts}`,
      };
    },
};

const safeTime: Invariant = {
  name: 'nothing changes up to the safe time (§4.1.3)',
  needs: ['written', 'safe'],
  start() {
    /** The latest safe time of each node, and the incarnation that reported it. */
    const safeTimes = new Map<string, { incarnation: number; ts: number }>();
    return (event, { node, incarnation }) => {
      if (event.type === 'safe') safeTimes.set(node, { incarnation, ts: event.ts });
      if (event.type !== 'written') return undefined;
      const safe = safeTimes.get(node);
      if (safe?.incarnation !== incarnation || event.ts > safe.ts) return undefined;
      return {
        message:
          `${node} stored a version with the timestamp ${event.ts} µs, but its safe time had ` +
          `already reached ${safe.ts} µs`,
        kind: `${node} writes at ${event.ts}, and it was safe to read up to ${safe.ts}`,
      };
    };
  },
};

export const invariants: readonly Invariant[] = [withinLease, monotonicity, commitWait, safeTime];

/**
 * Checks external consistency: executing the transactions in timestamp order must produce the
 * results that the clients saw, and that order must agree with real time.
 */
export const timestampOrder: Check<Cluster<SpannerObserver>> = witnessed(
  bankModel,
  ({ observer }: Cluster<SpannerObserver>) => observer.timestampOrder(),
);
