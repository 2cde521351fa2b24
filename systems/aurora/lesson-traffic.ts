import { CORRECT, type Lesson, multipleChoice } from '../../framework/authoring/index.ts';

const RECORDS = 'Newest log records';
const TRAFFIC = 'Network traffic';
const WRITE = 'write, per storage node';
const RECOVERY = 'recovery, from all nodes';

export const onlyTheLog: Lesson = {
  name: 'only-the-log',
  title: 'Making six copies affordable',
  source: 'Aurora §3, §4.2.3, §4.3',
  text:
    'A database keeps its rows in large blocks, called pages. Aurora stores six copies of a ' +
    "bank's accounts on other machines, so whatever it writes crosses the network six times. The " +
    'network then limits how many deposits it can handle, unless it sends very little.',
  run: { scenario: 'aurora/traffic', seed: '1', edits: { withoutFaults: true } },
  names: { depositor: 'Ann', reader: 'Bob', k0: 'rent', k9: 'savings' },
  steps: [
    {
      name: 'cast',
      act: 'Meet the machines',
      panels: [RECORDS],
      cast: [
        {
          nodes: ['w0', 'w1'],
          text: 'Database servers. One is the writer, and the other stands by.',
        },
        {
          nodes: ['s0', 's1', 's2', 's3', 's4', 's5'],
          text: 'Storage nodes. Each has a copy of the database.',
        },
        {
          nodes: ['control', 'r0'],
          text: 'One appoints the writer. The other serves extra reads.',
        },
        { nodes: ['depositor', 'reader'], text: 'Customers. Ann deposits, and Bob reads.' },
      ],
      windowMs: [803, 806],
      say:
        "The bank has 320 accounts in four pages. Ann's deposit changes one account. The writer " +
        'confirms it when four of the six storage nodes have the change.',
      highlight: [
        { message: 'transact', note: 'deposit 1' },
        { panel: RECORDS, ids: ['change'] },
      ],
    },
    {
      name: 'pages',
      act: 'Send every changed page',
      change: { bug: 'AU14' },
      setup:
        'Try what a database does with an ordinary disk: after changing a row, write the page ' +
        'that contains it. Ann makes ten deposits.',
      windowMs: [821.9, 825],
      say:
        'To change one number, the writer sends about 80 accounts, six times over. Real pages ' +
        'hold 16 KB, and the databases before Aurora sent their log as well.',
      highlight: [
        { message: 'store', to: 's0', note: 'whole pages' },
        { message: 'store', to: 's2', note: 'whole pages' },
        { message: 'store', to: 's4', note: 'whole pages' },
        { panel: TRAFFIC, ids: [WRITE], note: 'sent to each of the six nodes' },
      ],
      reason: 'bytes per deposit',
      violation: 'A deposit costs as much traffic as the pages that it touches.',
    },
    {
      name: 'records',
      act: 'Send only the change',
      setup:
        'Real Aurora sends only a log record, such as "savings = 102". The writer never writes a ' +
        'page.',
      ask: multipleChoice('Who brings the stored pages up to date?', {
        'The writer, later in the background': 'That would send the pages after all, only later.',
        'The standby, from its own copy':
          'The standby stores nothing. It would also have to send pages over the network.',
        'Each storage node, by itself': CORRECT,
      }),
      windowMs: [821.9, 825],
      say:
        'A storage node is more than a disk: it applies the records to its own pages. The ' +
        'traffic now depends on the size of the change, and not on the size of a page.',
      highlight: [
        { message: 'store', to: 's0', note: 'savings = 102' },
        { message: 'store', to: 's2', note: 'savings = 102' },
        { message: 'store', to: 's4', note: 'savings = 102' },
        { panel: TRAFFIC, ids: [WRITE], note: 'far less than the pages' },
      ],
    },
    {
      name: 'replay',
      act: 'Replay the log after a crash',
      change: { bug: 'AU15' },
      panels: [TRAFFIC],
      setup:
        'The writer crashes and restarts with empty memory. An ordinary database now repeats ' +
        'all changes since its last checkpoint, a saved state. This one has no checkpoint.',
      windowMs: [1299, 1335],
      say:
        'The writer downloads hundreds of records from each node before it can serve Bob. The ' +
        'more it has written since a checkpoint, the longer it is down.',
      highlight: [
        { message: 'fence.reply', from: 's0', note: 'the whole log' },
        { message: 'fence.reply', from: 's2', note: 'the whole log' },
        { message: 'fence.reply', from: 's4', note: 'the whole log' },
        { panel: TRAFFIC, ids: [RECOVERY] },
      ],
      reason: 'bytes of the recovery',
      violation: 'The cost of a restart grows with the length of the log.',
    },
    {
      name: 'recover',
      act: 'Repeat the crash on real Aurora',
      panels: [TRAFFIC],
      setup: 'The storage nodes already apply the log, whether or not a writer is running.',
      ask: multipleChoice('What does the writer need before it can serve Bob?', {
        'A current copy of every page': 'It can fetch each page when a client first needs it.',
        'Only where the log ends': CORRECT,
        'Every record since the last backup':
          'That is the replay that the storage nodes make unnecessary.',
      }),
      windowMs: [1299, 1310],
      say:
        'The writer fetches only the last few records, to learn which one is the last durable ' +
        'record, and discards everything after it. It replays nothing, so a restart is quick.',
      highlight: [
        { message: 'fence.reply', from: 's0', note: 'last records' },
        { message: 'fence.reply', from: 's2', note: 'last records' },
        { message: 'fence.reply', from: 's4', note: 'last records' },
        { panel: TRAFFIC, ids: [RECOVERY] },
      ],
    },
    {
      name: 'read',
      act: 'Read an account after the restart',
      panels: [RECORDS],
      setup:
        'Bob asks for a balance, and the writer has no pages in memory. A write waits for only ' +
        'four of the six nodes, so some nodes may be behind.',
      ask: multipleChoice('How many storage nodes does the writer ask for the page?', {
        One: CORRECT,
        'Three, to be sure of a current one':
          'Only recovery needs that. Afterwards the writer tracks what each node has.',
        'All six, and compares them':
          'That would multiply the traffic that Aurora is built to avoid.',
      }),
      windowMs: [1331, 1335],
      say:
        "Each node's replies tell the writer how complete that node's log is. So the writer " +
        'picks one node that has everything, and that node builds the page from its records.',
      highlight: [
        { message: 'page' },
        { message: 'page.reply', note: 'built from the log' },
        { message: 'transact.reply', note: 'rent = 102' },
      ],
    },
  ],
};
