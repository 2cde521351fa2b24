import type { WrongEdits } from './wrong-solution.ts';

/** Returns an edit with which a leader replies `err` on its own if its shard has this status. */
function localReply(op: string, status: string, err: string): [string, string] {
  const submit = `this.submit({ op: '${op}', ...args })`;
  const hasStatus = `this.machine.shards[args.shard].status === '${status}'`;
  return [submit, `this.getState().isLeader && ${hasStatus} ? { err: '${err}' } : ${submit}`];
}

export const lab5Edits: WrongEdits = {
  file: 'examples/shardkv-async.ts',
  edits: [
    {
      rule: 'rule 1 of the group in lab 5A',
      bug: 'a freeze leaves the shard in service',
      changes: [
        ["{ ...own, status: 'frozen', num }", '{ ...own, num }'],
        ["own.status === (num === own.num ? 'frozen' : 'serving')", "own.status === 'serving'"],
        ["num > own.num || own.status === 'serving'", 'num > own.num'],
      ],
      shows: ['shardkv/any-request', 1],
      cites: null,
    },
    {
      rule: 'rule 2 of the group in lab 5A',
      bug: 'a delete resets the number of the shard',
      changes: [
        [
          `{ status: 'absent', num, entries: new Map() });
    return { err: 'OK' };`,
          `{ status: 'absent', num: 0, entries: new Map() });
    return { err: 'OK' };`,
        ],
      ],
      shows: ['shardkv/any-request', 1],
    },
    {
      rule: 'rule 3 of the group in lab 5A',
      bug: 'the old copy is deleted while the install is under way',
      changes: [
        [
          '    for (const piece of splitIntoPieces',
          `    void source.deleteShard({ shard, num }, () => true);
for (const piece of splitIntoPieces`,
        ],
      ],
      shows: ['shardkv/any-request', 1],
      cites: null,
    },
    {
      rule: 'rule 4 of the group in lab 5A',
      bug: 'a repeated install overwrites newer writes',
      changes: [
        [
          "    if (num === own.num && own.pieces === undefined) return { err: 'OK' };\n",
          '    if (num === own.num && own.pieces === undefined) own.pieces = [];\n',
        ],
      ],
      shows: ['shardkv/any-move-request', 1],
    },
    {
      rule: 'rule 5 of the group in lab 5A',
      bug: 'a deleted shard keeps its keys',
      changes: [
        [
          `{ status: 'absent', num, entries: new Map() });
    return { err: 'OK' };`,
          `{ ...own, status: 'absent', num });
    return { err: 'OK' };`,
        ],
      ],
      shows: ['shardkv/any-move-request', 1],
    },
    {
      rule: 'rule 6 of the group in lab 5A',
      bug: 'restore forgets the numbers of absent shards',
      changes: [
        [
          '({ ...own, entries: new Map(own.entries) })',
          "({ ...own, num: own.status === 'absent' ? 0 : own.num, entries: new Map(own.entries) })",
        ],
      ],
      shows: ['shardkv/any-request', 1],
    },
    {
      rule: 'rule 7 of the group in lab 5A',
      bug: 'the status is checked when a put arrives',
      changes: [
        [
          `    if (status !== 'serving') return WRONG_GROUP;
    const row = entries.get(key);
    if (row === undefined && version > 0)`,
          `    const row = entries.get(key);
    if (row === undefined && version > 0)`,
        ],
        [
          "put: (args) => this.submit({ op: 'put', ...args }),",
          'put: (args) => this.getState().isLeader && ' +
            "this.machine.shardOf(args.key).status !== 'serving' " +
            "? WRONG_GROUP : this.submit({ op: 'put', ...args }),",
        ],
      ],
      shows: ['shardkv/missed-changes', 1],
      cites: null,
    },
    {
      rule: 'rule 1 of the controller in lab 5A',
      bug: 'the configuration is published before its shards move',
      changes: [
        [
          '    await Promise.all(moves.map((move) => this.move(move, current.config, next)));',
          `    await this.store.put(CURRENT, configText(next), current.version);
    await Promise.all(moves.map((move) => this.move(move, current.config, next)));`,
        ],
      ],
      shows: ['shardkv/growth', 1],
    },
    {
      rule: 'rule 2 of the controller in lab 5A',
      bug: 'shards move one after another',
      changes: [
        [
          '    await Promise.all(moves.map((move) => this.move(move, current.config, next)));',
          '    for (const move of moves) await this.move(move, current.config, next);',
        ],
      ],
      shows: ['shardkv/dead-destination', 1],
    },
    {
      rule: 'rule 3 of the controller in lab 5A',
      bug: 'a leaving group is looked up in the new configuration',
      changes: [
        [
          '    const source = this.groups(from, before.groups[from]!);',
          `    if (next.groups[from] === undefined) return;
const source = this.groups(from, next.groups[from]);`,
        ],
      ],
      shows: ['shardkv/lost-reply', 1],
      cites: 'rule 1 of the controller in lab 5A',
    },
    {
      rule: 'rule 1 of the clerk in lab 5A',
      bug: 'only the attempts at the last group count',
      changes: [['failed += tried.failed;', 'failed = tried.failed;']],
      shows: ['shardkv/lost-reply', 1],
    },
    {
      rule: 'rule 2 of the clerk in lab 5A',
      bug: 'the configuration is read again only after ErrWrongGroup',
      changes: [['      this.known = [];', '      if (reply !== undefined) this.known = [];']],
      shows: ['shardkv/lost-reply', 1],
    },
    {
      rule: 'rule 3 of the clerk in lab 5A',
      bug: 'a new clerk waits for the end of a change',
      changes: [
        [
          '      this.known = next === undefined ? [now] : [now, next];',
          '      this.known = next === undefined ? [now] : [];',
        ],
      ],
      shows: ['shardkv/half-moved', 1],
    },
    {
      rule: 'rule 4 of the clerk in lab 5A',
      bug: 'the next configuration is ignored',
      changes: [['next === undefined ? [now] : [now, next]', '[now]']],
      shows: ['shardkv/half-moved', 1],
    },
    {
      rule: 'rule 5 of the clerk in lab 5A',
      bug: 'the clerk caches group clerks by gid alone',
      changes: [
        [
          `    this.groups = cacheClerks(groups);
    this.patienceMs`,
          `    const clerks = {};
this.groups = (gid, servers) => (clerks[gid] ??= groups(gid, servers));
    this.patienceMs`,
        ],
      ],
      shows: ['shardkv/gid-again', 1],
    },
    {
      rule: 'rule 6 of the clerk in lab 5A',
      bug: 'a request goes to every group in turn',
      changes: [
        [
          'this.known.map((config) => [ownerOf(config, key), config] as const)',
          'this.known.flatMap((config) => ' +
            'Object.keys(config.groups).toReversed().map((gid) => [Number(gid), config]))',
        ],
      ],
      shows: ['shardkv/growth', 1],
    },
    {
      rule: 'rule 1 of lab 5B',
      bug: 'initController returns true without a change',
      changes: [['    if (next.config.num === current.config.num) return false;\n', '']],
      shows: ['shardkv/any-crash', 1],
    },
    {
      rule: 'rule 2 of lab 5B',
      bug: 'a new change replaces an interrupted one',
      changes: [
        [
          '      if (num === config.num && !isThere) return taken;',
          '      if (current.config.num === config.num && !isThere) return taken;',
        ],
      ],
      shows: ['shardkv/any-crash', 1],
    },
    {
      rule: 'rule 3 of lab 5B',
      bug: 'recovery publishes the configuration without moving its shards',
      changes: [
        [
          `    await this.finish(current, next.config);
    return true;`,
          `    await this.store.put(CURRENT, configText(next.config), current.version);
    return true;`,
        ],
      ],
      shows: ['shardkv/any-crash', 1],
    },
    {
      rule: 'rule 1 of lab 5C',
      bug: 'a controller takes a rejected proposal for the winner',
      changes: [
        [
          "(await this.store.put(NEXT, text, next.version)) === 'OK'",
          '(await this.store.put(NEXT, text, next.version))',
        ],
      ],
      shows: ['shardkv/any-stall', 1],
      cites: 'rule 2 of lab 5B',
    },
    {
      rule: 'rule 2 of lab 5C',
      bug: 'a change may skip a number',
      changes: [
        ['      if (num < config.num && current.config.num + 1 < config.num) return taken;\n', ''],
      ],
      shows: ['shardkv/skipped-number', 1],
    },
    {
      rule: 'rule 3 of lab 5C',
      bug: 'a proposal that gets ErrMaybe is given up',
      changes: [
        [
          '      // Another controller won,',
          `      return taken;
// Another controller won,`,
        ],
      ],
      shows: ['shardkv/any-stall', 1],
    },
    {
      rule: 'rule 4 of lab 5C',
      bug: 'a controller that was overtaken returns ErrMaybe',
      changes: [
        [
          `        await this.finish(current, config);
        return { err: 'OK' };`,
          `        await this.finish(current, config);
return { err: (await this.query()).num > config.num ? 'ErrMaybe' : 'OK' };`,
        ],
      ],
      shows: ['shardkv/any-stall', 1],
    },
    {
      rule: 'rule 5 of lab 5C',
      bug: 'a delayed controller overwrites the current configuration',
      changes: [
        [
          '    await this.store.put(CURRENT, configText(next), current.version);',
          'await this.store.put(CURRENT, configText(next), (await this.read(CURRENT)).version);',
        ],
      ],
      shows: ['shardkv/any-stall', 1],
    },
    {
      rule: 'rule 6 of lab 5C',
      bug: 'a controller retries a group forever',
      changes: [['      if ((await this.query()).num >= num) return undefined;\n', '']],
      shows: ['shardkv/any-stall', 1],
    },
    {
      rule: 'rule 7 of lab 5C',
      bug: 'a repeated change is rejected',
      changes: [
        [
          '      if (num === config.num && !isThere) return taken;',
          `      if (num === config.num && (!isThere
  || (current.config.num === num && tries++ === 0))) return taken;
tries++;`,
        ],
        [
          '    const text = configText(config);',
          `    const text = configText(config);
let tries = 0;`,
        ],
      ],
      shows: ['shardkv/any-stall', 1],
    },
    {
      bug: 'the leader of a group serves gets locally',
      changes: [
        [
          "get: (args) => this.submit({ op: 'get', ...args }),",
          `get: ({ key }) =>
        this.getState().isLeader ? this.machine.get(key) : this.submit({ op: 'get', key }),`,
        ],
      ],
      shows: ['shardkv/old-owner', 1],
      check: 'the history is linearizable',
    },
    {
      bug: 'a stale delete request removes a frozen shard',
      changes: [
        [
          `if (num < own.num) return { err: 'ErrOldConfig', num: own.num };
    if (num > own.num ||`,
          `if (num < own.num && own.status !== 'frozen') return { err: 'OK' };
    num = Math.max(num, own.num);
    if (num > own.num ||`,
        ],
      ],
      shows: ['shardkv/any-move-request', 1],
      check: 'a group accepts the next step of a move',
      params: { view: false },
    },
    {
      bug: 'the clerk assumes that a put which a deposed leader rejected was not applied',
      changes: [[' || rejection.isMaybe === true', '']],
      shows: ['shardkv/deposed-put', 1],
      check: 'the history is linearizable',
      params: { checkRules: false },
    },
    {
      bug: 'a frozen shard still serves gets',
      changes: [
        [
          `    if (status !== 'serving') return WRONG_GROUP;
    const row = entries.get(key);
    return row`,
          `    if (status === 'absent') return WRONG_GROUP;
    const row = entries.get(key);
    return row`,
        ],
      ],
      shows: ['shardkv/ctrler-crash', 3],
      check: 'the history is linearizable',
    },
    {
      bug: 'the configuration is published before the old shards are deleted',
      changes: [
        [
          'await this.step(num, (givesUp) => source.deleteShard({ shard, num }, givesUp));',
          `this.env.spawn('delete', async () => {
      await this.step(num, (givesUp) => source.deleteShard({ shard, num }, givesUp));
    });`,
        ],
      ],
      shows: ['shardkv/ctrler-crash', 9],
      check: 'moved shards are deleted',
    },
    {
      bug: 'a controller gives up a freeze after a hundred requests',
      changes: [
        [
          'await this.step(num, (givesUp) => source.freezeShard({ shard, num }, givesUp));',
          '(await source.freezeShard({ shard, num }, (sent) => sent >= 100)).reply;',
        ],
      ],
      shows: ['shardkv/each-rpc', 1],
      check: 'all clients finish after the faults have ended',
      params: { checkRules: false },
    },
    {
      bug: 'a deletion is tried once',
      changes: [
        [
          'await this.step(num, (givesUp) => source.deleteShard({ shard, num }, givesUp));',
          'await source.deleteShard({ shard, num }, () => true);',
        ],
      ],
      shows: ['shardkv/chaos-3', 4],
      check: 'the cluster converges after the faults have ended',
    },
    {
      bug: 'shards are moved before the controller has claimed the number',
      changes: [
        [
          '      if (isThere || (await',
          `      const moves = movesBetween(current.config, config);
      if (!isThere) {
        await Promise.all(moves.map((move) => this.move(move, current.config, config)));
      }
      if (isThere || (await`,
        ],
      ],
      shows: ['shardkv/ctrler-crash', 2],
      check: 'the group that owns a shard serves it',
    },
    {
      bug: 'a controller treats ErrMaybe as success',
      changes: [
        [
          "(await this.store.put(NEXT, text, next.version)) === 'OK'",
          "(await this.store.put(NEXT, text, next.version)) !== 'ErrVersion'",
        ],
      ],
      shows: ['TestAcquireLockConcurrentUnreliable5C', 2],
      check: 'each shard has one owner per configuration',
    },
    {
      bug: 'recovery assumes that the two configurations it read are consecutive',
      changes: [
        [
          'else if (next.config.num <= current.config.num + 1) return { current, next };',
          'else return { current, next };',
        ],
      ],
      shows: ['shardkv/slow-ctrler', 1],
      check: 'uncaught error',
    },
    {
      bug: 'initConfig overwrites an existing configuration',
      changes: [
        [
          '    await this.store.put(CURRENT, configText(config), 0);\n',
          `    for (;;) {
      const version = (await this.read(CURRENT))?.version ?? 0;
      const outcome = await this.store.put(CURRENT, configText(config), version);
      if (outcome === 'OK') return;
    }
`,
        ],
      ],
      shows: ['shardkv/slow-ctrler', 1],
      check: 'the current configuration is the one that was requested',
      params: { checkRules: false },
    },
    {
      bug: 'a group clerk ignores requests that a deposed leader may have started',
      changes: [
        [
          'if (rejection === undefined || rejection.isMaybe === true) failed++;',
          'if (rejection === undefined) failed++;',
        ],
      ],
      shows: ['shardkv/chaos-5', 22],
      check: 'the history is linearizable',
      params: { checkRules: false },
    },
    {
      bug: 'group clerks are cached by gid alone',
      changes: [['const name = `${gid} at ${servers.join()}`;', 'const name = String(gid);']],
      shows: ['shardkv/gid-again', 1],
      check: 'a configuration change finishes in time',
    },
    {
      bug: 'a change with the next number replaces an unfinished one',
      changes: [['num < config.num && current.config.num + 1 <', 'num + 1 <']],
      shows: ['shardkv/any-stall', 1],
      check: 'the group that owns a shard serves it',
    },
    {
      bug: 'a leader rejects a freeze without the log',
      changes: [localReply('freezeShard', 'absent', 'ErrWrongGroup')],
      shows: ['shardkv/any-move-request', 1],
      check: 'a group accepts the next step of a move',
    },
    {
      bug: 'a leader rejects an install without the log',
      changes: [localReply('installShard', 'frozen', 'ErrWrongGroup')],
      shows: ['shardkv/any-move-request', 2],
      check: 'a group accepts the next step of a move',
    },
    {
      bug: 'a leader rejects a delete without the log',
      changes: [localReply('deleteShard', 'serving', 'ErrWrongGroup')],
      shows: ['shardkv/any-move-request', 1],
      check: 'a group accepts the next step of a move',
    },
  ],
};
