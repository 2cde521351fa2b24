import type {
  ClusterState,
  Lesson,
  Move,
  RunSpec,
  Slider,
} from '../../../framework/authoring/index.ts';
import { ANN, crash, names, pay, restart, S1, S2, S3, scripted } from './script.ts';

const CRASH_MS = 1200;
const END_MS = 4500;

/** S1 wins the first election, and Ann makes a deposit. All later timeouts are random. */
const bank = (...moves: readonly Move[]): RunSpec =>
  scripted({
    params: { servers: 3, timeoutMs: 400, chaosMs: END_MS },
    timeouts: [[S1, 10]],
    payments: [[pay(50, S1, 940)]],
    moves,
  });

/** Delays the first vote requests of the first two candidates. */
const slowRequests = [
  ['s0', 's1'],
  ['s0', 's2'],
  ['s2', 's0'],
  ['s2', 's1'],
].map(([from = '', to = '']): Move => {
  return { do: 'delay', from, to, type: 'RequestVote', n: 0, delayMs: 300 };
});

/** Returns the total time in which no running server was the leader of the latest term. */
function leaderlessMs({ servers }: ClusterState): number {
  const changes = servers
    .flatMap(({ id, updates }) => updates.map(({ atMs, fields }) => ({ id, atMs, fields })))
    .concat({ id: S1, atMs: CRASH_MS, fields: {} })
    .filter(({ atMs }) => atMs < END_MS)
    .toSorted((a, b) => a.atMs - b.atMs);
  let [total, latestTerm] = [0, 0];
  let leader: string | undefined;
  for (const [i, { id, atMs, fields }] of changes.entries()) {
    const term = Number(fields['term'] ?? 0);
    if (term > latestTerm || id === leader) leader = undefined;
    latestTerm = Math.max(latestTerm, term);
    if (fields['role'] === 'leader' && term === latestTerm) leader = id;
    if (leader === undefined) total += (changes[i + 1]?.atMs ?? END_MS) - atMs;
  }
  return total;
}

const timeoutSlider: Slider = {
  label: 'Election timeout',
  stops: [25, 50, 150, 400, 1500].map((timeoutMs) => ({
    label: `${timeoutMs} to ${2 * timeoutMs} ms`,
    change: { params: { timeoutMs } },
  })),
  initial: 2,
  seeds: ['1', '2'],
  measure: { label: 'Time without a leader', unit: 'ms', read: leaderlessMs },
};

