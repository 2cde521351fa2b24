import {
  type Challenge,
  CORRECT,
  type ClientOperation,
  type ClusterState,
  type Lesson,
  type RunSpec,
  type Move,
  multipleChoice,
  balanceRequest,
  longestWaitMs,
  transferRequest,
  completedOperations,
} from '../../framework/authoring/index.ts';

/**
 * The lesson's run has two ranges of one replica each. Range r0 stores key `k0`, and range r1
 * stores `k1`.
 */
const run: Lesson['run'] = {
  scenario: 'chardonnay/quiet',
  seed: '1',
  params: { clients: 1, operations: 1, keys: 2, warmUpMs: 0, chaosMs: 1000 },
};

const sendTransfer = transferRequest(200);
const delayDecision: Move = { do: 'delay', from: 'c1', to: 'r1-0', type: 'decision', n: 0 };
const readBoth = balanceRequest(225, 'k0', 'k1');

/** Neither account is cached, and reading one from disk takes 20 ms. */
const slowDisks: Partial<RunSpec> = {
  params: { ...run.params, diskMs: 20 },
  edits: { clients: [{ id: 'c0', settings: {}, intents: [] }] },
  moves: [sendTransfer],
};

/** Returns the completed transfers that the user sent, in the order in which they started. */
const newTransfers = (state: ClusterState): ClientOperation[] =>
  completedOperations(state, 'transfer').filter(({ client }) => client !== 'c0');

const challenge: Challenge = {
  title: 'Lose an update',
  text:
    'The ranges have a bug: they prepare a transaction without checking that it still holds its ' +
    'locks. Make two transfers commit although both have read the same balance.',
  run: { ...run, params: { ...run.params, giveUpMs: 50 } },
  bug: 'CD5',
  goal: { check: 'the transactions are strictly serializable' },
  maxMoves: 4,
  startMs: 200,
  hints: [
    'A range releases the locks of a transaction that has not prepared within 50 ms.',
    'Send a transfer, and delay its prepare messages. Then send a second transfer.',
  ],
  milestones: [
    { text: 'Two transfers commit', isReached: (state) => newTransfers(state).length > 1 },
    {
      text: 'The second transfer commits before the first',
      isReached: (state) =>
        newTransfers(state).some(({ untilMs }, i, all) => i > 0 && untilMs! < all[i - 1]!.untilMs!),
    },
  ],
  diff: {
    file: 'systems/chardonnay/rules.ts',
    correct: 'mayPrepare: (hasLocks) => hasLocks,',
    buggy: 'mayPrepare: () => true,',
  },
  solution: [
    sendTransfer,
    { do: 'delay', from: 'c1', to: 'r0-0', type: 'prepare', n: 0 },
    { do: 'delay', from: 'c1', to: 'r1-0', type: 'prepare', n: 0 },
    transferRequest(270),
  ],
  debrief:
    "The first transfer's locks timed out, and the second transfer changed both balances. The " +
    'first transfer then overwrote the balances with values computed from its stale reads. A ' +
    'correct range would have voted to abort it.',
};

