import type { Hint } from '../../framework/authoring/index.ts';
import { invariants } from './invariants.ts';
import { EXPIRY_CHECK } from './session-checker.ts';

export const hints: readonly Hint[] = [
  {
    checks: ['the zxids that a client sees never decrease'],
    guarantee: 'the zxids that a client sees never decrease',
    source: 'ZooKeeper §4.4',
    tests: [],
    questions: [
      'What does a server do if a connecting client has seen a higher zxid than the server has?',
      'Does every reply and event carry a zxid?',
    ],
  },
  {
    checks: [
      'results come in the order of requests',
      'a read returns the state at the zxid in its reply',
    ],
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
      'a client receives a watch event before it can read the change',
      'a client receives events only for the znodes that it watches',
      'a configuration that is marked as ready is complete',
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
      "a client has at most one znode in a lock's queue",
      'a lock is granted to the first client in its queue',
      'only the holder of the lock acts as the leader',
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
    checks: ['the session of an active client does not expire', 'an idle client keeps its session'],
    guarantee: 'a connected client keeps its session',
    source: 'ZooKeeper §4.4',
    tests: [],
    questions: [
      'Does checkConnections() return the sessions of clients that only send pings?',
      "Do you reply 'session expired' only if a connect entry's outcome has isValid: false?",
    ],
  },
  {
    checks: [EXPIRY_CHECK],
    guarantee: 'a client learns that it has lost its ephemeral znodes before it can act again',
    source: 'ZooKeeper §2.2, §4.4',
    tests: [],
    questions: [
      'What do you reply to a connect request whose session is no longer in the tree?',
      "What do you do when an expire entry ends the session of one of this server's connections?",
    ],
  },
  {
    checks: ['reads are local'],
    isEssential: true,
    guarantee: 'a server replies to a read without the log or another server',
    source: 'ZooKeeper §4.4',
    tests: [],
    questions: ['Does a read need the log or another server?'],
  },
  {
    checks: [
      'only exists can set a watch on a znode that does not exist',
      'releasing a lock wakes only one waiting client',
    ],
    isEssential: true,
    guarantee: 'a watch triggers for the change that it watches, and for no other',
    source: 'ZooKeeper §2.1, §2.2, §2.4',
    tests: [],
    questions: [
      'Do you remember which names each connection watches, and send an event for only those?',
      'Do you close a connection where an event would do? That triggers all of its watches.',
    ],
  },
];
