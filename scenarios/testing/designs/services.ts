import { leasedKvServer, leaseRules } from '../../lab4-kvraft/bugs/leases.ts';
import type { Change } from '../../source-changes.ts';
import type { Design } from './design.ts';

const MAPREDUCE = 'examples/mapreduce-async.ts';
const KV = 'examples/kv-async.ts';
const KVRAFT = 'examples/kvraft-async.ts';
const SHARDKV = 'examples/shardkv-async.ts';

const ASK = "(await this.host.coordinator.call('ask', {})) as Work | undefined;";

/** A table that mishandles the keys that every object inherits, such as `constructor`. */
const OBJECT_TABLE = `((rows) => ({
get: (key) => rows[key], set: (key, row) => (rows[key] = row), keys: () => Object.keys(rows),
}))({})`;

/** A request that is retried gets the reply of its first copy. */
const REPLY_CACHE: readonly Change[] = [
  [
    '(_, from) => this.ask(from),',
    '({ id }, from) => ((this.replies ??= {})[id] ??= this.ask(from)),',
  ],
  [
    ASK,
    `await this.host.coordinator.call('ask', { id: (this.id ??= env.random.token()) });
if (work !== undefined) this.id = undefined;`,
  ],
];

/** A worker runs three tasks at once, and tells the coordinator that it is alive. */
const SLOTS: readonly Change[] = [
  [
    '    for (;;) {\n      const work',
    `let isOver = false;
env.spawn('heartbeats', async () => {
  for (; !isOver; await env.sleep(100)) await this.host.coordinator.call('alive', {});
});
await Promise.all([0, 300, 600].map((ms) => env.sleep(ms).then(() => this.slot())));
isOver = true;
}
async slot() {
const { env } = this;
for (;;) {
const work`,
  ],
  ['this.ask(from),', 'this.ask(from), alive: () => true,'],
];

/** The coordinator commits the output of the attempt that reports first. */
const COORDINATOR_COMMITS: readonly Change[] = [
  ['    await host.files.commit(temporary, `mr-out-${task}`);\n', ''],
  [
    "    if (row.state !== 'done') {",
    `if (row.state !== 'done') {
if (kind === 'reduce') await this.files.commit(\`tmp-\${task}-\${attempt}\`, \`mr-out-\${task}\`);`,
  ],
  [
    '(env: Env, job: Job): Coordinator => new AsyncCoordinator(env, job);',
    '(env, job, files) => Object.assign(new AsyncCoordinator(env, job), { files });',
  ],
];

/** The server appends each put to a log, which it compacts at a size of 12 MB. */
const WRITE_AHEAD_LOG: readonly Change[] = [
  [
    '    this.handlers = {',
    `for (const line of String(env.disk.read('log') ?? '').split('\\n')) {
  try {
    const [key, row] = JSON.parse(line);
    if (row.version === (this.table.get(key)?.version ?? 0) + 1) this.table.set(key, row);
  } catch { break; }
}
this.compact();
this.handlers = {`,
  ],
  [
    '      await this.saved();',
    `const line = JSON.stringify([key, this.table.get(key)]) + '\\n';
this.env.disk.append('log', line);
await this.env.disk.fsync('log');
if ((this.logged += line.length) > 12_000_000) this.compact();`,
  ],
  [
    '  private async writeRows(',
    `compact() {
  this.env.disk.save('table', JSON.stringify([...this.table]));
  this.env.disk.save('log', '');
  this.logged = 0;
}
private async writeRows(`,
  ],
];

/** One log entry holds all requests that arrive within a millisecond. */
const BATCHES: readonly Change[] = [
  [
    '  async submit(request: unknown): Promise<SubmitResult> {\n',
    `submit(request) {
  return new Promise((resolve) => {
    if (this.batch === undefined) this.env.setTimer(1, async () => {
      const calls = this.batch;
      this.batch = undefined;
      const end = await this.submitAll(calls.map((call) => call.request));
      calls.forEach((call, i) => call.resolve({ ...end, result: end.result?.[i] }));
    });
    (this.batch ??= []).push({ request, resolve });
  });
}
async submitAll(request) {
`,
  ],
  ['this.machine.doOp(request, index);', 'request.map((one) => this.machine.doOp(one, index));'],
];

