import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { posix, relative, resolve } from 'node:path';
import { currentProcess } from '../runtime/current.ts';
import { fileSystem } from './file-system.ts';
import { reportInputs } from '../runtime/inputs.ts';

/** The files that a program needs on its disk. */
export interface Installation {
  /** Real files or folders to copy to the disk, relative to the entry file. Default: none. */
  readonly copy?: readonly string[] | undefined;
  /** The content of further files, by path. Default: none. */
  readonly files?: Readonly<Record<string, string | Uint8Array>> | undefined;
}

/**
 * Writes a program's files durably, unless an earlier incarnation has done so. After a fault has
 * wiped the disk, they are written again.
 * @param main the simulated path of the entry file
 * @param folder the real folder of the entry file
 */
export function installFiles(
  main: string,
  folder: string,
  { copy = [], files = {} }: Installation,
): void {
  if (copy.length === 0 && Object.keys(files).length === 0) return;
  const { env, run } = currentProcess();
  const { disk } = env;
  // The program cannot see this name, because it is not an absolute path.
  const marker = `installed ${main}`;
  if (disk.exists(marker)) return;
  const save = (name: string, content: string | Uint8Array): void => {
    const path = posix.resolve(fileSystem().cwd, name);
    fileSystem().install(path, typeof content === 'string' ? Buffer.from(content) : content);
  };
  const copyTree = (name: string): void => {
    const real = resolve(folder, name);
    reportInputs([real]);
    if (!statSync(real).isDirectory()) {
      const content = readFileSync(real);
      const hash = createHash('sha256').update(`${name}\0`).update(content).digest('hex');
      run.loaded(hash, `${relative('.', folder) || '.'}/${name}`);
      return save(name, content);
    }
    fileSystem().install(posix.resolve(fileSystem().cwd, name));
    for (const inner of readdirSync(real).toSorted()) copyTree(`${name}/${inner}`);
  };
  for (const name of copy) copyTree(name);
  for (const [name, content] of Object.entries(files)) save(name, content);
  disk.save(marker, '');
}
