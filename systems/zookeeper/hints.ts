import type { Hint } from '../../harness/index.ts';
import { invariants } from './invariants.ts';

export const hints: readonly Hint[] = [
  {
    checks: ['a session never goes back in time'],
    guarantee: 'the zxids that a client sees never decrease',
    source: 'ZooKeeper §4.4',
    tests: [],
    questions: [
      'What does a server do if a connecting client has seen a higher zxid than the server has?',
      'Does every reply and event carry a zxid?',
    ],
  },
  {
    checks: ['results come in the order of requests', 'a read answers the state that it names'],
    guarantee: "a client's requests execute in the order in which it sent them",
    source: 'ZooKeeper §2.3, §4.4',
    tests: [],
    questions: [
      'Does a read wait for the earlier writes on its connection?',
      "Do you take a read's result and its zxid from the tree at the same moment?",
    ],
  },
  {
    checks: [
      'an event comes before the change is seen',
      'an event is of something that is watched',
      'exists alone waits for a node that is not there',
      'a configuration that is ready is whole',
      'a free lock wakes one client',
    ],
    guarantee: 'a watch triggers once, before any reply that reflects the change',
    source: 'ZooKeeper §2.1 to §2.3',
    tests: [],
    questions: [
      'In onApplied, do you send the watch events to all clients before you send any reply?',
      'Do you set a watch when the read executes, and remove it when it triggers?',
      'What happens to the watches when a snapshot replaces the tree?',
    ],
  },
  {
    checks: [
      ...invariants.map(({ name }) => name),
      'sequential nodes are numbered in order',
      'a client has one place in line',
      'a lock goes to the first in line',
      'who holds the lock leads',
    ],
    guarantee: 'each write is applied at most once, in order, and its reply reports its outcome',
    source: 'ZooKeeper §2.3, §2.4',
    tests: [],
    questions: [
      'Do you submit each write and each sync once, numbered from 0 on each connection?',
      "If a write's outcome has isValid: false, do you close the connection without replying?",
    ],
  },
  {
    checks: [
      'who is there keeps its session',
      'an idle client keeps its session',
      'reads are local',
    ],
    guarantee: 'a connected client keeps its session, and its reads need no other server',
    source: 'ZooKeeper §4.4',
    tests: [],
    questions: [
      'Does checkConnections() return the sessions of clients that only send pings?',
      "Do you reply 'session expired' only if a connect entry's outcome has isValid: false?",
      'Does a read need the log or another server?',
    ],
  },
];