/** The RSM takes a snapshot after every third entry, whatever the size of Raft's state. */
const EAGER_SNAPSHOTS: Change = [
  'this.persister.stateSize() < 0.9 * maxRaftState',
  '(lastApplied % 3 > 0 && this.persister.stateSize() < 0.9 * maxRaftState)',
];

/** Servers with the same state list their keys in different orders. */
const UNORDERED_SNAPSHOTS: Change = [
  'JSON.parse(snapshot) as [string, Row][]',
  'JSON.parse(snapshot).toReversed()',
];

/**
 * Section 6.4 of Ongaro's thesis. A leader that has committed an entry in its term serves a get
 * from its state, once a majority has confirmed that term. `submit` is the code that logs the get.
 */
const readIndex = (submit: string, read: string): string => `
confirm: ({ term }) => rsm.getState().term <= term,
get: async ({ key }) => {
  const { term, isLeader } = rsm.getState();
  if (!isLeader || term !== this.servedTerm) {
    const reply = await ${submit};
    if (reply.err !== 'ErrWrongLeader' && rsm.getState().term === term) this.servedTerm = term;
    return reply;
  }
  const reply = await ${read};
  const calls = host.peers.map((peer, i) =>
    i === host.me ? true : peer.call('confirm', { term }, { timeoutMs: 300 }));
  let [yes, no] = [0, 0];
  const isConfirmed = await new Promise((resolve) => calls.forEach(async (call) => {
    if (await call) yes++; else no++;
    if (2 * yes > calls.length || 2 * no >= calls.length) resolve(2 * yes > calls.length);
  }));
  const isStill = isConfirmed && rsm.getState().term === term;
  return isStill ? reply : { err: 'ErrWrongLeader', isMaybe: false };
},`;

const KV_READ_INDEX: readonly Change[] = [
  ['constructor(rsm: Rsm) {', 'constructor(rsm, host) {'],
  ['(make(env, host, new Table()))', '(make(env, host, new Table()), host)'],
  [
    "get: ({ key }: GetArgs) => this.answer(['get', key]),",
    readIndex("this.answer(['get', key])", 'new Promise((done) => rsm.readAt(0, key, done))'),
  ],
];

const SHARD_READ_INDEX: readonly Change[] = [
  [
    "      get: (args) => this.submit({ op: 'get', ...args }),",
    readIndex("this.submit({ op: 'get', key })", 'this.machine.get(key)'),
  ],
  ['    this.rsm = host.makeRsm(', '    const rsm = (this.rsm = host.makeRsm('],
  ['host, this.machine);', 'host, this.machine));'],
];

/** A new leader refuses its first request, and any server rejects a put with an old version. */
const KV_LOCAL_REPLIES: Change = [
  '      const submitted = await this.rsm.submit(request);',
  `const { term, isLeader } = this.rsm.getState();
if (isLeader && term !== this.refusedTerm) {
  this.refusedTerm = term;
  return { err: 'ErrWrongLeader', isMaybe: false };
}
const row = await new Promise((done) => this.rsm.readAt(0, request[1], done));
if (request[0] === 'put' && row.version > request[3]) return { err: 'ErrVersion' };
const submitted = await this.rsm.submit(request);`,
];

/** A leader refuses requests from its local state, and logs one get per term to catch up. */
const SHARD_LOCAL_REPLIES: Change = [
  '      const submitted = await this.rsm.submit(request);',
  `const { term, isLeader } = this.rsm.getState();
const { shards } = this.machine;
const { status, num } = shards[request.shard ?? shardOf(request.key, shards.length)];
if (isLeader && request.num < num) return { err: 'ErrOldConfig', num };
if (isLeader && 'key' in request && status !== 'serving') {
  if (term !== this.loggedTerm) void this.rsm.submit({ op: 'get', key: request.key });
  this.loggedTerm = term;
  return { err: 'ErrWrongGroup' };
}
const submitted = await this.rsm.submit(request);`,
];

