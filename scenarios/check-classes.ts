/**
 * The classes of the labs' checks. A check that is not listed here is a promise: it judges what the
 * user of a layer can see, a safety property of the paper, or a limit that a handout gives as a
 * number. check-classes.slow.test.ts shows the run in which each broken commitment does harm.
 */
import type { CheckClasses } from '../framework/definitions/define/check-class.ts';
import { RAFT_CHECKS } from '../raft/checking/check-names.ts';

const commitments = [
  // Lab 1.
  'an output file appears only through commit',
  // Lab 2.
  'a write is durable before the server reveals it',
  'a clerk returns a definite result only if its replies prove it',
  // Lab 3.
  RAFT_CHECKS.electedByMajority,
  'a server votes at most once per term',
  'requests from earlier terms are rejected',
  RAFT_CHECKS.commitRule,
  RAFT_CHECKS.conflictsOnly,
  RAFT_CHECKS.snapshotKeepsSuffix,
  RAFT_CHECKS.durablePromises,
  'a server persists its state before others depend on it',
  'a saved snapshot is replaced only by another snapshot',
  // Lab 4.
  'doOp modifies neither its request nor an earlier result',
  'the state machine is restored from every snapshot',
  // Lab 5.
  'a controller deletes a shard only after its install has succeeded',
  'shards move only for the configuration that becomes current',
];

const advice = [
  // Lab 3.
  RAFT_CHECKS.termAdoption,
  'a candidate becomes a follower when another server wins its term',
  'a server resets its election timer when it grants a vote',
  'a rejected request does not reset the election timer',
  RAFT_CHECKS.matchIndex,
  RAFT_CHECKS.monotone,
  'the heartbeat rate does not drop over time',
  // Lab 4.
  'snapshots are taken when they are due',
];

export const checkClasses: CheckClasses = Object.fromEntries([
  ...commitments.map((check) => [check, 'commitment'] as const),
  ...advice.map((check) => [check, 'advice'] as const),
]);
