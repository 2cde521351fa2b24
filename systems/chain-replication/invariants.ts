/** Checks the paper's Update Propagation and Inprocess Requests invariants (§3). */
import type { EventInvariant, EventSource } from '../../framework/authoring/index.ts';
import type { Member, Participant } from '../parts/member.ts';
import { GroupWatch } from '../parts/roles.ts';
import type { ChainEvent } from './contract.ts';

/** One server's update history, reconstructed from the events that the server has reported. */
interface ReportedHistory {
  /** The sequence number of the last update that the server has applied or received in a copy. */
  sn: number;
  /** The sequence number of the last update that the server knows to have reached the tail. */
  released: number;
  /** A description of each applied update, such as `k0 = "a"`, by sequence number. */
  readonly effects: Map<number, string>;
}

/**
 * Tracks each server's update history for the invariant checks and the scenarios. It relies only on
 * the interface in `contract.ts`, so it works with any implementation.
 */
export class ChainObserver extends GroupWatch<Participant> {
  private readonly histories = new Map<Member, ReportedHistory>();

  historyOf({ member }: Participant): ReportedHistory {
    let history = this.histories.get(member);
    if (history === undefined) {
      history = { sn: 0, released: 0, effects: new Map() };
      this.histories.set(member, history);
    }
    return history;
  }

  onEvent(event: ChainEvent, { node }: EventSource): void {
    const history = this.historyOf(this.participantOn(node));
    if (event.type === 'released') history.released = Math.max(history.released, event.sn);
    else history.sn = event.sn;
    if (event.type === 'copied') history.effects.set(event.sn, COPIED);
    if (event.type === 'applied') history.effects.set(event.sn, describeEffect(event));
  }
}

/**
 * A placeholder for the effect of an update that a server received in a state copy, and did not
 * apply itself.
 */
const COPIED = 'copied';

function describeEffect({ key, value }: ChainEvent & { type: 'applied' }): string {
  return key === undefined ? 'no change' : `${key} = "${value}"`;
}

const updatePropagation: EventInvariant<ChainEvent, ChainObserver> = {
  name: "a server's updates are a prefix of its predecessor's (Update Propagation)",
  needs: ['applied'],
  start:
    (chain) =>
    (event, { node }) => {
      if (event.type !== 'applied') return undefined;
      const server = chain.participantOn(node);
      const { sn } = event;
      const { effects } = chain.historyOf(server);
      // Check for skipped updates only in epoch 1. A server that joins in a later epoch may have
      // received the earlier updates in a state copy, without reporting that copy.
      if (effects.size > 1 && !effects.has(sn - 1) && server.member.view.epoch === 1) {
        return `${node} applied update ${sn} without update ${sn - 1}`;
      }
      const members = chain.besides(node);
      const predecessor = members[members.indexOf(server) - 1];
      const predecessorEffect = predecessor && chain.historyOf(predecessor).effects.get(sn);
      if (
        predecessorEffect === undefined ||
        predecessorEffect === COPIED ||
        predecessorEffect === effects.get(sn)
      )
        return undefined;
      const predecessorId = predecessor!.member.env.id;
      const message =
        `${node} applied update ${sn} as ${effects.get(sn)}, but its predecessor ` +
        `${predecessorId} applied it as ${predecessorEffect}`;
      return { message, kind: 'two servers disagree about an update' };
    },
};

const inprocessRequests: EventInvariant<ChainEvent, ChainObserver> = {
  name: 'a server keeps each forwarded update until the tail has it (Inprocess Requests)',
  needs: ['applied', 'released'],
  start:
    (chain) =>
    (event, { node }) => {
      if (event.type !== 'released') return undefined;
      const tail = chain.besides(node).at(-1);
      if (tail === undefined || !tail.isReady) return undefined;
      const { env, name, view } = tail.member;
      const { sn } = chain.historyOf(tail);
      // A tail that joined after epoch 1 may have received a state copy without reporting it, so
      // its position is unknown until it reports an update or a copy.
      const isKnown = name === view.members.at(-1) && (sn > 0 || view.epoch === 1);
      if (!isKnown || event.sn <= sn) return undefined;
      return (
        `${node} removed update ${event.sn} from Sent, but ` +
        `the tail ${env.id} is at update ${sn}`
      );
    },
};

export const invariants: readonly EventInvariant<ChainEvent, ChainObserver>[] = [
  updatePropagation,
  inprocessRequests,
];
