import type { Env } from '../../sim/index.ts';
import { Lease } from './lease.ts';
import {
  type Group,
  type MembershipRequest,
  nameOf,
  nodeOf,
  NO_VIEW,
  type View,
} from './membership.ts';
import { ServiceClient } from './service.ts';
import { type Numbered, Stream } from './stream.ts';

/** A message between members. A member in another epoch ignores it. */
export interface InEpoch {
  readonly epoch: number;
}

/** A node's membership in a group, from its request to join until it crashes or is removed. */
export class Member {
  readonly env: Env;
  /** The member's name in views. It is unique, unlike the name of its node. */
  readonly name: string;
  /** The master does not remove the member while this lease is held. */
  readonly lease: Lease;
  /** The newest view that the member knows. */
  view: View = NO_VIEW;
  /** The member's position in the view, from 0. It is -1 until the member has finished joining. */
  place = -1;
  /** The nodes of the neighbouring members. A newcomer is the successor of the last member. */
  predecessor: string | undefined;
  successor: string | undefined;
  private readonly repeatMs: number;
  private readonly streams: Pick<Stream<Numbered>, 'open' | 'close'>[] = [];

  constructor(env: Env, name: string, { leaseMs, repeatMs }: Group) {
    this.env = env;
    this.name = name;
    this.lease = new Lease(env, leaseMs);
    this.repeatMs = repeatMs;
  }

  /** Switches to a new view, and redirects the streams to the new successor. */
  follow(view: View): void {
    const { members, newcomer } = view;
    const all = newcomer === undefined ? members : [...members, newcomer];
    const nodes = all.map(nodeOf);
    const place = all.indexOf(this.name);
    this.view = view;
    this.place = members.indexOf(this.name);
    this.predecessor = nodes[place - 1];
    this.successor = nodes[place + 1];
    for (const stream of this.streams) {
      if (this.successor === undefined) stream.close();
      else stream.open(0);
    }
  }

  /**
   * Creates a stream to the successor, which retransmits messages until they are acknowledged. A
   * new successor receives all unacknowledged messages, so it must ignore those that it already
   * has.
   */
  stream<Message extends InEpoch & Numbered>(type: string): Stream<Message> {
    const stream = new Stream<Message>(this.env, this.repeatMs, (message) => {
      this.tell(this.successor, type, message);
    });
    this.streams.push(stream);
    return stream;
  }

  /** Sends a message in the current epoch. Does nothing if `node` is undefined. */
  tell<Message extends InEpoch>(node: string | undefined, type: string, message: Message): void {
    if (node === undefined) return;
    const { epoch } = this.view;
    // Copy the message to update its epoch only if necessary, because copying is slow. Only a
    // retransmission can have an earlier epoch.
    this.env.send(node, type, message.epoch === epoch ? message : { ...message, epoch });
  }

  /** Registers handlers for messages from the neighbours in this epoch, and drops all others. */
  receive(handlers: Readonly<Record<string, (message: never) => void>>): void {
    for (const [type, handle] of Object.entries(handlers)) {
      this.env.receive({
        [type]: (message: InEpoch, from: string) => {
          const isNeighbour = from === this.predecessor || from === this.successor;
          if (isNeighbour && message.epoch === this.view.epoch) handle(message as never);
        },
      });
    }
  }
}

/** The protocol code of a member. If the member is removed, a new participant replaces it. */
export interface Participant {
  readonly member: Member;
  /** Called for each new view in which the participant is a member or the newcomer. */
  adopt(view: View, before: View): void;
  /**
   * True if the participant has the group's whole state. If the participant is still joining (the
   * view's `newcomer`), the master then makes it a full member.
   */
  readonly isReady: boolean;
}

/**
 * Joins a group and keeps renewing the lease. The replies announce new views. A member that has
 * been removed may have missed updates, so the node discards its state and joins as a new member.
 * @param make creates a participant without any state. It is called again after each removal
 * @returns a function that returns the current participant
 */
export function participate<P extends Participant>(
  env: Env,
  group: Group,
  make: (member: Member) => P,
): () => P {
  const { masters, leaseMs } = group;
  const service = new ServiceClient(env, masters, leaseMs);
  let memberships = 0;
  const enrol = (): Member =>
    new Member(env, nameOf(env.id, env.incarnation, memberships++), group);
  let member = enrol();
  let participant = make(member);
  const onView = (asking: Member, view: View, sentAt: number): void => {
    const { view: before, name, lease } = member;
    if (asking !== member) return;
    const isIn = view.members.includes(name) || view.newcomer === name;
    if (isIn) lease.granted(sentAt);
    if (view.epoch <= before.epoch) return;
    if (isIn) {
      member.follow(view);
      participant.adopt(view, before);
    } else if (before.epoch > 0 || view.newcomer === undefined) {
      // This member is not in the view. Either it was in an earlier view, or its request to join
      // found no other newcomer, so it joined and was removed before it learned of either.
      member.follow(NO_VIEW);
      member = enrol();
      participant = make(member);
    }
  };
  const renew = (): void => {
    const asking = member;
    const { name, view } = asking;
    const sentAt = env.monotonic();
    const { isReady } = participant;
    const request: MembershipRequest =
      view.epoch === 0
        ? { op: 'join', member: name }
        : { op: 'renew', member: name, epoch: view.epoch, isReady };
    service.ask<View>(request, (reply) => onView(asking, reply, sentAt));
    env.setTimer(leaseMs / 4, renew);
  };
  renew();
  return () => participant;
}
