/**
 * Checks the safety properties of the PBFT paper (§4.2 to §4.4) against the events that correct
 * replicas report.
 */
import type { EventInvariant } from '../../framework/authoring/index.ts';
import type { Problem } from '../../sim/index.ts';
import type { PbftObserver } from './cluster.ts';
import type { PbftEvent, Vote } from './contract.ts';

type Invariant = EventInvariant<PbftEvent, PbftObserver>;

/**
 * Returns a string that identifies a vote. Saved failure signatures contain this string, so its
 * wording must not change.
 */
const voteId = ({ view, n, digest }: Vote): string => `${digest} as number ${n} in view ${view}`;

const formatVote = ({ view, n, digest }: Vote): string =>
  `request ${digest} with sequence number ${n} in view ${view}`;

/**
 * Detects replicas that disagree. Stores the first digest reported for each subject, which is a
 * string such as "number 2 of view 0", and compares later reports with it.
 */
class Digests {
  private readonly first = new Map<string, string>();

  /**
   * Records that `node` reported `digest` for `subject`. Returns a violation if an earlier report
   * for the same subject had a different digest.
   */
  conflict(node: string, subject: string, digest: string): Problem | undefined {
    const first = this.first.get(subject);
    if (first === undefined) this.first.set(subject, digest);
    if (first === undefined || first === digest) return undefined;
    return {
      message:
        `conflicting digests for ${subject}: ${node} reported ${digest}, but ${first} was ` +
        'reported earlier',
      kind: `${subject}: ${digest} at ${node}, ${first} elsewhere`,
    };
  }
}

/** Counts how many distinct correct replicas have reported each vote or checkpoint. */
class Supporters {
  private readonly nodes = new Map<string, Set<string>>();

  add(claim: string, node: string): void {
    this.nodes.set(claim, (this.nodes.get(claim) ?? new Set<string>()).add(node));
  }

  count(claim: string): number {
    return this.nodes.get(claim)?.size ?? 0;
  }
}

/**
 * Checks that a replica accepts no messages of an old view once it has sent a view-change message
 * (§4.4).
 */
export const silentAfterLeaving: Invariant = {
  name: 'a replica takes no part in a view that it has left',
  needs: ['accepted', 'entered'],
  start() {
    const entered = new Map<string, number>();
    const requested = new Map<string, number>();
    return (event, { node }) => {
      const { type } = event;
      if (type === 'entered') entered.set(node, event.view);
      if (type === 'view-change') requested.set(node, event.view);
      if (type !== 'accepted' && type !== 'prepared' && type !== 'committed') return undefined;
      const next = requested.get(node) ?? 0;
      const current = entered.get(node) ?? 0;
      if (event.view >= next && event.view === current) return undefined;
      const reason =
        event.view < next
          ? `it had already requested a change to view ${next}`
          : `the replica's current view is ${current}`;
      return {
        message: `${node} ${type} ${formatVote(event)}, although ${reason}`,
        kind: `${node} accepts ${voteId(event)}, and is not in that view`,
      };
    };
  },
};

const onlyPrimaryProposes: Invariant = {
  name: 'only the primary of a view proposes',
  needs: ['accepted'],
  start:
    ({ group: { replicas } }) =>
    (event, { node }) =>
      event.type !== 'accepted' || event.by === replicas[event.view % replicas.length]
        ? undefined
        : {
            message:
              `${node} accepted a pre-prepare for ${formatVote(event)} from ${event.by}, ` +
              'which is not the primary of that view',
            kind: `${node} accepts ${voteId(event)} from ${event.by}`,
          },
};

const oneDigestAccepted: Invariant = {
  name: 'a replica accepts at most one request per view and sequence number',
  needs: ['accepted'],
  start() {
    const digests = new Digests();
    return (event, { node }) =>
      event.type === 'accepted'
        ? digests.conflict(node, `number ${event.n} of view ${event.view} at ${node}`, event.digest)
        : undefined;
  },
};

const oneDigestProposed: Invariant = {
  name: 'a correct primary proposes at most one request per view and sequence number',
  needs: ['accepted'],
  start({ faulty }) {
    const digests = new Digests();
    return (event, { node }) => {
      if (event.type !== 'accepted' || faulty.has(event.by)) return undefined;
      const { view, n, by, digest } = event;
      return digests.conflict(node, `number ${n} of view ${view}, says ${by}`, digest);
    };
  },
};

