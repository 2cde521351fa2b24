import {
  CORRECT,
  type Lesson,
  type RunSpec,
  type Slider,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import type { ShownBlock } from '../bitcoin/view.ts';
import { challenge } from './challenge.ts';

const NAMES = 'Names';
const BLOCKS = 'Blocks with operations';

const honestRelay: Partial<RunSpec> = { scenario: 'blockstack/quiet' };
const deepFork: Partial<RunSpec> = { scenario: 'blockstack/deep-fork' };

/**
 * The user c0 registers a name and publishes two zone files. Then c1 looks the name up. The relay
 * picks its replies at random, and after six lookups by c0 it picks the old file.
 */
const lookup: Partial<RunSpec> = {
  scenario: 'blockstack/quiet',
  edits: {
    clients: [
      {
        id: 'c0',
        settings: {},
        intents: [
          { op: 'register' },
          { op: 'update' },
          { op: 'update' },
          ...Array.from({ length: 6 }, () => ({ op: 'lookup' })),
        ],
      },
    ],
  },
  moves: [{ do: 'request', intent: { op: 'lookup', name: 'c0.id' }, atMs: 5500 }],
  params: { chaosMs: 5600 },
};

const partitionLength: Slider = {
  label: 'Length of the partition',
  stops: [1000, 2000, 3000, 4000].map((atMs) => ({
    label: `${atMs / 1000} s`,
    change: {
      params: { chaosMs: atMs + 400 },
      moves: [
        { do: 'partition', sides: [['m0'], ['m1', 'm2']], atMs: 0 },
        { do: 'heal', atMs },
      ],
    },
  })),
  measure: {
    label: 'Blocks that are abandoned',
    read: (state) =>
      state.node('').revealed<ShownBlock>('blocks').length -
      Number(state.node('m0').fields['height']),
  },
};

export const namesOnAChain: Lesson = {
  name: 'names-on-a-chain',
  title: 'Owning a name without a registry',
  source: 'Blockstack §3.1, §4.1',
  text:
    "Bob wants to find Ann's key and her server from the name ann.id. Today a company runs the " +
    'directory, and it can give her name to anyone. Without such a company, everyone must still ' +
    'agree on who asked for a name first. Blockstack borrows that order from Bitcoin.',
  run: { scenario: 'blockstack/front-runner', seed: '1' },
  names: {
    c0: 'Ann',
    c1: 'Bob',
    x0: 'Eve',
    'c0.id': 'ann.id',
    'alice.id': 'ann.id',
    'shared.id': 'pizza.id',
    zone: 'address',
    'c0.1': 'old.example',
    'c0.2': 'new.example',
  },
  steps: [
    {
      name: 'cast',
      act: 'Meet the machines',
      change: honestRelay,
      panels: [NAMES],
      cast: [
        {
          nodes: ['m0', 'm1', 'm2'],
          text: 'Bitcoin miners. They agree on a chain of blocks, but know nothing about names.',
        },
        { nodes: ['n0', 'n1'], text: 'Name nodes. Anyone can run one.' },
        { nodes: ['x0'], text: 'A stranger who relays messages to the miners.' },
        { nodes: ['c0'], text: 'A user who wants a name.' },
      ],
      windowMs: [0, 3],
      say:
        'Ann signs an operation on a name, and wraps it in an ordinary Bitcoin payment. To the ' +
        'miners it is just a few bytes of attached data.',
      highlight: [
        { message: 'submit', from: 'c0', note: 'signed operation' },
        { message: 'submit', from: 'x0', note: 'signed operation' },
      ],
    },
    {
      name: 'register',
      act: 'Register a name',
      change: honestRelay,
      setup:
        'Ann sends two operations, a preorder and then the registration. The reason for two ' +
        'comes next. The miners put both into blocks.',
      ask: multipleChoice('Who decides that Ann owns ann.id?', {
        'The miner of the block':
          'Miners order the data without reading it. They would include an invalid operation too.',
        'A vote among the name nodes':
          'They need no vote: the same rules on the same blocks give the same result.',
        'Each name node, on its own': CORRECT,
      }),
      windowMs: [0, 2230],
      say:
        'A name node reads the blocks in order, and applies fixed rules, such as "a free name ' +
        'goes to its first registration". It reads a block only when ten more follow it, because ' +
        'Bitcoin may replace the newest ones.',
      highlight: [
        { message: 'chain.reply', note: 'blocks' },
        { panel: NAMES, ids: ['n0', 'n1'], note: 'the same result on both' },
      ],
    },
    {
      name: 'first-wins',
      act: 'Let the first registration win',
      change: { bug: 'BS1' },
      setup:
        "Suppose that the rules ignore preorders. Ann's registration passes through Eve, who " +
        'reads the name in it, and likes it.',
      windowMs: [1200, 2230],
      say:
        "Eve sends her own registration just ahead of Ann's. Asking for a name reveals it before " +
        'the order is fixed, so anyone who sees the request can jump the queue.',
      highlight: [
        { message: 'submit', from: 'c0', to: 'x0' },
        { message: 'submit', from: 'x0', to: 'm0', note: "Eve's copy, then Ann's" },
        { panel: NAMES, ids: ['n0', 'n1'] },
      ],
      reason: 'got the name',
      violation: 'Eve copied the name from Ann, and now owns it.',
    },
    {
      name: 'preorder',
      formerNumber: 1,
      act: 'Require a preorder',
      setup:
        'A preorder is a hash of the name, its buyer and a random number, so it reveals nothing. ' +
        "A registration counts only if an earlier block has a matching preorder. Again, Eve's " +
        'copy is mined first.',
      ask: multipleChoice('Who gets the name?', {
        'Eve, whose registration is first': "She has no preorder, and Ann's matches only Ann.",
        Ann: CORRECT,
        'Nobody, because they conflict': 'An invalid operation is simply skipped.',
      }),
      windowMs: [0, 2230],
      say:
        "The miners include both registrations, but the name nodes ignore Eve's. She learned the " +
        'name only from the registration, which is too late for a preorder in an earlier block.',
      highlight: [
        { message: 'submit', from: 'c0', to: 'x0' },
        { message: 'submit', from: 'x0', to: 'm0', note: "Eve's copy, then Ann's" },
        { panel: NAMES, ids: ['n0', 'n1'] },
        { panel: BLOCKS, note: 'Eve never preordered' },
      ],
    },
    {
      name: 'hold-back',
      act: 'Let the relay hold the registration back',
      change: { scenario: 'blockstack/outrun' },
      setup:
        "Now Eve keeps Ann's registration for a few blocks. Meanwhile she preorders the name " +
        "herself, and then registers it first. Ann's preorder is much older.",
      ask: multipleChoice('Who gets the name this time?', {
        Eve: CORRECT,
        'Ann, whose preorder is older':
          'The rules compare registrations. A preorder only makes one valid.',
        'The one with the higher fee':
          'Fees may influence the miners, but the name nodes look only at the order.',
      }),
      windowMs: [1200, 3640],
      say:
        'The name goes to the first registration that has a preorder. So a preorder is only a ' +
        'head start. Ann must get her registration to the miners quickly, and not through a ' +
        'single stranger.',
      highlight: [
        { panel: NAMES, ids: ['n0', 'n1'] },
        { panel: BLOCKS, note: 'Eve preorders, and registers first' },
      ],
      reason: 'got the name',
      violation: 'Eve delayed Ann, and took the name.',
    },
    {
      name: 'lookup',
      act: 'Look up the name',
      change: lookup,
      panels: [NAMES],
      setup:
        "Blocks are too small for data. Ann's address is in a zone file that any peer can serve, " +
        'and only its hash is in the chain. She has moved. Bob asks his own name node about ' +
        "ann.id, and Eve hands him Ann's old file.",
      ask: multipleChoice('Can Bob tell that it is out of date?', {
        'No, since Ann did write that file':
          'She did, but her latest operation names the hash of another file.',
        "Yes, from the file's hash": CORRECT,
        'Only by asking most of the peers':
          'Eve could run most of the peers. Bob trusts none of them.',
      }),
      windowMs: [5499, 5520],
      say:
        'The name node gives Bob the hash of the current file. He rejects any file that does not ' +
        'match, and asks the next peer. Peers can delay a lookup, but cannot change its result.',
      highlight: [
        { message: 'getRecord.reply', to: 'c1', note: 'hash of the new file' },
        { message: 'getZone.reply', from: 'x0', to: 'c1' },
        { message: 'getZone.reply', from: 'n0', to: 'c1' },
      ],
    },
    {
      name: 'partition',
      formerNumber: 2,
      act: 'Partition the miners for a long time',
      change: deepFork,
      setup:
        'm0 is cut off from the other miners, and each side grows its own chain. n0 reads from ' +
        'm0, and n1 from m1. Ann and Bob register pizza.id on different sides.',
      ask: multipleChoice('Who owns it once both registrations are ten blocks deep?', {
        'The earlier registrant': "Neither side can see the other's registration.",
        'Nobody, until the network heals':
          'A name node cannot tell that it is on one side of a partition.',
        'Ann on one side, Bob on the other': CORRECT,
      }),
      windowMs: [0, 4840],
      say:
        'Name nodes agree only as far as Bitcoin does. Each has applied the rules correctly, but ' +
        'to a different chain.',
      highlight: [
        { node: 'n0', note: 'reads from m0' },
        { node: 'n1', note: 'reads from m1' },
        { panel: NAMES, ids: ['n0', 'n1'], note: 'one name with two owners' },
      ],
    },
    {
      name: 'reconnect',
      formerNumber: 3,
      act: 'Reconnect the miners',
      change: deepFork,
      setup:
        'All miners switch to the longer chain, in which Bob owns the name. n0 has already told ' +
        'its users that Ann does.',
      ask: multipleChoice('What does n0 do?', {
        'It stops, and calls for a human': CORRECT,
        'It quietly makes Bob the owner':
          "Its users may already have trusted Ann's key, and would never learn of the change.",
        'It keeps Ann, and continues': 'It would then disagree with every other name node forever.',
      }),
      windowMs: [4840, 5010],
      say:
        'Blocks that n0 treated as final have been replaced. No rule can repair what users did ' +
        'in the meantime, so n0 stops and leaves the decision to people.',
      highlight: [
        { node: 'n0', note: 'its chain was replaced' },
        { panel: NAMES, ids: ['n0'], note: 'n0 stays at block 14 of the abandoned branch' },
      ],
    },
    {
      name: 'length',
      act: 'Change the length of the partition',
      change: { ...honestRelay, edits: { clients: [] } },
      panels: [NAMES],
      setup: 'Here a block is mined about every 100 ms, instead of every ten minutes.',
      slider: partitionLength,
      say:
        'A name node stays ten blocks behind, so it does not even notice a fork that abandons ' +
        'ten blocks or fewer. Only a deeper fork stops it. The price is that every operation ' +
        'takes ten blocks to show.',
    },
  ],
  challenge,
};
