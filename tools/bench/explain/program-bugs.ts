/** Bugs in a Node.js program, and in protocols as a user would write them. */
import type { Program } from './bugs.ts';

export const programBugs: readonly Program[] = [
  {
    group: 'Node.js',
    folder: 'examples',
    file: 'orders/server-fixed.js',
    options: ['--set', 'server=server-fixed.js'],
    bugs: [
      [
        'forgets its keys',
        'orders/orders.scenario.ts',
        3,
        ['new Map(orders.map(({ key }) => [key, Promise.resolve()]))', 'new Map()'],
      ],
      ['does not sync', 'orders/orders.scenario.ts', 1, ['await log.sync();', '']],
      ['drops the last line', 'orders/orders.scenario.ts', 1, ['slice(0, -1)', 'slice(0, -2)']],
      [
        'truncates its log',
        'orders/orders.scenario.ts',
        1,
        ["open('orders.log', 'a')", "open('orders.log', 'w')"],
      ],
      [
        'stores every retry',
        'orders/orders.scenario.ts',
        3,
        ['if (!writes.has(key)) writes.set', 'writes.set'],
      ],
      [
        'restores the wrong key',
        'orders/orders.scenario.ts',
        3,
        ['({ key }) => [key,', '({ item }) => [item,'],
      ],
      [
        'reads the wrong header',
        'orders/orders.scenario.ts',
        1,
        ["'idempotency-key'", "'Idempotency-Key'"],
      ],
      ['replies before it stores', 'orders/orders.scenario.ts', 3, ['await writes.get(key);', '']],
    ],
  },
  {
    group: 'protocols',
    folder: 'examples',
    file: 'deposits.ts',
    options: ['--faults', 'auto'],
    bugs: [
      ['counts a retry', 'deposits.scenario.ts', 1, ['number > (', 'number >= (']],
      [
        'does not remember a deposit',
        'deposits.scenario.ts',
        1,
        ['state.last[client] = number;', ''],
      ],
      [
        'saves only the balance',
        'deposits.scenario.ts',
        9,
        ['stringify(state)', 'stringify({ ...state, last: {} })'],
      ],
      [
        'does not save a deposit',
        'deposits.scenario.ts',
        2,
        ["env.disk.save('state', JSON.stringify(state));", ''],
      ],
      [
        'overwrites, and counts a retry',
        'deposits.scenario.ts',
        1,
        ['+= amount', '= amount'],
        ['number > (', 'number >= ('],
      ],
    ],
  },
  {
    group: 'protocols',
    folder: 'examples',
    file: 'token-ring.scenario.ts',
    options: [],
    bugs: [
      [
        'takes a token again',
        'token-ring.scenario.ts',
        1,
        ['hops > state.hops', 'hops >= state.hops'],
      ],
    ],
  },
  {
    group: 'protocols',
    folder: 'examples',
    file: 'systems/paxos.ts',
    options: ['--impl', 'systems/paxos.ts'],
    bugs: [
      [
        'proposes its own value',
        'paxos/rivals',
        1,
        ['highest === undefined ? own : highest.value', 'own'],
      ],
      ['adopts the lowest proposal', 'paxos/chaos', 7, ['.at(-1)', '.at(0)']],
      ['takes a minority as a quorum', 'paxos/rivals', 1, ['length / 2) + 1', 'length / 2)']],
      ['forgets what it accepted', 'paxos/rivals', 2, [': old.accepted }', ': undefined }']],
      [
        'breaks its promise',
        'paxos/rivals',
        1,
        [
          'if (compareProposalNumbers(n, old',
          "if (phase === 'prepare' && compareProposalNumbers(n, old",
        ],
      ],
      [
        'needs too many promises',
        'paxos/quiet',
        1,
        ['votes.length >= majority', 'votes.length >= 2 * majority'],
      ],
    ],
  },
  {
    group: 'protocols',
    folder: 'examples',
    file: 'systems/chain-replication.ts',
    options: ['--impl', 'systems/chain-replication.ts'],
    bugs: [
      ['applies a retry', 'chain/chaos', 1, ['number > (state', 'number >= (state']],
      ['applies an update twice', 'chain/chaos', 1, ['sn > state.sn)', 'sn >= state.sn)']],
      [
        'replies with the new value',
        'chain/quiet',
        1,
        ['{ number, value: old }', '{ number, value: old + text }'],
      ],
    ],
  },
];
