import { describe, expect, test } from 'vitest';
import { inspectCode } from '../../../framework/loader/load/node-inspect.ts';
import { loaders, userModules } from '../../../scenarios/node-catalogue.ts';
import { inferOutcome } from './clients.ts';
import { idCountersIn } from './node-counters.ts';
import { watchRetries } from './retry-watch.ts';
import { decodeServiceSnapshot, encodeServiceSnapshot } from './saver.ts';
import {
  edited,
  explained,
  fixedLeader,
  hasGo,
  labsOf2024,
  open,
  run,
  withFiles,
  withNewLanguage,
} from '../testing/node-solutions.ts';
import type { ShardConfig } from '../../../shardkv/index.ts';
import type { Peer } from '../../../sim/index.ts';

const RAFT = 'raft1/raft.go';

describe.skipIf(!hasGo)('calling a Go solution', { timeout: 300_000 }, () => {
  test('accepts a variadic constructor and named parameter types', async () => {
    const variadic = edited(fixedLeader, RAFT, ') raftapi.Raft {', ', labels ...string) *Server {');
    const start = 'func (s *Server) Start(command ';
    const named = edited(
      variadic,
      RAFT,
      `${start}interface{}`,
      `type Any interface{}\n${start}Any`,
    );
    expect(await run(named, 'raft/basic-agree')).toMatchObject({ verdict: 'pass' });
  });

  test.each([
    [
      'links []interface{ Call(string, any, any) bool }',
      /raft1.Make: parameter 5 has the type \[]in/,
    ],
    ['disk interface{ Save() }', /raft1.Make: parameter 5 has the type interface/],
  ])('names a constructor with the parameter %s', async (parameter, message) => {
    const module = edited(fixedLeader, RAFT, ') raftapi.Raft {', `, ${parameter}) raftapi.Raft {`);
    await expect(run(module, 'raft/basic-agree')).rejects.toThrow(message);
  });

  test("runs and records Go 1.27, with names from the course's test files", async () => {
    const last = 's.last++';
    const skipping = edited(fixedLeader, RAFT, last, 'checkOnce(); s.last += step');
    const module = withFiles(withNewLanguage(skipping), {
      'raft1/test.go': 'package raft\nconst step = 2\n',
      'raft1/once.go':
        'package raft\nimport "sync"\nvar checkOnce = sync.OnceFunc(checkLanguage)\n',
    });
    const text = await explained(await open(module, 'raft/basic-agree'));
    expect(text).toContain('s.last: 0 -> 2');
  });

  test("gives no verdict if Faultlab's own Go code panics", async () => {
    const concrete = edited(fixedLeader, RAFT, ') raftapi.Raft {', ') *Server {');
    const module = edited(
      concrete,
      RAFT,
      'Start(command interface{})',
      'Start(command interface{}, n int)',
    );
    await expect(run(module, 'raft/basic-agree')).rejects.toThrow(
      /Faultlab's own Go code failed.*too few input arguments/,
    );
  });

  test("says which layers are the user's and which are Faultlab's", async () => {
    const { info } = await open(fixedLeader, 'rsm/basic');
    expect(info.remarks![0]).toBe("your code: Raft; Faultlab's code: replicated state machine");
    const { origins = [] } = await inspectCode(fixedLeader, userModules, loaders);
    const own = origins.filter(({ isUsers }) => isUsers).map(({ lab, name }) => `${lab} ${name}`);
    expect(own).toEqual(['3 Raft', '4 Raft', '5 Raft']);
  });

  test("finds an older clerk's Put that does not replace the value", async () => {
    const module = edited(labsOf2024, 'kvraft/client.go', 'value, "Put")', 'value, "Append")');
    expect(await run(module, 'kvraft/basic')).toMatchObject({ check: 'Put replaces the value' });
  });

  test('keeps a condition that the student has added to Save', async () => {
    const saves = `
      persister.Save([]byte("a"), []byte("snapshot"))
      persister.Save([]byte("b"), nil)
      if !persister.saved.Holds([]byte("b"), []byte("snapshot")) { panic("not kept") }
      persister.Save(nil, []byte{})
      return &Raft{me}`;
    const module = withFiles(edited(labsOf2024, 'raft/raft.go', 'return &Raft{me}', saves), {
      'raft/persister.go': `package raft
func clone(data []byte) []byte { return append([]byte{}, data...) }
func (ps *Persister) Save(state, snapshot []byte) {
	ps.raftstate = clone(state)
	if snapshot != nil {
		ps.snapshot = clone(snapshot)
	}
}
`,
    });
    // The last save erases the snapshot, which a real Raft must not do.
    const params = { checkRules: false };
    const { verdict, reason } = await run(module, 'raft/initial-election', { params });
    expect({ verdict, reason }).toEqual({ verdict: 'pass' });
  });

  test('gives a group of an older edition more than 2 s to fetch its shards', async () => {
    const poll = 'kv.config = next\n\t\ttime.Sleep(';
    const slow = edited(labsOf2024, 'shardkv/server.go', `${poll}20`, `${poll}8000`);
    const { check, simMs } = await run(slow, 'shardkv/join-leave', { params: { rules: 'course' } });
    // The stub servers lose their data in a crash, so the scenario fails in the end. Reaching this
    // check shows that the slow shard transfer before it did not time out.
    expect(check).toBe('data is intact');
    expect(simMs).toBeGreaterThan(8000);
  });

  describe("follows the shards that an older edition's controller chooses", () => {
    /** Returns a solution whose second group gets the shards for which `condition` holds. */
    const moving = (condition: string): string => {
      const choice = 'next.Shards[shard] = gid\n';
      const rule = `if next.Shards[shard] = 1; ${condition} { next.Shards[shard] = last }\n`;
      const last = 'last := len(next.Groups)\n';
      return edited(labsOf2024, 'shardctrler/ctrler.go', choice, last + rule);
    };
    const STAYED = 'puts whose shard did not move';

    test('whichever they are', async () => {
      const { check, activity } = await run(moving('shard == 0'), 'shardkv/lost-reply');
      // The stub servers do not detect duplicates, so the new owner applies the put again.
      expect(check).toBe('a put moves with its shard');
      expect(activity[STAYED]).toBeUndefined();
    });

    test('and says so if the second join moves another shard', async () => {
      const { activity } = await run(moving('shard == next.Num'), 'shardkv/lost-reply');
      expect(activity[STAYED]).toBe(1);
    });

    test('and reports a join that moves none', async () => {
      const { check } = await run(moving('false'), 'shardkv/lost-reply');
      expect(check).toBe('a group that joins is given shards');
    });
  });

  test('names the call of a sharded clerk that never asks for a new configuration', async () => {
    const query = 'for {\n\t\tconfig, reply := ck.ctrlers.Query(-1), Reply{}';
    const once =
      'for ; first.Num == 0; first = ck.ctrlers.Query(-1) {\n}\n' +
      'for {\nconfig, reply := first, Reply{}';
    const stale = withFiles(edited(labsOf2024, 'shardkv/server.go', query, once), {
      'shardkv/first.go':
        'package shardkv\nimport "6.5840/shardctrler"\nvar first shardctrler.Config',
    });
    const target = await open(stale, 'shardkv/join-basic', { timeoutMs: 10_000 });
    expect(await explained(target)).toMatch(/shardkv\/server\.go:\d+ in Clerk\./);
  });

  test('starts a package-level id counter at a random value, and says so', async () => {
    const text = 'var ids int64\nfunc nextId() { ids++; if ids/2 == 0 { panic("not unique") } }\n';
    const declared = edited(
      labsOf2024,
      'kvraft/client.go',
      'func MakeClerk',
      `${text}func MakeClerk`,
    );
    const module = edited(declared, 'kvraft/client.go', 'return &Clerk', 'nextId(); return &Clerk');
    const target = await open(module, 'kvraft/basic');
    expect(target.info.remarks!.join()).toMatch(
      'kvraft takes IDs from the package-level counter ids',
    );
    const { result } = await target.run({ from: { seed: '1' }, isTraced: false });
    expect(result).toMatchObject({ verdict: 'pass' });
  });
});

