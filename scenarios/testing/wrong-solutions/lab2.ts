import type { WrongEdits } from './wrong-solution.ts';

export const lab2Edits: WrongEdits = {
  file: 'examples/kv-async.ts',
  edits: [
    {
      rule: 'rule 1 of the server in lab 2',
      bug: 'a saved value ends at its first line break',
      changes: [
        [
          'JSON.stringify([...this.table])',
          "JSON.stringify([...this.table]).replaceAll(/a\\\\nb/g, 'a')",
        ],
      ],
      shows: ['kv/any-request', 1],
      cites: null,
    },
    {
      rule: 'rule 2 of the server in lab 2',
      bug: 'a get does not wait for a write that is being synced',
      changes: [
        [
          `    await this.mutex.lock();
    await this.env.sleep(LOOK_UP_MS);
    const row = this.table.get(key);
    this.mutex.unlock();`,
          '    const row = this.table.get(key);',
        ],
        [
          "      this.env.disk.save('table', JSON.stringify([...this.table]));",
          `      this.env.disk.write('new', JSON.stringify([...this.table]));
await this.env.disk.fsync('new');
this.env.disk.save('table', JSON.stringify([...this.table]));`,
        ],
      ],
      shows: ['kv/chaos', 1],
    },
    {
      rule: 'rule 3 of the server in lab 2',
      bug: 'the disk has a record of every put',
      changes: [
        [
          '      await this.saved();',
          `      this.env.disk.save(\`request \${version} of \${key}\`, 'applied');
await this.saved();`,
        ],
      ],
      shows: ['kv/growth', 1],
    },
    {
      rule: 'rule 1 of the clerk in lab 2',
      bug: 'a get gives up after a hundred attempts',
      changes: [
        [
          '    while (reply === undefined) {',
          `    for (let n = 0; reply === undefined; n++) {
if (n === 100) return { value: '', version: 0, err: 'ErrNoKey' };`,
        ],
      ],
      shows: ['kv/each-rpc', 1],
    },
    {
      rule: 'rule 2 of the clerk in lab 2',
      bug: 'ErrNoKey after a retry is passed on',
      changes: [["isRetry && err !== 'OK'", "isRetry && err === 'ErrVersion'"]],
      shows: ['kv/any-request', 1],
    },
    {
      rule: 'rule 3 of the clerk in lab 2',
      bug: 'a clerk answers every other get from its cache',
      changes: [
        [
          "    let reply = await this.server.call('get', { key });",
          `    const cached = this.last?.key === key && this.last.reply;
this.last = undefined;
if (cached) return cached;
let reply = await this.server.call('get', { key });`,
        ],
        [
          '    return reply as GetReply;',
          `    this.last = { key, reply };
return reply as GetReply;`,
        ],
      ],
      shows: ['kv/any-request', 1],
      cites: null,
    },
    {
      rule: 'rule 1 of the lock in lab 2',
      bug: 'a lock expires after a minute',
      changes: [
        [
          "      if (value === '') await",
          `if (this.seen?.version !== version) this.seen = { version, ms: this.env.monotonic() };
if (value === '' || this.env.monotonic() > this.seen.ms + 60_000) await`,
        ],
      ],
      shows: ['lock/any-outcome', 1],
    },
    {
      rule: 'rule 2 of the lock in lab 2',
      bug: 'release is tried once',
      changes: [
        [
          "await this.clerk.put(this.key, '', version);",
          `await this.clerk.put(this.key, '', version);
return;`,
        ],
      ],
      shows: ['lock/any-outcome', 1],
    },
    {
      rule: 'rule 3 of the lock in lab 2',
      bug: 'release waits until it sees the lock free',
      changes: [
        [
          'if (value !== this.ticket) return;',
          `if (value === '') return;
if (value !== this.ticket) { await this.env.sleep(10); continue; }`,
        ],
      ],
      shows: ['lock/any-outcome', 1],
    },
    {
      rule: 'rule 4 of the lock in lab 2',
      bug: 'all locks share one key',
      changes: [['`mutex:${name}`', "'mutex'"]],
      shows: ['lock/any-outcome', 1],
      cites: 'rule 2 of the lock in lab 2',
    },
    {
      rule: 'rule 5 of the lock in lab 2',
      bug: 'release takes ErrMaybe for success',
      changes: [
        [
          "await this.clerk.put(this.key, '', version);",
          "if ((await this.clerk.put(this.key, '', version)) !== 'ErrVersion') return;",
        ],
        ['options.patienceMs ?? Infinity', 'Infinity'],
      ],
      shows: ['lock/any-outcome', 1],
      cites: 'rule 2 of the lock in lab 2',
    },
    {
      bug: 'a put with a future version is accepted',
      changes: [['row.version !== version', 'row.version > version']],
      shows: ['kv/any-request', 1],
      check: 'the history is linearizable',
    },
    {
      bug: 'a put is acknowledged before it is saved',
      changes: [['await this.saved();', 'void this.saved();']],
      shows: ['kv/crash-points', 10],
      check: 'the history is linearizable',
      params: { checkRules: false },
    },
    {
      bug: 'a clerk returns ErrMaybe for a retry that succeeded',
      changes: [["isRetry && err !== 'OK'", 'isRetry']],
      shows: ['kv/each-rpc', 1],
      check: 'a clerk returns the result that the server sent',
    },
    {
      bug: 'a clerk returns ErrMaybe when its first attempt is rejected',
      changes: [["isRetry && err !== 'OK'", "err !== 'OK'"]],
      shows: ['kv/any-request', 1],
      check: 'a clerk returns the result that the server sent',
    },
    {
      bug: 'a clerk returns OK when its retry is rejected',
      changes: [["? 'ErrMaybe' : err", "? 'OK' : err"]],
      shows: ['kv/chaos', 2],
      check: 'the history is linearizable',
      params: { checkRules: false },
    },
    {
      bug: 'a release frees the lock even if another client holds it',
      changes: [['if (value !== this.ticket) return;', "if (value === '') return;"]],
      shows: ['lock/any-outcome', 1],
      check: 'at most one client holds a lock at a time',
    },
    {
      bug: 'the server remembers every version in memory',
      changes: [
        [
          'put: (args) => this.put(args)',
          'put: (args) => (this[`v${args.version}`] = 1) && this.put(args)',
        ],
      ],
      shows: ['kv/growth', 1],
      check: 'the memory holds nothing per client or request',
    },
  ],
};