export const serviceDesigns: readonly Design[] = [
  {
    name: 'MapReduce with a reply cache',
    edits: { [MAPREDUCE]: REPLY_CACHE },
    parts: ['1'],
    tests: ['mapreduce/any-duration', 'mapreduce/each-rpc'],
  },
  {
    name: 'MapReduce with heartbeats and three tasks per worker',
    edits: { [MAPREDUCE]: SLOTS },
    parts: ['1'],
    tests: ['mapreduce/any-duration', 'mapreduce/dead-worker', 'mapreduce/chaos-local'],
  },
  {
    name: 'MapReduce whose coordinator commits',
    edits: { [MAPREDUCE]: COORDINATOR_COMMITS },
    parts: ['1'],
    tests: ['TestWc', 'mapreduce/chaos-shared'],
  },
  {
    name: 'a key/value server with a write-ahead log',
    edits: { [KV]: WRITE_AHEAD_LOG },
    parts: ['2'],
    tests: ['kv/growth', 'kv/any-request'],
  },
  {
    name: 'a service with batches, and with frequent and unordered snapshots',
    edits: { [KVRAFT]: [...BATCHES, EAGER_SNAPSHOTS, UNORDERED_SNAPSHOTS] },
    parts: ['4'],
    tests: ['rsm/any-snapshot', 'kvraft/growth', 'kvraft/steady-load', 'kvraft/chaos-3'],
  },
  {
    name: 'solutions that keep keys in plain objects',
    edits: {
      [MAPREDUCE]: [['groups = new Map<string, string[]>()', `groups = ${OBJECT_TABLE}`]],
      [KVRAFT]: [
        [
          'JSON.stringify([...this.rows])',
          'JSON.stringify(Object.entries(Object.assign({}, Object.fromEntries(this.rows))))',
        ],
      ],
    },
    parts: ['1', '4C'],
    tests: ['mapreduce/any-pairs', 'kvraft/any-snapshot'],
  },
  {
    name: 'a service that takes a snapshot in the event that commits its last entry',
    edits: {
      [KVRAFT]: [
        ['this.applyCh.send(message);', 'Promise.resolve().then(() => this.take(message));'],
      ],
    },
    parts: ['4A', '4C'],
    tests: ['TestSnapshotRPC4C'],
  },
  {
    name: 'a service with a read index',
    edits: { [KVRAFT]: KV_READ_INDEX },
    parts: ['4B', '4C'],
    tests: ['kvraft/leader-changes', 'kvraft/old-leader'],
  },
  {
    name: 'a service with a lease',
    edits: {},
    layers: { makeReplicatedKvServer: leasedKvServer(leaseRules) },
    parts: ['4B', '4C'],
    tests: ['kvraft/leader-changes', 'kvraft/long-outage', 'kvraft/old-leader'],
  },
  {
    name: 'a service that refuses requests without the log',
    edits: { [KVRAFT]: [KV_LOCAL_REPLIES] },
    parts: ['4B', '4C'],
    tests: ['kvraft/deposed-put'],
  },
  {
    name: 'shard groups that refuse requests without the log',
    edits: { [SHARDKV]: [SHARD_LOCAL_REPLIES] },
    parts: ['5'],
    tests: ['shardkv/any-move-request'],
  },
  {
    name: 'shard groups with batches and a read index',
    edits: { [SHARDKV]: SHARD_READ_INDEX, [KVRAFT]: BATCHES },
    parts: ['5'],
    tests: ['TestDeleteBasic5A', 'TestJoinLeaveBasic5A', 'shardkv/old-owner'],
  },
];
