/**
 * Builds the programs that Faultlab is compared with, on demand, into a folder that git ignores.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * The source folder of the programs that Faultlab is compared with. The URL is relative to this
 * file's compiled location, dist/tools/bench/peers/.
 */
const sources: string = fileURLToPath(new URL('../../../../tools/bench/peers/', import.meta.url));
/** The folder for all build output. */
export const built: string = join(sources, 'built');

/**
 * Thrown if a tool to compare with cannot be built, for example because its compiler is missing.
 */
export class MissingPeer extends Error {}

/** Builds the MadSim and Turmoil programs. Their usage is `PROGRAM calls|messages COUNT`. */
export function buildSimulators(): { madsim: string; turmoil: string } {
  const target = join(built, 'simulators');
  run('cargo', ['build', '--release', '--locked', '--target-dir', target], 'simulators');
  return { madsim: join(target, 'release/madsim'), turmoil: join(target, 'release/turmoil') };
}

/** Builds the Porcupine program. Returns its path and the folder of Porcupine's module. */
export function buildChecker(): { program: string; module: string } {
  const program = join(built, 'checker');
  run('go', ['build', '-o', program, '.'], 'checker');
  const list = ['list', '-m', '-f', '{{.Dir}}', 'github.com/anishathalye/porcupine'];
  return { program, module: run('go', list, 'checker').trim() };
}

export function buildHeap(): string {
  mkdirSync(built, { recursive: true });
  const program = join(built, 'heap');
  run('c++', ['-O2', '-std=c++17', '-o', program, 'heap.cpp'], 'timers');
  return program;
}

function run(command: string, args: readonly string[], folder: string): string {
  const options = { cwd: join(sources, folder), encoding: 'utf8' } as const;
  const { error, status, stdout, stderr } = spawnSync(command, args, options);
  if (error !== undefined)
    throw new MissingPeer(`cannot run ${command}; is it installed? ${error.message}`);
  if (status === 0) return stdout;
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  const reason = lines.find((line) => line.includes('error')) ?? lines.at(-1);
  throw new MissingPeer(`${command} ${args[0]} failed: ${reason ?? `exit code ${status}`}`);
}
