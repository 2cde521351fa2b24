/**
 * Runs each program in testing/behavior/ on real Node.js and in the simulator, and compares what
 * they print. The programs use only loopback addresses and a temporary folder.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { defineScenario } from '../authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { nodeProgram } from './index.ts';

const ALONE = [
  'event-loop.cjs',
  'pure.cjs',
  'net.cjs',
  'buffers.cjs',
  'http.cjs',
  'web-socket.cjs',
  'dgram.cjs',
  'fs.cjs',
  'details.cjs',
  'options.cjs',
  'services.cjs',
  'module.mjs',
];
const ENDINGS = [
  'exit',
  'exception',
  'empty loop',
  'SIGTERM',
  'signal 9',
  'harmless signals',
  'full buffer',
];
/** A program with a request runs as a server and as a client, whose output is compared. */
const PROGRAMS: readonly { title: string; name: string; request?: string }[] = [
  ...ALONE.map((name) => ({ title: name, name })),
  ...ENDINGS.map((request) => ({ title: `the ending ${request}`, name: 'endings.cjs', request })),
];
const ARGS = ['first', '--second'];
const LOOPBACK = '127.0.0.1';
const env = { GIVEN: 'value', TZ: 'UTC', LC_ALL: 'en_US.UTF-8' };

/** Starts a real server, and returns its port. */
async function realServer(file: string): Promise<string> {
  const server = execFile(process.execPath, [file, 'server', LOOPBACK, '0'], { env });
  onTestFinished(() => void server.kill());
  return String(await once(server.stdout!, 'data')).trim();
}

async function realOutput(file: string, request?: string): Promise<string[]> {
  const args = request ? ['client', LOOPBACK, await realServer(file), request] : ARGS;
  const cwd = mkdtempSync(path.join(tmpdir(), 'faultlab-behavior-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const { stdout } = await promisify(execFile)(process.execPath, [file, ...args], { cwd, env });
  return stdout.trimEnd().split('\n');
}

async function simulatedOutput(file: string, seed: number, request?: string): Promise<string[]> {
  const args = request ? ['client', 'server', '80', request] : ARGS;
  const lines: string[] = [];
  const onOutput = (line: string, stream: string): void => {
    if (stream === 'stdout') lines.push(line);
  };
  const scenario = defineScenario({
    name: 'behavior',
    description: 'runs one program',
    world: { ties: 'random', disk: seed % 2 === 0 ? 'lossy' : 'perfect' },
    setup(t) {
      const server = { args: ['server', '0.0.0.0', '80'], failOnUncaught: false };
      if (request) t.addNode('server', nodeProgram(file, server));
      t.addClient('host', nodeProgram(file, { args, env, onOutput }));
    },
  });
  const { result } = await runScenario(scenario, seed, { repeat: false });
  return result.verdict === 'pass' ? lines : [...lines, `${result.reason} ${result.stack}`];
}

test.each(PROGRAMS)(
  '$title prints the same in the simulator as on Node.js',
  async ({ name, request }) => {
    const file = path.join(import.meta.dirname, 'testing', 'behavior', name);
    const expected = await realOutput(file, request);
    expect(expected).toContain('done');
    for (const seed of [1, 2, 3, 4])
      expect(await simulatedOutput(file, seed, request)).toEqual(expected);
  },
);
