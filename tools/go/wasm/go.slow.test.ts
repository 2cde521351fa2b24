import { randomUUID } from 'node:crypto';
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { Trace, type FaultAction } from '../../../sim/index.ts';
import { recipeOf } from './node-build.ts';
import { aboutOf, findModule } from '../build/node-module.ts';
import { NATIVE_TARGET, runGo } from '../build/node-toolchain.ts';
import {
  edited,
  fixedLeader,
  hasGo,
  labsOf2024,
  mistakesIn,
  open,
  run,
  solutions,
  unlockedServer,
  withFiles,
} from '../testing/node-solutions.ts';
import { temporaryFolder } from '../testing/node-temporary.ts';

const raft = 'raft1/raft.go';
const basic = 'raft/basic-agree';

/** Go code that sleeps for a time that depends on rand, select and map iteration order. */
const RESTS = `
func rest() {
	a, b := make(chan int, 1), make(chan int, 1)
	a <- 1
	b <- 2
	ms := rand.Intn(9)
	select {
	case n := <-a:
		ms += n
	case n := <-b:
		ms += n
	}
	for n := range map[int]bool{10: true, 20: true, 30: true} {
		ms += n
		break
	}
	time.Sleep(time.Duration(ms) * time.Millisecond)
}
`;

/** Go code for which the runtime draws random numbers: two kinds of map, and a select. */
const NOTES = `package raft

var kept map[int]int

func note(n int) int {
	local := map[int]int{}
	for i := 0; i < n; i++ {
		local[i] = n
	}
	kept = map[int]int{n: n}
	a, b := make(chan int, 1), make(chan int, 1)
	a <- 1
	b <- 2
	select {
	case n = <-a:
	case n = <-b:
	}
	for i := range local {
		return i + n
	}
	return n
}
`;

/**
 * Returns the stub Raft with one behavior of real solutions from testing/habits enabled. An
 * environment variable selects the behavior, so that all tests share one build.
 */
function withHabit(habit: string): string {
  vi.stubEnv('HABIT', habit);
  const started = edited(fixedLeader, raft, 's.last++', 's.last++; s.started()');
  const habits = readFileSync(
    path.join(import.meta.dirname, '../testing/habits/habits.go'),
    'utf8',
  );
  return withFiles(edited(started, raft, 'return &Server{', 'begin(); return &Server{'), {
    'raft1/habits.go': habits,
  });
}

afterEach(() => void vi.unstubAllEnvs());

/** The first build compiles Go's standard library for WebAssembly. */
const TIMEOUT_MS = 300_000;

