import type { WrongEdits } from './wrong-solution.ts';

export const lab4Edits: WrongEdits = {
  file: 'examples/kvraft-async.ts',
  edits: [
    {
      rule: 'rule 1 of lab 4A',
      bug: 'a request that nobody waits for is skipped after a change of leader',
      changes: [
        [
          '    const result = this.machine.doOp(request, index);',
          `    const isAbandoned = ticket.startsWith(\`\${this.env.id}/\`)
  && !this.operations.has(ticket);
const result = isAbandoned ? undefined : this.machine.doOp(request, index);`,
        ],
      ],
      shows: ['rsm/any-raft', 1],
    },
    {
      rule: 'rule 2 of lab 4A',
      bug: 'a follower waits two seconds before it rejects a request',
      changes: [
        [
          `      this.mu.unlock();
      return this.wrongLeader(false);`,
          `      this.mu.unlock();
await this.env.sleep(2000);
      return this.wrongLeader(false);`,
        ],
      ],
      shows: ['rsm/any-raft', 1],
    },
    {
      rule: 'rule 3 of lab 4A',
      bug: 'tickets start again after a restart',
      changes: [['${this.env.incarnation}/', '']],
      shows: ['rsm/any-raft', 1],
    },
    {
      rule: 'rule 4 of lab 4A',
      bug: 'a leader gives up on a request after half a second',
      changes: [
        [
          'isLeader && operation.term === term ?',
          'isLeader && operation.term === term && ' +
            '(operation.polls = (operation.polls ?? 0) + 1) < 12 ?',
        ],
      ],
      shows: ['TestLeaderPartition4A', 1],
    },
    {
      rule: 'rule 5 of lab 4A',
      bug: 'lost leadership is not noticed',
      changes: [["    env.spawn('watcher', () => this.watcher());\n", '']],
      shows: ['rsm/any-raft', 1],
    },
    {
      rule: 'rule 6 of lab 4A',
      bug: 'each request leaves a task that polls forever',
      changes: [
        [
          '    this.operations.set(ticket, operation);',
          `    this.operations.set(ticket, operation);
this.env.spawn('watcher', () => this.watcher());`,
        ],
      ],
      shows: ['rsm/any-raft', 1],
    },
    {
      rule: 'rule 7 of lab 4A',
      bug: 'a deposed leader reports its requests as never executed',
      changes: [["undefined : 'unknown'));", "undefined : 'gone'));"]],
      shows: ['rsm/any-raft', 1],
    },
    {
      rule: 'rule 1 of lab 4B',
      bug: 'a leader trusts its table after one get of its term',
      changes: [
        [
          "get: ({ key }: GetArgs) => this.answer(['get', key]),",
          `get: async ({ key }) => {
const { term } = rsm.getState();
if (term === this.trusted) return new Promise((done) => rsm.readAt(0, key, done));
const reply = await this.answer(['get', key]);
if (reply.err === 'OK') this.trusted = term;
return reply;
},`,
        ],
      ],
      shows: ['kvraft/old-leader', 1],
    },
    {
      rule: 'rule 2 of lab 4B',
      bug: 'any server answers a get from its table',
      changes: [
        [
          "get: ({ key }: GetArgs) => this.answer(['get', key]),",
          'get: ({ key }) => new Promise((done) => rsm.readAt(0, key, done)),',
        ],
      ],
      shows: ['TestOnePartition4B', 1],
    },
    {
      rule: 'rule 3 of lab 4B',
      bug: 'a put updates the object that a get has returned',
      changes: [
        [": { ...row, err: 'OK' };", ": Object.assign(row, { err: 'OK' });"],
        [
          '    this.rows.set(key, { value, version: version + 1 });',
          '    this.rows.set(key, Object.assign(row ?? {}, { value, version: version + 1 }));',
        ],
      ],
      shows: ['kvraft/any-request', 1],
    },
    {
      rule: 'rule 4 of lab 4B',
      bug: 'a get gives up after a hundred attempts',
      changes: [
        [
          `    for (;;) {
      const attempt = await this.attempt<ReplicatedGetReply>`,
          `    for (let n = 0; ; n++) {
if (n === 100) return { value: '', version: 0, err: 'ErrNoKey' };
      const attempt = await this.attempt<ReplicatedGetReply>`,
        ],
      ],
      shows: ['kvraft/each-rpc', 1],
    },
    {
      rule: 'rule 5 of lab 4B',
      bug: 'ErrNoKey after a retry is passed on',
      changes: [["isMaybe && err !== 'OK'", "isMaybe && err === 'ErrVersion'"]],
      shows: ['kvraft/any-request', 1],
    },
    {
      rule: 'rule 6 of lab 4B',
      bug: 'a call has no timeout',
      changes: [[', { timeoutMs: RPC_TIMEOUT_MS }', '']],
      shows: ['kvraft/stuck-leader', 1],
    },
    {
      rule: 'rule 1 of lab 4C',
      bug: 'snapshots are taken far too late',
      changes: [['0.9 * maxRaftState', '20 * maxRaftState']],
      shows: ['kvraft/growth', 1],
      cites: 'rule 6 of lab 4C',
    },
    {
      rule: 'rule 2 of lab 4C',
      bug: 'snapshots are taken far too early',
      changes: [['0.9 * maxRaftState', '0.1 * maxRaftState']],
      shows: ['rsm/any-snapshot', 1],
      isAdvice: true,
    },
    {
      rule: 'rule 3 of lab 4C',
      bug: 'a delivered snapshot is not restored',
      changes: [['      this.restore(message.snapshot);', '      this.lastApplied = index;']],
      shows: ['kvraft/growth', 1],
    },
    {
      rule: 'rule 4 of lab 4C',
      bug: 'restore drops the first key',
      changes: [['JSON.parse(snapshot) as [string, Row][]', 'JSON.parse(snapshot).slice(1)']],
      shows: ['kvraft/growth', 1],
    },
    {
      rule: 'rule 5 of lab 4C',
      bug: 'a request that a snapshot covers is reported as never executed',
      changes: [["operation.index <= index ? 'unknown'", "operation.index <= index ? 'gone'"]],
      shows: ['rsm/any-snapshot', 1],
      cites: 'rule 7 of lab 4A',
    },
    {
      rule: 'rule 6 of lab 4C',
      bug: 'a row remembers all its versions',
      changes: [
        [
          '{ value, version: version + 1 });',
          '{ value, version: version + 1, all: [...(row?.all ?? []), version] });',
        ],
        ["{ ...row, err: 'OK' }", "{ value: row.value, version: row.version, err: 'OK' }"],
      ],
      shows: ['kvraft/growth', 1],
    },
    {
      bug: 'a lab 4 clerk returns ErrMaybe for every rejection',
      changes: [["isMaybe && err !== 'OK'", "err !== 'OK'"]],
      shows: ['kvraft/any-request', 1],
      check: 'a clerk returns the result that the server sent',
    },
    {
      bug: 'a server that believes it is the leader serves gets locally',
      changes: [
        [
          "get: ({ key }: GetArgs) => this.answer(['get', key]),",
          `get: ({ key }) => rsm.getState().isLeader
        ? new Promise((done) => rsm.readAt(0, key, done))
        : this.answer(['get', key]),`,
        ],
      ],
      shows: ['kvraft/old-leader', 1],
      check: 'the history is linearizable',
    },
    {
      bug: 'a woken handler returns the result of the last applied request',
      changes: [
        [
          'if (own === ticket) return { result };',
          'if (own === ticket) return Object.assign((this.last ??= {}), { result });',
        ],
      ],
      shows: ['kvraft/chaos-3 late-wakes', 1],
      check: 'the history is linearizable',
    },
    {
      bug: 'a woken handler reports failure if its server is no longer the leader',
      changes: [
        [
          "if (typeof end === 'string') {",
          "if (typeof end === 'string' || !this.raft.getState().isLeader) {",
        ],
      ],
      shows: ['rsm/any-raft', 1],
      check: 'a request that was reported as rejected is never applied',
    },
    {
      bug: "tickets start again after a restart, and the RSM also compares the entry's index",
      changes: [
        ['${this.env.incarnation}/', ''],
        ['if (own === ticket) return', 'if (own === ticket && operation.index === index) return'],
      ],
      shows: ['rsm/any-raft', 1],
      check: 'a request returns the result of its own log entry',
      says: /returned OK/,
    },
    {
      bug: 'a leader rejects the version of a put without the log',
      changes: [
        ['constructor(rsm: Rsm) {', 'constructor(table: Table, rsm: Rsm) {'],
        [
          'new AsyncKvServer(make(env, host, new Table()))',
          '((table) => new AsyncKvServer(table, make(env, host, table)))(new Table())',
        ],
        [
          "this.answer(['put',",
          `rsm.getState().isLeader && ![0, version].includes(table.read(key).version)
  ? { err: 'ErrVersion' } : this.answer(['put',`,
        ],
      ],
      shows: ['kvraft/deposed-put', 1],
      check: 'the history is linearizable',
    },
  ],
};
