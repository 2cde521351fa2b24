import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isGoModule } from '../../go/wasm/node-loader.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { unreadable } from '../../../framework/common/node-read-text.ts';
import { filesBelow, isFolder } from '../../../framework/loader/user-code/node-source-folder.ts';
import { hasArchiveMagic } from './archive.ts';
import { keptFolder } from './kept.ts';
import { NoSolution, only, solutionIn } from './solution.ts';
import { unpack } from './unpack.ts';

const ARCHIVE = /\.(?:zip|tar|tgz|gz|rar|7z|xz|bz2)$/i;
const MAX_NESTED_ARCHIVES = 3;

/**
 * Returns the path of the TypeScript file or the Go folder in a submission. An archive is unpacked
 * first.
 * @param layers the export names, such as `makeRaft`, that mark a TypeScript file as a solution
 * @throws FileError if an archive is rejected, or the submission contains no solution
 */
export async function findSolution(name: string, layers: readonly string[]): Promise<string> {
  try {
    // Node replaces the invalid bytes of a name, and then cannot find the file.
    if (name.includes('\uFFFD')) statSync(name);
    return await solutionAt(name, join(keptFolder(name), 'code'), layers, MAX_NESTED_ARCHIVES);
  } catch (error) {
    const { path, code } = error as NodeJS.ErrnoException;
    if (path === undefined || code === undefined) throw error;
    if (!path.includes('\uFFFD')) throw unreadable(path, error);
    throw new FileError(path, 'has a name that is not UTF-8; rename it');
  }
}

/** Looks for the solution in an archive inside a folder only if the folder itself has none. */
async function solutionAt(
  path: string,
  unpacked: string,
  layers: readonly string[],
  archivesLeft: number,
): Promise<string> {
  const isPacked = !isFolder(path);
  if (isPacked ? !isArchive(path) : isInGo(path)) return path;
  if (isPacked) await unpack(path, unpacked);
  const folder = isPacked ? unpacked : path;
  try {
    return await solutionIn(folder, layers);
  } catch (error) {
    if (!(error instanceof NoSolution)) throw error;
    const archives = [...filesBelow(folder)].filter((file) => ARCHIVE.test(file));
    if (archives.length === 0) throw error;
    if (archivesLeft === 0) throw new FileError(folder, 'has too many levels of nested archives');
    return await solutionAt(only(folder, archives, 'archives'), unpacked, layers, archivesLeft - 1);
  }
}

/** Also recognizes an archive by its content, because upload services rename files. */
function isArchive(file: string): boolean {
  return hasArchiveContent(file) || (ARCHIVE.test(file) && isFile(file));
}

/** Returns true if a regular file starts like a zip file or a compressed file. */
export function hasArchiveContent(file: string): boolean {
  if (!isFile(file)) return false;
  const [start, opened] = [Buffer.alloc(6), openSync(file, 'r')];
  readSync(opened, start);
  closeSync(opened);
  return hasArchiveMagic(start.toString('latin1'));
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

/** Returns true if the folder is a Go module, or a package within one. */
function isInGo(folder: string): boolean {
  return isGoModule(folder) || readdirSync(folder).some((name) => name.endsWith('.go'));
}
