import type { Bug } from '../../framework/authoring/index.ts';
import { CausalReplica, type CausalUpdate } from './causal-replica.ts';
import type { MakeRegisterClient, Strength } from './contract.ts';
import {
  EventualReplica,
  QuorumClient,
  type QuorumMessage,
  SingleWriterClient,
} from './eventual.ts';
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

/** Returns the fields of a known bug that substitutes `Client` in the eventual register. */
function withQuorumClient(
  Client: typeof QuorumClient,
): Pick<Bug<RegisterLayers>, 'seam' | 'layers'> {
  const makeRegisterClient: MakeRegisterClient = (env, config) =>
    config.strength === 'eventual'
      ? new Client(env, config)
      : registerLayers.makeRegisterClient(env, config);
  return { seam: 'contract', layers: { makeRegisterClient } };
}

/**
 * Returns the fields of a known bug that substitutes `Replica` for the reference replica, but only
 * when the register runs at the consistency level `strength`.
 */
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
    title: 'A linearizable read does not wait for earlier log entries to be applied',
    guarantee: 'a read sees every write that completed before it started',
    lesson:
      "A replica can learn a read's position in the log before it has applied the entries that " +
      'precede that position. It must apply them before replying, or the read may miss a ' +
      'completed write.',
    scenarios: ['consistency/linearizable'],
    ...replacing('linearizable', ReadAtCommitReplica),
  },
  {
    id: 'CN2',
    title: 'A sequentially consistent read ignores what the client has already seen',
    guarantee: 'a client never sees an older state than it has seen before',
    lesson:
      "A client that switches replicas may reach one that does not have the client's own write " +
      'yet. Each request therefore carries the last log index that the client has seen, and ' +
      'the replica must apply the log up to that index before replying.',
    scenarios: ['consistency/sequential'],
    ...replacing('sequential', TokenIgnoringReplica),
  },
  {
    id: 'CN3',
    title: 'A causal replica applies a write without waiting for its dependencies',
    guarantee: 'a write becomes visible only after the writes that it depends on',
    lesson:
      'Each link delivers writes in order, but different links have different delays. A write ' +
      'can therefore reach a replica before an earlier write that it depends on.',
    scenarios: ['consistency/slow-link'],
    ...replacing('causal', ApplyOnArrivalReplica),
  },
  {
    id: 'CN4',
    title: 'A replica resolves concurrent writes by their order of arrival',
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
      "If a replica's Lamport clock counts only its own writes, a replica that rarely writes " +
      'falls behind. Its new writes then get lower timestamps than the writes that they ' +
      'overwrite, and are discarded.',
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
    title: 'An eventually consistent write returns before any replica has acknowledged it',
    guarantee: 'a completed write is stored on at least a write quorum of replicas',
    lesson:
      'Anti-entropy can spread a write only if at least one replica has it. A client that does ' +
      'not wait for acknowledgements loses the write if all of its messages are dropped.',
    scenarios: ['consistency/lost-messages'],
    ...withQuorumClient(UnacknowledgedClient),
  },
  {
    id: 'CN8',
    title: "A write to overlapping quorums takes its timestamp from the client's own counter",
    guarantee: 'if R + W > N, a read returns the last completed write',
    lesson:
      'Overlapping quorums ensure that a read sees the highest timestamp. That helps only if a ' +
      'later write has a higher timestamp, so a writer must first read from a quorum.',
    scenarios: ['consistency/second-writer', 'consistency/majority-quorums'],
    ...withQuorumClient(SingleWriterClient),
  },
];