/** "Raft uses randomized election timeouts to ensure that split votes are rare" (§5.2). */
export const splitVote: Lesson = {
  name: 'split-vote',
  title: 'Raft 1: Electing a leader',
  source: 'Raft §5.1, §5.2',
  text:
    'A bank that keeps an account on one server is closed whenever that server is down. Copies ' +
    'on several servers help only if they all apply the same payments in the same order. Raft ' +
    'makes the servers agree on that order, even if some of them crash.',
  run: { scenario: 'raft/quiet', seed: '1', params: { operations: 0 } },
  names,
  steps: [
    {
      name: 'deposit',
      act: 'Deposit $50',
      change: bank(),
      cast: [
        { nodes: [S1], text: 'The leader. It decides the order of the payments.' },
        { nodes: [S2, S3], text: "Followers. They copy the leader's log, its list of payments." },
        { nodes: [ANN], text: 'A customer.' },
      ],
      panels: ['Logs'],
      windowMs: [935, 990],
      say:
        'S1 appends the deposit to its log and sends it to the followers. It replies once a ' +
        'majority, two of the three servers, has stored it.',
      highlight: [
        { message: 'Pay' },
        { message: 'AppendEntries', note: 'store this' },
        { message: 'AppendEntries.reply', from: S2, note: 'stored' },
        { message: 'Pay.reply' },
      ],
      shows: [{ node: S1, fields: { balance: 50 }, byMs: 990 }],
    },
    {
      name: 'election',
      formerNumber: 1,
      act: 'Start without a leader',
      setup:
        'At first, all are followers. Each server runs an election timer of random length, drawn ' +
        'as a shrinking arc. When it expires, the server becomes a candidate: it starts a new ' +
        'term, which is a numbered election, and asks for votes.',
      ask: {
        question: 'Look at the timers. Which server will become the leader?',
        options: ['S1', 'S2', 'S3'],
        answer: 'S1',
        whyNot: {
          S2: 'S2 has the most time left, and is asked for its vote long before that ends.',
          S3: 'The timer of S3 expires second. By then, S3 has voted for another server.',
        },
      },
      panels: ['Election'],
      windowMs: [380, 472],
      say:
        'The timer of S1 expires first. Each server has one vote per term, and gives it to the ' +
        'first candidate that asks, unless its log is behind. S1 gets a majority, ' +
        'and leads term 1.',
      highlight: [
        { message: 'RequestVote', from: 's0' },
        { message: 'RequestVote.reply', to: 's0' },
      ],
      shows: [{ node: 's0', fields: { role: 'leader' }, byMs: 472 }],
    },
    {
      name: 'crash',
      act: 'Crash the leader',
      change: bank(crash(S1, CRASH_MS)),
      setup:
        'The leader sends each follower a small message, a heartbeat, every 100 ms. Each ' +
        "heartbeat restarts that follower's election timer. S1 is about to crash.",
      ask: {
        question: 'How will the followers find out?',
        options: ['S1 warns them', 'Ann reports it', 'Their timers run out'],
        answer: 'Their timers run out',
        whyNot: {
          'S1 warns them': 'A server that loses power has no chance to send anything.',
          'Ann reports it': 'Clients take no part in elections. They only look for the leader.',
        },
      },
      panels: ['Election', 'Logs'],
      windowMs: [1000, 1920],
      say:
        'The heartbeats stop, so a timer expires. S2 starts term 2, and wins with two of the ' +
        "three votes. The bank is open again, and Ann's deposit is in the new leader's log.",
      highlight: [
        { message: 'RequestVote', to: S3 },
        { message: 'RequestVote.reply', from: S3 },
      ],
      shows: [{ node: S2, fields: { role: 'leader', term: 2 }, byMs: 1920 }],
    },
    {
      name: 'return',
      act: 'Restart the old leader',
      change: bank(crash(S1, CRASH_MS), restart(S1, 2000)),
      setup: 'S1 comes back. The last term that it knows of is term 1, which it led.',
      panels: ['Logs'],
      windowMs: [1990, 2150],
      say:
        "Every message carries its sender's term, and the higher term always prevails. S1 sees " +
        'term 2 in the next heartbeat, and follows S2. If S1 had sent requests of term 1, they ' +
        'would have been rejected.',
      highlight: [{ message: 'AppendEntries', to: S1, note: 'heartbeat, term 2' }],
      shows: [{ node: S1, fields: { role: 'follower', term: 2 }, byMs: 2150 }],
    },
    {
      name: 'slow-requests',
      formerNumber: 2,
      act: 'Slow down the vote requests',
      change: { moves: slowRequests },
      setup:
        'Go back to the first election. This time, the vote requests of S1 and S3 take 300 ms ' +
        'to arrive. A candidate always votes for itself.',
      ask: {
        question: 'Who wins term 1?',
        options: ['S1, which asks first', 'No server', 'S2, which asks last'],
        answer: 'No server',
        whyNot: {
          'S1, which asks first': 'When its requests arrive, S2 and S3 have already voted.',
          'S2, which asks last': 'Its requests are fast, but S1 and S3 have already voted.',
        },
      },
      panels: ['Election'],
      windowMs: [460, 900],
      say:
        'All three timers expire before any request arrives, so each server spends its vote on ' +
        'itself. This is a split vote, and term 1 ends without a leader.',
      highlight: [
        { panel: 'Election', note: 'one vote each, and two are needed' },
        { message: 'RequestVote.reply', to: 's0', note: 'no, I voted for myself' },
      ],
      shows: [{ node: 's1', fields: { role: 'candidate', term: 1 }, byMs: 900 }],
    },
    {
      name: 'next-term',
      formerNumber: 3,
      act: 'Wait for the next timeout',
      change: { moves: slowRequests },
      setup: 'Each candidate drew a new random timeout when it started its election.',
      panels: ['Election'],
      windowMs: [900, 1140],
      say:
        'The new timeouts differ, so S1 is the only candidate in term 2, and wins. Randomness ' +
        'broke the tie without any coordination between the servers.',
      highlight: [{ node: 's0' }, { message: 'RequestVote.reply', to: 's0' }],
      shows: [{ node: 's0', fields: { role: 'leader' }, byMs: 1140 }],
    },
    {
      name: 'equal-timeouts',
      formerNumber: 4,
      act: 'Give all servers the same timeout',
      change: { bug: 'R3' },
      setup: 'Suppose that every timeout is exactly 500 ms, and the servers start together.',
      ask: {
        question: 'When is a leader elected?',
        options: ['In term 1', 'After a few terms', 'Never'],
        answer: 'Never',
        whyNot: {
          'In term 1': 'Raft has no tie-breaker, such as the lowest name. A vote is never moved.',
          'After a few terms': 'The timers restart together, so every term repeats the first.',
        },
      },
      panels: ['Election'],
      windowMs: [400, 1510],
      say:
        'All three timers expire together, so every server votes for itself in every term. ' +
        'Nothing wrong is ever stored, but the bank never opens.',
      highlight: [
        { panel: 'Election', note: 'the third split vote in a row' },
        { message: 'RequestVote.reply', to: 's0', note: 'no, I voted for myself' },
      ],
      shows: [{ node: 's0', fields: { role: 'candidate', term: 3 }, byMs: 1510 }],
      reason: 'no server has applied an entry after index 0',
      violation: 'All servers are up and connected, and yet they never elect a leader.',
    },
    {
      name: 'timeout',
      act: 'Choose the election timeout',
      change: bank(crash(S1, CRASH_MS)),
      setup: 'Heartbeats are 100 ms apart. S1 crashes once in this run of 4.5 seconds.',
      slider: timeoutSlider,
      panels: ['Election'],
      windowMs: [1000, 4400],
      say:
        'A long timeout notices a crash late. A timeout that is shorter than the gap between ' +
        'heartbeats deposes healthy leaders again and again, as the term numbers show. A good ' +
        'timeout is somewhat longer than that gap.',
    },
  ],
};
