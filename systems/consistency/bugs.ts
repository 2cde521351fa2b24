import type { Bug } from '../../harness/index.ts';
import { CausalReplica, type CausalUpdate } from './causal-replica.ts';
import type { MakeRegisterClient, Strength } from './contract.ts';
import { EventualReplica, QuorumClient, type QuorumMessage } from './eventual.ts';
import { LogReplica } from './log-replica.ts';
import { type RegisterLayers, registerLayers, type ReplicaClass } from './reference.ts';
import type { SessionReply, SessionRequest } from './session.ts';
import type { Version } from './store.ts';

class ReadAtCommitReplica extends LogReplica {
  protected override read(request: SessionRequest, respond: (reply: SessionReply) => void): void {
    this.order(request, () => this.respondAt(0, request, respond));
  }
}

class TokenIgnoringReplica extends LogReplica {
  protected override read(request: SessionRequest, respond: (reply: SessionReply) => void): void {
    this.respondAt(0, request, respond);
  }
}

class ApplyOnArrivalReplica extends CausalReplica {
  protected override onUpdate(update: CausalUpdate): void {
    this.apply(update);
  }
}

class LastArrivalReplica extends CausalReplica {
  protected override install(version: Version): void {
    this.clock = Math.max(this.clock, version.time);
    this.store.replace(version);
  }
}

class LocalClockReplica extends CausalReplica {
  protected override install(version: Version): void {
    this.store.merge(version);
  }
}

class DeltaGossipReplica extends EventualReplica {
  private readonly sent = new Map<string, Set<Version>>();

  protected override versionsFor(peer: string): Version[] {
    const versions = super.versionsFor(peer);
    const sent = this.sent.get(peer);
    this.sent.set(peer, new Set(versions));
    return versions.filter((version) => sent?.has(version) !== true);
  }
}

class UnacknowledgedClient extends QuorumClient {
  protected override async askAll(
    type: string,
    request: object,
    quorum: number,
  ): Promise<QuorumMessage[]> {
    if (type !== 'store') return await super.askAll(type, request, quorum);
    for (const replica of this.config.replicas)
      this.env.send(replica, type, { ...request, number: 0 });
    return [];
  }
}

const makeUnacknowledgedClient: MakeRegisterClient = (env, config) =>
  config.strength === 'eventual'
    ? new UnacknowledgedClient(env, config)
    : registerLayers.makeRegisterClient(env, config);

/** Returns the part of a bug that replaces the replicas of one strength. */
function replacing(
  strength: Strength,
  Replica: ReplicaClass,
): Pick<Bug<RegisterLayers>, 'seam' | 'layers'> {
  const makeRegisterReplica: RegisterLayers['makeRegisterReplica'] = (env, config) =>
    config.strength === strength
      ? new Replica(env, config)
      : registerLayers.makeRegisterReplica(env, config);
  return { seam: 'contract', layers: { makeRegisterReplica } };
}

export const bugs: readonly Bug<RegisterLayers>[] = [
  {
    id: 'CN1',
    title: 'A linearizable read returns as soon as it is in the log',
    guarantee: 'a read sees every write that completed before it started',
    lesson: 'A replica can learn the index of a read before it has applied the earlier entries.',
    scenarios: ['consistency/linearizable'],
    ...replacing('linearizable', ReadAtCommitReplica),
  },
  {
    id: 'CN2',
    title: "A sequential read ignores the client's token",
    guarantee: 'a client never sees an older state than it has seen before',
    lesson:
      "A client that switches replicas may reach one that does not have the client's own write " +
      'yet. The token tells the replica how much of the log it must apply first.',
    scenarios: ['consistency/sequential'],
    ...replacing('sequential', TokenIgnoringReplica),
  },
  {
    id: 'CN3',
    title: 'A causal replica applies writes when they arrive',
    guarantee: 'a write becomes visible only after the writes that it depends on',
    lesson:
      'Each link delivers writes in order, but a write can arrive over a fast link before a ' +
      'write that it depends on arrives over a slow one.',
    scenarios: ['consistency/slow-link'],
    ...replacing('causal', ApplyOnArrivalReplica),
  },
  {
    id: 'CN4',
    title: 'The write that arrives last wins',
    guarantee: 'all replicas choose the same winner among concurrent writes',
    lesson:
      'Concurrent writes reach the replicas in different orders. If the order of arrival decides ' +
      'which write wins, the replicas never converge.',
    scenarios: ['consistency/chaos'],
    ...replacing('causal', LastArrivalReplica),
  },
  {
    id: 'CN5',
    title: 'Received writes do not advance the Lamport clock',
    guarantee: 'a write wins over every write that it depends on',
    lesson:
      'The clock of a replica that rarely writes falls behind, so its new writes get lower ' +
      'timestamps than older writes and are discarded.',
    scenarios: ['consistency/chaos'],
    ...replacing('causal', LocalClockReplica),
  },
  {
    id: 'CN6',
    title: 'Gossip contains only the changes since the previous round',
    guarantee: 'the replicas converge once the network has healed',
    lesson: 'Gossip is not acknowledged, so a change that is sent only once can be lost forever.',
    scenarios: ['consistency/lost-messages'],
    ...replacing('eventual', DeltaGossipReplica),
  },
  {
    id: 'CN7',
    title: 'An eventual write returns before any replica has acknowledged it',
    guarantee: 'a completed write is stored on at least W replicas',
    lesson: 'Anti-entropy can only spread a write that has reached a replica.',
    scenarios: ['consistency/lost-messages'],
    seam: 'contract',
    layers: { makeRegisterClient: makeUnacknowledgedClient },
  },
];
