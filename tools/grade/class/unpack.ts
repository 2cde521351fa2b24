import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FileError } from '../../../framework/common/file-error.ts';
import { prepareFolder } from '../../../framework/report/store/node-output-folder.ts';
import { entriesOf, type Entry } from './archive.ts';

/**
 * The maximum unpacked size of an archive, in bytes. This is generous: a typical solution has a few
 * hundred kB of code and a few MB of input files.
 */
const MOST_BYTES = 256 * 2 ** 20;
const MOST_FILES = 20_000;

/**
 * Matches the names of files and folders that often accompany a solution but are not part of it.
 */
const BESIDE =
  /^(?:\.git|\.faultlab|node_modules|__MACOSX|\.DS_Store|Thumbs\.db|desktop\.ini|\._.*)$/;

/** Returns true if a file or folder with this name is not part of a solution. */
export function isBeside(name: string): boolean {
  return BESIDE.test(name);
}

/**
 * Unpacks a submitted archive into `folder`, replacing what was unpacked there before. An archive
 * that is damaged, is too large or would write outside the folder is rejected before any write.
 * @throws FileError with the archive's name and the reason for the rejection
 */
export async function unpack(archive: string, folder: string): Promise<void> {
  const refuse = (why: string): never => {
    throw new FileError(archive, `refused: ${why}`);
  };
  if (statSync(archive).size > MOST_BYTES)
    refuse(`the archive is larger than ${MOST_BYTES >> 20} MB`);
  const all = await entriesOf(archive, readFileSync(archive), MOST_BYTES);
  const entries = all.filter((entry) => {
    const parts = partsOf(entry);
    const leadsOut = /^(?:\/|[a-z]:)/i.test(entry.name) || parts.includes('..');
    if (leadsOut || entry.name.includes('\0')) refuse(`"${entry.name}" points outside the archive`);
    if (parts.some(isBeside)) return false;
    if (entry.kind === 'link') refuse(`"${entry.name}" is a link`);
    if (entry.kind === 'other') refuse(`"${entry.name}" is neither a file nor a folder`);
    return entry.kind === 'file';
  });
  if (entries.length > MOST_FILES) refuse(`the archive has more than ${MOST_FILES} files`);
  const bytes = entries.reduce((sum, entry) => sum + entry.bytes, 0);
  if (bytes > MOST_BYTES) refuse(`the archive unpacks to more than ${MOST_BYTES >> 20} MB`);
  const files: (readonly [Entry, Uint8Array])[] = [];
  for (const entry of entries) {
    const content = await entry.read().catch((error: unknown) => {
      throw unpackError(archive, entry, error);
    });
    files.push([entry, content]);
  }
  rmSync(folder, { recursive: true, force: true });
  prepareFolder(folder);
  for (const [entry, content] of files) {
    try {
      const file = join(folder, ...partsOf(entry));
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, content);
    } catch (error) {
      throw unpackError(archive, entry, error);
    }
  }
}

function unpackError(archive: string, { name }: Entry, error: unknown): FileError {
  return new FileError(archive, `cannot unpack "${name}": ${(error as Error).message}`);
}

function partsOf({ name }: Entry): string[] {
  return name.split('/').filter((part) => part !== '' && part !== '.');
}
