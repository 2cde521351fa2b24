import {
  CORRECT,
  type ClientPlan,
  type Lesson,
  type RunSpec,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import type { Lie } from './liar.ts';

const NUMBERS = 'Sequence numbers';
const VOTES = 'Votes';
const REPLIES = 'Replies';

const client = (id: string, op: 'append' | 'get'): ClientPlan => ({
  id,
  settings: {},
  intents: [{ op, key: 'k0', thinkMs: 0 }],
});
const liar = (id: string, op: Lie): ClientPlan => ({ id, settings: {}, intents: [{ op }] });
const quietRun = (...clients: ClientPlan[]): Partial<RunSpec> => ({
  scenario: 'pbft/quiet',
  params: {},
  edits: { clients },
});

const oneRequest = quietRun(client('c0', 'append'));
/** The liar r3 invents its reply, and the honest replies are slower. */
const lyingReply: Partial<RunSpec> = {
  ...quietRun(client('c0', 'get'), liar('r3', 'wrong replies')),
  moves: ['r0', 'r1', 'r2'].map((from) => ({
    do: 'delay',
    from,
    to: 'c0',
    type: 'reply',
    n: 0,
    delayMs: 2,
  })),
};
const rivals = [client('c0', 'append'), client('c1', 'append'), liar('r0', 'two-faced')];

/** The primary's conflicting proposals, while the fourth replica is down. */
const threeGenerals: Partial<RunSpec> = {
  moves: [
    { do: 'crash', node: 'r3', atMs: 0 },
    { do: 'restart', node: 'r3', atMs: 50 },
  ],
};

export const twoFacedPrimary: Lesson = {
  name: 'two-faced-primary',
  title: 'Agreeing although a server lies',
  source: 'PBFT §4',
  text:
    "Four servers keep the waiting list for a concert's last ticket. One of them may have been " +
    'hacked: it can lie, and tell different lies to different listeners. Such a server is called ' +
    'Byzantine, and the others do not know which it is. PBFT keeps the list correct anyway, with ' +
    'signed messages and votes.',
  run: {
    scenario: 'pbft/two-faced',
    seed: '1',
    params: { clients: 2, operations: 2, keys: 1 },
    edits: { clients: rivals },
  },
  names: { c0: 'Ann', c1: 'Bob', k0: 'list', 'c0.0': 'Ann', 'c1.0': 'Bob', invented: 'Mallory' },
  steps: [
    {
      name: 'generals',
      act: 'Start with three generals',
      change: threeGenerals,
      panels: [],
      cast: [
        { nodes: ['r0'], text: 'The commander, who is a traitor.' },
        { nodes: ['r1', 'r2'], text: 'Loyal generals. They must both attack, or both retreat.' },
        { nodes: ['r3'], text: 'A fourth general, who is away for now.' },
      ],
      setup:
        'The name comes from a story about generals who can talk only through messengers. Any ' +
        'one of them may be a traitor, and a messenger may take any time.',
      windowMs: [0, 1],
      say:
        'The commander gives the two generals different orders. Each tells the other what it has ' +
        'heard, but neither knows whether the commander or the other general is lying.',
      highlight: [
        { message: 'pre-prepare', from: 'r0', to: 'r1', note: 'attack' },
        { message: 'pre-prepare', from: 'r0', to: 'r2', note: 'retreat' },
      ],
    },
    {
      name: 'three-are-too-few',
      act: 'Let three generals vote',
      change: threeGenerals,
      panels: [],
      setup:
        'A traitor can also stay silent, so no general can wait for all three votes. Suppose ' +
        'that two equal votes are enough, and that the messengers between r1 and r2 are slow.',
      ask: multipleChoice('What do the loyal generals do?', {
        'Both attack': 'r2 was told to retreat, and has the two votes that it needs for that.',
        'One attacks, and one retreats': CORRECT,
        'Both wait': 'Each has its own vote and that of the commander, which makes two.',
      }),
      windowMs: [0, 1],
      say:
        'Two majorities of three generals may share only the traitor, so three cannot tolerate ' +
        'one. With four generals, three votes can be required even if one is silent. Any two ' +
        'such groups share a loyal general. PBFT therefore uses four servers.',
      highlight: [
        { node: 'r1', note: 'two votes to attack' },
        { node: 'r2', note: 'two votes to retreat' },
      ],
    },
    {
      name: 'cast',
      act: 'Send a request to four servers',
      change: oneRequest,
      panels: [NUMBERS],
      cast: [
        { nodes: ['r0'], text: 'The primary. It proposes the order of the requests.' },
        { nodes: ['r1', 'r2', 'r3'], text: 'Backups. All four replicas keep a copy of the list.' },
        { nodes: ['c0'], text: 'A client. She signs her requests, so they cannot be forged.' },
      ],
      windowMs: [0, 1],
      say:
        'Ann asks to join the list. Call this request A. The primary proposes it as number 1 in ' +
        'the sequence. Replicas that execute the same requests in the same order will have the ' +
        'same list.',
      highlight: [
        { message: 'request' },
        { message: 'pre-prepare', note: 'number 1 is A' },
        { panel: NUMBERS, indexes: [1] },
      ],
    },
    {
      name: 'one-request',
      formerNumber: 1,
      act: 'Follow the request to its end',
      change: oneRequest,
      panels: [NUMBERS, VOTES],
      setup:
        "The backups do not take the primary's word, and hold two rounds of votes. Each vote " +
        'goes to all replicas, but only one arrow of each kind is drawn.',
      windowMs: [0, 2.6],
      say:
        'First each backup announces what it was told: a prepare. A replica that sees three ' +
        'matching votes announces that too: a commit. After three commits, it executes and ' +
        'replies. The second round ensures that enough replicas can vouch for the order if the ' +
        'primary is replaced.',
      highlight: [
        { message: 'pre-prepare', to: 'r1', note: 'number 1 is A' },
        { message: 'prepare', from: 'r1', to: 'r2', note: 'prepare: I heard A' },
        { message: 'commit', from: 'r2', to: 'r3', note: 'commit: 3 heard A' },
        { message: 'reply', from: 'r3', note: 'done' },
      ],
      shows: [{ node: 'r3', fields: { executed: 1 }, byMs: 2 }],
    },
    {
      name: 'first-reply',
      act: 'Believe the first reply',
      change: { ...lyingReply, bug: 'PB1' },
      panels: [REPLIES],
      setup:
        'Start again with an empty list. r3 has been hacked. Ann reads the list, and believes ' +
        'the first reply, as she could if servers only crashed.',
      windowMs: [0, 4.5],
      say:
        'r3 replies first, with an invented list. The other replicas agree on the truth, but ' +
        'that does not help a client who listens to only one.',
      highlight: [
        { message: 'reply', from: 'r3' },
        { node: 'c0', note: 'believes it' },
      ],
      reason: 'read "invented',
      violation: 'Ann was told that Mallory is on the list, but Mallory never joined.',
    },
    {
      name: 'replies',
      act: 'Wait for more replies',
      change: lyingReply,
      panels: [REPLIES],
      setup: 'r3 lies again. Ann knows that at most one of the four replicas is faulty.',
      ask: multipleChoice('What is the least that she must wait for?', {
        'Any two replies': 'If they differ, she cannot tell which one is the lie.',
        'Two equal replies': CORRECT,
        'All four replies': 'A faulty replica could then block her forever by staying silent.',
      }),
      windowMs: [0, 4.5],
      say:
        'Of two replicas that give the same result, at least one is honest. The liar cannot ' +
        'supply both, because it can sign only in its own name.',
      highlight: [{ message: 'reply' }, { panel: REPLIES, note: 'the lie has only one supporter' }],
    },
    {
      name: 'conflict',
      formerNumber: 2,
      act: 'Let the primary send conflicting proposals',
      panels: [NUMBERS, VOTES],
      setup:
        "Now the primary is the liar. Ann's request is A, and Bob's is B. r0 tells r1 that " +
        'number 2 is B, but tells r2 and r3 that it is A again. It votes for both.',
      ask: multipleChoice('Which request can get three votes as number 2?', {
        'Both of them': 'Six votes would need two replicas to vote twice, and only r0 does.',
        'Neither of them': 'r2, r3 and r0 all vote for A.',
        'Only A': CORRECT,
      }),
      windowMs: [0, 1],
      say:
        'Three votes are a quorum. Two quorums among four replicas share two replicas, and one ' +
        'of those is honest and votes only once. So the liar can stall r1, but cannot make ' +
        'honest replicas execute different requests.',
      highlight: [
        { message: 'pre-prepare', from: 'r0', to: 'r1', note: 'number 2 is B' },
        { message: 'pre-prepare', from: 'r0', to: 'r2', note: 'number 2 is A' },
        { message: 'pre-prepare', from: 'r0', to: 'r3', note: 'number 2 is A' },
        { panel: NUMBERS, indexes: [2] },
        { panel: VOTES, note: 'only A has a quorum' },
      ],
    },
    {
      name: 'timeout',
      formerNumber: 3,
      act: 'Let Bob wait',
      panels: [NUMBERS],
      setup:
        'r0 keeps proposing A, whose repeats have no effect, and B never gets a quorum. Bob ' +
        'sends his request to all replicas.',
      ask: multipleChoice('What do the backups do?', {
        'They vote to replace the primary': CORRECT,
        'They execute B on their own':
          'Without an agreed number, they might execute it at different places in the order.',
        'The first to notice takes over':
          'A lying backup could then seize control whenever it liked.',
      }),
      windowMs: [150, 153.6],
      say:
        'When three replicas ask for it, the next one in turn becomes primary. This is a view ' +
        'change. Their messages carry proof of earlier quorums, so r1 must keep every number ' +
        'that may have committed. Then it proposes B.',
      highlight: [
        { node: 'r1', note: 'takes over' },
        { message: 'view-change', to: 'r1', note: 'replace r0' },
        { panel: NUMBERS, ids: ['r1', 'r2', 'r3'], indexes: [4], note: "Bob's request at last" },
      ],
      shows: [{ node: 'r1', fields: { view: 1, phase: 'primary' }, byMs: 153.6 }],
    },
    {
      name: 'two-votes',
      formerNumber: 4,
      act: 'Let a backup follow every proposal',
      change: { bug: 'PB5' },
      panels: [NUMBERS, VOTES],
      setup:
        'Go back to the conflicting proposals, and drop one rule: a backup now also accepts a ' +
        'second proposal for a number. r0 tells r2 first A, and then B.',
      ask: multipleChoice('Which request gets three votes as number 2 now?', {
        'Still only A': "r2's second vote counts too, and joins those of r0 and r1.",
        'Both of them': CORRECT,
        'Only B, the later one': "r2's vote for A is already sent, and cannot be taken back.",
      }),
      windowMs: [0, 3],
      say:
        'The two quorums still share a replica that is no liar, r2. But that helps only if it ' +
        'votes once. Now r1 could execute B where r3 executes A.',
      highlight: [
        { node: 'r2', note: 'voted for both' },
        { panel: NUMBERS, ids: ['r2'], indexes: [2] },
        { panel: VOTES, note: 'r2 is in both quorums' },
      ],
      reason: 'number 2 of view 0',
      violation: 'r2 has voted for two different requests as number 2.',
    },
    {
      name: 'second-liar',
      formerNumber: 5,
      act: 'Add a second liar',
      panels: [NUMBERS, VOTES],
      change: {
        scenario: 'pbft/one-liar-too-many',
        edits: { clients: [...rivals, liar('r2', 'two-faced')] },
      },
      setup: 'The backups follow the rules again, but both r0 and r2 are hacked.',
      ask: multipleChoice('How many honest replicas must a quorum of three contain now?', {
        'Two, as before': 'Both liars can be in the quorum.',
        None: 'Liars cannot sign for others, so they supply only two votes.',
        'Just one': CORRECT,
      }),
      windowMs: [0, 2],
      say:
        'The liars form a quorum for A with r3. Nothing stops them from forming another for B ' +
        'with r1. Tolerating two liars takes seven replicas, and quorums of five.',
      highlight: [
        { message: 'pre-prepare', from: 'r0', to: 'r3', note: 'number 2 is A' },
        { message: 'pre-prepare', from: 'r0', to: 'r1', note: 'number 2 is B' },
        { message: 'prepare', from: 'r2', to: 'r3', note: 'vote for A' },
        { panel: VOTES, note: 'B lacks only the vote of the liar r2' },
      ],
      reason: 'fewer than f + 1 correct replicas have accepted',
      violation: 'A has a quorum although only one honest replica voted for it.',
    },
    {
      name: 'size',
      act: 'Tolerate more liars',
      change: oneRequest,
      panels: [VOTES],
      setup: 'To tolerate f liars, PBFT needs 3f + 1 replicas, and quorums of 2f + 1.',
      slider: {
        label: 'Liars to tolerate',
        initial: 1,
        stops: [1, 2, 3, 4].map((f) => ({
          label: `${f} of ${3 * f + 1}`,
          change: { params: { f } },
        })),
        measure: {
          label: 'Messages for one request',
          read: ({ messages, operations: [first] }) =>
            messages.filter(({ atMs }) => atMs <= first!.untilMs!).length,
        },
      },
      windowMs: [0, 2.6],
      say:
        'In both rounds of votes, each replica sends to every other. The cost therefore grows ' +
        'with the square of the number of replicas, which is why PBFT suits small groups.',
    },
  ],
  challenge,
};