/**
 * Returns an invariant that is checked whenever a replica completes `phase` for a request.
 * Completing a phase takes 2f + 1 votes, so at least f + 1 correct replicas must have completed the
 * `previous` phase. Also, no conflicting request may have completed `phase`.
 * @param subjectOf returns a key under which only one request may complete `phase`
 * @param signatureSuffix the end of the failure signature if too few replicas have completed the
 *   previous phase. Saved regressions contain it, so it must not change
 */
function phaseInvariant(
  name: string,
  [previous, phase]: readonly ['accepted', 'prepared'] | readonly ['prepared', 'committed'],
  subjectOf: (vote: Vote) => string,
  signatureSuffix: string,
): Invariant {
  return {
    name,
    needs: [previous, phase],
    start({ group: { f } }) {
      const supporters = new Supporters();
      const digests = new Digests();
      let stable = 0;
      return (event, { node }) => {
        if (event.type === 'stable') stable = Math.max(stable, event.n);
        if (event.type === previous) supporters.add(voteId(event), node);
        if (event.type !== phase) return undefined;
        // Skip this check for sequence numbers up to the stable checkpoint. A replica may have
        // caught up past them through the checkpoint, without going through each phase.
        if (event.n > stable && supporters.count(voteId(event)) <= f) {
          return {
            message:
              `${node} ${phase} ${formatVote(event)}, ` +
              `but fewer than f + 1 correct replicas have ${previous} that request`,
            kind: `${voteId(event)} ${phase} at ${node}: ${signatureSuffix}`,
          };
        }
        return digests.conflict(node, subjectOf(event), event.digest);
      };
    },
  };
}

const viewChangeIsComplete: Invariant = {
  name: 'a view-change message includes every prepared request',
  needs: ['prepared', 'entered'],
  start() {
    /** For each replica, the highest view in which it prepared each sequence number. */
    const prepared = new Map<string, Map<number, number>>();
    let stable = 0;
    return (event, { node }) => {
      if (event.type === 'stable') stable = Math.max(stable, event.n);
      if (event.type === 'prepared') {
        const own = prepared.get(node) ?? new Map<number, number>();
        prepared.set(node, own.set(event.n, event.view));
      }
      if (event.type !== 'view-change') return undefined;
      const listed = new Map(event.prepared.map(({ n, view }) => [n, view]));
      const own = [...(prepared.get(node) ?? [])];
      const lost = own.find(([n, view]) => n > stable && view > (listed.get(n) ?? -1));
      if (lost === undefined) return undefined;
      const [n, view] = lost;
      return {
        message:
          `the view-change message of ${node} omits sequence number ${n}, which that replica ` +
          `prepared in view ${view}`,
        kind: `${node} forgets what has prepared there as number ${n} in view ${view}`,
      };
    };
  },
};

const sameState: Invariant = {
  name: 'replicas have the same state',
  needs: ['checkpoint'],
  start() {
    const digests = new Digests();
    return (event, { node }) =>
      event.type === 'checkpoint'
        ? digests.conflict(node, `state after ${event.n} requests`, event.digest)
        : undefined;
  },
};

const stableStateIsKept: Invariant = {
  name: 'at least f + 1 correct replicas have the state of each stable checkpoint',
  needs: ['checkpoint', 'stable'],
  start({ group: { f } }) {
    const supporters = new Supporters();
    return (event, { node }) => {
      if (event.type !== 'checkpoint' && event.type !== 'stable') return undefined;
      const state = `${event.n} ${event.digest}`;
      if (event.type === 'checkpoint') supporters.add(state, node);
      if (event.type === 'checkpoint' || supporters.count(state) > f) return undefined;
      return {
        message:
          `${node} considers checkpoint ${event.n} stable, ` +
          `but fewer than f + 1 correct replicas have its state`,
        kind: `${node} forgets the messages up to ${event.n}, and fewer have that state`,
      };
    };
  },
};

/** The invariants of the three phases (§4.2). */
export const phaseInvariants: readonly Invariant[] = [
  onlyPrimaryProposes,
  oneDigestAccepted,
  oneDigestProposed,
  phaseInvariant(
    'at most one request prepares per view and sequence number',
    ['accepted', 'prepared'],
    ({ view, n }) => `number ${n} of view ${view}`,
    'fewer than f + 1 honest replicas agree',
  ),
  phaseInvariant(
    'at most one request commits per sequence number',
    ['prepared', 'committed'],
    ({ n }) => `number ${n}`,
    'it has not prepared at f + 1 honest replicas',
  ),
];

/** The invariants of checkpoints (§4.3). */
export const checkpointInvariants: readonly Invariant[] = [sameState, stableStateIsKept];

/** The invariants of view changes (§4.4). */
export const viewChangeInvariants: readonly Invariant[] = [
  silentAfterLeaving,
  viewChangeIsComplete,
];
