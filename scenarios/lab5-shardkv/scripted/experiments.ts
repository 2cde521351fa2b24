import type { ScriptedTest } from '../scripted.ts';
import { deadDestination } from './dead-destination.ts';
import { deletionBound } from './deletion-bound.ts';
import { deposedPut } from './deposed-put.ts';
import { eachRpc } from './each-rpc.ts';
import { eightCtrlers } from './eight-ctrlers.ts';
import { gidAgain } from './gid-again.ts';
import { halfMoved } from './half-moved.ts';
import { interruptedMoves } from './interrupted-moves.ts';
import { anyMoveRequest } from './any-move-request.ts';
import { anyCrash, anyStall } from './any-stall.ts';
import { growth } from './growth.ts';
import { anyRequest, anyVersion } from './any-version.ts';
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
 * Scripted tests for cases that the course's tests do not cover. Each file is named after its
 * scenario.
 */
export const experiments: readonly ScriptedTest[] = [
  // The worst neighbours that the handout allows, and the costs.
  anyMoveRequest,
  anyRequest,
  anyCrash,
  anyStall,
  growth,
  // Situations that random faults produce too rarely.
  lateCtrler,
  deadDestination,
  lostReply,
  deposedPut,
  anyVersion,
  longOutage,
  oldOwner,
  longShard,
  lateRequests,
  lateWhileFrozen,
  repeatedRequests,
  slowCtrler,
  skippedNumber,
  interruptedMoves,
  eachRpc,
  // Cases from the tests of the lab's older editions, which the current edition no longer has.
  joinLeaveMove,
  missedChanges,
  eightCtrlers,
  deletionBound,
  halfMoved,
  gidAgain,
];
