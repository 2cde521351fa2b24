import { z } from 'zod';
import {
  anyMinority,
  fleet,
  type Pack,
  stringWorkload,
  textsAreLinearizable,
} from '../../framework/authoring/index.ts';
import { ELECTION_TIMEOUT_MS } from '../../raft/ports.ts';
import { bugs } from './bugs.ts';
import { CLIENT_TIMEOUT_MS, connectToStore, servePeer } from './clients.ts';
import type { PaxosPeer } from './contract.ts';
import { agreement, calls, duel } from './figure.ts';
import {
  noLowerPromise,
  choiceInvariants,
  PaxosObserver,
  promiseInvariants,
  storeInvariants,
} from './invariants.ts';
import { chosenValue } from './lesson.ts';
import { HEARTBEAT_MS, MultiPaxos } from './multi-paxos.ts';
import { paxosLayers, stableLeaderProblem } from './reference.ts';
import { scenarios, serverCrashPoints } from './scenarios.ts';
import type { StoreConfig } from './store.ts';
import { views } from './view.ts';
import { readAtEveryServer } from './workload.ts';
import { handoverHint } from './handovers.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

export const paxos: Pack = defineCourseSystem({
  name: 'paxos',
  file: 'systems/paxos/system.ts',
  ungradedTests: { 'paxos/new-leaders': { seeds: 30 } },
  isBuiltIn: true,
  title: 'Paxos',
  isConsensusLab: true,
  topic: 'Replication and consensus',
  summary:
    'Servers agree on one value although any of them may propose or crash, because a proposer ' +
    'first asks a majority what it has already accepted.',
  params: {
    servers: z.int().min(1).max(9).default(3).describe('number of servers'),
    waitMs: z
      .int()
      .min(1)
      .max(100)
      .default(10)
      .describe(
        'mean delay before a proposer first retries, in ms; it doubles with each retry, up to ' +
          'six times',
      ),
    stableLeader: z
      .boolean()
      .default(false)
      .describe(
        'elect a leader that runs phase 1 once for all instances; this adds the role leader',
      ),
  },
  defaults: { operations: 30 },
  sizes: ['servers'],
  layers: paxosLayers,
  contract: { makePaxosPeer: ['start', 'status', 'done'] },
  loadFollowsFaults: true,
  workload: stringWorkload(),
  observer(t) {
    const problem = t.params.stableLeader ? stableLeaderProblem(t.declaredLayers()) : undefined;
    if (problem !== undefined) t.refuse(`stableLeader: ${problem}`);
    return new PaxosObserver(t, fleet('s', t.params.servers));
  },
  invariants: [...choiceInvariants, ...promiseInvariants, ...storeInvariants],
  roles: {
    server: {
      nodes: ({ servers }) => fleet('s', servers),
      start(env, { observer: { servers, peers, multiPeers }, params, layers, report }) {
        const { waitMs } = params;
        // Only a store has a backlog. Single values, as in the lesson, keep the paper's phase 1.
        const rules = { ...layers.rules, sharesDecision: layers.service === 'store' };
        const createPeer = (onLearned: () => void = () => {}): PaxosPeer => {
          const config = { servers, waitMs, adaptsRetries: true, onLearned, report };
          const peer = layers.makePaxosPeer(env, config, rules);
          peers.set(env.id, peer);
          return peer;
        };
        const createLeaderPeer: StoreConfig['createPeer'] = (onLearned, onLeader) => {
          const peer = new MultiPaxos(env, { servers, onLearned, onLeader, report }, rules);
          multiPeers.set(env.id, peer);
          return peer;
        };
        if (layers.service === 'values') return servePeer(env, createPeer());
        layers.makeStore(env, {
          createPeer: params.stableLeader ? createLeaderPeer : createPeer,
          report,
        });
      },
      crashPoints: serverCrashPoints,
      isSynchronous: true,
    },
  },
  client: (env, { observer }) => connectToStore(env, observer.servers),
  clientsRestart: true,
  cluster: {
    size: 'servers',
    roles: {
      leader: ({ world }, { observer }) =>
        observer.leaders().find((id) => world.machine(id).currentIncarnation !== undefined),
    },
    absentRoles: ({ stableLeader }) =>
      stableLeader
        ? {}
        : { leader: 'Paxos has a leader only with the parameter stableLeader=true' },
    // An acceptor must get the first heartbeat before it starts an election of its own.
    delayLimits: ({ stableLeader, servers }) =>
      stableLeader && servers > 1 ? { 'the election timeout': ELECTION_TIMEOUT_MS[0] } : {},
  },
  timeouts: ({ waitMs, stableLeader }) => ({
    ...(stableLeader
      ? { heartbeat: HEARTBEAT_MS, election: ELECTION_TIMEOUT_MS[1] }
      : { round: waitMs }),
    client: CLIENT_TIMEOUT_MS,
  }),
  tolerates: ({ servers }) => anyMinority(fleet('s', servers)),
  afterHealing: (t, { observer }) => readAtEveryServer(t, observer),
  scenarios,
  measurements: [agreement],
  // A promise for a lower number is harmless as long as the acceptor rejects that proposal.
  advice: [noLowerPromise.name],
  bugs,
  hints: [
    {
      checks: [textsAreLinearizable.name, 'servers agree on their state'],
      scenarios: ['paxos/rivals'],
      isEssential: true,
      guarantee: 'only one value is chosen, however many servers propose at the same time',
      source: 'Paxos Made Simple §2.2',
      tests: [],
      questions: [
        'Does a proposer get promises for its number from a majority before it proposes a value?',
        'Which value must it propose if a promise reports an accepted proposal?',
      ],
    },
    handoverHint,
    {
      checks: choiceInvariants.map(({ name }) => name),
      guarantee: 'once a value is chosen, every higher-numbered proposal has that value',
      source: 'Paxos Made Simple §2.2, §2.3',
      tests: [],
      questions: [
        'Does the proposer adopt the value of the highest-numbered proposal in the promises?',
        'Can a duplicated reply, or a reply from an earlier round, count toward a majority?',
        'Can two proposals have the same number, for example before and after a restart?',
        'Is an acceptance on disk before the acceptor replies?',
      ],
    },
    {
      checks: promiseInvariants.map(({ name }) => name),
      guarantee:
        'an acceptor never promises or accepts a proposal number lower than one that it has ' +
        'already promised or accepted',
      source: 'Paxos Made Simple §2.2, §2.5',
      tests: [],
      questions: [
        'Is a promise on disk before the acceptor replies, and is it loaded after a restart?',
        'Does accepting a proposal also raise the promised number?',
        'What does the acceptor do with a late request for an instance that it has forgotten?',
      ],
    },
    {
      checks: ['servers agree on their state'],
      guarantee: 'status() returns the same decided value on every peer',
      source: 'Paxos Made Simple §2.3',
      tests: [],
      questions: [
        'Does the proposer announce the value that was accepted, or the one passed to start()?',
        'Does your peer call config.report() for each protocol event? If it does, the ' +
          'invariant checks can point to the first incorrect step.',
      ],
    },
    {
      checks: ['every server learns what was chosen'],
      guarantee:
        'after start(seq), a peer that can reach a majority learns the value chosen in instance ' +
        'seq',
      source: 'Paxos Made Simple §2.3, §2.4',
      tests: [],
      questions: [
        "Does a peer that has learned an instance's value still reply to prepare and accept " +
          'requests for that instance?',
        'Can a peer forget an instance that a slow server has not executed yet?',
        'Does a proposer sleep before its first round, or wait for replies from more than a ' +
          'majority?',
      ],
    },
    {
      checks: [
        'an instance is forgotten only after all peers are done with it',
        'old instances are forgotten',
      ],
      guarantee: 'a peer permanently forgets exactly the instances that all servers are done with',
      source: 'the handout, "Forgetting"',
      tests: [],
      questions: [
        'How does a peer learn which instances the other servers have passed to done()?',
        'If a peer has never heard from a server, does it assume that the server still needs ' +
          'every instance?',
        'Does a restarted peer know which instances it has forgotten?',
      ],
    },
  ],
  figures: [calls, duel],
  lessons: [chosenValue],
  views,
});
