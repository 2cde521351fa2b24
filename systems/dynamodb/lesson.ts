import {
  type Challenge,
  CORRECT,
  type Lesson,
  type Move,
  multipleChoice,
  type RunSpec,
  completedOperations,
  transferRequest,
} from '../../framework/authoring/index.ts';

const sendTransfer = (atMs: number): Move => transferRequest(atMs, 'k1', 'k2');

/** One coordinator, three partitions, and no clients except those that a step starts. */
const quiet: Partial<RunSpec> = { scenario: 'dynamodb/quiet', edits: { clients: [] } };

/** The read of k2 by the scenario's client is delayed until a transfer has changed k1 and k2. */
const slowAudit: readonly Move[] = [
  { do: 'delay', from: 'co0', to: 'p2', type: 'get', n: 0 },
  sendTransfer(10),
];

const names = {
  c0: 'Ann',
  c1: 'Bob',
  c2: 'Cleo',
  k0: 'rent',
  k1: 'savings',
  k2: 'wallet',
  k3: 'travel',
  k4: 'gifts',
  'c0.0.0': "Ann's transfer",
  'c1.0.0': "Bob's transfer",
};

const challenge: Challenge = {
  title: 'Make an audit see half of a transfer',
  text:
    'This buggy coordinator returns the results of the first round of a read transaction without ' +
    'comparing them with the second round. Ann reads the savings and the wallet in one read ' +
    'transaction. Make her see a total balance that never existed.',
  run: { scenario: 'dynamodb/quiet', seed: '1' },
  names,
  bug: 'DD4',
  goal: { reason: 'audit' },
  maxMoves: 3,
  hints: [
    "The coordinator's gets may reach the two partitions at different times.",
    "Delay the coordinator's get to p2, and send a transfer in the meantime.",
  ],
  diff: {
    file: 'systems/dynamodb/coordinator.ts',
    correct: 'first.every(({ lsn }, i) => lsn === second[i]!.lsn),',
    buggy: 'true,',
  },
  milestones: [
    {
      text: 'A transfer commits',
      isReached: (state) => completedOperations(state, 'transfer').length > 0,
    },
    {
      text: "Ann's read is still in progress at that time",
      isReached: (state) =>
        completedOperations(state, 'transfer').some(({ untilMs }) =>
          completedOperations(state, 'audit').some(
            (audit) => audit.fromMs < untilMs! && untilMs! < audit.untilMs!,
          ),
        ),
    },
  ],
  solution: slowAudit,
  debrief:
    'The audit read the savings before the transfer and the wallet after it. A correct ' +
    'coordinator would have seen in the second round that the log sequence number of the savings ' +
    'had changed, and the client would have retried.',
};

