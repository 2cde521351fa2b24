import type { RuleList } from '../handout-rules.ts';
import { lab2Rules } from '../lab2-kv/rules.ts';
import { lab3Rules } from '../lab3-raft/rules.ts';

const HANDOUT = 'handouts/lab4-kvraft.md';

export const lab4Rules: readonly RuleList[] = [
  {
    name: 'lab 4A',
    part: '4A',
    handout: `${HANDOUT}#4a-replicated-state-machine`,
    rules: {
      1: [
        'requests are applied in log order',
        'every server executes each request once',
        'all replicas converge to the same value',
      ],
      2: ['a server that is not the leader rejects a request'],
      3: [
        'a request returns the result of its own log entry',
        'equal requests get separate results',
        'each inc request returns a different value',
      ],
      4: ['a leader without a majority completes no request'],
      5: [
        'a deposed leader returns from its pending requests',
        'a deposed leader returns from all pending requests within 1 s',
      ],
      6: [
        'a finished request leaves no task or timer running',
        'the work per request does not grow over time',
      ],
      7: ['a request that was reported as rejected is never applied'],
    },
    limits: ['a request is applied within 10 s'],
  },
  {
    name: 'lab 4B',
    part: '4B',
    handout: `${HANDOUT}#4b-keyvalue-service`,
    rules: {
      1: ['the history is linearizable'],
      2: ['a minority partition completes no request'],
      3: ['doOp modifies neither its request nor an earlier result'],
      4: [
        'a clerk returns only after a server has sent a result',
        'a clerk retries until it gets a reply',
      ],
      5: ['a clerk returns a definite result only if its replies prove it'],
      6: ['a clerk does not wait forever for one server'],
    },
    limits: [
      'puts are fast enough',
      'pending requests complete after the partition has healed',
      'a clerk pauses between retries',
    ],
  },
  {
    name: 'lab 4C',
    part: '4C',
    handout: `${HANDOUT}#4c-snapshots`,
    rules: {
      1: [],
      2: [
        'snapshots are taken when they are due',
        'no snapshot is taken while snapshots are disabled',
      ],
      3: ['the state machine is restored from every snapshot'],
      4: ['restore recreates the state of the snapshot'],
      5: [],
      6: ['snapshots keep the stored bytes independent of the history'],
    },
    limits: [
      'the persisted state stays within its size limit',
      'a snapshot stays within its size limit',
      'memory use does not grow with the number of requests',
    ],
  },
];

/** The lab's rules, followed by those of the labs on which it builds. */
export const rulesUpToLab4: readonly RuleList[] = [...lab4Rules, ...lab3Rules, ...lab2Rules];
