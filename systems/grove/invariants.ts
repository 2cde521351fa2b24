import type { EventInvariant, EventSource } from '../../framework/authoring/index.ts';
import type { ReplicaEvent } from './contract.ts';

/** Tracks the epochs and reconfigurations of one run, for the checks and measurements. */
export class GroveObserver {
  /** The highest epoch that the configuration service has reserved. */
  reserved = 0;
  /** The servers that the configuration service names, with the primary first. */
  members: readonly string[] = [];
  /** The servers of each epoch that has had a primary. */
  readonly servers: Map<number, readonly string[]> = new Map();
  /** The highest epoch in which a replica was sealed or stepped down as primary, or -1 if none. */
  stopped = -1;

  onEvent(event: ReplicaEvent): void {
    if (event.type === 'primary') this.servers.set(event.epoch, event.servers);
    if (event.type === 'stopped') this.stopped = Math.max(this.stopped, event.epoch);
  }
}

type GroveInvariant = EventInvariant<ReplicaEvent, GroveObserver>;

export const onePrimary: GroveInvariant = {
  name: 'each epoch has at most one primary',
  needs: ['primary'],
  start() {
    const primaries = new Map<number, string>();
    return (event, { node, incarnation }) => {
      if (event.type !== 'primary') return undefined;
      const primary = `${node} (incarnation ${incarnation})`;
      const firstPrimary = primaries.get(event.epoch) ?? primary;
      primaries.set(event.epoch, firstPrimary);
      if (firstPrimary === primary) return undefined;
      return `${primary} became the primary of epoch ${event.epoch}, which ${firstPrimary} had led`;
    };
  },
};

export const stopsOnlyForLaterEpoch: GroveInvariant = {
  name: 'a replica is sealed or steps down only after a later epoch has been reserved',
  needs: ['stopped'],
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'stopped' || observer.reserved > event.epoch) return undefined;
      return `${node} stopped in epoch ${event.epoch}, although no later epoch has been reserved`;
    },
};

const committedIsStored: GroveInvariant = {
  name: 'every replica has stored each committed operation',
  needs: ['stored', 'committed', 'primary'],
  start({ servers }, { world }) {
    const stored = new Map<string, number>();
    /** The incarnation in which each server has last reported what it has stored. */
    const reportedIn = new Map<string, number>();
    // A crash can come between a write and its report, so a restarted server may have stored more.
    const isKnown = (server: string): boolean =>
      world.machine(server).lives === (reportedIn.get(server) ?? 1);
    return (event, { node, incarnation }) => {
      const storedBy = (server: string): number => stored.get(`${server} ${event.epoch}`) ?? 0;
      if (event.type === 'stored') {
        stored.set(`${node} ${event.epoch}`, Math.max(storedBy(node), event.next));
        reportedIn.set(node, incarnation);
      }
      if (event.type !== 'committed') return undefined;
      const laggingServer = servers
        .get(event.epoch)
        ?.find((server) => storedBy(server) < event.next && isKnown(server));
      if (laggingServer === undefined) return undefined;
      const storedCount = storedBy(laggingServer);
      return (
        `${node} counts ${event.next} operations as committed, ` +
        `but ${laggingServer} stored ${storedCount}`
      );
    };
  },
};

const sameOperations: GroveInvariant = {
  name: 'all replicas apply the same operation at each index',
  needs: ['applied'],
  start() {
    const operations = new Map<string, string>();
    const lastApplied = new Map<string, number>();
    /** The node and incarnation that applied an operation, while no other node has applied it. */
    const authors = new Map<string, EventSource | undefined>();
    return (event, { node, incarnation }) => {
      if (event.type !== 'applied') return undefined;
      const { epoch, index } = event;
      const replica = `${node} ${incarnation} ${epoch}`;
      const last = lastApplied.get(replica) ?? index - 1;
      lastApplied.set(replica, index);
      if (index !== last + 1) return `${node} applied operation ${index} after operation ${last}`;
      const request = `request ${event.number} of ${event.client}`;
      const slot = `${epoch} ${index}`;
      const author = authors.get(slot);
      // A restarted primary may replace an operation that it lost before any backup applied it.
      if (author?.node === node && author.incarnation < incarnation) operations.delete(slot);
      authors.set(slot, operations.has(slot) ? undefined : { node, incarnation });
      const earlierRequest = operations.get(slot) ?? request;
      operations.set(slot, earlierRequest);
      if (earlierRequest === request) return undefined;
      return (
        `operation ${index} of epoch ${epoch} is ${request} on ${node}, ` +
        `but was ${earlierRequest}`
      );
    };
  },
};

export const invariants: readonly GroveInvariant[] = [
  onePrimary,
  stopsOnlyForLaterEpoch,
  committedIsStored,
  sameOperations,
];
