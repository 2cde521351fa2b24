import type { Lesson, Move, RunSpec, Scenario } from '../../../framework/authoring/index.ts';
import { scriptedClient } from '../../lab2-kv/cluster-view.ts';
import { bank } from '../../lab3-raft/bank/scenario.ts';
import { ANN, crash, names, S1, S2, S3, scripted } from '../../lab3-raft/lessons/script.ts';
import { SCRIPTED_TIMING } from '../../lab3-raft/timing.ts';
import { quietService } from '../cluster-view.ts';

/** The bank of the Raft lessons. A lesson can use only the scenarios of its own pack. */
export const kvRaftBank: Scenario = {
  ...bank,
  name: 'kvraft/bank',
  lab: 4,
  description: 'a bank account on Raft that detects repeated requests by serial numbers, as in §8',
};

/** Ann deposits $50, and retries until she gets a reply. */
function deposit(serials: boolean, moves: readonly Move[]): RunSpec {
  const run = scripted({
    params: { servers: 3, serials },
    timeouts: [
      [S1, 10],
      [S2, 500],
    ],
    payments: [[{ op: 'pay', amount: 50, atMs: 135 }]],
    moves,
  });
  return { ...run, scenario: kvRaftBank.name };
}

const lostReply: readonly Move[] = [
  { do: 'drop', from: S1, to: ANN, type: 'Pay.reply', n: 0 },
  crash(S1, 260),
];

/** Ann writes the balance in lab 4's service, and the first reply is lost. */
const versioned: RunSpec = {
  ...quietService,
  params: { ...quietService.params, ...SCRIPTED_TIMING, chaosMs: 1500 },
  edits: {
    withoutFaults: true,
    clients: [scriptedClient(ANN, 700, 'get k0', 'put k0', 'get k0')],
  },
  moves: [{ do: 'drop', from: 's0', to: ANN, type: 'put.reply', n: 0 }],
};

/** How the paper (§8) and lab 4 keep a retried request from taking effect twice. */
export const duplicateRequests: Lesson = {
  name: 'duplicate-requests',
  title: 'Raft 7: Requests that are sent twice',
  source: 'Raft §8, Lab 4',
  text:
    'Raft makes all servers of a bank apply the same log. It does not know what the entries ' +
    'mean, and so cannot tell that two of them are the same deposit. A customer who gets no ' +
    'reply will send her deposit again.',
  run: deposit(true, []),
  names: { ...names, k0: 'balance', 'c0.1': '$50' },
  steps: [
    {
      name: 'deposit',
      act: 'Deposit $50',
      cast: [
        { nodes: [S1, S2, S3], text: 'Raft servers. S1 is the leader.' },
        { nodes: [ANN], text: 'A customer. If she gets no reply, she tries the next server.' },
      ],
      panels: ['Logs', 'Balances'],
      windowMs: [134, 245],
      say: 'S1 commits the deposit and replies. Every server applies it to its balance.',
      highlight: [{ message: 'Pay' }, { message: 'Pay.reply' }],
    },
    {
      name: 'lost-reply',
      act: 'Lose the reply, and crash the leader',
      change: deposit(true, lostReply),
      setup: 'The same deposit is committed, but this time no reply reaches Ann.',
      ask: {
        question: 'What does Ann know about her deposit?',
        options: ['That it has failed', 'Nothing', 'That it has succeeded'],
        answer: 'Nothing',
        whyNot: {
          'That it has failed':
            'Silence can also mean that only the reply was lost, as it was here.',
          'That it has succeeded': 'She would hear the same silence if her request had been lost.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [134, 540],
      say:
        'The deposit has taken effect, and S2 has taken over. But Ann cannot tell a lost reply ' +
        'from a lost request. To be sure of her deposit, she must send it again.',
      highlight: [{ message: 'Pay' }, { message: 'Pay.reply', note: 'lost' }],
      shows: [{ node: S2, fields: { role: 'leader', balance: 50 }, byMs: 540 }],
    },
    {
      name: 'retry',
      act: 'Send the deposit again',
      change: deposit(false, lostReply),
      panels: ['Logs', 'Balances'],
      windowMs: [630, 740],
      say:
        'To S2, this is a new request, so it commits and applies it. Raft has done its job, ' +
        'because the logs agree. The service on top of it must detect the duplicate.',
      highlight: [
        { message: 'Pay', to: S2 },
        { message: 'Pay.reply', from: S2 },
        { panel: 'Logs', ids: [S2], indexes: [1, 2], note: 'one deposit, two entries' },
      ],
      reason: 'returns {balance:100}',
      violation: 'Ann has deposited $50, and her balance is $100.',
    },
    {
      name: 'serial-numbers',
      act: 'Number the requests',
      change: deposit(true, lostReply),
      setup:
        "In the paper's solution, Ann gives each request a serial number, and reuses it in a " +
        "retry. The service remembers each client's latest number and its result.",
      ask: {
        question: 'S1 has crashed. How does S2 know that number 1 was already applied?',
        options: ['It asks Ann', 'S1 told it in a heartbeat', 'It applied that entry itself'],
        answer: 'It applied that entry itself',
        whyNot: {
          'It asks Ann': 'Ann is retrying precisely because she does not know.',
          'S1 told it in a heartbeat': 'Raft sends only log entries, and knows nothing of clients.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [630, 830],
      say:
        'The numbers are in the log entries, so every server builds the same table, and saves ' +
        'it in snapshots. The retry is logged, but applying it only returns the old result.',
      highlight: [
        { message: 'Pay', to: S2, note: 'deposit $50, number 1' },
        { message: 'Pay.reply', from: S2 },
        { panel: 'Logs', ids: [S2, S3], indexes: [2], note: 'committed, but without effect' },
      ],
      shows: [{ node: S3, fields: { lastApplied: 2, balance: 50 }, byMs: 830 }],
    },
    {
      name: 'versions',
      act: "Use lab 4's versions instead",
      change: versioned,
      setup:
        'The key/value service of lab 4 has no table of clients. Ann reads the balance, and ' +
        'then sends "put $50 if the version is still 0". The reply is lost, so she retries.',
      ask: {
        question: 'What happens to the second put?',
        options: [
          'It is logged, and then rejected',
          'It is logged, and then stored',
          'Raft drops it',
        ],
        answer: 'It is logged, and then rejected',
        whyNot: {
          'It is logged, and then stored': 'The first put has already raised the version to 1.',
          'Raft drops it': 'Raft never looks inside a command.',
        },
      },
      windowMs: [1250, 2400],
      say:
        'Every server finds version 1 when it applies the retry, and changes nothing. But the ' +
        'old result is not stored anywhere, so Ann learns only ErrMaybe: the put may have worked.',
      highlight: [
        { message: 'put.reply', from: 's0', note: 'OK, lost' },
        { message: 'put', to: 's0', note: 'same put again' },
        { message: 'put.reply', from: 's0' },
        { node: ANN, note: 'ErrMaybe' },
        { panel: 'Keys on each replica', note: 'written once' },
      ],
    },
    {
      name: 'read-back',
      act: 'Read the balance',
      change: versioned,
      windowMs: [2950, 3050],
      say:
        'Ann reads the key, and finds her value. Both designs apply a request at most once. ' +
        'Serial numbers need a table on the servers, and versions leave this check to Ann.',
      highlight: [{ message: 'get' }, { message: 'get.reply' }],
    },
  ],
};
