/** Tests the built `grade` command on a folder with labs in Go. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from 'vitest';
import {
  fixedLeader,
  hasGo,
  labsOf2024,
  solutions,
  unlockedServer,
  withFiles,
} from '../../tools/go/testing/node-solutions.ts';
import { run, start } from '../testing/built-command.ts';

test.skipIf(!hasGo)('grade says what fails first, and writes nothing there', async () => {
  const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
  const before = readdirSync(fixedLeader, { recursive: true });
  const { code, out, err } = await run(['grade', fixedLeader, '--lab', '3A'], { cwd: here });
  expect(out).toMatch(/^Grading .*: Go [\d.]+, 6\.5840 of 2025, lab 3\n/);
  expect(out).toMatch(/Faultlab's ports of the course's tests, because/);
  expect(err).toContain('your code: Raft');
  expect(out).toContain('FAIL  TestReElection3A  seed 1\n');
  expect(out).toContain('Lab 3A, official tests: 1 passed, 2 failed\n');
  expect(code).toBe(1);
  expect(readdirSync(fixedLeader, { recursive: true })).toEqual(before);
  rmSync(here, { recursive: true });
});

test.skipIf(!hasGo)('grade prints a failure in the simulator before it explains it', async () => {
  const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
  const { child, done } = start(['grade', fixedLeader, '--lab', '3A', '--bail'], { cwd: here });
  child.stdout!.on('data', (text: string) => {
    if (text.includes('FAIL')) child.kill('SIGINT');
  });
  const { out } = await done;
  expect(out.match(/^FAIL .*/gm)).toEqual(['FAIL  TestReElection3A  seed 1']);
  // The interrupt has ended the explanation, which quotes the solution.
  expect(out).not.toContain('raft1/raft.go');
  rmSync(here, { recursive: true });
});

const EMPTY_PERSIST = 'package raft\nfunc (s *Server) persist() {}';

test.skipIf(!hasGo).each([
  ['kv', 'kv/in-memory', unlockedServer, {}],
  ['raft', 'raft/network-chaos safetyOnly=true', fixedLeader, { 'raft1/save.go': EMPTY_PERSIST }],
])('a sweep of %s in Go runs %s', async (lab, expected, module, files) => {
  const command = `sweep ${lab} --impl . --count 1 --jobs 1 --no-shrink --reporter json`;
  const { out } = await run(command, { cwd: withFiles(module, files) });

  const [scenario, setting = ''] = expected.split(' ');
  expect(JSON.parse(out.trim().split('\n').at(-1)!)).toMatchObject({ summary: { scenario } });
  expect(out).toContain(setting);
});

test.skipIf(!hasGo)('grade reports an interrupt', async () => {
  const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
  const { child, done } = start(['grade', labsOf2024, '--lab', '2'], { cwd: here });
  child.stdout!.on('data', (text: string) => {
    if (text.includes('Grading')) child.kill('SIGINT');
  });
  const { code, out } = await done;
  expect(out).toMatch(/Interrupted\. The remaining tests were not run\.\n$/);
  expect(code).toBe(130);
  rmSync(here, { recursive: true });
});

test.skipIf(!hasGo)('grade continues after a lab that does not compile', async () => {
  const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
  const module = withFiles(labsOf2024, { 'kvraft/more.go': 'package kvraft\nvar _ = lost' });
  // The results of lab 2 do not matter here, so its runs end at once.
  const { out } = await run(['grade', module, '--lab', '2,4C', '--timeout', '1ms'], { cwd: here });
  expect(out).toMatch(/Lab 4C, official tests: \d+ not compiled\nLab 2, Faultlab's scenarios: /);
  rmSync(here, { recursive: true });
});

test.skipIf(!hasGo)('grade fails a test that hangs, and says why it skips the rest', async () => {
  const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
  const file = 'raft1/raft.go';
  // Faultlab cannot interrupt code without a loop.
  const endless = 'var f func(int); f = func(n int) { if n > 0 { f(n-1); f(n-1) } }; f(80); $&';
  const source = readFileSync(path.join(fixedLeader, file), 'utf8');
  const module = withFiles(fixedLeader, {
    [file]: source.replace('return &Server{', endless),
    'faultlab.json': '{ "raftFields": false }',
  });
  const options = { cwd: here, env: { FAULTLAB_HANG_MS: '1000' } };
  const { code, out } = await run(['grade', module, '--lab', '3A', '--jobs', '2'], options);
  expect(out).toMatch(
    /^FAIL {2}TestInitialElection3A {2}seed 1\n.*\s+suggests\s+an\s+infinite\s+loop$/m,
  );
  expect(out).toMatch(/official tests: [12] failed, [12] not run \(an earlier run did not end\)/);
  expect(code).toBe(1);
  rmSync(here, { recursive: true });
});

test.skipIf(!hasGo || solutions === undefined)(
  'grade says what has passed before a lab that does not compile',
  async () => {
    const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
    const files = { 'kvraft1/more.go': 'package kvraft\nvar _ = lost' };
    const module = withFiles(path.join(solutions!, 'right'), files);
    const { child, done } = start(['grade', module, '--lab', '2,4A'], { cwd: here });
    // The scenarios that follow the official tests take long, and do not matter here.
    child.stdout!.on('data', (text: string) => {
      if (text.includes('Lab 4A, official')) child.kill('SIGINT');
    });
    const { out, err } = await done;
    expect(out).toMatch(
      /Lab 2, official tests: 9 passed\nLab 4A, official tests: \d+ not compiled/,
    );
    expect(err).toMatch('kvraft1/more.go:2:9: undefined: lost');
    rmSync(here, { recursive: true });
  },
);

test('grade lists the labs if --lab names none of them', async () => {
  const { code, err } = await run(['grade', labsOf2024, '--lab', '2E'], { cwd: tmpdir() });
  expect(err).toMatch('there is no lab 2E; there are 0, 0A,');
  expect(code).toBe(64);
});
