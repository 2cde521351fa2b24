import { type Challenge, completedOperations } from '../../framework/authoring/index.ts';
import { lateOutcome, run } from './lesson-runs.ts';

export const challenge: Challenge = {
  title: 'Write below the safe time',
  text:
    'A replica must never store a version with a timestamp at or below its safe time. This ' +
    'implementation has a bug: the safe time ignores prepared transactions. Make a replica store ' +
    'such a version.',
  run,
  bug: 'SP3',
  goal: { check: 'nothing changes up to the safe time (§4.1.3)' },
  maxMoves: 4,
  startMs: 500,
  hints: [
    'East takes part in a transfer from the savings to the wallet. Keep East waiting for the ' +
      'outcome of the transfer, and meanwhile make its safe time advance.',
    'Send a transfer, and delay the reply to the vote of East. Then read the wallet while East ' +
      'is prepared.',
  ],
  milestones: [
    {
      text: 'East votes on a new transfer',
      isReached: ({ messages }) =>
        messages.some(({ type, atMs }) => type === 'vote' && atMs >= 500),
    },
    {
      text: 'A read completes before East learns the outcome',
      isReached(state) {
        const outcome = state.messages.findLast(({ type }) => type === 'vote.reply');
        return completedOperations(state, 'read').some(
          ({ fromMs, untilMs }) => fromMs >= 500 && untilMs! <= (outcome?.atMs ?? 0),
        );
      },
    },
  ],
  diff: {
    file: 'systems/spanner/rules.ts',
    correct:
      'safeTime: (lastApplied, prepared) =>\n  Math.min(lastApplied,\n' +
      '    ...prepared.map(({ ts }) => ts - 1)),',
    buggy: 'safeTime: (lastApplied) => lastApplied,',
  },
  solution: lateOutcome,
  debrief:
    'East served a read that did not include the prepared transfer. It later stored the transfer ' +
    "with a timestamp below the read's. A correct safe time stays below every prepare timestamp, " +
    "which makes the read wait for the transfer's outcome.",
};
