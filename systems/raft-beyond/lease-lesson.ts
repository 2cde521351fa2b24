import type {
  Challenge,
  ClusterState,
  Lesson,
  RunSpec,
  Slider,
} from '../../framework/authoring/index.ts';
import type { RequestVoteReply } from '../../raft/index.ts';
import type { Outcome } from './contract.ts';
import { START_MS } from './scenarios.ts';
import { names } from './view.ts';

/** Returns the time at which a successor of s0 got its first vote, or Infinity if none did. */
function electedMs({ messages }: ClusterState): number {
  const vote = messages.find(
    ({ type, to, content }) =>
      type === 'RequestVote.reply' && to !== 's0' && (content as RequestVoteReply).voteGranted,
  );
  return vote?.atMs ?? Infinity;
}

/** The time at which the scenario ends the partition. */
const HEAL_MS = 2500;

/** Returns how long s0 kept serving reads after its successor was elected, in ms. */
function overlapMs(state: ClusterState): number {
  const last = state.messages.findLast(
    ({ type, from, atMs, content }) =>
      atMs < HEAL_MS &&
      type === 'read.reply' &&
      from === 's0' &&
      (content as Outcome).status === 'ok',
  );
  return Math.max(0, (last?.atMs ?? 0) - electedMs(state));
}

/** Makes the clock of s0 slow and the other clocks fast. The only client reads every 20 ms. */
function drifting(percent: number): RunSpec['edits'] {
  const [atMs, driftPpm] = [START_MS, percent * 10_000];
  const intents = Array.from({ length: 110 }, () => ({ op: 'get', key: 'k0', thinkMs: 20 }));
  return {
    clients: [
      { id: 'c0', settings: {}, intents },
      { id: 'c1', settings: {}, intents: [] },
    ],
    faults: [
      { id: 'slow clock', kind: 'clock', node: 's0', atMs, driftPpm: -driftPpm },
      { id: 'fast clocks', kind: 'clock', node: ['s1', 's2'], atMs, driftPpm },
    ],
  };
}

const accurateClocks = { edits: { gone: ['slow clock', 'fast clocks'] } };

const driftSlider: Slider = {
  label: 'Clock drift',
  stops: [1, 10, 30, 40, 50].map((percent) => ({
    label: `${percent}%`,
    change: { edits: drifting(percent) },
  })),
  initial: 1,
  seeds: ['1', '2'],
  measure: {
    label: 'Time that S1 serves reads after its replacement',
    unit: 'ms',
    read: overlapMs,
  },
};

const challenge: Challenge = {
  title: 'Read from a leader that has transferred its leadership',
  text:
    'With this bug, a leader keeps its lease after it has handed over to a follower with a ' +
    'TimeoutNow message, which starts an election at once. Make it serve a read using its lease ' +
    'after another server has been elected.',
  run: {
    scenario: 'raft-beyond/quiet',
    seed: '1',
    params: { nodes: 3, groups: 1, keys: 1, clients: 1, operations: 1, reads: 'lease' },
  },
  bug: 'RB5',
  goal: { check: 'no leader is elected during a lease' },
  maxMoves: 4,
  startMs: 300,
  hints: [
    'TimeoutNow must reach S2, but S1 must not learn of the election that follows.',
    'Request a leadership transfer, and step until TimeoutNow has arrived. Then partition S1 ' +
      'from the other servers, and request a read.',
  ],
  names: { ...names, 'c0.0': 'milk' },
  milestones: [
    {
      text: 'TimeoutNow reaches a follower',
      isReached: ({ messages }) => messages.some(({ type }) => type === 'TimeoutNow'),
    },
    { text: 'That follower gets a vote', isReached: (state) => electedMs(state) < Infinity },
    {
      text: 'S1 gets a read after that',
      isReached: (state) =>
        state.messages.some(
          ({ type, to, atMs }) => type === 'read' && to === 's0' && atMs > electedMs(state),
        ),
    },
  ],
  diff: {
    file: 'systems/raft-beyond/rules.ts',
    correct: 'mayUseLease: (hasSentTimeoutNow) => !hasSentTimeoutNow,',
    buggy: 'mayUseLease: () => true,',
  },
  solution: [
    { do: 'request', intent: { op: 'transfer', server: 's1', thinkMs: 0 }, atMs: 300 },
    { do: 'partition', sides: [['s0'], ['s1', 's2']], atMs: 301.2 },
    { do: 'request', intent: { op: 'get', key: 'k0', thinkMs: 0 }, atMs: 350 },
  ],
  debrief:
    "The lease relied on the followers' promise not to vote, but TimeoutNow overrides that " +
    'promise. The old leader never heard of the election, so it kept serving reads until its ' +
    'lease expired.',
};

