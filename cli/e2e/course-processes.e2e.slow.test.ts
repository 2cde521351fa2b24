/** Runs `test` on tests that start server processes, and opens the trace of a failed test. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { findModule } from '../../tools/go/build/node-module.ts';
import { readTestSuite } from '../../tools/go/course/node-test-suite.ts';
import { edited, hasGo, processTests } from '../../tools/go/testing/node-solutions.ts';
import { tracedModule, withFiles } from '../../tools/go/testing/node-solutions.ts';
import { MAIN, run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-processes-');

const faultlab = (...args: string[]): ReturnType<typeof run> => run(args, { cwd });

describe.skipIf(!hasGo || process.platform === 'win32')('tests that start processes', () => {
  test('servers share the clock but not their variables, and a seed repeats the run', async () => {
    const before = readdirSync(processTests, { recursive: true });
    const args = ['test', processTests, '--lab', '3A', '--verbose', '--seeds', '1..2'];
    const statuses = (out: string): string[] => out.match(/^status .*/gm)!;
    const { code, out } = await faultlab(...args);
    expect(out).toContain('2 passed');
    expect(code).toBe(0);
    expect(new Set(statuses(out)).size).toBe(2);
    expect(statuses((await faultlab(...args)).out)).toEqual(statuses(out));
    expect(readdirSync(processTests, { recursive: true })).toEqual(before);
  });

  test('a server that panics, exits, never listens or keeps a lock is named', async () => {
    const { code, out } = await faultlab('test', processTests, '--lab', '3B');
    expect(out).toMatch(/s1 crashed: panic: assignment to entry in nil map\n.*\(Raft\.Ask\)/);
    expect(out).toMatch(/s2 exited: cannot decode the log\n +at raft1\/raft\.go:\d+ \(Raft\.Ask\)/);
    expect(out).toMatch(
      /1 on s1 receiving from a channel for 150 s at raft1\/raft\.go:\d+ \(Make\)/,
    );
    expect(out).toMatch(
      /A lock has not been released. It was taken at raft1\/raft\.go:\d+ \(Raft\.Ask\)\n/,
    );
    expect(out).toContain('No trace: there is no labrpc/labrpc.go');
    expect(code).toBe(1);
  });

  test('the stacks of a failed run show no addresses, which differ between runs', async () => {
    const { out } = await faultlab('test', processTests, '--lab', '3B', '--verbose');
    expect(out).toMatch(/\(\*Raft\)\.Ask\(\.\.\.\)\n\t/);
    expect(out).not.toMatch(/\(\{?0x/);
  });

  test('missing test files are reported only for the labs that --lab names', async () => {
    const module = withFiles(processTests, {
      'kvsrv1/server.go': 'package kvsrv\nfunc (kv *KVServer) Get() { kv.gets++ }',
    });
    const outputOf = async (...args: string[]): Promise<string> =>
      (await faultlab('test', module, '--bail', '1', ...args)).out;

    expect(await outputOf()).toContain('these files are missing: main/kvsrv1d.go');
    for (const lab of ['3', '3A'])
      expect(await outputOf('--lab', lab)).toMatch(/^Testing .*\n(pass|FAIL) /);
  });

  test('a program that the student has added to the tests is built too', () => {
    const module = withFiles(processTests, {
      'main/store1d.go': 'package main',
      'raft1/test.go': 'package raft\nconst store = "store1d"',
    });
    expect(readTestSuite(findModule(module)).tests[0]!.programs).toEqual(['raft1d', 'store1d']);
  });

  test('Ctrl-C leaves no process behind', async () => {
    const temporary = mkdtempSync(path.join(cwd, 'tmp-'));
    const args = [MAIN, 'test', processTests, '--lab', '3D', '--timeout', '100000s'];
    const env = { ...process.env, TMPDIR: temporary };
    const child = spawn(process.execPath, args, { cwd, env, stdio: 'ignore' });
    const processes = (): string[][] =>
      execFileSync('ps', ['-A', '-o', 'pgid=,stat=,args='], { encoding: 'utf8' })
        .split('\n')
        .map((line) => line.trim().split(/ +/))
        .filter(([, state = 'Z']) => !state.startsWith('Z'));
    const groupOfTest = (): string | undefined =>
      processes().find(
        ([, , file = '']) => file.startsWith(temporary) && file.endsWith('.test'),
      )?.[0];
    const members = (group: string | undefined): number =>
      processes().filter(([pgid]) => pgid === group).length;
    while (members(groupOfTest()) < 2 && child.exitCode === null) await setTimeout(200);
    const group = groupOfTest();
    child.kill('SIGINT');
    expect(await once(child, 'exit')).toEqual([130, null]);
    while (members(group) > 0) await setTimeout(50);
    expect(readdirSync(temporary)).toEqual([]);
  });

  test('a failed test names its wrong step', async () => {
    const { code, out } = await faultlab('test', tracedModule(), '--lab', '3');
    expect(out).toMatch(/Wrong step: (at|by) 2\.\d+ s, s0 applied index 3 after index 1/);
    expect(out).toMatch(/raft1\/raft\.go:\d+ in Raft\.Start, on s0[^]*> +\d+ \| .*applyCh <-/);
    expect(out).toMatch(/rf\.last \+= step.*\n.*rf\.last: 1 -> 3/);
    const report = /^FAIL[^]*?Repeat:[^]*?--seed .*/m.exec(out)![0].split('\n');
    expect(out).toContain('what happened');
    expect(report.filter(({ length }) => length > 100)).toEqual([]);
    expect(code).toBe(1);
    const folder = /View: npx faultlab view (.*)/.exec(out)![1]!;
    const replayed = await faultlab('replay', folder, '--all', '--json');
    for (const part of [
      'Ping',
      'partition s',
      'applies index 1: 42',
      'sets heard to [1,0,0]',
      'a line of my own',
    ]) {
      expect(replayed.out).toContain(part);
    }
    expect(out).toMatch(/Your log: npx faultlab test [^]*?--log\n/);
    expect(replayed.out).not.toContain('pinged');
    const page = (await faultlab('view', '--no-open')).out.trim();
    expect(readFileSync(path.join(cwd, page), 'utf8')).toContain('TestIsolatedLeader3B');
  });

  test("--log shows a failure with the solution's own log, in one column per server", async () => {
    const args = ['test', tracedModule(), '--lab', '3', '--log'];
    const { code, out } = await faultlab(...args);
    const [, folder = ''] = /Your log: npx faultlab replay (.*) --log/.exec(out) ?? [];
    const range = await faultlab('replay', folder, '--log', '--from', '0.9s', '--until', '1.1s');
    const unknown = await faultlab(...args, 'Chatty');
    const named = await faultlab('replay', folder, '--log', 'Chatty');

    expect(out).toContain('Debug=true (raft1/raft.go). To set another switch');
    expect(out).toMatch(/ s0 +s1\b[^]*\| +\| pinged[^]*\| a line of my own[^]*-- FAILED CHECK: /);
    expect(code).toBe(1);
    expect(range.out.match(/pinged/g)).toHaveLength(1);
    expect(named.err).toContain('repeat the test with --log Chatty');
    expect([unknown.code, unknown.err]).toEqual([64, expect.stringContaining('--log Chatty: no')]);
  });

  test('a pass says how little one seed shows, and why it has no log', async () => {
    const module = edited(tracedModule(), 'raft1/raft_test.go', 'applied > 0', 'applied < 0');
    const { code, err, out } = await faultlab('test', module, '--lab', '3', '--log');

    expect(out).toMatch(/with one seed.*\nMore seeds: npx faultlab test \S+ --lab 3 --count 20\n/);
    expect([code, err]).toEqual([0, expect.stringContaining('--log had no effect')]);
  });

  test('--log saves a log that is larger than a trace, and reads any part of it', async () => {
    const line = String.raw`fmt.Sprintf("ping %d.%d %90000s\n", rf.heard[0], i, "end")`;
    const module = [
      ['"os"', '"fmt"; "os"'],
      [String.raw`DPrintf("pinged\n")`, `for i := 0; i < 200; i++ { DPrintf(${line}) }`],
    ].reduce((folder, [from, to]) => edited(folder, 'raft1/raft.go', from!, to!), tracedModule());
    const { out } = await faultlab('test', module, '--lab', '3', '--log');
    const file = path.join(cwd, /Log file: (.*)/.exec(out)![1]!);
    const replay = async (...args: string[]): Promise<string> =>
      (await faultlab('replay', '.faultlab/latest', '--log', ...args)).out;

    expect(out).toContain('Wrong step');
    expect(readFileSync(file, 'utf8').match(/^\d\.\d{6} s1 ping .*end$/gm)).toHaveLength(600);
    expect(readFileSync(path.join(file, '../trace.ndjson'), 'utf8')).not.toContain('ping 1');
    const found = await replay('--from', '0.9s', '--grep', '.150 ');
    expect(found.match(/ping \S+/g)).toEqual(['ping 2.150', 'ping 3.150']);
    expect(await replay('--grep', 'pong')).toMatch(/No line matches.* has 60\d printed lines/);
  });

  test('--log also shows a log in a file, for a test that has no trace', async () => {
    const module = edited(
      tracedModule(),
      'raft1/raft_test.go',
      'func TestIsolated',
      'func TestMem',
    );
    const toFile = [
      ['"os"', '"log"; "os"'],
      [
        'os.Stdout.WriteString(text)',
        'file, _ := os.Create("log"); log.New(file, "", 3).Print(text)',
      ],
    ].reduce((folder, [from, to]) => edited(folder, 'raft1/raft.go', from!, to!), module);
    const { out } = await faultlab('test', toFile, '--lab', '3', '--log');
    const range = await faultlab('replay', '.faultlab/latest', '--log', '--until', '1.1s');

    expect(out).not.toContain('what happened');
    expect(out).toMatch(/ s0 +s1\b[^]*\| +\| pinged[^]*-- partition[^]*-- FAILURE: a command was/);
    expect(range.out.match(/pinged/g)).toHaveLength(2);
  });

  test('--log says so if the logging changes the run, and keeps the explanation', async () => {
    const module = edited(
      tracedModule(),
      'raft1/raft.go',
      'if Debug {',
      'if Debug { time.Sleep(time.Millisecond)',
    );
    const { out } = await faultlab('test', module, '--lab', '3', '--log');

    expect(out).toMatch(/Wrong step: [^]*differs\s+from\s+the\s+one\s+that\s+failed[^]*\| pinged/);
  });
});
