/** The claims of §4.2 to §4.4, checked on the events that correct replicas report. */
import type { EventInvariant } from '../../harness/index.ts';
import type { Problem } from '../../sim/index.ts';
import type { PbftObserver } from './cluster.ts';
import type { PbftEvent, Vote } from './contract.ts';

type Invariant = EventInvariant<PbftEvent, PbftObserver>;

const describe = ({ view, n, digest }: Vote): string => `${digest} as number ${n} in view ${view}`;

/**
 * Remembers the first digest that was reported for each subject, such as a sequence number in a
 * view, in order to detect conflicting reports.
 */
class Digests {
  private readonly first = new Map<string, string>();

  /** Returns a problem if an earlier report about `subject` had a different digest. */
  conflict(node: string, subject: string, digest: string): Problem | undefined {
    const first = this.first.get(subject);
    if (first === undefined) this.first.set(subject, digest);
    if (first === undefined || first === digest) return undefined;
    return {
      message: `${subject}: ${node} has digest ${digest}, but ${first} was reported earlier`,
      kind: `${subject}: ${digest} at ${node}, ${first} elsewhere`,
    };
  }
}

/** Counts the correct replicas that have reported each claim, such as a vote or a checkpoint. */
class Supporters {
  private readonly nodes = new Map<string, Set<string>>();

  add(claim: string, node: string): void {
    this.nodes.set(claim, (this.nodes.get(claim) ?? new Set<string>()).add(node));
  }

  count(claim: string): number {
    return this.nodes.get(claim)?.size ?? 0;
  }
}

/** A replica that has sent a view change accepts no more messages of earlier views (§4.4). */
const silentAfterLeaving: Invariant = {
  name: 'who has left a view is silent in it',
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
      const state =
        event.view < next ? `after asking for view ${next}` : `while in view ${current}`;
      return {
        message: `${node} ${type} ${describe(event)} ${state}`,
        kind: `${node} accepts ${describe(event)}, and is not in that view`,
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
        : `${node} accepts ${describe(event)} from ${event.by}`,
};

const oneDigestAccepted: Invariant = {
  name: 'a replica sticks to what it has accepted',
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
  name: 'an honest primary sticks to its proposals',
  needs: ['accepted'],
  start({ liars }) {
    const digests = new Digests();
    return (event, { node }) => {
      if (event.type !== 'accepted' || liars.has(event.by)) return undefined;
      const { view, n, by, digest } = event;
      return digests.conflict(node, `number ${n} of view ${view}, says ${by}`, digest);
    };
  },
};

/**
 * Returns an invariant that is checked whenever a replica completes a phase. At least f + 1 correct
 * replicas must have completed the previous phase, because every quorum of 2f + 1 includes that
 * many. Also, only one digest may complete this phase.
 */
function phaseInvariant(
  name: string,
  [previous, phase]: readonly ['accepted', 'prepared'] | readonly ['prepared', 'committed'],
  subjectOf: (vote: Vote) => string,
  lack: string,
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
        if (event.type === previous) supporters.add(describe(event), node);
        if (event.type !== phase) return undefined;
        // A replica may skip the phases of numbers that a stable checkpoint covers.
        if (event.n > stable && supporters.count(describe(event)) <= f) {
          return `${describe(event)} ${phase} at ${node}: ${lack}`;
        }
        return digests.conflict(node, subjectOf(event), event.digest);
      };
    },
  };
}

const viewChangeIsComplete: Invariant = {
  name: 'a view change tells of all that has prepared',
  needs: ['prepared', 'entered'],
  start() {
    /** By replica and sequence number: the highest view in which the number prepared. */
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
        message: `the view change of ${node} omits number ${n}, which prepared in view ${view}`,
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
  name: 'f + 1 honest replicas keep a stable state',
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
    'one request prepares for a number of a view',
    ['accepted', 'prepared'],
    ({ view, n }) => `number ${n} of view ${view}`,
    'fewer than f + 1 honest replicas agree',
  ),
  phaseInvariant(
    'one request is committed for a number',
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
