import type { ScriptedTest } from '../scripted.ts';
import { deadDestination } from './dead-destination.ts';
import { deletionBound } from './deletion-bound.ts';
import { eightCtrlers } from './eight-ctrlers.ts';
import { gidAgain } from './gid-again.ts';
import { halfMoved } from './half-moved.ts';
import { anyVersion } from './any-version.ts';
import { joinLeaveMove } from './join-leave-move.ts';
import { lateCtrler } from './late-ctrler.ts';
import { lateRequests } from './late-requests.ts';
import { lateWhileFrozen } from './late-while-frozen.ts';
import { longOutage } from './long-outage.ts';
import { longShard } from './long-shard.ts';
import { lostReply } from './lost-reply.ts';
import { missedChanges } from './missed-changes.ts';
import { oldOwner } from './old-owner.ts';
import { repeatedRequests } from './repeated-requests.ts';
import { skippedNumber } from './skipped-number.ts';
import { slowCtrler } from './slow-ctrler.ts';

/**
 * In the style of the official tests, what these leave out; each file is named after its scenario.
 */
export const experiments: readonly ScriptedTest[] = [
  // What is too rare under random faults.
  lateCtrler,
  deadDestination,
  lostReply,
  anyVersion,
  longOutage,
  oldOwner,
  longShard,
  lateRequests,
  lateWhileFrozen,
  repeatedRequests,
  slowCtrler,
  skippedNumber,
  // What older editions of the lab test.
  joinLeaveMove,
  missedChanges,
  eightCtrlers,
  deletionBound,
  halfMoved,
  gidAgain,
];
