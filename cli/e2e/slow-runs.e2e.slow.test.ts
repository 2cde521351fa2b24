/** Tests `--timeout` for simulated runs, and the progress of a slow run. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { EXAMPLES, run, start } from '../testing/built-command.ts';

let cwd = '';
beforeEach(() => (cwd = mkdtempSync(path.join(tmpdir(), 'faultlab-slow-'))));
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

const TIMED_OUT = 'had not finished after 2000 ms of virtual time';

test('--timeout ends a run, and its rerun command and saved plan keep the limit', async () => {
  const first = await run('run raft/quiet --timeout 2s --json', { cwd });
  const { digest, reason, repro } = JSON.parse(first.out) as Record<string, string>;
  expect([first.code, reason, repro]).toEqual([
    1,
    expect.stringContaining(TIMED_OUT),
    expect.stringContaining('--timeout 2s'),
  ]);

  expect((await run('replay .faultlab/latest', { cwd })).out).toContain(TIMED_OUT);
  expect((await run('run .faultlab/latest/plan.json --json', { cwd })).out).toContain(digest);
  expect((await run('run raft/quiet --timeout 1m', { cwd })).code).toBe(0);
});

test('--timeout bounds the simulated runs of a grade', async () => {
  const solution = path.join(EXAMPLES, 'raft-async.ts');
  const args = ['grade', solution, '--lab', '3A', '--count', '1', '--bail', '--timeout', '2s'];
  const { code, out } = await run(args, { cwd });

  expect([code, out.replaceAll(/\s+/g, ' ')]).toEqual([1, expect.stringContaining(TIMED_OUT)]);
  expect(out).toMatch(/ends within --timeout[^]*--timeout 2000ms/);
  expect(out).not.toMatch(/not saved|must hold/);
});

const BUSY_RAFT = `
import { makeRaft as reference } from 'faultlab/raft';
export function makeRaft(env, ...others) {
  let hash = 1;
  const work = () => {
    for (let i = 0; i < 2e7; i++) hash = Math.imul(hash, 31) ^ i;
    env.setTimer(0.01, work);
  };
  work();
  return reference(env, ...others);
}`;

test('a slow run prints its progress', async () => {
  writeFileSync(path.join(cwd, 'busy.js'), BUSY_RAFT);
  const env = { FAULTLAB_SLOW_MS: '1000' };
  const { child, done } = start('run raft/quiet --seed 7 --impl busy.js', { cwd, env });
  try {
    const [line] = await Promise.race([once(child.stderr!, 'data'), done.then(({ out }) => [out])]);
    expect(line).toMatch(
      /^running: seed 7 is at 0\.\d s of virtual time, limit \d+ s \(--timeout /,
    );
    expect(line).toMatch(/; c0 is still waiting \(event \d+ on \w+\)\n/);
  } finally {
    child.kill();
    await done;
  }
});

test('a slow experiment says since when its clients have been stuck', async () => {
  const env = { FAULTLAB_SLOW_MS: '300' };
  const { child, done } = start('run kvraft --time 1h --crash all@2s..50m', { cwd, env });
  // The first lines may come before the crash.
  child.stderr!.on('data', (text: string) => {
    if (text.includes('has waited')) child.kill();
  });
  const lines = await Array.fromAsync(createInterface(child.stderr!));
  await done;
  const line = lines.find((one) => one.includes('has waited'));

  expect(line).toMatch(/of --time, c\d has waited since [12]\.\d s, the longest of \d clients;/);
  expect(line).toMatch(/; limit \S+ s \(--timeout /);
});

test('a long run prints its share of --time, and Ctrl-C prints how to repeat it', async () => {
  const words = 'kvraft --time 1h --rate 1 --loss 0';
  const env = { FAULTLAB_SLOW_MS: '300' };
  const { child, done } = start(`run ${words}`, { cwd, env });
  const [line] = await Promise.race([once(child.stderr!, 'data'), done.then(({ out }) => [out])]);
  child.kill('SIGINT');
  const { code, out, err } = await done;
  const [, seconds, share] = /Interrupted at (\S+) s of virtual time, (\d+)% of --time/.exec(err)!;

  expect(line).toMatch(/^running: seed 1 is at \S+ s of virtual time, \d+% of --time \(/);
  expect(Math.abs(Number(seconds) / 36 - Number(share))).toBeLessThan(1.01);
  expect(err).toMatch(/To run it again:\n {2}npx faultlab run kvraft .*--time 1h/);
  expect({ code, out }).toEqual({ code: 130, out: '' });
});
