import type { Challenge, Lesson } from '../../harness/index.ts';

const challenge: Challenge = {
  title: 'Steal a name',
  text:
    'You are the relay through which c0 registers alice.id. ' +
    "In this system, a preorder's commitment " +
    'does not cover its owner. Get the name for yourself.',
  run: { scenario: 'blockstack/quiet', seed: '1', params: { chaosMs: 3000 } },
  bug: 'BS2',
  goal: { check: 'the first to preorder gets the name' },
  maxMoves: 2,
  startMs: 100,
  hints: [
    'The preorder hides the name, but the registration reveals the name and the salt.',
    'Your attacks are in the "Send request" menu. Start before c0 sends its registration.',
  ],
  diff: {
    file: 'systems/blockstack/rules.ts',
    correct: 'committedTo: (name, salt, owner) => [name, salt, owner],',
    buggy: 'committedTo: (name, salt) => [name, salt],',
  },
  solution: [{ do: 'request', intent: { op: 'copy' }, atMs: 100 }],
  debrief:
    "Your copy came first, and it matched c0's preorder. " +
    'With the owner in the commitment, you would ' +
    'have needed your own preorder in an earlier block, when you did not know the name.',
};

export const namesOnAChain: Lesson = {
  name: 'names-on-a-chain',
  title: 'Names on a chain that knows nothing about them',
  source: 'Blockstack §3.1, §4.1',
  text:
    'Bitcoin orders the operations, but does not understand them. Each name node reads the chain ' +
    'and decides for itself who owns a name.',
  run: { scenario: 'blockstack/front-runner', seed: '1' },
  steps: [
    {
      act: 'Register a name through a dishonest relay',
      ask: {
        question:
          "The relay x0 copies c0's registration, and gets its " +
          'copy into the chain first. Who gets the name?',
        options: ['x0', 'c0', 'Nobody'],
        answer: 'c0',
      },
      windowMs: [0, 2230],
      say:
        'The miners include both registrations. The name nodes ignore that of x0, because no ' +
        'earlier block has a preorder by x0. The preorder of c0 did not reveal the name.',
      highlight: [
        { message: 'submit', from: 'c0', to: 'x0', note: 'register' },
        { message: 'submit', from: 'x0', to: 'm0', note: 'its own copy' },
        { message: 'submit', from: 'x0', to: 'm0', note: "c0's original" },
        { panel: 'Names', ids: ['n0', 'n1'], note: 'c0 owns the name' },
        { panel: 'Blocks with operations', note: 'x0 registered first, but never preordered' },
      ],
    },
    {
      act: 'Partition the miners for a long time',
      change: { scenario: 'blockstack/deep-fork' },
      ask: {
        question:
          'c0 and c1 register the same name on different sides. ' +
          'Who owns it after ten confirmations?',
        options: ['Whoever was first', 'Each of them, on their own side'],
        answer: 'Each of them, on their own side',
      },
      windowMs: [0, 4840],
      say:
        'Each name node trusts its own chain after ten blocks, ' +
        'and cannot know that another one exists.',
      highlight: [
        { node: 'n0', note: 'on the side of m0' },
        { node: 'n1', note: 'on the side of m1' },
        { panel: 'Names', ids: ['n0', 'n1'], note: 'one name with two owners' },
        { panel: 'Blocks with operations', note: 'two branches' },
      ],
    },
    {
      act: 'Reconnect the miners',
      change: { scenario: 'blockstack/deep-fork' },
      ask: {
        question:
          'The miners switch to the chain with more work. What ' +
          'does the name node of the other side do?',
        options: ['It changes the owner', 'It stops and reports the rewrite'],
        answer: 'It stops and reports the rewrite',
      },
      windowMs: [4840, 5010],
      say:
        'In the surviving chain, the name has the other owner. ' +
        'Users may already have relied on the ' +
        'old one, so the node stops and leaves the repair to people.',
      highlight: [
        { node: 'n0', note: 'its chain was replaced' },
        { panel: 'Names', ids: ['n0'], note: 'n0 stays at block 14 of the abandoned branch' },
      ],
    },
  ],
  challenge,
};
