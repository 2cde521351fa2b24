import type { ClusterState, Lesson, Move, RunSpec } from '../../framework/authoring/index.ts';
import type { PutReply } from '../../kvsrv/index.ts';
import { groupJoins } from './cluster-view.ts';

/**
 * The run that the lesson shows. Each group has one server, so that shard moves are easy to follow.
 */
const run: RunSpec = groupJoins(1);

/** The copy of shard 3 is slow, and Bob writes a key of that shard in the meantime. */
const putDuringMove: readonly Move[] = [
  { do: 'delay', from: 'ctrl0', to: 'g2.s0', type: 'installShard', n: 1, delayMs: 50 },
  { do: 'request', intent: { op: 'put', key: 'k3', thinkMs: 0 }, atMs: 1020 },
];

/** Returns the time at which group 2 first acknowledged a put, or Infinity if it never did. */
function acceptedPutMs({ messages }: ClusterState): number {
  const reply = messages.find(
    ({ type, from, content }) =>
      type === 'put.reply' && from === 'g2.s0' && (content as PutReply).err === 'OK',
  );
  return reply?.atMs ?? Infinity;
}

/**
 * A lesson on the three steps of a shard move in lab 5A: freeze the shard at its old group, install
 * it at the new group, and delete it at the old group.
 */
