import type { RuleList } from '../handout-rules.ts';
import { rulesUpToLab4 } from '../lab4-kvraft/rules.ts';

const HANDOUT = 'handouts/lab5-shardkv.md';

export const lab5Rules: readonly RuleList[] = [
  {
    name: 'the group in lab 5A',
    part: '5A',
    handout: `${HANDOUT}#the-group`,
    rules: {
      1: [],
      2: ["a shard's configuration number never decreases"],
      3: [],
      4: [
        'a repeated or delayed request of a move changes nothing',
        'delayed requests from an old change have no effect',
        'delayed requests from an old change do not block clients',
      ],
      5: ["a deleted shard's data is gone", 'a group that owns no shards stores no shard data'],
      6: [
        'restore recreates the state of the snapshot',
        'doOp modifies neither its request nor an earlier result',
        'a group keeps its shards when it restarts',
        'a server without a majority completes no step of a move',
      ],
      7: [],
    },
    limits: ['a configuration change finishes in time'],
  },
  {
    name: 'the controller in lab 5A',
    part: '5A',
    handout: `${HANDOUT}#the-controller`,
    rules: {
      1: [
        'a change waits for a group that is down',
        'a configuration becomes current only after its shards have moved',
      ],
      2: ['a group that is down blocks only its own shards'],
      3: [],
    },
  },
  {
    name: 'the clerk in lab 5A',
    part: '5A',
    handout: `${HANDOUT}#the-clerk`,
    rules: {
      1: [
        'a clerk returns only after a server has sent a result',
        'a clerk returns a definite result only if its replies prove it',
        'a clerk returns the result that the server sent',
        'a put that was applied is not reported as rejected',
      ],
      2: ['a clerk finds a shard after it has moved'],
      3: ['shards that do not move are served', 'a move does not delay the shards that stay'],
      4: ['a shard that has moved is served while others are still moving'],
      5: ['a clerk finds a group that has rejoined with other servers'],
      6: ["a shard's data goes only to the group that owns it"],
    },
  },
  {
    name: 'lab 5B',
    part: '5B',
    handout: `${HANDOUT}#5b-controller-recovery`,
    rules: {
      1: [
        'initController says whether it finished a change',
        'a new controller finishes the change',
        'a new controller finds the interrupted change',
      ],
      2: ['shards move only for the configuration that becomes current'],
      3: ['the group that owns a shard serves it'],
    },
  },
  {
    name: 'lab 5C',
    part: '5C',
    handout: `${HANDOUT}#5c-concurrent-controllers`,
    rules: {
      1: [
        'a configuration number is used for only one configuration',
        'each successful change gets its own configuration number',
      ],
      2: ['a change that skips a configuration number is rejected'],
      3: ['a change succeeds if no other controller competes with it'],
      4: ['a change that another controller has finished is reported as successful'],
      5: [
        'an old controller does not restore an earlier configuration',
        'the current configuration never goes back',
      ],
      6: ['a delayed controller returns'],
      7: ['repeating a completed change has no effect'],
    },
    limits: ['the cluster converges after the faults have ended'],
  },
];

/** The lab's rules, followed by those of the labs on which it builds. */
export const rulesUpToLab5: readonly RuleList[] = [...lab5Rules, ...rulesUpToLab4];
