import type { Bug } from '../../harness/index.ts';
import type { Signed } from '../parts/signatures.ts';
import type { Prepared, PrePrepare, Vote } from './messages.ts';
import { Proofs } from './proofs.ts';
import type { PbftLayers } from './reference.ts';
import { Replica } from './replica.ts';

class LastViewOnlyReplica extends Replica {
  protected override preparedProofs(): Prepared[] {
    const { enteredView } = this.log;
    return super
      .preparedProofs()
      .filter(({ prePrepare }) => prePrepare.content.view === enteredView);
  }
}

/** Returns a replica class that still processes one type of vote during a view change. */
function acceptingLate(lateType: 'prepare' | 'commit'): typeof Replica {
  return class extends Replica {
    protected override onVote(type: 'prepare' | 'commit', message: Signed<Vote>): void {
      const slot = this.log.slots.get(message.content.n);
      if (type !== lateType || !this.log.isChanging || slot === undefined) {
        return super.onVote(type, message);
      }
      if (!this.config.group.keys.verify(type, message)) return;
      slot[type].push(message);
      this.advance(slot);
    }
  };
}
const LateCommitReplica = acceptingLate('commit');
const LatePrepareReplica = acceptingLate('prepare');

class PreparingPrimary extends Replica {
  protected override accept(message: Signed<PrePrepare>): void {
    super.accept(message);
    if (this.isPrimary) this.vote('prepare', message);
  }
}

class PrimaryCountingProofs extends Proofs {
  override isPrepared(prePrepare: Signed<PrePrepare>, prepares: readonly Signed<Vote>[]): boolean {
    return super.isPrepared({ ...prePrepare, by: '' }, prepares);
  }
}

export const bugs: readonly Bug<PbftLayers>[] = [
  {
    id: 'PB1',
    title: 'A client uses the first reply',
    guarantee: 'a client uses only a result that a correct replica has computed',
    lesson:
      'A single reply may come from a liar. Among f + 1 equal replies, at least one comes from a ' +
      'correct replica, which replies only for committed requests.',
    scenarios: ['pbft/chaos'],
    layers: { rules: { isCertain: () => true } },
  },
  {
    id: 'PB2',
    title: 'A replica counts messages instead of senders',
    guarantee: 'a quorum consists of different replicas',
    lesson:
      'Two quorums of 2f + 1 replicas share a correct replica. If a liar can vote three times, ' +
      'it forms a quorum alone, and two quorums need not share any correct replica.',
    scenarios: ['pbft/chaos'],
    layers: { rules: { count: ({ length }) => length } },
  },
  {
    id: 'PB3',
    title: 'A replica executes a request as soon as it has prepared',
    guarantee: 'an executed request keeps its sequence number in all later views',
    lesson:
      'Preparing rules out other requests only within one view. The next primary is sure to hear ' +
      'of the request only if f + 1 correct replicas have prepared it, which commits prove.',
    scenarios: ['pbft/chaos'],
    layers: { rules: { isCommitted: () => true } },
  },
  {
    id: 'PB4',
    title: 'A backup trusts the pre-prepares in a new-view message',
    guarantee: 'a new primary cannot replace a committed request',
    lesson:
      'The new primary may be a liar. Its pre-prepares follow from the view changes that it ' +
      'includes, so each backup must compute them again and compare.',
    scenarios: ['pbft/view-changes'],
    layers: { rules: { beginsRight: () => true } },
  },
  {
    id: 'PB5',
    title: 'A backup accepts a second request for a sequence number',
    guarantee: 'two requests cannot both prepare with the same view and number',
    lesson:
      'Any two quorums share a correct replica. That stops a two-faced primary only if the ' +
      'replica votes for just one of the two requests.',
    scenarios: ['pbft/two-faced'],
    layers: { rules: { accepts: () => true } },
  },
  {
    id: 'PB6',
    title: 'A view change lists only what prepared in the last view',
    guarantee: 'a request that committed in any view is known in all later views',
    lesson:
      'A view may end before anything prepares in it. A request that prepared earlier may have ' +
      'been executed somewhere, so the next primary must still hear of it.',
    scenarios: ['pbft/chaos'],
    seam: 'contract',
    layers: { makePbftReplica: (...args) => new LastViewOnlyReplica(...args) },
  },
  {
    id: 'PB7',
    title: 'A replica accepts commits during a view change',
    guarantee: 'a replica that has sent a view change takes no further step in the old view',
    lesson:
      'Section 4.4 freezes the old view, so that a view change describes the final state of its ' +
      'sender. Late commits alone do not change any result, so only an invariant finds this bug. ' +
      'PB8 is the same omission for prepares.',
    scenarios: ['pbft/late-votes'],
    seam: 'contract',
    layers: { makePbftReplica: (...args) => new LateCommitReplica(...args) },
  },
  {
    id: 'PB8',
    title: 'A replica accepts prepares during a view change',
    guarantee: 'a replica never sends a commit that its view change did not mention',
    lesson:
      'A late prepare makes the replica send a commit, which can complete a quorum in the old ' +
      "view. But the replica's view-change message omits the request, so the new primary can " +
      'give its sequence number to another request.',
    scenarios: ['pbft/late-votes'],
    seam: 'contract',
    layers: { makePbftReplica: (...args) => new LatePrepareReplica(...args) },
  },
  {
    id: 'PB9',
    title: 'The primary also sends a prepare, and it counts',
    guarantee: 'a prepared request has the votes of 2f + 1 different replicas',
    lesson:
      "The pre-prepare is the primary's vote. If its prepare counts too, 2f replicas form " +
      'a quorum, and two such quorums may share only liars.',
    scenarios: ['pbft/two-faced'],
    seam: 'contract',
    layers: {
      makePbftReplica: (env, config, rules) =>
        new PreparingPrimary(env, config, rules, new PrimaryCountingProofs(config.group, rules)),
    },
  },
  {
    id: 'PB10',
    title: 'The timeout does not grow',
    guarantee: 'some view eventually lasts long enough to execute a request',
    class: 'liveness',
    lesson:
      'No replica knows how slow the network is. If the timeout is too short and never grows, ' +
      'every view ends before its primary can do anything.',
    scenarios: ['pbft/short-timeout'],
    layers: { rules: { timeoutMs: (baseMs) => baseMs } },
  },
];