export const leaseLesson: Lesson = {
  name: 'lease-with-a-slow-clock',
  title: 'Fast reads with a lease',
  source: 'Ongaro 2014, §6.4',
  text:
    'Ann reads a shopping list, stored on three Raft servers, far more often than Bob changes ' +
    'it. The leader could reply from its own copy, but only if it has not been replaced in the ' +
    'meantime. How can it know that cheaply?',
  run: { scenario: 'raft-beyond/slow-clock', seed: '1' },
  names,
  steps: [
    {
      name: 'round',
      act: 'Confirm a read with heartbeats',
      change: { scenario: 'raft-beyond/slow-clock-round', edits: drifting(1) },
      cast: [
        { nodes: ['s0', 's1', 's2'], text: 'Raft servers. S1 is the leader.' },
        { nodes: ['c0'], text: 'Reads the list all the time.' },
        { nodes: ['c1'], text: 'Will add milk to the list.' },
      ],
      panels: ['Logs'],
      windowMs: [226.9, 229.2],
      say:
        'S1 asks the followers whether it is still their leader, and replies once a majority ' +
        'agrees. The read needs no log entry, but it waits for a round trip.',
      highlight: [
        { message: 'read', from: 'c0' },
        { message: 'Heartbeat', to: 's1', note: 'still the leader?' },
        { message: 'Heartbeat.reply', from: 's1', note: 'yes' },
        { message: 'read.reply', to: 'c0' },
      ],
    },
    {
      name: 'lease',
      formerNumber: 1,
      act: 'Use a lease, and cut the leader off',
      change: accurateClocks,
      setup:
        'Now a follower promises not to vote for 1000 ms after each heartbeat. The promises of ' +
        'a majority form a lease. A partition has just separated S1 and Ann from the others.',
      ask: {
        question: 'For how long may S1 serve reads on its own?',
        options: ['Not at all', 'A little under 1000 ms', 'Until it hears of a new leader'],
        answer: 'A little under 1000 ms',
        whyNot: {
          'Not at all': 'No other leader can be elected while the followers keep their promise.',
          'Until it hears of a new leader': 'That news cannot cross the partition.',
        },
      },
      windowMs: [299, 340.6],
      say:
        'S1 replies without asking anyone. It trusts its lease for only 818 ms, in case its own ' +
        "clock is up to 10% slow and the followers' clocks are up to 10% fast.",
      highlight: [
        { message: 'read', from: 'c0' },
        { message: 'read.reply', from: 's0' },
        { panel: 'Configurations', ids: ['s0'], note: 'the lease lets S1 reply alone' },
      ],
    },
    {
      name: 'expiry',
      act: 'Wait, with accurate clocks',
      change: accurateClocks,
      windowMs: [340.6, 2400],
      say:
        'The lease of S1 ends before the promises do. By the time that S2 is elected and commits ' +
        "Bob's write, S1 has stopped serving reads. Ann has to wait, but reads nothing outdated.",
      highlight: [
        { node: 's0', note: 'lease has ended' },
        { message: 'append.reply', from: 's1', note: 'write committed' },
        { panel: 'Configurations', ids: ['s1'], note: 'one lease at a time' },
      ],
    },
    {
      name: 'drift',
      formerNumber: 2,
      act: 'Let the clocks drift by 50%',
      setup:
        'Now the clock of S1 runs 50% slow, and the other clocks run 50% fast. Bob adds milk ' +
        'through a new leader, and then Ann asks S1.',
      ask: {
        question: 'What does Ann read?',
        options: ['The empty list', 'The list with milk', 'Nothing'],
        answer: 'The empty list',
        whyNot: {
          'The list with milk': "Bob's write has not crossed the partition.",
          Nothing: 'By the slow clock of S1, its lease has not ended yet.',
        },
      },
      windowMs: [340, 1841],
      say:
        'The promises ended early, and the lease ends late, so two leaders serve reads at once. ' +
        'The code has no bug. The clocks have broken its assumption.',
      highlight: [
        { node: 's0', note: 'slow clock' },
        { message: 'append.reply', from: 's1', note: 'write committed' },
        { message: 'read.reply', from: 's0' },
        { panel: 'Configurations', ids: ['s0', 's1'], note: 'two leases at once' },
      ],
      reason: 'c0',
      violation: "Ann reads an empty list after Bob's milk was confirmed.",
    },
    {
      name: 'drift-without-lease',
      formerNumber: 3,
      act: 'Go back to heartbeats, with the same clocks',
      change: { scenario: 'raft-beyond/slow-clock-round' },
      panels: ['Logs'],
      windowMs: [299, 1870],
      say:
        'No follower replies to S1, so S1 never serves the read. Confirming reads with ' +
        'heartbeats costs a round trip, but is safe however much the clocks drift.',
      highlight: [
        { node: 'c0', note: 'waiting' },
        { message: 'Heartbeat', from: 's0' },
        { panel: 'Logs', ids: ['s1', 's2'], indexes: [3], note: 'S1 lacks this write' },
      ],
    },
    {
      name: 'margin',
      act: 'Vary the drift',
      change: { edits: drifting(10) },
      setup: 'S1 has a lease and a slow clock, and is cut off. The other clocks are fast.',
      slider: driftSlider,
      panels: ['Configurations'],
      windowMs: [299, 2000],
      say:
        'Up to the assumed 10%, the lease always ends in time. Beyond that, it depends on luck ' +
        'whether the election comes late enough, and the unsafe period grows with the drift.',
    },
  ],
  challenge,
};
