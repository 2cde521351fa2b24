/**
 * Runs each program in testing/behavior/ on real Node.js and in the simulator, and compares what
 * they print. The programs use only loopback addresses and a temporary folder.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { defineScenario } from '../harness/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { nodeProgram } from './index.ts';

const PROGRAMS = [
  'event-loop.cjs',
  'pure.cjs',
  'net.cjs',
  'http.cjs',
  'dgram.cjs',
  'fs.cjs',
  'details.cjs',
  'module.mjs',
];
const args = ['first', '--second'];
const env = { GIVEN: 'value', TZ: 'UTC', LC_ALL: 'en_US.UTF-8' };

async function realOutput(file: string): Promise<string[]> {
  const cwd = mkdtempSync(path.join(tmpdir(), 'faultlab-behavior-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const { stdout } = await promisify(execFile)(process.execPath, [file, ...args], { cwd, env });
  return stdout.trimEnd().split('\n');
}

async function simulatedOutput(file: string, seed: number): Promise<string[]> {
  const lines: string[] = [];
  const onOutput = (line: string, stream: string): void => {
    if (stream === 'stdout') lines.push(line);
  };
  const scenario = defineScenario({
    name: 'behavior',
    description: 'runs one program',
    world: { ties: 'random', disk: seed % 2 === 0 ? 'lossy' : 'perfect' },
    setup: (t) => t.addClient('host', nodeProgram(file, { args, env, onOutput })),
  });
  const { result } = await runScenario(scenario, seed, { repeat: false });
  return result.verdict === 'pass' ? lines : [...lines, `${result.reason} ${result.stack}`];
}

test.each(PROGRAMS)('%s prints the same in the simulator as on Node.js', async (name) => {
  const file = path.join(import.meta.dirname, 'testing', 'behavior', name);
  const expected = await realOutput(file);
  expect(expected).toContain('done');
  for (const seed of [1, 2, 3, 4]) expect(await simulatedOutput(file, seed)).toEqual(expected);
});
