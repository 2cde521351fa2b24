import type { Bug } from '../../framework/authoring/index.ts';
import { LaterReply } from '../../sim/index.ts';
import type { Step } from '../parts/transaction.ts';
import type { DoReply } from './messages.ts';
import type { CommitLayers } from './layers.ts';
import { PaxosCommitWorker } from './paxos-commit.ts';
import { type Subtransaction, Worker } from './worker.ts';

/** Returns a subclass of a worker that releases a read lock as soon as the read is done. */
function releasingAfterRead(Base: typeof Worker): typeof Worker {
  return class extends Base {
    protected override execute(sub: Subtransaction, step: Step): DoReply {
      const reply = super.execute(sub, step);
      if (step.add === undefined) this.locks.release(sub.info.tid, step.key);
      return reply;
    }
  };
}

class SilentWorker extends Worker {
  protected override onCommit(tid: string): LaterReply {
    super.onCommit(tid);
    return new LaterReply();
  }
}

export const bugs: readonly Bug<CommitLayers>[] = [
  {
    id: 'TP1',
    title: 'A worker votes before its PREPARED record is on disk',
    guarantee: 'a transaction takes effect at all of its workers or at none',
    lesson:
      'By voting, a worker promises that it can commit even after a crash. If a crash loses the ' +
      'PREPARED record, the restarted worker does not know the transaction, and acknowledges ' +
      'COMMIT without applying the writes.',
    scenarios: ['2pc/chaos'],
    layers: { worker: { promise: (log, record, vote) => log.write(record, vote) } },
  },
  {
    id: 'TP2',
    title: 'The coordinator sends COMMIT before its COMMITTED record is on disk',
    guarantee: 'an outcome never changes after it has been announced',
    lesson:
      'Storing the COMMITTED record is the commit point. If the coordinator crashes before that, ' +
      'it later tells workers to abort, although one that received COMMIT has already committed.',
    scenarios: ['2pc/blocked'],
    layers: {
      coordinator: {
        decide(store, announce) {
          announce();
          store(() => {});
        },
      },
    },
  },
  {
    id: 'TP3',
    title: 'A prepared worker aborts after a timeout',
    guarantee: "a worker that has voted PREPARED follows the coordinator's decision",
    lesson:
      'A timeout reveals nothing about the outcome. The other workers may have committed long ' +
      'ago, so a prepared worker must wait indefinitely.',
    scenarios: ['2pc/blocked'],
    layers: { worker: { mayAbortAlone: () => true } },
  },
  {
    id: 'TP4',
    title: 'A restarted worker does not lock the keys of prepared transactions',
    guarantee: "a transaction sees either all or none of another transaction's writes",
    lesson:
      'A prepared transaction may already have committed elsewhere. Without its locks, a reader ' +
      'sees the old values at this worker and the new values at another.',
    scenarios: ['2pc/chaos'],
    layers: { worker: { locksAfterRestart: () => [] } },
  },
  {
    id: 'TP5',
    title: 'A read lock is released as soon as the read is done',
    guarantee: 'transactions are serializable',
    lesson:
      'A transaction must not release a lock until it has acquired all of them. Otherwise two ' +
      'withdrawals can each read the balance that the other one changes (write skew).',
    scenarios: ['2pc/chaos'],
    seam: 'contract',
    layers: {
      makeCommitWorker: (env, config, { rules, isPaxosCommit }) =>
        new (releasingAfterRead(isPaxosCommit ? PaxosCommitWorker : Worker))(env, config, rules),
    },
  },
  {
    id: 'TP6',
    title: 'The coordinator replies ABORTED while it is still collecting votes',
    guarantee: "the coordinator's reply about an outcome is final",
    lesson:
      'Presumed abort treats a transaction without a COMMITTED record as aborted. That is safe ' +
      'only if the record can never be written. While votes are still arriving, the transaction ' +
      'may yet commit, so the coordinator must not report an outcome.',
    scenarios: ['2pc/chaos'],
    layers: { coordinator: { presume: () => 'ABORTED' } },
  },
  {
    id: 'TP7',
    title: 'A worker never acknowledges COMMIT',
    guarantee: 'the coordinator can eventually forget a committed transaction',
    class: 'liveness',
    lesson:
      'With presumed abort, the coordinator must keep a COMMITTED record until no worker can ask ' +
      'for it. Without acknowledgements, it keeps every record and retransmits COMMIT forever.',
    scenarios: ['2pc/acknowledgements'],
    seam: 'contract',
    layers: { makeCommitWorker: (env, config, { rules }) => new SilentWorker(env, config, rules) },
  },
  {
    id: 'TP8',
    title: 'A transaction aborts instead of waiting for a lock',
    guarantee: 'no transaction starves',
    class: 'liveness',
    lesson:
      'If no transaction ever waits, none can deadlock. But a transaction with many accounts ' +
      'then commits only if it finds all of them free, which may never happen. With wait-die, ' +
      'it becomes the oldest transaction, and waits for the others.',
    scenarios: ['2pc/turns'],
    layers: { worker: { mayWait: () => false } },
  },
];