export const wholeEpochs: Lesson = {
  name: 'whole-epochs',
  title: 'Short locks and lock-free reads on slow disks',
  source: 'Chardonnay, OSDI 2023',
  text:
    "A bank's accounts are on the disks of several servers in one data centre. A popular account " +
    'serves one transfer at a time, so locks must be brief, even though disks are slow. Reports ' +
    'should read many accounts consistently, without locks and without special clocks.',
  run,
  names: {
    c0: 'Zoe',
    c1: 'Ann',
    c2: 'Bob',
    c3: 'Cleo',
    k0: 'savings',
    k1: 'wallet',
    'c1.1.0': "Ann's transfer",
    'r0-0': 'West',
    'r1-0': 'East',
  },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the servers',
      cast: [
        {
          nodes: ['r0-0', 'r1-0'],
          text: 'Servers for two ranges of accounts. West has the savings, and East the wallet.',
        },
        { nodes: ['epochs'], text: 'A counter, the epoch, that advances every 10 ms.' },
        { nodes: ['store'], text: 'Records whether each transaction has committed.' },
        {
          nodes: ['c1', 'c0'],
          text: 'Clients. Ann moves $1 from the savings to the wallet, and Zoe is idle.',
        },
      ],
      change: { moves: [sendTransfer] },
      panels: ['Latest transaction'],
      windowMs: [203.8, 210],
      say:
        'Ann locks both accounts, and runs two-phase commit herself: both servers prepare the ' +
        'writes, store records the decision, and the servers apply the writes and release the ' +
        'locks.',
      highlight: [
        { message: 'prepare', note: 'prepare' },
        { message: 'ask', to: 'store', note: 'record: commit' },
        { message: 'decision' },
      ],
    },
    {
      name: 'slow-disk',
      act: 'Lock accounts that are on disk',
      setup:
        'Neither account is in memory, and a disk read takes 20 ms. In the obvious design, Ann ' +
        'locks each account, and its server then fetches it.',
      change: { ...slowDisks, bug: 'CD10' },
      panels: ['Locks'],
      windowMs: [199, 250],
      say:
        'The savings stay locked during both disk reads. The commit itself takes only a few ms, ' +
        'so the disks decide how many transfers per second this account can serve.',
      highlight: [{ message: 'lock' }, { panel: 'Locks', ids: ['r0-0'] }],
    },
    {
      name: 'dry-run',
      act: 'Run the transfer twice',
      setup:
        'Chardonnay first makes a dry run: Ann reads both accounts without locks, and throws the ' +
        'balances away. Then she runs the real transfer.',
      change: slowDisks,
      panels: ['Locks'],
      ask: multipleChoice('What does the dry run achieve?', {
        'It proves that the transfer will commit':
          'The balances can change before the real run, which must read them again.',
        'It brings the accounts into memory': CORRECT,
        'It reserves the accounts for Ann':
          'It takes no locks, so other clients can keep using the accounts.',
      }),
      windowMs: [199, 250],
      say:
        'The disk reads happen while nothing is locked. The real run finds both accounts in ' +
        'memory, and holds its locks for only a few round trips.',
      highlight: [
        { message: 'snapshot', from: 'c1', note: 'dry run' },
        { message: 'lock' },
        { panel: 'Locks', ids: ['r0-0'] },
      ],
    },
    {
      name: 'epoch',
      formerNumber: 1,
      act: 'Give the transfer an epoch',
      setup:
        'A read without locks needs a consistent snapshot. Each transaction therefore labels its ' +
        'writes with the current epoch, and a snapshot contains all writes up to one epoch. A ' +
        'later transaction on an account must never get an earlier epoch.',
      change: { moves: [sendTransfer] },
      panels: ['Latest transaction'],
      ask: multipleChoice('When does Ann read the epoch?', {
        'Before she takes her first lock':
          'While she waits for a lock, another transfer could commit first with a higher epoch.',
        'After she has released her locks':
          'The next transfer could then read the epoch before she does, and get a lower one.',
        'While she holds all of her locks': CORRECT,
      }),
      windowMs: [199, 209.8],
      say:
        'Ann reads epoch 21 while she holds both locks. Any transaction that gets one of these ' +
        'locks after her reads the same epoch or a later one.',
      highlight: [
        { message: 'lock' },
        { message: 'ask.reply', from: 'epochs', to: 'c1' },
        { message: 'prepare' },
        {
          panel: 'Latest transaction',
          ids: ['r0-0', 'r1-0'],
          note: 'the transfer is in epoch 21 at both servers',
        },
      ],
      shows: [{ node: 'r1-0', fields: { state: 'COMMITTED' }, byMs: 215 }],
    },
    {
      name: 'ignore-locks',
      formerNumber: 3,
      act: 'Read a finished epoch',
      setup:
        "Ann's commit message to East is delayed. Bob reads both accounts as of epoch 23, which " +
        'is over. Suppose that each server replies at once with what it has. The accounts hold ' +
        '$200 in total.',
      change: { moves: [sendTransfer, delayDecision, readBoth], bug: 'CD2' },
      panels: ['Latest transaction', 'Latest snapshot'],
      ask: multipleChoice('Which total does Bob see?', {
        $199: CORRECT,
        $200: 'The epoch is over, but East has not yet applied its half of the transfer.',
        $201: 'West has applied the withdrawal. It is the deposit that is missing.',
      }),
      windowMs: [224, 245],
      say:
        'No new transaction can join an epoch that has ended, but the writes of its transactions ' +
        'may still be in flight.',
      highlight: [
        { message: 'snapshot.reply', from: 'r0-0', to: 'c2', note: '$99' },
        { message: 'snapshot.reply', from: 'r1-0', to: 'c2', note: '$100' },
        { panel: 'Latest snapshot', ids: ['r0-0', 'r1-0'], note: 'the total is $199' },
      ],
      reason: 'read skew',
      violation: "Bob's snapshot contains only half of Ann's transfer.",
    },
    {
      name: 'late-commit',
      formerNumber: 2,
      act: 'Let East look at its locks',
      setup: "Bob's read again reaches East while Ann holds the lock on the wallet.",
      change: { moves: [sendTransfer, delayDecision, readBoth] },
      panels: ['Latest transaction', 'Latest snapshot'],
      ask: multipleChoice('For which transactions must the read wait?', {
        'All, until the wallet is idle':
          'A transaction that gets the lock after the read has arrived belongs to a later epoch.',
        'Those that hold the lock now': CORRECT,
        'None, if it uses the prepared value': 'A prepared transfer may still abort.',
      }),
      windowMs: [208, 245],
      say:
        'Only a current lock holder can still write into a past epoch. East waits for that one ' +
        'outcome. Bob takes no lock himself, so he never delays a writer.',
      highlight: [
        { node: 'r1-0', note: 'waits' },
        { panel: 'Latest snapshot', ids: ['r1-0'] },
        { message: 'decision', to: 'r1-0', note: 'commit, delayed' },
        { message: 'snapshot', to: 'r1-0' },
      ],
      shows: [{ node: 'r1-0', fields: { readers: 'waiting' }, byMs: 245 }],
    },
    {
      name: 'epoch-length',
      act: 'Change the length of an epoch',
      setup:
        'To see every finished transfer, Bob waits until the current epoch is over, and reads ' +
        'its snapshot.',
      change: { moves: [sendTransfer, balanceRequest(401, 'k0', 'k1')] },
      panels: ['Latest snapshot', 'Requests'],
      slider: {
        label: 'Epoch',
        stops: [5, 10, 25, 50, 100].map((epochMs) => ({
          label: `${epochMs} ms`,
          change: { params: { epochMs } },
          windowMs: [399, 410 + epochMs],
        })),
        initial: 1,
        measure: {
          label: "Bob's wait",
          unit: 'ms',
          read: (state) => longestWaitMs(state, 'audit'),
        },
      },
      say:
        'An up-to-date read waits for at most about one epoch, and writers do not wait for an ' +
        'epoch at all. Spanner makes the opposite choice: its writers wait for the clock.',
    },
  ],
  challenge,
};