describe.skipIf(!hasGo)(
  'a Go module (skipped if Go is not installed)',
  { timeout: TIMEOUT_MS },
  () => {
    test('runs as the nodes of a scenario, with the same digest each time', async () => {
      const first = await run(fixedLeader, 'raft/basic-agree');
      const again = await run(path.join(fixedLeader, raft), 'raft/basic-agree');
      expect(first).toMatchObject({ verdict: 'pass' });
      expect(again.digest).toBe(first.digest);
    });

    test('reports which checks are off if Raft fields cannot be inferred', async () => {
      const { info } = await open(fixedLeader, 'raft/basic-agree');
      expect(info.remarks?.join()).toMatch(/are not checked, because in a trial run/);
    });

    test('keeps its digest when prints, maps and a select are added', async () => {
      const drawing = edited(
        fixedLeader,
        raft,
        'for _, peer := range s.peers {',
        'rest()\n\tfor _, peer := range s.peers {',
      );
      const place = path.join(drawing, raft);
      writeFileSync(
        place,
        readFileSync(place, 'utf8').replace('"sync"', '"math/rand"; "sync"; "time"') + RESTS,
      );
      const added = 's.last++; log.Printf("%v", s.last); fmt.Println(note(s.last))';
      const printing = edited(
        edited(drawing, raft, 's.last++', added),
        raft,
        '"sync"',
        '"fmt"; "log"; "sync"',
      );
      writeFileSync(path.join(printing, 'raft1/note.go'), NOTES);
      // Crash the node at its 70th call. The crash would move if prints counted as calls.
      const faults: FaultAction[] = [
        { id: 'c', kind: 'crash-point', atMs: 0, node: 's0', call: 70, downMs: 10 },
      ];
      const [quiet, loud] = [
        await run(drawing, 'raft/concurrent-starts', { faults }),
        await run(printing, 'raft/concurrent-starts', { faults }),
      ];
      expect(loud.digest).toBe(quiet.digest);
    });

    test('shows a race between two locks only if goroutines switch there', async () => {
      const params = { clients: 5, forMs: 60 };
      // Enable extra goroutine switches. Each of these faults is active in only one run out of
      // four, so use eight.
      const faults = Array.from({ length: 8 }, (_, i): FaultAction => {
        return { id: `u${i}`, kind: 'buggify', atMs: 0, points: ['goroutine switches'] };
      });
      const name = 'kv/put-concurrent-reliable';
      expect(await run(unlockedServer, name, { params })).toMatchObject({ verdict: 'pass' });
      expect(await run(unlockedServer, name, { params, faults })).toMatchObject({
        verdict: 'violation',
      });
    });

    test.each([
      'sleeps in Make',
      'keeps a log',
      'registers with gob',
      'measures a sleep',
      'polls under a lock',
    ])('passes if it %s', async (habit) => {
      const { verdict, reason } = await run(withHabit(habit), 'raft/initial-election');
      expect({ verdict, reason }).toEqual({ verdict: 'pass' });
    });

    test('reads a different time in each of several simultaneous calls', async () => {
      const naming = withHabit('names commands by the time');
      // The stub would panic if two calls read the same time. The expected violation is unrelated:
      // the stub applies concurrent commands out of order.
      expect(await run(naming, 'raft/concurrent-starts')).toMatchObject({ verdict: 'violation' });
    });

    test('reports a lock that is never released, with its line', async () => {
      const target = await open(withHabit('keeps its lock'), basic);
      const { result, trace } = await target.run({ from: { seed: '1' }, isTraced: true });
      expect(result.verdict).toBe('crash');
      expect(result.reason).toMatch('Start has not returned for 10 s');
      expect(result.stack).toMatch(/raft1\/raft\.go:40/);
      const texts = [...Trace.from(trace)].map(({ text }) => text);
      expect(texts).toContain(
        'at raft1/raft.go:38: Start has not returned for 1 s: the lock taken there is still held',
      );
    });

    test('does not count a pause towards the time for which a call is blocked', async () => {
      const impl = withHabit('keeps its lock');
      const { simMs } = await run(impl, basic);
      const atMs = Math.floor(simMs) - 9000;
      const pause = {
        id: 'pause',
        kind: 'pause',
        node: 's0',
        atMs,
        untilMs: atMs + 12_000,
      } as const;
      const paused = await run(impl, basic, { faults: [pause] });

      expect(paused.reason).toMatch('has not returned for 10 s');
      expect(paused.simMs - simMs).toBeCloseTo(12_000, -1);
    });

    test('traces a change at the line that calls an unlock helper, not in the helper', async () => {
      const source = readFileSync(path.join(fixedLeader, raft), 'utf8');
      const helper = 'func (s *Server) unlock() { s.lockName += "x"; s.mu.Unlock() }';
      const wrapped = source
        .replace('type Server struct {', '$& lockName string')
        .replace('defer s.mu.Unlock()', '')
        .replace('s.last++', '$&; s.unlock()');
      const target = await open(withFiles(fixedLeader, { [raft]: wrapped + helper }), basic);
      const { trace } = await target.run({ from: { seed: '1' }, isTraced: true });
      const line = source.split('\n').findIndex((text) => text.includes('s.last++')) + 1;
      const texts = [...Trace.from(trace)].map(({ text }) => text);
      expect(texts).toContain(`at ${raft}:${line}: last 0 -> 1 (in Server.Start)`);
    });

    test.each([
      ['panics', 'panic: runtime error: index out of range [1]', /habits\.go:77\).*goroutine/s],
      ['panics at first', 'panic: too early', /habits\.go:21/],
      ['waits in Make', 'the function that makes the server has not returned', /habits\.go:30/],
      ['loops', 'Start has not returned for 10 s', /habits\.go:67\).*a loop that does not wait/s],
      ['jumps back', 'a loop does not end', /habits\.go:72/],
      ['calls itself', 'stack overflow, probably caused by infinite recursion', /^/],
      ['dials', 'but no other sockets', /habits\.go:83/],
    ])('reports a solution that %s, with the line', async (habit, told, place) => {
      const { verdict, reason, stack = '' } = await run(withHabit(habit), basic);
      expect(verdict).toBe('crash');
      expect(reason).toMatch(told);
      expect(stack).toMatch(place);
    });

    test('gives no verdict on a solution that needs a file', async () => {
      await expect(run(withHabit('reads a file'), basic)).rejects.toThrow(
        /no verdict, .* needs a file .*open \/etc\/hosts/,
      );
    });

    test('may use test declarations, have a config.go, and have go.mod above src/', async () => {
      const uses = 's.last += Step * len(tester.Word()) * util.One; _ = tester.UseRaftStateMachine';
      const module = withFiles(edited(fixedLeader, raft, 's.last++', uses), {
        'raft1/raft_test.go': 'package raft\nimport "testing"\nconst Step = one\nvar t *testing.T',
        'raft1/test.go': 'package raft\nimport "nowhere"\nconst one = 1\nvar _ = nowhere.X',
        'tester1/config.go':
          'package tester\nimport "fmt"\nfunc Word() string { return fmt.Sprint(1) }',
        'util/config.go': 'package util\nconst One = 1',
      });
      const text = readFileSync(path.join(module, raft), 'utf8')
        .replace('"sync"', '"sync"; "6.5840/util"')
        .replaceAll('"6.5840/', '"6.5840/src/');
      writeFileSync(path.join(module, raft), text);
      const above = temporaryFolder();
      renameSync(module, path.join(above, 'src'));
      renameSync(path.join(above, 'src/go.mod'), path.join(above, 'go.mod'));
      expect(await run(above, basic)).toMatchObject({ verdict: 'pass' });
    });

    test('may have a byte order mark, annotate as the tests do, and be unformatted', async () => {
      const waits = `tester.AnnotateCheckerFailureBeforeExit("a", "b")
        for since := time.Now(); time.Since(since) == 0;{
        }
        for range []int {
        }{
        }
        s.last++`;
      const text = readFileSync(path.join(fixedLeader, raft), 'utf8')
        .replace(/^.*\n/, '\uFEFF')
        .replace('"sync"', '"sync"; "time"')
        .replace('s.last++', waits);
      const module = withFiles(fixedLeader, { [raft]: text });
      expect(await run(module, basic)).toMatchObject({ verdict: 'pass' });
    });

    test('shares its build with a copy in another folder', async () => {
      const [one, copy] = [fixedLeader, withFiles(fixedLeader, {})].map(findModule);
      expect((await recipeOf(copy!, 'lab3')).folder).toBe((await recipeOf(one!, 'lab3')).folder);
    });

    test('encodes like gob, also if the receiver has different fields', async () => {
      const folder = temporaryFolder();
      cpSync(packageFile('tools/go/shims/codec'), folder, { recursive: true });
      cpSync(path.join(import.meta.dirname, '../testing/codec'), folder, { recursive: true });
      cpSync(packageFile('tools/go/shims/compare'), path.join(folder, 'faultlab/compare'), {
        recursive: true,
      });
      writeFileSync(path.join(folder, 'go.mod'), 'module 6.5840\n\ngo 1.22\n');
      // These flags share Go's compiled library with the recorder's tests.
      const tested = await runGo(['test', '-trimpath', '-vet=off', '.'], folder, NATIVE_TARGET);
      expect(tested.stdout).toMatch(/^ok/);
    });

    test('reports an exit with its line, under any module name', async () => {
      const fatal = edited(fixedLeader, raft, 's.last++', 's.last++; log.Fatal("no more")');
      const module = edited(fatal, raft, '"sync"', '"log"; "sync"');
      for (const file of ['go.mod', raft]) {
        const text = readFileSync(path.join(module, file), 'utf8');
        writeFileSync(path.join(module, file), text.replaceAll('6.5840', 'example.com/labs'));
      }
      const { verdict, reason, stack } = await run(module, 'raft/basic-agree');
      expect(verdict).toBe('crash');
      expect(reason).toMatch(/^the program ends itself with exit code 1; .*no more$/);
      expect(stack).toMatch(/Start \(.*raft1\/raft\.go:40\)\n +in goroutine/);
    });

    test('lists the known methods for an unknown RPC, and ignores loops in comments', async () => {
      const wrong = edited(fixedLeader, raft, '"Server.Apply"', '"Server.Aply"');
      const notes = '/*\nfor each of them {\n*/\nfunc (s *Server) GetState()';
      const noted = edited(wrong, raft, 'func (s *Server) GetState()', notes);
      const { reason } = await run(
        edited(noted, raft, 'for _, peer := range s.peers {', '{peer := s.peers[1]'),
        'raft/basic-agree',
      );
      expect(reason).toMatch('unknown method Server.Aply; expecting one of Server.Apply');
    });

    test('may use the 2020 layout without a go.mod', async () => {
      const folder = temporaryFolder();
      mkdirSync(path.join(folder, 'raft'));
      mkdirSync(path.join(folder, 'labrpc'));
      const text = readFileSync(path.join(fixedLeader, raft), 'utf8')
        .replace(/\t"6.5840\/raftapi"\n\ttester .*\n/, '')
        .replace('"6.5840/labrpc"', '"../labrpc"')
        .replace(') raftapi.Raft {', ') *Server {')
        .replaceAll(/raftapi\.|tester\./g, '');
      const message = 'struct{ CommandValid bool; Command interface{}; CommandIndex int }';
      writeFileSync(path.join(folder, 'raft/raft.go'), `${text}\ntype ApplyMsg ${message}\n`);
      expect(await run(folder, 'raft/basic-agree')).toMatchObject({ verdict: 'pass' });
      expect(readdirSync(folder)).toEqual(['labrpc', 'raft']);
    });

    test('may use the fields of the persister, as until 2024', async () => {
      const uses = `
        persister.mu.Lock()
        persister.raftstate = []byte("state")
        persister.mu.Unlock()
        saved := persister.saved
        if saved.RaftStateSize() == 0 { panic("not saved") }
        persister.snapshot = []byte("snapshot")
        persister.SaveRaftState(persister.raftstate)
        persister.Copy().Save(nil, nil)
        if !saved.Holds([]byte("state"), []byte("snapshot")) { panic("not saved") }
        persister.Save(nil, nil)
        return &Raft{me}`;
      const module = edited(labsOf2024, 'raft/raft.go', 'return &Raft{me}', uses);
      // The last save erases the snapshot, which a real Raft must not do.
      const params = { checkRules: false };
      const { verdict, reason } = await run(module, 'raft/initial-election', { params });
      expect({ verdict, reason }).toEqual({ verdict: 'pass' });
    });

    test.each([
      ['kv/reliable-put', 'kv/unreliable-net'],
      ['kvraft/basic', 'kvraft/unreliable'],
    ])('may have clerks that append, as until 2024: %s', async (reliable, unreliable) => {
      expect(await run(labsOf2024, reliable)).toMatchObject({ verdict: 'pass' });
      // The fixture applies a retransmitted append twice.
      expect(await run(labsOf2024, unreliable)).toMatchObject({ verdict: 'violation' });
    });

    test('may have groups that fetch their shards, as until 2024', async () => {
      expect(await run(labsOf2024, 'shardkv/any-version')).toMatchObject({ verdict: 'pass' });
      // The fixture's servers lose their data in a crash.
      expect(await run(labsOf2024, 'shardkv/shutdown')).toMatchObject({ verdict: 'violation' });
    });

    test('is not required to hit probes that its edition cannot hit', async () => {
      const { info } = await open(labsOf2024, 'shardkv/chaos-3');
      expect(info.probes.map(({ name }) => name)).toEqual([
        'a shard moved',
        'a shard came back',
        'a controller crashed in a change',
      ]);
    });

    test("is not required to show snapshots if its Raft's fields are unknown", async () => {
      const { info } = await open(labsOf2024, 'kvraft/chaos-3');
      expect(info.probes.map(({ name }) => name)).toEqual(['a server crashed']);
      expect(Object.keys(info.atLeast)).toContain('leaders');
      expect(Object.keys(info.atLeast).filter((name) => name.startsWith('snapshots'))).toEqual([]);
      expect(info.remarks?.join()).toMatch('cannot count the snapshots');
    });

    test('is described with the lab numbers of its edition', () => {
      const older = edited(labsOf2024, 'go.mod', '6.5840', '6.824');
      rmSync(path.join(older, 'kvsrv'), { recursive: true });
      expect(aboutOf(findModule(labsOf2024))).toBe('6.5840 of 2024, labs 2, 3, 4, 5');
      expect(aboutOf(findModule(older))).toBe('6.824 of 2021 or 2022, labs 2, 3, 4');
    });

    test('may hold lab 1 alone, or an empty Raft of another edition', () => {
      const lab1 = withFiles(fixedLeader, { 'mr/coordinator.go': 'package mr' });
      rmSync(path.join(lab1, 'raft1'), { recursive: true });
      expect(findModule(lab1).labs).toEqual(['lab1']);
      const both = withFiles(labsOf2024, { [raft]: 'func (rf *Raft) RequestVote() {\n}' });
      expect(findModule(both).raft).toBe('raft');
    });
  },
);

