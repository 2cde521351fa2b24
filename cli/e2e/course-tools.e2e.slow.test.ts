/**
 * Tests `--race`, `--debug` and the watchdog. The two options each compile Go's library again,
 * which takes a minute.
 */
import { statSync } from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { whyNoRaceDetector } from '../../tools/go/build/node-toolchain.ts';
import { findDelve } from '../../tools/go/course/node-debug.ts';
import { hasGo, processTests, tracedModule } from '../../tools/go/testing/node-solutions.ts';
import { run, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-tools-');

const hasDetector = hasGo && (await whyNoRaceDetector()) === undefined;
const hasDelve = hasGo && (await findDelve().then(Boolean, () => false));

describe.skipIf(!hasDetector)('--race', () => {
  test('reports each race in a server process once, also between two short handlers', async () => {
    const args = ['test', processTests, '--lab', '3C', '--race', '--count', '3'];
    const { code, out } = await run(args, { cwd });
    const race =
      /data race: write at raft1\/raft\.go:\d+ \(Raft\.ticker\) and read at .*\(Raft\.Ask\)/g;
    expect(out.match(race)).toHaveLength(1);
    expect(out).toMatch(/data race: write at .*\(Raft\.Count\) and \w+ at .*\(Raft\.Count\)/);
    expect(code).toBe(1);
  });

  test("reports nothing for correct servers, and so nothing in Faultlab's own code", async () => {
    const { code } = await run(['test', processTests, '--lab', '3A', '--race'], { cwd });
    expect(code).toBe(0);
  });
});

describe.skipIf(!hasGo)('the watchdog', () => {
  // A loop in the solution lets other goroutines run, and one in a library keeps the turn.
  test.each(['TestLoop', 'TestLibrary'])('names the server that loops in %s', async (name) => {
    const env = { FAULTLAB_HANG_MS: '500' };
    const { code, out } = await run(['test', processTests, '--run', name], { cwd, env });
    expect(out).toMatch(/endless loop on s1: .* 1 s .*\n +at raft1\/raft\.go:\d+ \(Raft\.Ask\)/);
    expect(code).toBe(1);
  });

  test("limits the servers' CPU time, and says how to explain the run", async () => {
    const env = { FAULTLAB_HANG_MS: '500' };
    const { code, out } = await run(['test', processTests, '--run', 'TestRetries'], { cwd, env });
    expect(out).toMatch(/about 4\.5 s of CPU time[^]*explain it: [^]*--timeout[\s\\]+\d+ms/);
    expect(code).toBe(2);
  });

  test.each(['test', 'grade'])('%s rejects an invalid limit before it starts', async (command) => {
    const env = { FAULTLAB_HANG_MS: 'soon' };
    const err = expect.stringMatching(/^faultlab: FAULTLAB_HANG_MS: expected an integer/);
    expect(await run([command, processTests], { cwd, env })).toEqual({ code: 64, out: '', err });
  });

  test('names a server that floods its output', async () => {
    const { code, out } = await run(['test', processTests, '--run', 'TestFlood'], { cwd });
    expect(out).toMatch(/s2 printed more than 1 GB\n +at raft1\/raft\.go:\d+ \(Raft\.Ask\)/);
    const saved = path.join(cwd, /Output: (.*)/.exec(out)![1]!);
    expect(statSync(saved).size).toBeLessThan(2 ** 27);
    expect(code).toBe(2);
  });
});

describe.skipIf(!hasDelve)('--debug', () => {
  test('stops before the statement that first breaks a rule', async () => {
    const args = ['test', tracedModule(), '--lab', '3', '--debug', '--stop-at', 'wrong-step'];
    const input = 'print rf.last + 1000 * step\nquit\ny\n';
    // Delve colors its listings even if they go to a pipe.
    const out = stripVTControlCharacters((await start(args, { cwd, input }).done).out);
    expect(out).toMatch(/=> *\d+:\s+rf\.applyCh <- /);
    expect(out).toMatch(/\b2003\n/);
  });
});
