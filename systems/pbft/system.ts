import { z } from 'zod';
import { defineSystem, type Pack, settableMs, stringWorkload } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { PbftObserver, replicasOf } from './cluster.ts';
import { crashPoints } from './contract.ts';
import { figures, oneRequest } from './figure.ts';
import { checkpointInvariants, phaseInvariants, viewChangeInvariants } from './invariants.ts';
import { twoFacedPrimary } from './lesson.ts';
import { pbftLayers } from './reference.ts';
import { drawLiars, scenarios } from './scenarios.ts';
import { views } from './view.ts';

export const pbft: Pack = defineSystem({
  name: 'pbft',
  file: 'systems/pbft/system.ts',
  title: 'Practical Byzantine fault tolerance',
  params: {
    f: z.int().min(1).max(5).default(1).describe('number of liars among 3f + 1 replicas'),
    checkpointEvery: z
      .int()
      .min(1)
      .max(1000)
      .default(5)
      .describe('requests between two checkpoints'),
    timeoutMs: settableMs(1, 150, 'how long a replica waits for a request before a view change'),
    repeatMs: settableMs(1, 30, 'how long a stuck replica waits before asking for retransmissions'),
  },
  defaults: { operations: 20 },
  layers: pbftLayers,
  contract: { makePbftReplica: [] },
  workload: stringWorkload(),
  observer: (t) => new PbftObserver(t),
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
  timeouts: ({ timeoutMs, repeatMs }) => ({ view: timeoutMs, retransmit: repeatMs }),
  serverPlans: (stream, params) => drawLiars(stream, params),
  scenarios,
  measurements: [oneRequest],
  bugs,
  checkTitles: {
    'one request prepares for a number of a view':
      'at most one request prepares per view and sequence number',
    'one request is committed for a number': 'at most one request commits per sequence number',
    'who has left a view is silent in it': 'a replica takes no part in a view that it has left',
    'a replica sticks to what it has accepted':
      'a replica accepts at most one request per view and sequence number',
    'an honest primary sticks to its proposals':
      'an honest primary proposes at most one request per view and sequence number',
    'a view change tells of all that has prepared':
      'a view-change message includes every prepared request',
  },
  hints: [
    {
      checks: phaseInvariants.map(({ name }) => name),
      guarantee: 'correct replicas agree on the request for each sequence number',
      source: 'PBFT §4.2, §4.4',
      tests: [],
      questions: [
        'Do you count only different, verified senders, and no prepare from the primary?',
        "Do you check a pre-prepare's signer, its digest and the client's signature?",
        'Is an accepted pre-prepare on disk before you send anything about it?',
        'Does a backup validate every proof in a new-view message, and compute O itself?',
      ],
    },
    {
      checks: viewChangeInvariants.map(({ name }) => name),
      guarantee:
        'a view change lists every request that will ever prepare at its sender in earlier views',
      source: 'PBFT §4.4',
      tests: [],
      questions: [
        'After sending a view change, do you ignore all three phases of the old view?',
        'Do prepared proofs survive a restart, and a view in which nothing prepares?',
        "Do you report 'entered' after a restart, and before accepting a new view's pre-prepares?",
      ],
    },
    {
      checks: checkpointInvariants.map(({ name }) => name),
      guarantee: 'a stable checkpoint is a state that f + 1 correct replicas have',
      source: 'PBFT §4.3',
      tests: [],
      questions: [
        'Does a proof need 2f + 1 valid signatures on the same number and the same digest?',
        "Do you compare a received state's digest with its proof before you install it?",
      ],
    },
  ],
  figures,
  lessons: [twoFacedPrimary],
  views,
});
