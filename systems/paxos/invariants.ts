/**
 * Checks the safety conditions of *Paxos Made Simple* §2.2 and §2.3 against the events that peers
 * report.
 */
import type { EventInvariant, EventSource, Tester } from '../../framework/authoring/index.ts';
import { valueText } from '../../framework/common/value-text.ts';
import { isMajority } from './consensus.ts';
import {
  compareProposalNumbers as compare,
  type PaxosEvent,
  type PaxosPeer,
  type Proposal,
  type ProposalNumber,
} from './contract.ts';
import type { MultiPaxos, PromisedAllEvent } from './multi-paxos.ts';
import type { StoreEvent } from './store.ts';
import { isSameJson, plainJson } from '../../sim/network/canonical-json.ts';

/** An event of a peer, or of the store that runs on it. */
export type ServerEvent = PaxosEvent | PromisedAllEvent | StoreEvent;

type Invariant = EventInvariant<ServerEvent, PaxosObserver>;

/**
 * The simulator's global view of a run: all peers, and the values that have been chosen. A value
 * can be chosen before any server knows it.
 */
export class PaxosObserver {
  readonly servers: readonly string[];
  /** Each server's Paxos object, by node name. A restart replaces the object. */
  readonly peers: Map<string, PaxosPeer> = new Map();
  /** Replaces `peers` in a run with a stable leader. */
  readonly multiPeers: Map<string, MultiPaxos> = new Map();
  /** The JSON of the first value that a majority accepted, by instance. */
  readonly chosen: Map<number, string> = new Map();
  /** The number of commands that each server's store has executed and saved. */
  readonly executed: Map<string, number> = new Map();
  private readonly t: Pick<Tester<unknown, unknown>, 'reveal'>;

  constructor(t: Pick<Tester<unknown, unknown>, 'reveal'>, servers: readonly string[]) {
    this.t = t;
    this.servers = servers;
  }

  /** Returns the servers that believe that they are the leader, with the highest number first. */
  leaders(): string[] {
    return [...this.multiPeers]
      .flatMap(([id, { leader }]) => (leader?.id === id ? leader : []))
      .toSorted((a, b) => compare(b.n, a.n))
      .map(({ id }) => id);
  }

  /** Validates an acceptor's or proposer's event, and records it for display in the viewer. */
  onEvent(event: ServerEvent, { node }: EventSource): void {
    if (event.type === 'done') this.executed.set(node, event.seq + 1);
    if (event.type !== 'promised' && event.type !== 'proposed' && event.type !== 'accepted') return;
    const earlier = event.type === 'promised' ? event.accepted : undefined;
    for (const { n } of earlier ? [event, earlier] : [event]) {
      if (Array.isArray(n)) continue;
      const found = JSON.stringify(n);
      throw new TypeError(`"n" of a "${event.type}" event must be an array, not ${found}`);
    }
    this.t.reveal('events', node, () => event);
    if (event.type === 'proposed') return;
    this.t.reveal('instances', node, () => {
      const promised = event.n.join('.');
      const isAccepted = event.type === 'accepted';
      const accepted = isAccepted && { accepted: promised, value: JSON.stringify(event.value) };
      return [{ row: String(event.seq), cells: { promised, ...accepted } }];
    });
  }
}

const keyOf = (seq: number, n: ProposalNumber): string => `${seq} ${n.join('.')}`;

/**
 * Checks the paper's condition P2c for each proposal with number `n` and value `v`. Some majority
 * must have promised `n`, and either none of its acceptors has accepted a proposal, or the
 * highest-numbered proposal that they have accepted has value `v`. This check can find a bug before
 * the bug causes a second value to be chosen.
 */
