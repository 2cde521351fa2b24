/** Scenarios that draw a family of cases for one requirement of the handout. */
import {
  type ClientPlan,
  expectClientsDone,
  fleet,
  type Intent,
  nthMessage,
  Traffic,
} from '../../framework/authoring/index.ts';
import type { FaultAction, Random } from '../../sim/index.ts';
import type { FileCall, FileReply } from './contract.ts';
import { replayed, walk } from './fsck.ts';
import {
  fsckIsClean,
  logComesFirst,
  logsKeepUncompletedChanges,
  oneUncompletedChange,
} from './invariants.ts';
import { makeClient, RETRY_MS } from './machine.ts';
import { PETAL, type PetalRequest } from './petal.ts';
import type { FrangipaniScenario } from './scenarios.ts';

export const CACHED_CHECK = 'a server repeats reads from its cache, under locks that it has kept';
export const INODES_CHECK = 'each file is an inode with its own lock, and its creation is logged';
export const TRIM_CHECK = 'a periodic sync empties the log';
export const LOCAL_CHECK = 'calls that share nothing wait for neither Petal nor other servers';
export const PREFIX_CHECK = 'a crash loses only the last calls, which no other server has seen';

/** The time after which a periodic sync has written a call's log record, in lease lengths. */
const SYNC_LEASES = 4;

type FrangipaniTester = Parameters<NonNullable<FrangipaniScenario['run']>>[0];
type Call = readonly [server: number, call: FileCall];

/** Makes calls one after another from a new client, and returns their replies. */
async function makeCalls(
  t: FrangipaniTester,
  id: string,
  calls: readonly Call[],
): Promise<(FileReply | undefined)[]> {
  const { leaseMs, servers, convergeMs } = t.params;
  const replies: (FileReply | undefined)[] = [];
  t.addClient(id, async (env) => {
    const client = makeClient(env, { leaseMs, retryMs: RETRY_MS });
    for (const [server, call] of calls) replies.push(await client(`s${server % servers}`, call));
  });
  const deadlineMs = t.now() + convergeMs;
  while (replies.length < calls.length && t.now() < deadlineMs) await t.sleep(5);
  expectClientsDone(t, replies.length === calls.length);
  return replies;
}

/**
 * Prepares files, repeats `calls` until they are cached, and returns the traffic of a repetition.
 */
async function trafficOfRepeats(
  t: FrangipaniTester,
  setup: readonly Call[],
  calls: readonly Call[],
): Promise<Traffic> {
  await makeCalls(t, 'first', [...setup, ...calls, ...calls]);
  const traffic = new Traffic(t, { type: ['request', 'release', 'read', 'write', 'log'] });
  await makeCalls(t, 'again', calls);
  return traffic;
}

function expectNone(t: FrangipaniTester, check: string, traffic: Traffic, type: string[]): void {
  const [first, ...others] = traffic.messages({ type });
  t.expectWithin(check, first === undefined, () => ({
    subject: { node: [first!.from, first!.to], request: first!.type },
    kind: 'unnecessary requests',
    message: `${first!.from} sent "${first!.type}" to ${first!.to}, and ${others.length} more`,
  }));
}

const prepare = (server: number, directory: string): Call[] => [
  [server, { op: 'mkdir', path: directory }],
  [server, { op: 'create', path: `${directory}/f` }],
  [server, { op: 'write', path: `${directory}/f`, content: 'text', isSynced: true }],
];
const reads = (server: number, directory: string): Call[] => [
  [server, { op: 'list', path: directory }],
  [server, { op: 'read', path: `${directory}/f` }],
];

const withoutWorkload = {
  checks: [fsckIsClean],
  plan: () => ({ profile: 'steady', clients: [] }),
};

const cached: FrangipaniScenario = {
  name: 'frangipani/cached',
  description: 'one server reads the same file again, which must need no lock and no disk read',
  ...withoutWorkload,
  async run(t) {
    const traffic = await trafficOfRepeats(t, prepare(0, '/a'), reads(1, '/a'));
    expectNone(t, CACHED_CHECK, traffic, ['request', 'read']);
  },
};

