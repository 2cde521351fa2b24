/** A folder with labs in Go, graded by the command as it is built. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from 'vitest';
import {
  fixedLeader,
  hasGo,
  labsOf2024,
  solutions,
  withFiles,
} from '../../go/testing/node-solutions.ts';
import { run, start } from '../testing/built-command.ts';

test.skipIf(!hasGo)('grade says what fails first, and writes nothing there', async () => {
  const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
  const before = readdirSync(fixedLeader, { recursive: true });
  const { code, out, err } = await run(['grade', fixedLeader, '--lab', '3A'], { cwd: here });
  expect(out).toMatch(/^Go [\d.]+, 6\.5840 of 2025, lab 3; ready in [\d.]+ s\n/);
  expect(err).toMatch(/its Raft agrees on no commands yet, so nothing is checked inside it/);
  expect(out).toMatch(/BROKEN {2}TestReElection3A seed 1\n/);
  expect(out).toMatch('3A 1/3\n');
  expect(code).toBe(1);
  expect(readdirSync(fixedLeader, { recursive: true })).toEqual(before);
  rmSync(here, { recursive: true });
});

test.skipIf(!hasGo)('grade says after Ctrl-C how far it has come', async () => {
  const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
  const { child, done } = start(['grade', labsOf2024, '--lab', '2'], { cwd: here });
  child.stdout!.on('data', (text: string) => {
    if (text.includes('ready in')) child.kill('SIGINT');
  });
  const { code, out } = await done;
  expect(out).toMatch(/ready in [\d.]+ s\n2 \d\/9 {3}interrupted\n$/);
  expect(code).toBe(130);
  rmSync(here, { recursive: true });
});

test.skipIf(!hasGo || solutions === undefined)(
  'grade says what has passed before a lab that does not compile',
  async () => {
    const here = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
    const files = { 'kvraft1/more.go': 'package kvraft\nvar _ = lost' };
    const module = withFiles(path.join(solutions!, 'right'), files);
    const { code, out, err } = await run(['grade', module, '--lab', '3A,4A'], { cwd: here });
    expect(out).toMatch(/\n3A 3\/3\n$/);
    expect(err).toMatch('kvraft1/more.go:2:9: undefined: lost');
    expect(code).toBe(64);
    rmSync(here, { recursive: true });
  },
);

test('grade says how the labs until 2023 are called here', async () => {
  const { code, err } = await run(['grade', labsOf2024, '--lab', '2B'], { cwd: tmpdir() });
  expect(err).toMatch(
    'there is no lab 2B (Raft was lab 2 until 2023: here it is lab 3); there are 1,',
  );
  expect(code).toBe(64);
});