describe('loading fails for', { timeout: TIMEOUT_MS }, () => {
  const empty = temporaryFolder();

  test('a folder without a module, and a module that is no lab', async () => {
    await expect(open(empty, 'raft/basic-agree')).rejects.toThrow(
      'contains no Go code of the labs',
    );
    writeFileSync(path.join(empty, 'go.mod'), 'module other\n');
    await expect(open(empty, 'raft/basic-agree')).rejects.toThrow(
      'contains no Go code of the labs',
    );
  });
  test('any module if Go is not installed', async () => {
    vi.stubEnv('PATH', empty);
    await expect(open(fixedLeader, 'raft/basic-agree')).rejects.toThrow('there is no "go"');
  });
  test.skipIf(!hasGo)('code that does not compile, with the compiler output', async () => {
    const wrong = edited(fixedLeader, raft, 's.last++', 's.lost++');
    // The compiler prints relative paths if the cache is close to the module.
    vi.stubEnv('GOCACHE', (await runGo(['env', 'GOCACHE'], '.')).stdout.trim());
    vi.stubEnv('XDG_CACHE_HOME', path.join(wrong, '.cache'));
    await expect(open(wrong, 'raft/basic-agree')).rejects.toThrow(
      /\nraft1\/raft\.go:\d+:\d+: s\.lost undef/,
    );
    const short = edited(fixedLeader, raft, 'return s.last, 1, true', 'return s.last, 1');
    await expect(open(short, 'raft/basic-agree')).rejects.toThrow(
      'not enough return values\n    have (int, number)\n    want (int, int, bool)',
    );
  });
});

