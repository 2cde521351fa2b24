import type { Bug } from '../../framework/authoring/index.ts';
import type { Signed } from '../parts/signatures.ts';
import type { Copy, Prepared, PrePrepare, ViewChange, Vote } from './messages.ts';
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

/**
 * Returns a buggy replica class that keeps processing the old view's messages of type `lateType`
 * during a view change.
 */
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

class AnyCopyReplica extends Replica {
  protected override onCopy(copy: Copy): void {
    const { executed } = this;
    // Every snapshot now looks newer than the replica's own state.
    this.executed = 0;
    super.onCopy(copy);
    if (this.executed === 0) this.executed = executed;
  }
}

class PrimaryCountingProofs extends Proofs {
  override isPrepared(prePrepare: Signed<PrePrepare>, prepares: readonly Signed<Vote>[]): boolean {
    return super.isPrepared({ ...prePrepare, by: '' }, prepares);
  }
}

class OnePhaseProofs extends Proofs {
  override isPrepared(): boolean {
    return true;
  }
}

class SignatureOnlyProofs extends Proofs {
  override isViewChange(message: Signed<ViewChange>): boolean {
    return this.group.keys.verify('view-change', message);
  }
}

export const bugs: readonly Bug<PbftLayers>[] = [
  {
    id: 'PB1',
    title: 'A client accepts the first reply instead of waiting for f + 1 matching replies',
    guarantee: 'a client uses only a result that a correct replica has computed',
    lesson:
      'A single reply may come from a Byzantine replica. Among f + 1 matching replies, at least ' +
      'one comes from a correct replica, and a correct replica replies only after the request ' +
      'has committed.',
    scenarios: ['pbft/chaos'],
    layers: { rules: { isCertain: () => true } },
  },
  {
    id: 'PB2',
    title: 'A replica counts messages instead of distinct senders toward a quorum',
    guarantee: 'a quorum consists of different replicas',
    lesson:
      'Any two quorums of 2f + 1 distinct replicas have a correct replica in common. If repeated ' +
      'votes count, one Byzantine replica can form a quorum alone, and two quorums can approve ' +
      'conflicting requests.',
    scenarios: ['pbft/chaos'],
    layers: { rules: { count: ({ length }) => length } },
  },
  {
    id: 'PB3',
    title: 'A replica executes a prepared request without waiting for the commit phase',
    guarantee: 'an executed request keeps its sequence number in all later views',
    lesson:
      "The prepare phase fixes a request's sequence number only within one view. The next view " +
      'is guaranteed to keep that number only if f + 1 correct replicas have prepared the ' +
      'request. A replica knows this only after it has received 2f + 1 commit messages.',
    scenarios: ['pbft/chaos'],
    layers: { rules: { isCommitted: () => true } },
  },
  {
    id: 'PB4',
    title: 'A backup trusts the pre-prepares in a new-view message',
    guarantee: 'a new primary cannot replace a committed request',
    lesson:
      'The new primary may be Byzantine. The view-change messages inside its new-view message ' +
      'determine which pre-prepares it must send. Each backup must therefore recompute those ' +
      "pre-prepares and compare them with the primary's.",
    scenarios: ['pbft/view-changes'],
    layers: { rules: { beginsRight: () => true } },
  },
  {
    id: 'PB5',
    title: 'A backup accepts a second request for a sequence number',
    guarantee: 'two different requests cannot both prepare with the same view and sequence number',
    lesson:
      'A Byzantine primary can propose two requests for one sequence number. Any two quorums ' +
      'have a correct replica in common, but this prevents a conflict only if that replica votes ' +
      'for just one of the requests.',
    scenarios: ['pbft/two-faced'],
    layers: { rules: { accepts: () => true } },
  },
  {
    id: 'PB6',
    title: 'A view-change message omits requests that prepared before the most recent view',
    guarantee: 'a request that committed in any view is known in all later views',
    lesson:
      'A view may end before any request prepares in it. A request that prepared in an earlier ' +
      'view may already have been executed, so view-change messages must still report it to the ' +
      'next primary.',
    scenarios: ['pbft/chaos'],
    seam: 'contract',
    layers: { makePbftReplica: (...args) => new LastViewOnlyReplica(...args) },
  },
  {
    id: 'PB7',
    title: 'A replica accepts commits during a view change',
    guarantee: 'a replica that has sent a view-change message stops participating in the old view',
    lesson:
      "A replica must ignore the old view's messages once it has sent a view-change message " +
      '(§4.4), so that the message describes its final state in that view. Accepting late ' +
      "commits does not change any client's result, so only an invariant check finds this bug. " +
      'Bug PB8 accepts late prepares instead.',
    scenarios: ['pbft/late-votes'],
    seam: 'contract',
    layers: { makePbftReplica: (...args) => new LateCommitReplica(...args) },
  },
  {
    id: 'PB8',
    title: 'A replica accepts prepares during a view change',
    guarantee:
      'a replica never sends a commit in the old view for a request that its view-change message ' +
      'omitted',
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
    title: 'The primary sends a prepare message, which counts as a second vote',
    guarantee: 'a prepared request has the votes of 2f + 1 different replicas',
    lesson:
      "The pre-prepare already counts as the primary's vote. If the primary's prepare counts " +
      'too, a quorum needs only 2f distinct replicas. Two such quorums may have no correct ' +
      'replica in common.',
    scenarios: ['pbft/two-faced'],
    seam: 'contract',
    layers: {
      makePbftReplica: (env, config, rules) =>
        new PreparingPrimary(env, config, rules, new PrimaryCountingProofs(config.group, rules)),
    },
  },
  {
    id: 'PB10',
    title: 'The view-change timeout does not grow after a failed view',
    guarantee: 'some view eventually lasts long enough to execute a request',
    class: 'liveness',
    lesson:
      'No replica knows how slow the network is. If the timeout is too short and never grows, ' +
      'every view ends before its primary can do anything.',
    scenarios: ['pbft/short-timeout'],
    layers: { rules: { timeoutMs: (baseMs) => baseMs } },
  },
  {
    id: 'PB11',
    title: "A replica sends a commit as soon as it has the primary's proposal",
    guarantee: 'a view change can tell which request may have committed with a sequence number',
    lesson:
      'A Byzantine primary can sign two proposals for one sequence number. Without prepares, ' +
      'both look equally valid in a view change, so the next primary may keep the one that did ' +
      'not execute. Only one of them can collect 2f prepares.',
    scenarios: ['pbft/two-faced'],
    seam: 'contract',
    layers: {
      makePbftReplica: (env, config, rules) =>
        new Replica(env, config, rules, new OnePhaseProofs(config.group, rules)),
    },
  },
  {
    id: 'PB12',
    title: 'A replica verifies the signature of a view-change message, but not the proofs in it',
    guarantee: 'a new primary cannot replace a committed request',
    lesson:
      'A Byzantine replica can sign any claim. A new view keeps the request from the highest ' +
      'view, so a single invented proof would displace a request that has executed.',
    scenarios: ['pbft/forged-messages'],
    seam: 'contract',
    layers: {
      makePbftReplica: (env, config, rules) =>
        new Replica(env, config, rules, new SignatureOnlyProofs(config.group, rules)),
    },
  },
  {
    id: 'PB13',
    title: 'A replica installs any snapshot that has a valid proof, even an old one',
    guarantee: 'a Byzantine replica cannot undo the progress of a correct replica',
    lesson:
      'A signature never expires. A Byzantine replica can keep the proof of an old checkpoint ' +
      'and send it again at any time, to return the others to a state that they have left.',
    scenarios: ['pbft/forged-messages'],
    seam: 'contract',
    layers: { makePbftReplica: (env, config, rules) => new AnyCopyReplica(env, config, rules) },
  },
];
