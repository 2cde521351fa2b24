import {
  CORRECT,
  type Lesson,
  longestWaitMs,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { append, crashedMiddle, cutOffS2, run, slowLink } from './lesson-runs.ts';

export const cutOffTail: Lesson = {
  name: 'cut-off-tail',
  title: 'Three copies that behave like one',
  source: 'Chain replication §2, §3; CRAQ §2.3',
  text:
    'A shop keeps each shopping cart on three servers, so that the cart survives a crash. The ' +
    'copies cannot all change at the same instant. Yet once Bob is told that milk is in the ' +
    'cart, every later read must show the milk.',
  run,
  names: {
    c0: 'Ann',
    c1: 'Bob',
    c2: 'Cleo',
    c3: 'Dan',
    k0: 'cart',
    'c0.0': 'tea',
    'c1.0': 'milk',
    'c2.0': 'eggs',
    'c3.0': 'rice',
  },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the chain',
      cast: [
        {
          nodes: ['s0', 's1', 's2'],
          text: 'Servers in a fixed order, from the head to the tail. Each has a copy of the cart.',
        },
        {
          nodes: ['m0'],
          text:
            'The master. It removes failed servers from the chain, and numbers each new chain ' +
            'with an epoch.',
        },
        { nodes: ['c0'], text: 'A client. She reads the cart, which is still empty.' },
      ],
      panels: ['Requests'],
      windowMs: [0, 20],
      say:
        'Every read goes to the tail, which replies from its own copy without asking any other ' +
        'server.',
      highlight: [{ message: 'query' }, { message: 'reply', note: 'empty' }],
    },
    {
      name: 'update',
      formerNumber: 1,
      act: 'Add milk to the cart',
      setup:
        'Bob sends his update to the head. Each server applies it and passes it to the next one.',
      change: { moves: [append(100)] },
      windowMs: [99, 125],
      say:
        'The tail gets the update last, and replies to Bob. At that moment every server has the ' +
        'milk, so it survives even if two of the three crash.',
      highlight: [
        { message: 'update', note: 'add milk' },
        { message: 'forward', from: 's0' },
        { message: 'forward', from: 's1' },
        { message: 'reply', from: 's2', note: 'done' },
        { panel: 'Histories', indexes: [1], note: 'on every server before the reply' },
      ],
    },
    {
      name: 'head-replies',
      act: 'Let the head reply instead',
      setup:
        'A reply from the head would reach Bob sooner. Try that while the link from s1 to s2 is ' +
        'slow. Bob is told "done", and then Cleo reads the cart.',
      change: { bug: 'CR1', moves: slowLink },
      ask: multipleChoice('What does Cleo read?', {
        'A cart with milk':
          'Two servers have the milk, but Cleo reads from the tail, which does not.',
        'Nothing for a while':
          'The tail does not know that an update is on its way, so it has no reason to wait.',
        'An empty cart': CORRECT,
      }),
      windowMs: [99, 120],
      say:
        'The head confirmed an update that the tail did not have yet. The clients can now see ' +
        'that there are several copies.',
      highlight: [
        { message: 'reply', from: 's0', note: 'done' },
        { message: 'reply', from: 's2', to: 'c2', note: 'empty' },
        { panel: 'Histories', ids: ['s2'], note: 'the milk has not arrived' },
        { panel: 'Requests', ids: ['c1', 'c2'] },
      ],
      reason: 'c2',
      violation:
        'Bob was told that milk is in the cart. Cleo read the cart after that, and it was empty.',
    },
    {
      name: 'tail-replies',
      act: 'Let the tail reply again',
      setup:
        'The link is just as slow, and Cleo again reads an empty cart while the milk is on its ' +
        'way.',
      change: { moves: slowLink },
      ask: multipleChoice('Is the empty cart a wrong result this time?', {
        'No, Bob is still waiting': CORRECT,
        'Yes, Bob started first':
          "An update may take effect at any moment before its reply. Cleo's read counts as " +
          'coming first.',
        'Yes, a majority has the milk':
          'A chain does not count majorities. An update takes effect when it reaches the tail.',
      }),
      windowMs: [99, 120],
      say:
        'No client has been told about the milk yet. The tail replies to both updates and reads, ' +
        'so clients see the order of events at one server, as if there were only one copy.',
      highlight: [
        { node: 'c1', note: 'still waiting' },
        { message: 'reply', from: 's2', to: 'c2', note: 'empty' },
        { panel: 'Requests', ids: ['c1', 'c2'] },
      ],
    },
    {
      name: 'middle',
      act: 'Crash the middle server',
      setup:
        's1 gets the milk from the head, but crashes before the tail has it. The master then ' +
        'links s0 to s2.',
      change: { moves: crashedMiddle },
      ask: multipleChoice('How does the milk reach the tail?', {
        'The master sends it': 'The master knows the order of the servers, but none of their data.',
        'It is lost': 'The head has applied it, so the copies would differ forever.',
        's0 sends it again': CORRECT,
      }),
      windowMs: [99, 560],
      askAtMs: 104,
      say:
        'A server keeps each update that it has passed on until the tail has acknowledged it. s0 ' +
        'sends those updates to its new successor, so the chain has no gap.',
      highlight: [
        { message: 'forward', from: 's0', to: 's2' },
        { panel: 'Histories', ids: ['s0', 's2'], indexes: [1] },
      ],
    },
    {
      name: 'cut-off',
      formerNumber: 2,
      act: 'Cut the tail off from the other servers',
      setup:
        'The paper assumes that a failed server stops, but s2 is only unreachable. This chain ' +
        'therefore adds leases: a server may reply for only 300 ms after it last contacted the ' +
        'master. Meanwhile, Cleo adds eggs.',
      change: { moves: [append(100), cutOffS2, append(400)] },
      ask: multipleChoice('When does the master make s1 the new tail?', {
        'When s2 misses one heartbeat':
          's2 could still be replying to reads, so the chain would have two tails.',
        'When the lease of s2 has expired': CORRECT,
        'When s2 confirms that it has stopped':
          'A crashed or unreachable server cannot confirm anything, so the chain would wait ' +
          'forever.',
      }),
      windowMs: [201, 640],
      say:
        'Once the lease has expired, s2 has stopped replying. s1 already has every update that ' +
        's2 had, so it takes over without copying anything, and confirms the eggs.',
      highlight: [
        { node: 's1', note: 'new tail' },
        { node: 's2', note: 'lease expired' },
        { message: 'reply', from: 's1', note: 'done' },
        { panel: 'Histories', ids: ['s2'], note: 's2 never got the eggs' },
      ],
      shows: [{ node: 's1', fields: { role: 'tail', epoch: 2 }, byMs: 640 }],
    },
    {
      name: 'no-lease',
      formerNumber: 3,
      act: 'Let the old tail ignore its lease',
      setup:
        'Ann is cut off together with s2. On the other side, s1 becomes the tail and confirms ' +
        'that Bob has added rice.',
      change: {
        scenario: 'chain/cut-off',
        params: { clients: 2, operations: 20 },
        bug: 'CR3',
      },
      names: { 'c1.1': 'milk', 'c1.5': 'eggs', 'c1.6': 'rice' },
      ask: multipleChoice('What does Ann get when she reads the cart?', {
        'An error from s2':
          'No message from the master can reach s2, so s2 still believes that it is the tail.',
        'The cart with rice': 'The update cannot cross the partition.',
        'The cart without rice': CORRECT,
      }),
      windowMs: [560, 700],
      say:
        'There are now two tails. No message can tell s2 that it was replaced, so only its own ' +
        'clock could have stopped it.',
      highlight: [
        { node: 's2', note: 'still replies' },
        { message: 'reply', from: 's1', note: 'rice added' },
        { message: 'reply', from: 's2', note: 'milk, eggs' },
        { panel: 'Histories', ids: ['s2'], note: 's2 never got the rice' },
      ],
      reason: 'c1',
      violation:
        'Bob was told that rice is in the cart. Ann read the cart after that, and the rice was ' +
        'missing.',
    },
    {
      name: 'lease-length',
      act: 'Change the length of the lease',
      setup: 'The tail is cut off again, and Bob adds milk just afterwards.',
      change: { moves: [cutOffS2, append(210)] },
      slider: {
        label: 'Lease',
        stops: [100, 300, 600, 1200].map((leaseMs) => ({
          label: `${leaseMs} ms`,
          change: { params: { leaseMs } },
          windowMs: [199, 400 + 1.5 * leaseMs],
        })),
        initial: 1,
        measure: {
          label: "Bob's wait",
          unit: 'ms',
          read: (state) => longestWaitMs(state, 'append'),
        },
      },
      say:
        'An update needs every server in the chain, so one failure blocks all updates until the ' +
        'master has removed that server. A short lease shortens the outage, but also removes ' +
        'servers that are merely slow.',
    },
    {
      name: 'craq',
      act: 'Read from any server, with CRAQ',
      setup:
        'One tail limits how many reads a chain can serve, so in CRAQ every server replies to ' +
        'reads. Cleo asks s1, which has the milk, but has not heard that the tail has it.',
      change: {
        scenario: 'craq/chaos',
        world: { profile: 'steady' },
        edits: { withoutFaults: true },
        moves: slowLink,
      },
      ask: multipleChoice('What does s1 do?', {
        'It asks the tail first': CORRECT,
        'It returns the milk': 'A later read at the tail could then return the older, empty cart.',
        'It returns the old cart':
          'The tail may have confirmed the milk a moment ago, and then the old cart would be ' +
          'stale.',
      }),
      windowMs: [99, 120],
      say:
        's1 asks the tail for the number of its latest update, and returns that version of the ' +
        'cart. When no update is in progress, a server replies alone, so reads spread over the ' +
        'whole chain.',
      highlight: [
        { message: 'query', from: 'c2' },
        { message: 'version' },
        { message: 'version.reply' },
        { message: 'reply', to: 'c2', note: 'empty' },
      ],
    },
  ],
  challenge,
};
