import type { RuleList } from '../handout-rules.ts';

const HANDOUT = 'handouts/lab2-kv.md';

export const lab2Rules: readonly RuleList[] = [
  {
    name: 'the server in lab 2',
    part: '2',
    handout: `${HANDOUT}#the-server`,
    rules: {
      1: [],
      2: ['a write is durable before the server reveals it'],
      3: [
        'the disk stores nothing per client or request',
        'the memory holds nothing per client or request',
        'the server stores no state per client',
      ],
    },
  },
  {
    name: 'the clerk in lab 2',
    part: '2',
    handout: `${HANDOUT}#the-clerk`,
    rules: {
      1: [
        'a clerk returns only after a server has sent a result',
        'a clerk retries until it gets a reply',
        'a clerk pauses between retries',
      ],
      2: [
        'a clerk returns the result that the server sent',
        'a clerk returns a definite result only if its replies prove it',
      ],
      3: [],
    },
  },
  {
    name: 'the lock in lab 2',
    part: '2',
    handout: `${HANDOUT}#the-lock`,
    rules: {
      1: [
        'at most one client holds a lock at a time',
        'only the lock holder is in the critical section',
      ],
      2: ['a lock that was released can be acquired'],
      3: ['release returns without waiting'],
      4: [],
      5: [],
    },
  },
];