const inodes: FrangipaniScenario = {
  name: 'frangipani/inodes',
  description: 'one server creates a file and another overwrites it; the disk and locks show how',
  ...withoutWorkload,
  async run(t, { observer }) {
    const traffic = new Traffic(t, { type: ['log', 'request'] });
    await makeCalls(t, 'creator', prepare(0, '/a'));
    await makeCalls(t, 'writer', [[1, { op: 'write', path: '/a/f', content: 'new' }]]);

    const records = traffic
      .messages({ type: 'log' })
      .map(({ value }) => (value as PetalRequest).record);
    const tree = walk(replayed(observer.petal!.blocks, records));
    const inode = tree.find(([path]) => path === '/a/f')?.[1];
    const expectInode = (holds: boolean, message: string): void =>
      t.expectWithin(INODES_CHECK, holds, () => ({ subject: { path: '/a/f' }, message }));
    expectInode(
      inode !== undefined,
      'the inodes and logs in Petal do not contain the new file /a/f',
    );
    const isLogged = records.some(({ changes }) => `i${inode}` in changes);
    expectInode(isLogged, 'no log record contains the inode of the new file /a/f');
    const locked = traffic
      .messages({ type: 'request', from: `s${1 % t.params.servers}` })
      .map(({ value }) => (value as { inode: number }).inode);
    expectInode(locked.includes(inode!), 'a server wrote /a/f without the lock of its inode');

    // Allow two syncs, because the first may log a change of its own.
    const idleMs = 2 * SYNC_LEASES * t.params.leaseMs;
    await t.sleep(idleMs);
    const { length } = [...observer.petal!.logs.values()].flat();
    t.expectWithin(TRIM_CHECK, length === 0, () => ({
      subject: { request: 'log' },
      kind: 'the log is never trimmed',
      message: `${idleMs} ms after the last call, the logs still have ${length} records`,
    }));
  },
};

const crashesBetweenWrites: FrangipaniScenario = {
  name: 'frangipani/crash-between-writes',
  description: 'servers crash right after one of their writes to Petal, also during a recovery',
  defaults: { thinkMs: 60, operations: 25 },
  atLeast: { recoveries: 1 },
  plan: () => ({ profile: 'steady' }),
  async run(t, cluster) {
    const random = t.world.streams.stream('crashes');
    const type = ['log', 'write', 'trim'];
    for (let round = 0; round < 4; round++) {
      // In odd rounds, wait for the recovery of the last victim, and crash the server that runs it.
      if (round % 2 === 1) await t.inTime(2000, nthMessage(t, { type: 'read-log' }));
      const nth = random.between(1, round % 2 === 1 ? 3 : 25);
      let victim: string | undefined;
      const sent = nthMessage(t, { to: PETAL, type }, nth).then(({ from }) => (victim = from));
      if (!(await t.inTime(2000, sent))) break;
      t.crash(victim!);
      await t.sleep(random.between(1, 300));
      t.restart(victim!);
    }
    await cluster.healAndFinish(t.now());
  },
};

/** The fields that all scenarios of the part `log-in-memory` share. */
const inMemory = {
  part: 'log-in-memory',
  defaults: { logInMemory: true },
  invariants: [oneUncompletedChange, logsKeepUncompletedChanges, logComesFirst],
};

const local: FrangipaniScenario = {
  name: 'frangipani/local-work',
  description: 'two servers change their own directories and read a shared file, all in memory',
  ...inMemory,
  ...withoutWorkload,
  async run(t) {
    const work = (server: number, directory: string): Call[] => [
      [server, { op: 'write', path: `${directory}/f`, content: 'draft' }],
      [server, { op: 'rename', path: `${directory}/f`, to: `${directory}/g` }],
      [server, { op: 'rename', path: `${directory}/g`, to: `${directory}/f` }],
      ...reads(server, '/shared'),
    ];
    const setup = [...prepare(0, '/shared'), ...prepare(0, '/a'), ...prepare(1, '/b')];
    const traffic = await trafficOfRepeats(t, setup, [...work(0, '/a'), ...work(1, '/b')]);
    expectNone(t, LOCAL_CHECK, traffic, ['request', 'release', 'read', 'write', 'log']);
  },
};

const DIRECTORIES = ['/', '/d'];
const FILES = 8;

/**
 * Draws a client that creates the files f0, f1, ... on s0 in two directories, and a client that
 * lists one directory on s1. s0 crashes around that time, or around a periodic sync.
 */