export const oldRequest: Lesson = {
  name: 'old-request',
  title: 'Transactions in which no request waits',
  source: 'DynamoDB 2023, §3.2 to §3.5',
  text:
    'DynamoDB spreads a table over many partitions, and promises a quick reply to every request. ' +
    'Ann wants to move $1 between two items on different partitions, all or nothing. With ' +
    'ordinary locks, other requests would queue behind her. DynamoDB orders transactions by ' +
    'timestamps instead.',
  run: { scenario: 'dynamodb/old-request', seed: '1' },
  names,
  steps: [
    {
      name: 'nodes',
      act: 'Meet the table',
      cast: [
        {
          nodes: ['p0', 'p1', 'p2'],
          text: 'Partitions. p1 stores the savings, and p2 the wallet.',
        },
        { nodes: ['co0', 'co1', 'co2'], text: 'Coordinators. Any of them can run a transaction.' },
        { nodes: ['ledger'], text: 'Records each transaction and its outcome.' },
        { nodes: ['c0'], text: 'A client.' },
      ],
      change: { edits: { gone: ['again'] } },
      panels: ['Items'],
      windowMs: [0, 1.4],
      say:
        'Ann sends the whole transfer as one request, so no partition ever waits for a slow ' +
        'client. The coordinator gives it a timestamp from its clock, and records it in the ' +
        'ledger.',
      highlight: [{ message: 'write items' }, { message: 'ask', from: 'co1' }],
    },
    {
      name: 'prepare',
      formerNumber: 1,
      act: 'Prepare the transfer',
      setup: 'The coordinator asks both partitions whether they can apply their half.',
      change: { edits: { gone: ['again'] } },
      panels: ['Items'],
      windowMs: [0, 2.2],
      say:
        'Each partition marks its item as pending, and votes yes. The balances have not changed, ' +
        'and a plain read of one item still gets its reply at once.',
      highlight: [
        { message: 'prepare' },
        { message: 'prepare.reply' },
        { panel: 'Items', ids: ['k1', 'k2'] },
      ],
    },
    {
      name: 'commit',
      act: 'Commit the transfer',
      change: { edits: { gone: ['again'] } },
      panels: ['Items', 'Ledger'],
      windowMs: [2.2, 5.2],
      say:
        'The decision goes into the ledger first, so that another coordinator can finish the job ' +
        "after a crash. Each partition then stores the new balance with the transaction's " +
        'timestamp, and forgets the transaction.',
      highlight: [
        { message: 'commit' },
        { message: 'write items.reply' },
        { panel: 'Items', ids: ['k1', 'k2'] },
      ],
    },
    {
      name: 'conflict',
      act: 'Send two transfers at once',
      setup: "Bob's transfer reaches the partitions while Ann's has marked both items as pending.",
      change: { ...quiet, moves: [sendTransfer(10), sendTransfer(11)] },
      panels: ['Items', 'Requests'],
      ask: multipleChoice("What do the partitions do with Bob's transfer?", {
        "Queue it behind Ann's":
          'A queue would make the time of a reply unpredictable, and could deadlock.',
        "Let it replace Ann's":
          "They have voted yes on Ann's transfer, which may already have committed.",
        'Reject it at once': CORRECT,
      }),
      windowMs: [9, 13.4],
      say:
        'Bob must try again. No request waits at a partition, so there are no lock queues and no ' +
        'deadlocks.',
      highlight: [
        { message: 'prepare.reply', note: 'no' },
        { panel: 'Items', ids: ['k1', 'k2'] },
      ],
    },
    {
      name: 'no-timestamps',
      formerNumber: 3,
      act: 'Deliver an old request again',
      setup:
        "A second after Ann's transfer, the network delivers copies of its prepare and commit to " +
        'p1. Suppose that a partition checks only that the item is not pending.',
      change: { bug: 'DD1' },
      panels: ['Items'],
      ask: multipleChoice('The savings held $99. What do they hold afterwards?', {
        $98: CORRECT,
        $99: 'p1 keeps no list of finished transactions, so the copies look new.',
        $100: 'Nothing cancels the first withdrawal.',
      }),
      windowMs: [998, 1511],
      say:
        'p1 treats the copies as a new transfer. It needs a way to reject a request that belongs ' +
        'to the past, without remembering every request.',
      highlight: [
        { panel: 'Items', ids: ['k1'], note: 'withdrawn twice' },
        { message: 'commit.reply', from: 'p1', note: 'committed again' },
      ],
      reason: 'audit',
      violation: 'One transfer took $2 from the savings, and added only $1 to the wallet.',
    },
    {
      name: 'timestamps',
      formerNumber: 2,
      act: 'Compare timestamps',
      setup:
        'The same copies arrive at a real partition. The prepare carries the timestamp of its ' +
        'transaction.',
      panels: ['Items'],
      ask: multipleChoice('What does p1 compare the timestamp of the prepare with?', {
        'Its own clock':
          'Clocks differ between nodes, and a copy can arrive after any delay, however short.',
        'The timestamp of the item': CORRECT,
        'The entry in the ledger':
          'A partition votes from its own state, without asking any other node.',
      }),
      windowMs: [998, 1004],
      say:
        'A prepare must have a higher timestamp than the item. This one does not, so p1 rejects ' +
        'it. The same rule makes all partitions apply transactions in the order of their ' +
        'timestamps.',
      highlight: [
        { message: 'prepare.reply', from: 'p1', note: 'no, too late' },
        { panel: 'Items', ids: ['k1'], note: 'already has the timestamp of this prepare' },
      ],
    },
    {
      name: 'read-twice',
      act: 'Read both items during a transfer',
      setup:
        'Ann reads the savings and the wallet together. Her read of the wallet is delayed, and ' +
        "Bob's transfer commits in between. The coordinator now holds $100 and $101.",
      change: { scenario: 'dynamodb/quiet', moves: slowAudit },
      panels: ['Items', 'Requests'],
      ask: multipleChoice('How does the coordinator notice the problem?', {
        'It reads both items again': CORRECT,
        'Its reads have locked the items':
          'A read transaction changes nothing at a partition, which keeps reads cheap.',
        'It fetches older versions': 'A partition stores only the latest version of an item.',
      }),
      windowMs: [0, 102.2],
      say:
        'A read transaction has two rounds, and succeeds only if no item has changed or is ' +
        'pending. The savings have changed, so Ann is told to try again.',
      highlight: [
        { message: 'get.reply', from: 'p1' },
        { message: 'get.reply', from: 'p1' },
        { message: 'read items.reply', note: 'try again' },
      ],
    },
    {
      name: 'contention',
      act: 'Add clients that want the same items',
      setup:
        'All clients send the same transfer at almost the same moment, and retry after a random ' +
        'delay if it is rejected.',
      change: quiet,
      panels: ['Items'],
      slider: {
        label: 'Clients',
        stops: [1, 2, 4, 8].map((count) => ({
          label: String(count),
          change: { moves: Array.from({ length: count }, (_, i) => sendTransfer(10 + i / 10)) },
        })),
        initial: 1,
        seeds: ['1', '2', '3'],
        measure: {
          label: 'Attempts per transfer',
          read: (state) =>
            state.messages.filter(({ type }) => type === 'write items').length /
            completedOperations(state, 'transfer').length,
        },
      },
      names: { c3: 'Dan', c4: 'Eve', c5: 'Finn', c6: 'Gus', c7: 'Hal' },
      windowMs: [9, 200],
      say:
        'Every attempt gets a quick reply, but under contention more of those replies are ' +
        'rejections. The design suits tables in which transactions rarely want the same item.',
    },
  ],
  challenge,
};
