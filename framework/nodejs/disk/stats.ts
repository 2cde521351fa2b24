/** Creates the objects that describe files: `Stats` and `Dirent`. */
import host from 'node:fs';
import { EPOCH_MS } from '../runtime/date.ts';
import { fileSystem, NULL_DEVICE, type Kind } from './file-system.ts';
import type { Inode } from './inodes.ts';

const { UV_DIRENT_FILE, UV_DIRENT_DIR } = host.constants as unknown as Record<string, number>;
/** Node.js does not export the class of the results of `stat` with the option `bigint`. */
const BIG_STATS = Object.getPrototypeOf(
  host.statSync(process.execPath, { bigint: true }),
) as object;

export function statsOf(
  path: string,
  kind: Kind,
  size: number,
  isBig: boolean = false,
  inode: Inode = fileSystem().inodes.at(path),
): host.Stats {
  const { modifiedMs, accessedMs, changedMs, createdMs, mode } = inode;
  const type = path === NULL_DEVICE ? 0o20_000 : kind === 'file' ? 0o100_000 : 0o40_000;
  const numbers = {
    ...{
      dev: 1,
      mode: type | (mode ?? (kind === 'file' ? 0o644 : 0o755)),
      nlink: inode.orphaned === undefined ? 1 : 0,
      uid: 1000,
      gid: 1000,
    },
    ...{ rdev: 0, blksize: 4096, ino: inode.number, size, blocks: Math.ceil(size / 512) },
  };
  const fields: Record<string, unknown> = numbers;
  if (isBig) for (const [name, value] of Object.entries(numbers)) fields[name] = BigInt(value);
  const times = { atime: accessedMs, mtime: modifiedMs, ctime: changedMs, birthtime: createdMs };
  for (const [name, clockMs] of Object.entries(times)) {
    const ms = EPOCH_MS + clockMs;
    fields[`${name}Ms`] = isBig ? BigInt(Math.floor(ms)) : ms;
    if (isBig) fields[`${name}Ns`] = BigInt(Math.round(ms * 1000)) * 1000n;
    fields[name] = new Date(Math.round(ms));
  }
  const properties = Object.getOwnPropertyDescriptors(fields);
  return Object.create(isBig ? BIG_STATS : host.Stats.prototype, properties) as host.Stats;
}

export function direntOf(
  name: string | Buffer,
  kind: Kind | undefined,
  parent: string,
): host.Dirent {
  const type = kind === 'directory' ? UV_DIRENT_DIR : UV_DIRENT_FILE;
  return Reflect.construct(host.Dirent, [name, type, parent]) as host.Dirent;
}

/** Returns the result of `statfs`: a disk of 4 GiB that is half full. */
export function fileSystemStats(isBig: boolean): object {
  const numbers = {
    type: 0xef53,
    bsize: 4096,
    blocks: 2 ** 20,
    bfree: 2 ** 19,
    bavail: 2 ** 19,
    files: 2 ** 18,
    ffree: 2 ** 17,
  };
  return Object.fromEntries(
    Object.entries(numbers).map(([name, n]) => [name, isBig ? BigInt(n) : n]),
  );
}
