/** The runs, moves and helpers of the lesson and its challenge. */
import { type Move, type RunSpec, textRequest } from '../../framework/authoring/index.ts';

/** The times at which the client reads, and at which it appends. */
const READS_MS = [1538, 1730, 2830, 3120, 3400, 3650, 3900];
const APPENDS_MS = [0, 1038, 1170, 1300, 1440, 1600, 1850, 2010, 2200, 2400, 2600, 2930, 3570];

const intents = [...READS_MS, ...APPENDS_MS]
  .toSorted((a, b) => a - b)
  .map((atMs) => ({ op: READS_MS.includes(atMs) ? 'get' : 'append', key: 'k0', thinkMs: 0, atMs }));

/**
 * The lesson's run has three servers and one client, which reads without `sync` and appends to one
 * znode. A server that is cut off keeps its clients, which stretches the short time before it would
 * disconnect them, so that a student can follow what happens then.
 */
export const run: RunSpec = {
  scenario: 'zookeeper/quiet',
  seed: '3',
  params: { dropsIsolated: false },
  edits: { clients: [{ id: 'c0', settings: {}, intents }] },
};

export const cutOffS0: Move = { do: 'partition', sides: [['s0'], ['s1', 's2']], atMs: 1000 };
export const crashS1: Move = { do: 'crash', node: 's1', atMs: 2000 };

/** The node `loser` takes the lock and later crashes, while the client c0 waits for the lock. */
export const lockRun: Partial<RunSpec> = {
  scenario: 'zookeeper/locks',
  params: { chaosMs: 5000 },
  world: { profile: 'steady' },
  edits: { withoutFaults: true, clients: [] },
  moves: [textRequest('append', 1700), { do: 'crash', node: 'loser', atMs: 2200 }],
};

const onLock = (op: string, thinkMs: number) => ({ op, key: '/lock', thinkMs });

/** Bob (c1) takes a lock and pauses. Ann (c0) takes it, and then Bob tries to release it. */
export const expiryRun: Partial<RunSpec> = {
  scenario: 'zookeeper/expired-session',
  params: { clients: 2 },
  world: { profile: 'steady' },
  edits: {
    withoutFaults: true,
    clients: [
      {
        id: 'c0',
        settings: {},
        intents: [onLock('exists', 2300), onLock('create ephemeral', 1500)],
      },
      {
        id: 'c1',
        settings: {},
        intents: [onLock('create ephemeral', 500), onLock('delete', 1000)],
      },
    ],
  },
  moves: [
    { do: 'pause', node: 'c1', atMs: 1000 },
    { do: 'resume', node: 'c1', atMs: 3500 },
  ],
};

/** A lock's znode is named after its client and has the IDs of the session and the call. */
export const lockNames: Readonly<Record<string, string>> = {
  loser: 'Bob',
  'loser-0': 'Bob-0',
  'loser@2.2-0000000000': 'Bob-0000000000',
  'c0-1': 'Ann-1',
  'c0@8.2-0000000001': 'Ann-0000000001',
};

/** Names the values that the client appends: web1, web2 and so on. */
export const hostNames: Readonly<Record<string, string>> = Object.fromEntries(
  intents
    .flatMap(({ op }, i) => (op === 'append' ? `c0.${i}` : []))
    .map((value, i) => [value, `web${i + 1}`]),
);