const safeProposals: Invariant = {
  name: 'every proposed value is allowed by the promises of a majority',
  needs: ['promised', 'proposed'],
  // A solution's stable leader runs no phase 1 per instance, so it may omit `proposed`.
  isOptional: true,
  start({ servers }) {
    /**
     * The promises so far, by instance and proposal number. Each entry maps an acceptor to the last
     * proposal that it had accepted when it made the promise.
     */
    const promises = new Map<string, Map<string, Proposal | undefined>>();
    /** The first instance of each promise that covers all later ones, by acceptor and number. */
    const coveredFrom = new Map<string, number>();
    return (event, { node }) => {
      if (event.type !== 'promised' && event.type !== 'proposed') return undefined;
      const { seq, n } = event;
      const firstCovered = (id: string): number =>
        coveredFrom.get(`${id} ${n.join('.')}`) ?? Infinity;
      if ('coversLater' in event) {
        coveredFrom.set(`${node} ${n.join('.')}`, Math.min(seq, firstCovered(node)));
        return undefined;
      }
      const key = keyOf(seq, n);
      const responses = promises.get(key) ?? new Map<string, Proposal | undefined>();
      if (event.type === 'promised') {
        promises.set(key, responses.set(node, event.accepted ?? undefined));
        return undefined;
      }
      const value = plainJson(event.value);
      const promisers = servers.filter((id) => responses.has(id) || firstCovered(id) <= seq);
      const reported = promisers.map((id) => responses.get(id));
      if (isAllowed(value, reported, servers.length)) return undefined;
      const number = n.join('.');
      return {
        message:
          `${node} proposed ${quoted(value)} with number ${number} in instance ${seq}, but no ` +
          'majority of acceptors has sent promises that allow this value',
        kind: `no majority allows ${node} to propose ${value} as ${number} in instance ${seq}`,
      };
    };
  },
};

function isAllowed(
  value: string,
  responses: readonly (Proposal | undefined)[],
  servers: number,
): boolean {
  return [undefined, ...responses].some((highest) => {
    if (highest !== undefined && !isSameJson(plainJson(highest.value), value)) return false;
    const notHigher = responses.filter(
      (other) => other === undefined || (highest !== undefined && compare(other.n, highest.n) <= 0),
    );
    return isMajority(notHigher.length, servers);
  });
}

/**
 * Checks condition P2: only one value is chosen per instance. It also fills
 * {@link PaxosObserver.chosen}.
 */
const oneValueChosen: Invariant = {
  name: 'at most one value is chosen per instance',
  needs: ['accepted'],
  start({ servers, chosen }) {
    const proposals = new Map<string, { value: string; acceptors: Set<string> }>();
    return (event, { node }) => {
      if (event.type !== 'accepted' && event.type !== 'promised') return undefined;
      // An acceptor may crash after it saves an acceptance but before it reports the 'accepted'
      // event. Its later promises include that accepted proposal, so count those too.
      const accepted = event.type === 'accepted' ? event : event.accepted;
      if (!accepted) return undefined;
      const { seq } = event;
      const value = plainJson(accepted.value);
      const key = keyOf(seq, accepted.n);
      const proposal = proposals.get(key) ?? { value, acceptors: new Set() };
      proposals.set(key, proposal);
      if (!isSameJson(proposal.value, value)) {
        const number = accepted.n.join('.');
        return {
          message:
            `proposal ${number} of instance ${seq} was accepted with two different values, ` +
            `${quoted(proposal.value)} and ${quoted(value)}`,
          kind: `proposal ${number} of instance ${seq} is ${proposal.value}, and ${value}`,
        };
      }
      if (!isMajority(proposal.acceptors.add(node).size, servers.length)) return undefined;
      const first = chosen.get(seq) ?? value;
      chosen.set(seq, first);
      if (isSameJson(first, value)) return undefined;
      return {
        message: `in instance ${seq} ${quoted(first)} was chosen, then ${quoted(value)}`,
        kind: `in instance ${seq} ${first} was chosen, then ${value}`,
      };
    };
  },
};

