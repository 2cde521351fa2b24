import { z } from 'zod';
import { anyOf, type Pack, settableMs, stringWorkload } from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import { PbftObserver, replicasOf } from './cluster.ts';
import { crashPoints } from './contract.ts';
import { figures, oneRequest } from './figure.ts';
import { FORGERY_CHECK, forgedMessages } from './forged-messages.ts';
import {
  silentAfterLeaving,
  checkpointInvariants,
  phaseInvariants,
  viewChangeInvariants,
} from './invariants.ts';
import { twoFacedPrimary } from './lesson.ts';
import { MESSAGE_CHECKS, MessageChecks } from './message-checks.ts';
import { pbftLayers } from './reference.ts';
import { drawLiars, scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

export const pbft: Pack = defineCourseSystem({
  name: 'pbft',
  file: 'systems/pbft/system.ts',
  isBuiltIn: true,
  title: 'Practical Byzantine fault tolerance',
  isConsensusLab: true,
  topic: 'Untrusted nodes',
  summary:
    'A service stays correct although fewer than a third of its replicas lie, because a ' +
    'replica acts only on what more than two thirds confirm.',
  params: {
    f: z
      .int()
      .min(1)
      .max(5)
      .default(1)
      .describe('number of Byzantine replicas; there are 3f + 1 replicas in all'),
    checkpointEvery: z
      .int()
      .min(1)
      .max(1000)
      .default(5)
      .describe('number of requests between two checkpoints'),
    timeoutMs: settableMs(
      1,
      150,
      'how long a replica waits for a request to execute before it starts a view change',
    ),
    repeatMs: settableMs(1, 30, 'how long a stuck replica waits before asking for retransmissions'),
  },
  defaults: { operations: 20 },
  layers: pbftLayers,
  contract: { makePbftReplica: [] },
  loadFollowsFaults: true,
  workload: stringWorkload(),
  observer(t) {
    const observer = new PbftObserver(t);
    void new MessageChecks(t, observer);
    return observer;
  },
  invariants: [...viewChangeInvariants, ...phaseInvariants, ...checkpointInvariants],
  roles: {
    replica: {
      nodes: ({ f }) => replicasOf(f),
      start: (env, { observer, layers, report }) => observer.startReplica(env, layers, report),
      crashPoints,
      isSynchronous: true,
    },
  },
  client: (env, { observer, layers }) => observer.connect(env, layers),
  clientsRestart: true,
  cluster: {
    resize: (servers) =>
      servers % 3 === 1 && servers >= 4 && servers <= 16
        ? { f: (servers - 1) / 3 }
        : '3f + 1 replicas (4, 7, 10, 13 or 16)',
    roles: {
      primary: (_, { observer }) => observer.inOrderOfViews()[0],
      backup: (_, { observer }) => observer.inOrderOfViews().at(-1),
    },
    // A backup that forwards a request waits for four messages until it can execute it.
    delayLimits: ({ timeoutMs }) => ({ timeoutMs: timeoutMs / 2 }),
  },
  timeouts: ({ timeoutMs, repeatMs }) => ({ view: timeoutMs, retransmit: repeatMs }),
  tolerates: ({ f }) => anyOf(replicasOf(f), f),
  adversary: {
    coalitions: ({ f }) => anyOf(replicasOf(f), f).map(({ nodes }) => nodes),
    reseal: (observer, liars) => observer.resealer(liars),
  },
  serverPlans: (stream, params) => drawLiars(stream, params),
  scenarios: [...scenarios, forgedMessages],
  measurements: [oneRequest],
  // A late vote does harm only if it leads to a commit that the view-change message omits, which
  // `MESSAGE_CHECKS.viewChange` detects.
  advice: [silentAfterLeaving.name],
  bugs,
  hints: [
    {
      checks: [MESSAGE_CHECKS.reply],
      isEssential: true,
      guarantee: 'a request executes only after it has gone through all three phases',
      source: 'PBFT §4.2',
      tests: [],
      questions: [
        'Does a replica send a prepare and a commit for every request, in the formats of the ' +
          'handout?',
        'Does it wait for matching commits from 2f + 1 different replicas before it executes?',
      ],
    },
    {
      checks: [FORGERY_CHECK],
      guarantee: 'a message or a proof counts only if every part of it is valid',
      source: 'PBFT §4.2 to §4.4',
      tests: [],
      questions: [
        'Do you validate the messages inside a proof as strictly as those that arrive alone?',
        'Does a quorum need different signers, and the same view, sequence number and digest?',
        'After a restart, do you still know what you have accepted and which views you have left?',
        'What do you do with a valid snapshot that is older than your own state?',
      ],
    },
    {
      checks: [MESSAGE_CHECKS.window],
      guarantee: 'a faulty primary cannot exhaust the sequence numbers, and the log stays short',
      source: 'PBFT §4.2, §4.3',
      tests: [],
      questions: [
        'Does a replica send a checkpoint message after every K sequence numbers?',
        'Do the primary and the backups ignore sequence numbers above h + 2K?',
      ],
    },
    {
      checks: [
        ...phaseInvariants.map(({ name }) => name),
        MESSAGE_CHECKS.proposal,
        MESSAGE_CHECKS.oneVote,
        MESSAGE_CHECKS.commit,
      ],
      guarantee: 'correct replicas agree on the request for each sequence number',
      source: 'PBFT §4.2, §4.4',
      tests: [],
      questions: [
        'When you count votes, do you verify each signature, count each sender once, and ' +
          'ignore prepares from the primary?',
        "Do you check a pre-prepare's signer, its digest and the client's signature?",
        'Do you save an accepted pre-prepare to disk before you send any message that depends ' +
          'on it?',
        "Does a backup validate every proof in a new-view message, and recompute the message's " +
          'pre-prepares (the set O) itself?',
      ],
    },
    {
      checks: [...viewChangeInvariants.map(({ name }) => name), MESSAGE_CHECKS.viewChange],
      guarantee:
        'a view-change message lists every request that its sender has prepared, and the sender ' +
        'prepares nothing more in the old view',
      source: 'PBFT §4.4',
      tests: [],
      questions: [
        "After sending a view-change message, do you ignore the old view's pre-prepares, " +
          'prepares and commits?',
        'Do you keep the proofs of prepared requests across a restart, and across a view in ' +
          'which no request prepares?',
        "Do you report the 'entered' event after a restart, and before accepting a new view's " +
          'pre-prepares?',
      ],
    },
    {
      checks: [...checkpointInvariants.map(({ name }) => name), MESSAGE_CHECKS.checkpoint],
      guarantee: 'a stable checkpoint is a state that f + 1 correct replicas have',
      source: 'PBFT §4.3',
      tests: [],
      questions: [
        'Do you require 2f + 1 valid signatures on the same sequence number and digest before ' +
          'a checkpoint is stable?',
        'Before you install a snapshot from another replica, do you compare its digest with ' +
          'the one in the checkpoint proof?',
      ],
    },
  ],
  figures,
  lessons: [twoFacedPrimary],
  views,
});