function drawLostCalls(random: Random): { clients: ClientPlan[]; faults: FaultAction[] } {
  const gapMs = random.pick([20, 60, 300]);
  const creates = fleet('f', FILES).flatMap((name): Intent[] => {
    const path = `${random.pick(['', '/d'])}/${name}`;
    const synced = random.chance(1, 8) ? [{ op: 'write', path, isSynced: true, thinkMs: 0 }] : [];
    return [{ op: 'create', path, thinkMs: random.between(0, 2 * gapMs) }, ...synced];
  });
  const listMs = 50 + random.below(FILES * gapMs);
  const lists = [
    { op: 'list', path: '/', thinkMs: listMs },
    { op: 'list', path: random.pick(DIRECTORIES), thinkMs: 0 },
  ];
  const atMs = listMs + random.pick([random.below(80), random.below(80), random.below(3000)]);
  return {
    clients: [
      { id: 'c0', settings: {}, intents: [{ op: 'mkdir', path: '/d', thinkMs: 0 }, ...creates] },
      { id: 'c1', settings: {}, intents: lists },
    ],
    faults: [
      { id: 'slow', kind: 'delay', from: 's0', to: PETAL, extraMs: [5, 15], atMs: 0 },
      { id: 'crash', kind: 'crash', node: 's0', atMs },
    ],
  };
}

/** Checks that the names that survived a crash of s0 at `crashMs` are a prefix of c0's calls. */
function expectPrefix(t: FrangipaniTester, survivors: readonly string[], crashMs: number): void {
  const { lines } = t.history;
  const nameIn = ({ input }: (typeof lines)[number]): string =>
    (input as FileCall).path.split('/').at(-1)!;
  const listed = lines.flatMap(({ output }) =>
    (output as FileReply | undefined)?.value?.split(' '),
  );
  let lost: string | undefined;
  for (const line of lines.filter(({ client }) => client === 'c0')) {
    const [name, { op }, { completedUs = Infinity }] = [nameIn(line), line.input as FileCall, line];
    const reasons = [
      [survivors.includes(name) && lost !== undefined, `the later file ${name} survived`],
      [op === 'write' && line.status === 'ok', `a later write to ${name} had been synced`],
      [listed.includes(name), `another server had listed ${name}`],
      [completedUs < 1000 * (crashMs - SYNC_LEASES * t.params.leaseMs), 'a periodic sync was due'],
    ] as const;
    if (!survivors.includes(name)) lost ??= name;
    const [, reason] = reasons.find(([applies]) => applies) ?? [];
    t.expect(PREFIX_CHECK, lost === undefined || reason === undefined, () => ({
      kind: 'a call was lost',
      message: `the creation of ${lost} was lost in the crash, although ${reason}`,
    }));
  }
}

const lostCalls: FrangipaniScenario = {
  name: 'frangipani/lost-calls',
  description: 'a server crashes with log records in memory, often while it gives up a lock',
  ...inMemory,
  checks: [fsckIsClean],
  plan: (stream) => ({ profile: 'steady', ...drawLostCalls(stream('calls')) }),
  async run(t) {
    const crashMs = t.plan.faults.find(({ id }) => id === 'crash')?.atMs;
    if (crashMs === undefined || t.params.servers < 2) return await t.clientsDone();
    await t.sleep(crashMs + 1);
    const lists = DIRECTORIES.map((path): Call => [1, { op: 'list', path }]);
    const replies = await makeCalls(t, 'auditor', lists);
    const survivors = replies.flatMap((reply) => reply?.value?.split(' ') ?? []);
    expectPrefix(t, survivors, crashMs);
    t.count('surviving names', survivors.filter(Boolean).length);
  },
};

export const families: readonly FrangipaniScenario[] = [
  cached,
  inodes,
  crashesBetweenWrites,
  local,
  lostCalls,
  {
    name: 'frangipani/memory-contention',
    basedOn: 'frangipani/contention',
    description: 'clients contend for a few names without faults, and the logs are in memory',
    ...inMemory,
  },
  {
    name: 'frangipani/memory-chaos',
    basedOn: 'frangipani/chaos',
    description:
      'random faults with the logs in memory: calls may be lost, but the tree stays valid',
    ...inMemory,
    checks: [fsckIsClean],
  },
];