/** Rewrites the JSON of an object in the notation of timelines, and returns other text as it is. */
function quoted(json: string): string {
  return /^[{[]/.test(json) ? valueText(JSON.parse(json)) : json;
}

const onlyChosenLearned: Invariant = {
  name: 'only a chosen value is learned',
  needs: ['accepted', 'learned'],
  start:
    ({ chosen }) =>
    (event, { node }) => {
      if (event.type !== 'learned') return undefined;
      const value = plainJson(event.value);
      const actual = chosen.get(event.seq) ?? 'nothing';
      if (isSameJson(actual, value)) return undefined;
      return {
        message:
          `${node} learned ${quoted(value)} in instance ${event.seq}, ` +
          `where ${quoted(actual)} is chosen`,
        kind: `${node} announces ${value} in instance ${event.seq}, where ${actual} is chosen`,
      };
    },
};

/** Checks condition P1a: an acceptor keeps its promises, even across restarts (§2.5). */
function checkPromisesAreKept(name: string, type: 'promised' | 'accepted'): Invariant {
  return {
    name,
    needs: [type],
    start() {
      const highest = new Map<string, ProposalNumber>();
      /** Each acceptor's last promise that covers all later instances. */
      const covering = new Map<string, PromisedAllEvent>();
      return (event, { node }) => {
        if (event.type !== 'promised' && event.type !== 'accepted') return undefined;
        const { seq, n } = event;
        const key = `${node} ${seq}`;
        const [own = n, all] = [highest.get(key), covering.get(node)];
        const isCovered = all !== undefined && all.seq <= seq && compare(all.n, own) > 0;
        const promised = isCovered ? all.n : own;
        if (compare(n, promised) >= 0) {
          highest.set(key, n);
          if ('coversLater' in event) covering.set(node, event);
        } else if (event.type === type) {
          const [higher, lower] = [promised.join('.'), n.join('.')];
          return {
            message:
              `${node} ${type} proposal ${lower} in instance ${seq}, although it had ` +
              `already promised the higher number ${higher}`,
            kind: `${node} has promised ${higher} in instance ${seq}, and responds to ${lower}`,
          };
        }
        return undefined;
      };
    },
  };
}

const onlyDoneForgotten: Invariant = {
  name: 'an instance is forgotten only after all peers are done with it',
  needs: ['forgot'],
  start({ servers }) {
    const done = new Map<string, number>();
    const mins = new Map<string, number>();
    return (event, { node }) => {
      if (event.type === 'done') done.set(node, event.seq);
      if (event.type !== 'forgot') return undefined;
      const { min } = event;
      const before = mins.get(node) ?? 0;
      mins.set(node, min);
      if (min < before) {
        const message =
          `${node} reported that it has forgotten only the instances below ${min}, but it had ` +
          `already forgotten those below ${before}`;
        return { message, kind: `${node} had forgotten all below ${before}, then below ${min}` };
      }
      const behind = servers.find((id) => (done.get(id) ?? -1) < min - 1);
      if (behind === undefined) return undefined;
      return {
        message:
          `${node} forgot the instances below ${min}, but server ${behind} has not called done() ` +
          'for all of them',
        kind: `${node} has forgotten all below ${min}, and ${behind} is not done with that`,
      };
    };
  },
};

/** Two servers that have executed the same number of commands have the same state (§3). */
const sameState: Invariant = {
  name: 'servers agree on their state',
  needs: [],
  isObserved: true,
  start() {
    const states = new Map<number, string>();
    return (event, { node }) => {
      if (event.type !== 'executed') return undefined;
      const { count, state } = event;
      const first = states.get(count) ?? state;
      states.set(count, first);
      if (first === state) return undefined;
      return {
        message:
          `after executing ${count} commands, ${node} has the state ${state}, but another server ` +
          `had the state ${first} after the same number of commands`,
        kind: `${node} after ${count} commands: ${state}; before: ${first}`,
      };
    };
  },
};

/** The invariants on which values are proposed, chosen and learned. */
export const choiceInvariants: readonly Invariant[] = [
  safeProposals,
  oneValueChosen,
  onlyChosenLearned,
];

export const noLowerPromise: Invariant = checkPromisesAreKept(
  'acceptors keep their promises',
  'promised',
);

/** The invariants on what an acceptor remembers. */
export const promiseInvariants: readonly Invariant[] = [
  noLowerPromise,
  checkPromisesAreKept('acceptors accept nothing below their promises', 'accepted'),
];

/** The invariants for scenarios that run the key/value store on top of Paxos. */
export const storeInvariants: readonly Invariant[] = [onlyDoneForgotten, sameState];