export const movingShard: Lesson = {
  name: 'moving-shard',
  title: 'Moving data between groups of servers',
  source: 'Lab 5A',
  text:
    "A canteen's orders have outgrown one group of replicated servers. So the keys are divided " +
    'into shards, and each shard is served by one group. When a new group joins, shards must ' +
    'move to it while clients keep reading and writing.',
  run,
  names: {
    // Free play uses these names too, and has three servers per group.
    ...{ 'g1.s0': 'G1a', 'g1.s1': 'G1b', 'g1.s2': 'G1c' },
    ...{ 'g2.s0': 'G2a', 'g2.s1': 'G2b', 'g2.s2': 'G2c' },
    ...{ 'store.s0': 'Store', ctrl0: 'Mover', c0: 'Ann', c2: 'Bob' },
    ...{ k0: 'lunch', k1: 'snack', k2: 'drink', k3: 'dessert' },
    ...{ 'c0.0': 'pizza', 'c0.1': 'tea', 'c2.0': 'cake' },
  },
  steps: [
    {
      name: 'lookup',
      act: 'Read a key',
      change: {
        moves: [{ do: 'request', intent: { op: 'get', key: 'k0', thinkMs: 0 }, atMs: 950 }],
      },
      cast: [
        {
          nodes: ['g1.s0', 'g2.s0'],
          text: 'Two Raft groups, with one server each for simplicity.',
        },
        { nodes: ['store.s0'], text: 'Holds the configuration: which group owns which shard.' },
        { nodes: ['ctrl0'], text: 'The controller. It moves shards between groups.' },
        { nodes: ['c0', 'c2'], text: 'Clients.' },
      ],
      panels: ['Shards', 'Keys'],
      windowMs: [949, 960],
      say:
        'A hash of the key "lunch" gives shard 2. Bob looks up the owner of that shard, and ' +
        'sends his get there.',
      highlight: [
        { message: 'get', from: 'c2', to: 'store.s0', note: 'who owns what?' },
        { message: 'get.reply', from: 'store.s0', to: 'c2', note: 'all in group 1' },
        { message: 'get', from: 'c2', to: 'g1.s0' },
        { message: 'get.reply', from: 'g1.s0', to: 'c2' },
      ],
    },
    {
      name: 'copy',
      act: 'Copy a shard that is still in use',
      change: { bug: 'S1', moves: putDuringMove },
      setup:
        'Group 2 joins, and is to get shards 2 and 3. In this design, group 1 keeps accepting ' +
        'writes after it has handed over a copy. Bob orders a dessert while that copy travels.',
      panels: ['Client operations'],
      windowMs: [1005, 1070],
      say:
        'Group 1 confirms the order, but the copy was made before it. Group 2 will serve shard 3 ' +
        'without the order.',
      highlight: [
        { message: 'freezeShard.reply', note: 'copy of the shard' },
        { message: 'put', from: 'c2', to: 'g1.s0' },
        { node: 'g2.s0', note: 'has no dessert' },
      ],
      reason: 'k3',
      violation: "Bob's confirmed order is lost in the move.",
    },
    {
      name: 'freeze',
      formerNumber: 1,
      act: 'First, freeze the shards',
      setup:
        'The correct move has three steps. First the controller asks group 1 to freeze shards 2 ' +
        'and 3, and to reply with their keys.',
      ask: {
        question: 'Which group serves the key "lunch" right after that?',
        options: ['Group 1', 'Group 2', 'Neither'],
        answer: 'Neither',
        whyNot: {
          'Group 1': 'A write at group 1 would be missing from the copy, as in the last step.',
          'Group 2': 'Group 2 has not received any keys yet.',
        },
      },
      panels: ['Shards', 'Keys'],
      windowMs: [1005, 1006.8],
      say:
        'Group 1 rejects requests for a frozen shard, so the copy stays complete. Shards 0 and 1 ' +
        'are not moving, and remain available.',
      highlight: [
        { message: 'freezeShard', note: 'freeze 2 and 3' },
        { message: 'freezeShard.reply', note: 'OK, with the keys' },
        { panel: 'Shards', ids: ['2', '3'], note: 'stored, but not served' },
      ],
    },
    {
      name: 'install',
      formerNumber: 2,
      act: 'Second, install them at group 2',
      ask: {
        question: 'How many groups store shard 2 after the install, and how many serve it?',
        options: [
          'Two store it, one serves it',
          'One stores and serves it',
          'Two store and serve it',
        ],
        answer: 'Two store it, one serves it',
        whyNot: {
          'One stores and serves it': 'Group 1 does not know yet that the install has worked.',
          'Two store and serve it': 'Two groups that accept writes for one key would diverge.',
        },
      },
      panels: ['Shards', 'Keys'],
      windowMs: [1006.8, 1007.8],
      say:
        'Group 2 now serves the shards. Group 1 keeps its frozen copies until the controller ' +
        'knows that the install succeeded.',
      highlight: [
        { message: 'installShard', note: 'install 2 and 3' },
        { panel: 'Shards', ids: ['2', '3'], note: 'two copies, one served' },
      ],
    },
    {
      name: 'delete',
      formerNumber: 3,
      act: 'Third, delete them at group 1',
      panels: ['Shards', 'Keys'],
      windowMs: [1007.8, 1009],
      say:
        'The controller then publishes the new configuration. At every moment, at least one ' +
        'group stored each shard, and at most one served it.',
      highlight: [
        { message: 'deleteShard', note: 'delete 2 and 3' },
        { panel: 'Shards', ids: ['Group 2'], note: 'one copy of each shard again' },
      ],
    },
    {
      name: 'put-during-move',
      act: 'Order the dessert during the move again',
      change: { moves: putDuringMove },
      setup: "Bob's put reaches group 1 while shard 3 is frozen.",
      ask: {
        question: 'How does his order get to group 2?',
        options: ['Group 1 forwards it', 'Bob sends it there', 'The controller copies it'],
        answer: 'Bob sends it there',
        whyNot: {
          'Group 1 forwards it': 'Groups never talk to each other. Group 1 only rejects the put.',
          'The controller copies it':
            'A frozen shard does not change, so there is nothing to copy.',
        },
      },
      panels: ['Shards', 'Client operations'],
      windowMs: [1015, 1200],
      say:
        'After the rejection, Bob reads the configuration again, and retries at the new owner. ' +
        'His order is delayed, but not lost.',
      highlight: [
        { message: 'put.reply', from: 'g1.s0', to: 'c2', note: 'wrong group' },
        { message: 'put', from: 'c2', to: 'g2.s0' },
        { message: 'put.reply', from: 'g2.s0', to: 'c2' },
      ],
    },
    {
      name: 'discard',
      formerNumber: 4,
      act: 'Save a step, and delete when freezing',
      change: { bug: 'S29' },
      setup: "Here, group 1 discards a shard's keys as soon as it has sent them to the controller.",
      panels: ['Shards', 'Keys'],
      windowMs: [1005, 1007],
      say:
        "Ann's lunch order now exists only in a message. If that reply is lost or the controller " +
        'crashes, the move cannot be repeated, and the order is gone.',
      highlight: [
        { message: 'freezeShard.reply', note: 'the only copy of lunch' },
        { node: 'g1.s0', note: 'has discarded the keys' },
      ],
      reason: 'no group stores version 1',
      violation: "No group stores Ann's confirmed lunch order.",
    },
  ],
  challenge: {
    title: 'Erase a write with a late message',
    text:
      'With this bug, a group installs a shard whenever it is asked to, even if it has the ' +
      'shard already. Your goal is to make it lose a write. The key "dessert" is in shard 3.',
    run,
    bug: 'S3',
    goal: { check: 'acknowledged writes are not lost' },
    maxMoves: 2,
    startMs: 1005,
    hints: [
      'If an install request is slow, the controller sends it again. The first request can ' +
        'still arrive later.',
      'Delay "install shard 3" by 1000 ms, and send a put before it arrives.',
    ],
    milestones: [
      {
        text: 'Group 2 accepts a put',
        isReached: (state) => acceptedPutMs(state) < Infinity,
      },
      {
        text: 'An install request arrives after that put',
        isReached: (state) =>
          state.messages.some(
            ({ type, atMs }) => type === 'installShard' && atMs > acceptedPutMs(state),
          ),
      },
    ],
    diff: {
      file: 'shardkv/group-rules.ts',
      correct: "if (num < seen) return 'ErrOldConfig';\nreturn num === seen ? 'done' : 'OK';",
      buggy: "return 'OK';",
    },
    solution: [
      { do: 'delay', from: 'ctrl0', to: 'g2.s0', type: 'installShard', n: 1, delayMs: 1000 },
      { do: 'request', intent: { op: 'put', key: 'k3', thinkMs: 0 }, atMs: 1500 },
    ],
    debrief:
      'The late install replaced the shard with its old contents. A group must compare each ' +
      "request's configuration number with the one that it has stored for the shard.",
  },
};
