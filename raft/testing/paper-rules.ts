import { type Rules, rules } from '../core/rules.ts';

/** The rules that the unit tests are about. */
const NAMES = [
  ...(['adoptsTerm', 'voteAfterSteppingDown', 'isCurrentReply'] as const),
  ...(['isQuorum', 'mayGrantVote', 'isUpToDate', 'countsVote', 'repeatsVoteRequest'] as const),
  ...(['restartsElectionTimer', 'initialProgress', 'passesConsistencyCheck'] as const),
  ...(['conflictAt', 'conflictHint', 'followerCommitIndex', 'matchIndexAfter'] as const),
  ...(['nextIndexAfterConflict', 'leaderCommitIndex'] as const),
  ...(['mayCompact', 'acceptsSnapshot', 'retainsSuffix', 'matchIndexAfterSnapshot'] as const),
];

/**
 * The reference's rules, without any optional rule that extends the paper, such as a pre-vote. A
 * test that expects the paper's exact messages uses these, so that it still passes after a user has
 * added such a rule. A change to one of the paper's own rules does reach the tests.
 */
export const paperRules: Rules = Object.fromEntries(
  Object.entries(rules).filter(([name]) => (NAMES as string[]).includes(name)),
) as Pick<Rules, (typeof NAMES)[number]>;
