import {
  CORRECT,
  type Lesson,
  longestWaitMs,
  multipleChoice,
  textRequest,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { addMilk, quiet, quietNames, slowBackup } from './lesson-runs.ts';

export const readsWithoutARound: Lesson = {
  name: 'reads-without-a-round',
  title: 'Reading from any replica, with leases',
  source: 'Grove, SOSP 2023',
  text:
    'A shop keeps its carts on three replicas, and most requests are reads. Each replica should ' +
    'reply to reads alone, yet no read may return an outdated cart, even while a replica is ' +
    "being replaced. The Grove paper proves such a store correct. This lesson shows the store's " +
    'protocol, and not the proof.',
  run: { scenario: 'grove/cut-off', seed: '1', params: { clients: 2, operations: 4 } },
  names: {
    c0: 'Ann',
    c1: 'Bob',
    c2: 'Cleo',
    a0: 'admin',
    k0: 'cart',
    'c1.0': 'milk',
    'c1.1': 'eggs',
    'c1.2': 'rice',
    'c1.3': 'tea',
  },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the replicas',
      cast: [
        {
          nodes: ['s0', 's1', 's2'],
          text: 'Replicas. The primary orders the writes, and sends them to the backups.',
        },
        {
          nodes: ['config'],
          text: 'Stores the list of replicas. Each new list starts a numbered epoch.',
        },
        { nodes: ['watch'], text: 'Starts a new epoch if writes stop working.' },
        { nodes: ['c0'], text: 'A client. She adds milk to the cart.' },
      ],
      change: { ...quiet, moves: [addMilk] },
      names: quietNames,
      panels: ['Writes', 'Requests'],
      windowMs: [299, 312],
      say:
        'The write is committed, and confirmed to Ann, only when all replicas have it on disk. A ' +
        'majority is not enough.',
      highlight: [
        { message: 'write', from: 'c0', note: 'add milk' },
        { message: 'apply', note: 'milk' },
        { message: 'reply', to: 'c0', note: 'done' },
      ],
    },
    {
      name: 'read',
      act: 'Read from a backup',
      setup: 'Bob reads the cart from a replica that he picks at random, here the backup s2.',
      change: { ...quiet, moves: [addMilk, textRequest('get', 340)] },
      names: quietNames,
      panels: ['Requests'],
      windowMs: [339, 345],
      say:
        'Every confirmed write is on every replica, so the backup replies without asking any ' +
        'other node. Three replicas can serve about three times as many reads as one.',
      highlight: [
        { message: 'read', from: 'c1' },
        { message: 'reply', to: 'c1', note: 'milk' },
      ],
    },
    {
      name: 'read-at-once',
      act: 'Read during a write',
      setup:
        "Ann's milk has reached s0 and s2, but not s1. Try the obvious design, in which a " +
        'replica returns whatever it has. Bob reads from s2, and then Cleo reads from s1.',
      change: { ...quiet, moves: slowBackup, bug: 'GK1' },
      names: quietNames,
      panels: ['Writes', 'Requests'],
      windowMs: [299, 330],
      say:
        'Bob saw a write that was not committed yet. To the clients, the milk appeared and then ' +
        'disappeared.',
      highlight: [
        { message: 'reply', to: 'c1', note: 'milk' },
        { message: 'reply', to: 'c2', note: 'empty' },
        { panel: 'Requests', ids: ['c1', 'c2'] },
      ],
      reason: 'c2',
      violation: 'Bob read a cart with milk. Cleo read the cart after that, and it was empty.',
    },
    {
      name: 'uncommitted',
      act: "Repeat the reads with Grove's rule",
      setup:
        'Bob again asks s2, which has the milk, but does not know whether the other replicas ' +
        'have it.',
      change: { ...quiet, moves: slowBackup },
      names: quietNames,
      panels: ['Writes', 'Requests'],
      ask: multipleChoice('What can s2 safely do?', {
        'Return the cart without milk':
          'For all that a backup knows, the primary has just confirmed the milk to Ann.',
        'Reply when the milk is committed': CORRECT,
        'Return the milk, as a majority has it':
          'The next read may go to s1 alone, which does not have the milk.',
      }),
      windowMs: [299, 330],
      say:
        "Bob waits until all replicas have the milk. Cleo's empty cart is now correct, because " +
        'no client has seen the milk yet. Reads of other keys do not wait.',
      highlight: [
        { message: 'read', from: 'c1' },
        { node: 'c1', note: 'waits' },
        { message: 'reply', to: 'c2', note: 'empty' },
        { panel: 'Requests', ids: ['c1', 'c2'] },
      ],
    },
    {
      name: 'cut-off',
      formerNumber: 1,
      act: 'Cut a replica off, together with a reader',
      setup:
        's2 and Ann can reach no other node. s2 still has a lease: a promise from config that no ' +
        'new epoch will start before a certain time.',
      panels: ['Read leases'],
      ask: multipleChoice("For how long may s2 keep serving Ann's reads?", {
        'Until its lease expires': CORRECT,
        'It must stop at once':
          'No write can commit without s2 in this epoch, so its cart is still current.',
        'Until it is told to stop': 'No message can reach s2, so it would never stop.',
      }),
      windowMs: [299, 330],
      say:
        'In this epoch, no write can commit without s2, and the lease rules out a new epoch. The ' +
        'cart on s2 therefore stays current until the lease expires.',
      highlight: [
        { message: 'reply', from: 's2', note: 'milk' },
        { node: 's2', note: 'still has a lease' },
        { panel: 'Read leases', ids: ['s2'], note: 'valid for almost another second' },
      ],
    },
    {
      name: 'replace-at-once',
      formerNumber: 3,
      act: 'Replace the replicas at once',
      setup:
        'Writes are blocked, so an administrator starts epoch 2 with only s0 and s1. Suppose ' +
        'that config allows this immediately. Bob then adds eggs.',
      change: { bug: 'GK3' },
      panels: ['Read leases'],
      ask: multipleChoice('What does Ann read from s2?', {
        'Milk and eggs': 'Epoch 2 commits writes without s2.',
        'An error': 's2 has not heard of epoch 2, and its lease is still valid.',
        'Only milk': CORRECT,
      }),
      windowMs: [330, 640],
      say:
        'config broke its promise. Epoch 2 commits writes while s2 still relies on its lease ' +
        'from epoch 1.',
      highlight: [
        { node: 's2', note: 'still has a lease' },
        { message: 'reply', from: 's1', to: 'c1', note: 'done' },
        { message: 'reply', from: 's2', note: 'only milk' },
        { panel: 'Read leases', note: 'the leases of two epochs overlap' },
      ],
      reason: 'c0',
      violation:
        'Bob was told that eggs are in the cart. Ann read the cart after that, and the eggs were ' +
        'missing.',
    },
    {
      name: 'replace',
      formerNumber: 2,
      act: 'Let config keep its promise',
      setup:
        'The administrator again prepares epoch 2, which takes only a few ms. The clocks of the ' +
        'nodes may be wrong by up to 100 ms.',
      panels: ['Read leases'],
      ask: multipleChoice('When may epoch 2 start?', {
        'When s0 and s1 give up their leases':
          'The danger comes from the lease of s2, which cannot be reached.',
        'When the lease has expired on every clock': CORRECT,
        "When the lease has expired on config's clock":
          'The clock of s2 may be behind, and then s2 would still be serving reads.',
      }),
      windowMs: [330, 1275],
      say:
        'config waits for the end of the lease plus the possible clock error. By then s2 has ' +
        'stopped serving reads, without having received any message.',
      highlight: [
        { panel: 'Read leases', ids: ['s2'], note: 'expired before epoch 2 started' },
        { message: 'writeConfig.reply', note: 'epoch 2 may start' },
        { message: 'becomePrimary' },
      ],
    },
    {
      name: 'lease-length',
      act: 'Change the length of the lease',
      setup: 's2 crashes just before Ann adds milk, and watch replaces the list of replicas.',
      change: {
        ...quiet,
        params: { spares: 1, chaosMs: 3000 },
        moves: [{ do: 'crash', node: 's2', atMs: 290 }, addMilk],
      },
      names: quietNames,
      panels: ['Read leases'],
      slider: {
        label: 'Lease',
        stops: [250, 500, 1000, 2000].map((leaseMs) => ({
          label: `${leaseMs} ms`,
          change: { params: { leaseMs } },
          windowMs: [289, 1100 + leaseMs],
        })),
        initial: 2,
        measure: {
          label: "Ann's wait",
          unit: 'ms',
          read: (state) => longestWaitMs(state, 'append'),
        },
      },
      say:
        'Writes pay for the fast reads: after a failure, they are blocked until the leases have ' +
        'expired. Shorter leases end the outage sooner, but must be renewed more often.',
    },
  ],
  challenge,
};
