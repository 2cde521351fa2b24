import { spawnSync } from 'node:child_process';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Lock } from './node-lock.ts';

let root: string;
let file: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultlab-lock-'));
  file = join(root, 'sweep.jsonl');
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const left = (text: string): void => writeFileSync(`${file}.lock`, text);

test('a lock names the process that holds it, and is gone when it is released', () => {
  const lock = Lock.take(file);
  expect(readFileSync(`${file}.lock`, 'utf8')).toBe(`${process.pid} ${hostname()}`);

  lock.release();
  expect(readdirSync(root)).toEqual([]);
});

test('a complete or partial lock file of a dead process is ignored', () => {
  const { pid } = spawnSync(process.execPath, ['--version']);
  for (const text of [`${pid} ${hostname()}`, '', '12']) {
    left(text);
    expect(Lock.isTaken(file)).toBe(false);
    Lock.take(file).release();
    expect(readdirSync(root)).toEqual([]);
  }
});

test.each([
  ['lives', process.ppid, hostname()],
  ['runs on another machine', 1, 'another-machine'],
])('the lock of a process that %s is respected and left alone', (_what, pid, host) => {
  left(`${pid} ${host}`);

  expect(Lock.isTaken(file)).toBe(true);
  expect(() => Lock.take(file)).toThrow(`is being written by process ${pid} on ${host}`);
  expect(readFileSync(`${file}.lock`, 'utf8')).toBe(`${pid} ${host}`);
});

test.each([hostname(), 'another-machine'])('an old lock from %s has expired', (host) => {
  left(`${process.ppid} ${host}`);
  utimesSync(`${file}.lock`, 0, Date.now() / 1000 - 31);

  expect(Lock.isTaken(file)).toBe(false);
  Lock.take(file).release();
  expect(readdirSync(root)).toEqual([]);
});

test('an owner refreshes its lock, and leaves alone one that it has lost', () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const lock = Lock.take(file);
  vi.advanceTimersByTime(60_000);
  expect(lock.isHeld()).toBe(true);
  expect(statSync(`${file}.lock`).mtimeMs).toBeCloseTo(Date.now(), -1);

  left('1 another-machine');
  vi.advanceTimersByTime(60_000);
  expect(lock.isHeld()).toBe(false);
  lock.release();
  expect(readFileSync(`${file}.lock`, 'utf8')).toBe('1 another-machine');
});
