import { type Challenge, completedOperations } from '../../framework/authoring/index.ts';
import { run, slowAudit } from './lesson-runs.ts';

export const challenge: Challenge = {
  title: 'Read half of a transfer',
  text:
    'This coordinator does not validate its reads. Make a transaction read one account before a ' +
    'transfer, and the other account after it.',
  run,
  bug: 'FA9',
  goal: { check: 'the transactions are strictly serializable' },
  maxMoves: 4,
  startMs: 100,
  hints: [
    'A transaction reads its objects one after the other, and locks none of them.',
    'Request a read of both accounts, and cut its coordinator s1 off from s0 while a transfer ' +
      'runs. Then heal the partition.',
  ],
  milestones: [
    {
      text: 'A transfer commits',
      isReached: (state) =>
        completedOperations(state, 'transfer').some(({ fromMs }) => fromMs >= 100),
    },
    {
      text: 'A read of both accounts starts before that transfer, and ends after it',
      isReached: (state) =>
        completedOperations(state, 'audit').some((audit) =>
          completedOperations(state, 'transfer').some(
            ({ fromMs }) => audit.fromMs < fromMs && fromMs < audit.untilMs!,
          ),
        ),
    },
  ],
  diff: {
    file: 'systems/farm/coordinator.ts',
    correct: 'this.validate(attempt, () => this.commitBackups(attempt));',
    buggy: 'this.commitBackups(attempt);',
  },
  solution: slowAudit,
  debrief:
    'The audit read the savings before the transfer and the wallet after it, so it saw a wrong ' +
    'total balance. Validation would have found that the version of the savings had changed, and ' +
    'restarted the audit.',
};