describe.skipIf(solutions === undefined || !hasGo)(
  'complete solutions (skipped without Go or without FAULTLAB_GO_SOLUTIONS)',
  { timeout: TIMEOUT_MS },
  () => {
    const right = path.join(solutions ?? '', 'right');

    // solutions.deep.test.ts covers all known bugs.
    test('a correct solution passes next to the test files of 2026', async () => {
      const module = withFiles(right, {
        'kvraft1/rsm/proxy.go': 'package rsm\nvar _ *tester.DaemonClnt',
      });
      expect(await run(module, 'shardkv/join-leave')).toMatchObject({ verdict: 'pass' });
    });

    test('may treat a second InitConfig as an error', async () => {
      const start = 'InitConfig(cfg *shardcfg.ShardConfig) {';
      const check = 'if cfg != nil && sck.isStored() { panic("initialized twice") };';
      const file = 'shardkv1/shardctrler/shardctrler.go';
      const module = withFiles(edited(right, file, start, `${start} ${check}`), {
        'shardkv1/shardctrler/stored.go':
          'package shardctrler\nfunc (sck *ShardCtrler) isStored() bool {\n' +
          'sck.Put("stored", "", 0); _, n, _ := sck.Get("stored"); sck.Put("stored", "", n)\n' +
          'return n > 1 }',
      });
      expect(await run(module, 'shardkv/slow-ctrler')).toMatchObject({ verdict: 'pass' });
    });

    test('concurrent loads infer the same fields', async () => {
      const copy = edited(right, 'go.mod', 'module 6.5840', `module 6.5840 // ${randomUUID()}`);
      const opened = await Promise.all([open(copy, basic), open(copy, basic)]);
      expect(opened.map(({ info }) => info.remarks)).toEqual([
        ['your code: Raft'],
        ['your code: Raft'],
      ]);
    });

    test('fields are inferred despite an atomic role and misleading names', async () => {
      const fields = 'leaderId int; role atomic.Int32; pending struct{ term int }';
      const text = readFileSync(path.join(right, raft), 'utf8')
        .replace('"sync"', '"sync"; "sync/atomic"')
        .replace('type role int', 'type role = int32')
        .replace(/role +role/, fields)
        .replace(/rf\.role = (\w+)/g, 'rf.role.Store($1)')
        .replace(/rf\.role ([!=]=)/g, 'rf.role.Load() $1')
        .replace('reply.Success = true', '$&; rf.leaderId = 7');
      const target = await open(withFiles(right, { [raft]: text }), basic);
      expect(target.info.remarks).toEqual(['your code: Raft']);
      const { result } = await target.run({ from: { seed: '1' }, isTraced: false });
      expect(result).toMatchObject({ verdict: 'pass' });
    });

    test('may have a coordinator that reads the input before it listens', async () => {
      const reads = `for _, file := range files {
        info, err := os.Stat(file)
        text, _ := os.ReadFile(file)
        if err != nil || len(text) == 0 || info.Size() != int64(len(text)) { log.Fatal(file, err) }
      }
      rpc.Register(c)`;
      const module = edited(right, 'mr/coordinator.go', 'rpc.Register(c)', reads);
      expect(await run(module, 'mapreduce/early-exit')).toMatchObject({ verdict: 'pass' });
    });

    test('may have a coordinator whose Done waits for the end, but not for a lock', async () => {
      const done = 'func (c *Coordinator) Done() bool {';
      const waits = `${done}
        if os.Getenv("HABIT") == "keeps its lock" { c.mu.Lock() }
        for !c.isDone() { time.Sleep(time.Second) }
        return true
      }
      func (c *Coordinator) isDone() bool {`;
      const module = edited(right, 'mr/coordinator.go', done, waits);
      expect(await run(module, 'mapreduce/long-job')).toMatchObject({ verdict: 'pass' });
      vi.stubEnv('HABIT', 'keeps its lock');
      expect((await run(module, 'mapreduce/long-job')).reason).toMatch('Done has not returned');
    });

    test('stores configurations on one server unless the user sets another store', async () => {
      const { info } = await open(right, 'shardkv/chaos-3');
      expect(info.remarks).toEqual([
        expect.stringMatching('^your code'),
        expect.stringMatching('^using store=single, because controllers in Go'),
      ]);
      const params = { store: 'replicated' };
      expect((await open(right, 'shardkv/chaos-3', { params })).info.remarks).toHaveLength(1);
    });

    test.each([
      ['without snapshots', 'kvraft/basic', false],
      ['with them', 'kvraft/snapshot-recover', true],
    ])('shows the Raft log below a Go service, %s', async (_how, scenario, hasSnapshots) => {
      const target = await open(right, scenario);
      const report = await target.run({ from: { seed: '1' }, isTraced: true, recordsViews: true });
      const logs = report.picture!.revealed.filter(({ view }) => view === 'log');
      expect('snapshots taken' in report.result.activity).toBe(hasSnapshots);
      expect(JSON.stringify(logs)).toMatch(/\[1,"Id=\d+ Req=\{Key:k Value:c0\.0\.0 Version:0\}"\]/);
    });

    test('finds commits of older terms in runs with snapshots', async () => {
      const { file, from, to } = mistakesIn(solutions!).find(({ id }) => id.startsWith('r13'))!;
      const params = { clients: 3 };
      const target = await open(edited(right, file, from, to), 'kvraft/chaos-3', { params });
      const { result } = await target.run({ from: { seed: '3' }, isTraced: false });
      // The commits of this run are harmless, so they are only advice.
      expect(result.advice).toMatchObject([
        { check: 'a leader commits only an entry of its own term that a majority has stored' },
      ]);
    });

    test('finds that votes of an earlier election are counted', async () => {
      const { file, from, to } = mistakesIn(solutions!).find(({ id }) => id === 'r9-late-votes')!;
      const wrong = edited(right, file, from, to);
      expect(await run(wrong, 'raft/late-votes')).toMatchObject({ verdict: 'violation' });
    });
  },
);
