import type { Bug } from '../../framework/authoring/index.ts';
import { LaterReply } from '../../sim/index.ts';
import type { SnapshotRequest } from './contract.ts';
import type { SpannerLayers } from './reference.ts';
import { Replica } from './replica.ts';

class LeaderOnlyReplica extends Replica {
  protected override onSnapshot(request: SnapshotRequest): LaterReply {
    return this.leaseEnd() === undefined ? new LaterReply() : super.onSnapshot(request);
  }
}

export const bugs: readonly Bug<SpannerLayers>[] = [
  {
    id: 'SP1',
    title: 'The coordinator skips the commit wait',
    guarantee: 'a transaction that starts after another has committed gets a greater timestamp',
    lesson:
      'A commit timestamp may be ahead of the true time. A client that learns of the commit too ' +
      'early can start a transaction that gets a smaller timestamp from a slower clock.',
    scenarios: ['spanner/clocks'],
    layers: { rules: { commitWait: (_tt, _ts, done) => done() } },
  },
  {
    id: 'SP2',
    title: "The commit timestamp comes from the leader's clock, without its error bound",
    guarantee: 'a commit timestamp is later than the arrival of the commit request',
    lesson:
      'A slow clock yields a timestamp in the past, possibly before transactions that have ' +
      'already finished. Only TT.now().latest is certain not to be in the past.',
    scenarios: ['spanner/clocks'],
    layers: { rules: { receivedAt: (env) => Math.floor(1000 * env.now()) } },
  },
  {
    id: 'SP3',
    title: 'The safe time ignores prepared transactions',
    guarantee: 'the result of a read at a timestamp never changes',
    lesson:
      'A prepared transaction may commit at any timestamp from its prepare timestamp on. Reads ' +
      'at those timestamps must wait for its outcome.',
    scenarios: ['spanner/chaos'],
    layers: { rules: { safeTime: (lastApplied) => lastApplied } },
  },
  {
    id: 'SP4',
    title: 'A new lease is granted before the old one has expired',
    guarantee: 'a group has at most one leader at a time',
    lesson:
      'A leader that is cut off cannot learn that it was replaced. It serves reads from its own ' +
      'state until its lease expires, so no other replica may write before then.',
    scenarios: ['spanner/cut-off', 'spanner/deposed-server'],
    layers: { rules: { acceptsLease: () => true } },
  },
  {
    id: 'SP5',
    title: 'A read-only transaction reads at TT.now().earliest',
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'The commit wait ensures that the timestamp of a finished write is in the past, so a read ' +
      'at TT.now().latest sees the write. TT.now().earliest may be smaller than that timestamp, ' +
      'so a read at TT.now().earliest can miss the write.',
    scenarios: ['spanner/clocks'],
    layers: { rules: { readTime: (tt) => tt.now().earliest } },
  },
  {
    id: 'SP6',
    title: 'An older transaction aborts (wounds) a transaction that is already prepared',
    guarantee: 'a transaction takes effect at all of its groups or at none',
    lesson:
      'A prepared participant has handed the decision to the coordinator, which may already have ' +
      'committed. Even an older transaction must wait for the outcome.',
    scenarios: ['spanner/clocks'],
    layers: { rules: { mayWound: () => true } },
  },
  {
    id: 'SP7',
    title: 'A new leader restores only the write locks of prepared transactions',
    guarantee: 'a value that a transaction has read stays unchanged until its commit timestamp',
    lesson:
      'A prepared transaction does not have its commit timestamp yet. If it loses a read lock, ' +
      'another transaction can overwrite that key and commit with a smaller timestamp. The ' +
      'prepared transaction then commits although it has read a stale value.',
    scenarios: ['spanner/read-locks'],
    layers: {
      rules: { locksAfterFailover: (locks) => locks.filter(([, mode]) => mode === 'exclusive') },
    },
  },
  {
    id: 'SP8',
    title: 'Only the leader serves snapshot reads',
    guarantee: 'any replica that is sufficiently up to date serves a read',
    class: 'liveness',
    lesson:
      "Versions up to a replica's safe time never change, so the replica needs no lease and no " +
      'message to serve them. That is what lets a client read from its own data centre.',
    scenarios: ['spanner/follower-reads'],
    seam: 'contract',
    layers: { makeSpannerReplica: (...args) => new LeaderOnlyReplica(...args) },
  },
  {
    id: 'SP9',
    title: 'A replica serves no snapshot read while a transaction is prepared',
    guarantee: 'a read of the past does not wait for a later transaction',
    class: 'liveness',
    lesson:
      'A prepared transaction commits at its prepare timestamp or later. Reads at earlier ' +
      'timestamps cannot depend on its outcome, and need not wait for it.',
    scenarios: ['spanner/past-reads'],
    layers: {
      rules: { safeTime: (lastApplied, prepared) => (prepared.length > 0 ? 0 : lastApplied) },
    },
  },
];
