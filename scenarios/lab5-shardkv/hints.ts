import type { Hint } from '../../framework/pack/pack.ts';
import { labHints } from '../handout-rules.ts';

const RECOVERY = ['TestRecoverCtrler5B', 'TestPartitionControllerJoin5C'];
const CLERKS = ['TestManyConcurrentClerkReliable5A', 'TestManyConcurrentClerkUnreliable5A'];

/** Debugging hints that are shown when a check of the sharded service fails. */
export const hints: readonly Hint[] = labHints([
  {
    checks: [
      'at most one group serves a shard at a time',
      'each shard has one owner per configuration',
      'a group accepts the next step of a move',
      'a group serves exactly the shards that it has',
      'a server without a majority completes no step of a move',
    ],
    guarantee: 'at most one group serves a shard at any time, and in any configuration',
    source: 'lab 5A',
    part: '5A',
    tests: CLERKS,
  },
  {
    checks: ['the history is linearizable'],
    guarantee: 'Linearizability: clients observe a single store, even while shards move',
    source: 'Herlihy and Wing 1990; lab 5A',
    part: '5A',
    tests: CLERKS,
  },
  {
    checks: [
      "a shard's configuration number never decreases",
      'the current configuration never goes back',
      'the configuration number continues to increase after a recovery',
      'an old controller does not restore an earlier configuration',
    ],
    guarantee:
      'a group rejects requests from configurations older than the latest one it has seen for ' +
      'the shard',
    source: 'lab 5C: fencing with configuration numbers',
    part: '5C',
    tests: RECOVERY,
  },
  {
    checks: [
      'acknowledged writes are not lost',
      'a controller deletes a shard only after its install has succeeded',
      'a group keeps its shards when it restarts',
      'a shard is deleted only after another group has installed it',
      'data is intact',
      'a put moves with its shard',
      'a put of a new key succeeds',
      'a put that was applied is not reported as rejected',
      'delayed requests from an old change have no effect',
      'a large shard is complete after it has moved',
    ],
    guarantee: 'an acknowledged write is never lost, wherever its shard moves',
    source: 'lab 5A',
    part: '5A',
    tests: ['TestJoinBasic5A', 'TestJoinLeaveBasic5A', ...CLERKS],
  },
  {
    checks: [
      'each successful change gets its own configuration number',
      'a configuration number is used for only one configuration',
      'the result of changeConfigTo is true',
      'repeating a completed change has no effect',
      'a change that skips a configuration number is rejected',
      'no change is lost',
      'every configuration was requested by a controller',
      'the current configuration is the result of the last change',
      'the current configuration is the one that was requested',
      'the configuration has the groups that the change requested',
      'the first configuration is the one that was given',
      'the joining group is in the current configuration',
      'a group that joins is given shards',
      'a change that another controller has finished is reported as successful',
      'a change succeeds if no other controller competes with it',
    ],
    guarantee:
      'each number identifies one configuration, and every change that starts is completed',
    source: 'lab 5B, 5C',
    part: '5C',
    tests: [...RECOVERY, 'TestConcurrentReliable5C'],
  },
  {
    checks: [],
    thrownIn: ['initController'],
    guarantee: 'each new controller calls InitController first, regardless of other controllers',
    source: 'lab 5B, 5C: recovery of a controller',
    part: '5B',
    tests: ['TestConcurrentReliable5C', ...RECOVERY],
  },
  {
    checks: [
      'a new controller finds the interrupted change',
      'initController says whether it finished a change',
    ],
    guarantee: 'a new controller detects and completes a change that another controller started',
    source: 'lab 5B: recovery of a controller',
    part: '5B',
    tests: RECOVERY,
  },
  {
    checks: ['the run finishes', 'all clients finish after the faults have ended'],
    guarantee: 'every get and put returns, even if its shard moves in the meantime',
    source: 'lab 5A: ErrWrongGroup',
    part: '5A',
    tests: ['TestJoinBasic5A', 'TestJoinLeaveBasic5A'],
  },
  {
    checks: [
      'a new controller finishes the change',
      'a configuration change finishes in time',
      'an interrupted move finishes',
      'a configuration change finishes after the group has restarted',
      'every controller completes its changes',
      'the cluster converges after the last configuration change',
      'the cluster converges after the faults have ended',
      'a group serves requests again after it has restarted',
      'a group that has missed configuration changes serves requests again',
      'the first groups get their shards',
      'a large shard moves in time',
    ],
    guarantee: 'a configuration change completes once the groups that it needs are available',
    source: 'lab 5B',
    tests: ['TestJoinLeave5B', ...RECOVERY],
  },
  {
    checks: [
      'the group that owns a shard serves it',
      'shards that do not move are served',
      'a shard that has moved is served while others are still moving',
      'gets for the other groups return',
      'gets of live groups finish in 2 s',
      'a group that is down blocks only its own shards',
      'a clerk finds a shard after it has moved',
      'delayed requests from an old change do not block clients',
      'a clerk finds a group that has rejoined with other servers',
    ],
    guarantee: "a shard's owner serves it, regardless of what happens to other shards and groups",
    source: 'lab 5A: serving shards during a change',
    part: '5A',
    tests: ['TestProgressShutdown5A', 'TestProgressJoin5A'],
  },
  {
    checks: [
      'a change waits for a group that is down',
      'a configuration becomes current only after its shards have moved',
      'a get blocks while its group is down',
      'some gets block while a group is down',
    ],
    guarantee:
      'an operation that needs an unavailable group waits instead of giving up or inventing a ' +
      'result',
    source: 'lab 5B: TestJoinLeave5B',
    part: '5A',
    tests: ['TestJoinLeave5B', 'TestJoinBasic5A'],
  },
  {
    checks: [
      'moved shards are deleted',
      "a deleted shard's data is gone",
      'a group that owns no shards stores no shard data',
    ],
    guarantee: 'a shard that has moved is deleted from its previous group',
    source: 'lab 5A: TestDeleteBasic5A',
    part: '5A',
    tests: ['TestDeleteBasic5A'],
  },
  {
    checks: ['a repeated or delayed request of a move changes nothing'],
    guarantee: 'a group can receive any request of a move again, at any later time',
    source: 'lab 5A: the group',
    part: '5A',
    tests: [],
  },
  {
    checks: ['shards move only for the configuration that becomes current'],
    guarantee:
      'a change that has affected a group is completed, and no other change takes its number',
    source: 'lab 5B, 5C',
    part: '5B',
    tests: [],
  },
  {
    checks: ['a delayed controller returns'],
    guarantee: 'a controller returns even if a group that it was calling has been shut down',
    source: 'lab 5C',
    part: '5C',
    tests: [],
  },
  {
    checks: [
      "a shard's data goes only to the group that owns it",
      'a move does not delay the shards that stay',
    ],
    scenarios: ['shardkv/growth'],
    isEssential: true,
    guarantee: 'shards are independent, so that more groups can serve more requests',
    source: 'lab 5A',
    part: '5A',
    tests: [],
  },
]);