test.each([
  ['var n atomic.Int32', 'n.Add(1)', ['n atomic.Int32']],
  ['var (\n\tmu sync.Mutex\n\tn = int64(0)\n)', 'atomic.AddInt64(&n, 1)', ['n int64']],
  ['var n int', 'n++; clerks[n] = nil', []],
  ['var n int', 'ck.n++', []],
])('detects id counters in %j used as %j', (declaration, use, expected) => {
  const source = `${declaration}\nfunc MakeClerk() {\n\t${use}\n}\n`;
  expect(idCountersIn(source, 2026).map(({ name, type }) => `${name} ${type}`)).toEqual(expected);
});

test('a counter in Submit gives unique ids only while the servers share a process', () => {
  const source =
    'var n uint64 = 0\nfunc next() uint64 {\n\treturn atomic.AddUint64(&n, 1)\n}\n' +
    'func (rsm *RSM) Submit(req any) {\n\tid := next()\n}\n';
  expect(idCountersIn(source, 2025)).toEqual([{ name: 'n', type: 'uint64' }]);
  expect(idCountersIn(source, 2026)).toEqual([]);
});

test('a change counts as rejected only if another configuration has its number', () => {
  const config = (num: number, gid: number): ShardConfig => {
    return { num, shards: [gid], groups: { [gid]: [`g${gid}.s0`] } };
  };
  const current = [config(2, 7), config(2, 8), config(1, 1), config(3, 8)];
  const outcomes = current.map((one) => inferOutcome(config(2, 7), one).err);
  expect(outcomes).toEqual(['OK', 'ErrTaken', 'ErrMaybe', 'ErrMaybe']);
});

test('persists binary snapshots without loss, and keeps text readable', () => {
  const binary = '\xff\x00{"index":9}';
  expect(decodeServiceSnapshot(encodeServiceSnapshot(binary))).toBe(binary);
  expect(encodeServiceSnapshot('\xc3\xa9')).toBe('é');
});

test('ends the run only if a clerk never tries another server', () => {
  const callSilentServers = (next: (call: number) => number): number => {
    let calls = 0;
    const request: Peer['request'] = (_method, _args, done) => done(undefined);
    const silent = ['s0', 's1'].map((id) => ({ id, request }) as Peer);
    const peers = watchRetries({ id: 'c0', monotonic: () => calls * 100 }, silent);
    while (calls < 1000) peers[next(calls++)]!.request('get', '', () => {});
    return calls;
  };
  expect(callSilentServers((call) => call % 2)).toBe(1000);
  expect(() => callSilentServers(() => 0)).toThrow('c0 has called get on s0 301 times in 30 s');
});
