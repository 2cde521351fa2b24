import { isUtf8 } from 'node:buffer';
import { buffer } from 'node:stream/consumers';
import { crc32, gunzipSync } from 'node:zlib';
import { unpackTar } from 'modern-tar';
import { fromBufferPromise, getFileNameLowLevel } from 'yauzl';
import { FileError } from '../../../framework/common/file-error.ts';

/** A file, folder or link in an archive, as its header describes it. */
export interface Entry {
  /** The entry's path inside the archive, with forward slashes. */
  readonly name: string;
  readonly kind: 'file' | 'folder' | 'link' | 'other';
  /** Size of a file once it is unpacked, in bytes. */
  readonly bytes: number;
  /**
   * Reads the content of a file.
   * @throws Error if the entry is damaged, or larger than its header states
   */
  read(): Promise<Uint8Array>;
}

const DAMAGED = 'the archive is damaged, because a checksum is wrong; create or download it again';

/** The first two bytes of a zip file and of a gzip file. */
const ZIP = 'PK';
const GZIP = '\u001F\u008B';

/** The first bytes of the formats that cannot be unpacked. */
const OTHER_FORMATS: readonly (readonly [name: string, magic: string])[] = [
  ['RAR', 'Rar!'],
  ['7z', '7z\u00BC\u00AF'],
  ['xz', '\u00FD7zXZ'],
  ['bzip2', 'BZh91A'],
];

/** Returns true if a file with these first bytes is a zip file or is compressed. */
export function hasArchiveMagic(start: string): boolean {
  const others = OTHER_FORMATS.map(([, magic]) => magic);
  return [`${ZIP}\u0003\u0004`, GZIP, ...others].some((magic) => start.startsWith(magic));
}

/**
 * Lists the entries of a `.zip`, `.tar` or `.tar.gz` archive. The format is detected from the
 * content, not from the file's name.
 * @param mostBytes the maximum unpacked size. A larger archive is rejected
 * @throws FileError if the file has another format, is damaged, or is too large
 */
export async function entriesOf(
  file: string,
  bytes: Buffer,
  mostBytes: number,
): Promise<readonly Entry[]> {
  const start = bytes.toString('latin1', 0, 2);
  try {
    const other = OTHER_FORMATS.find(([, magic]) =>
      bytes.toString('latin1', 0, 6).startsWith(magic),
    );
    if (other !== undefined) throw new Error(`its format is ${other[0]}; submit a .zip or .tar.gz`);
    if (start === ZIP) return await zipEntries(bytes);
    const tar = start === GZIP ? gunzipSync(bytes, { maxOutputLength: mostBytes }) : bytes;
    return await tarEntries(tar);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isLarge = code === 'ERR_BUFFER_TOO_LARGE';
    const problem = /incorrect data check|checksum/.test(message) ? DAMAGED : message;
    const why = isLarge ? `it unpacks to more than ${mostBytes >> 20} MB` : problem;
    throw new FileError(file, `cannot be unpacked: ${why}`);
  }
}

/** The upper bits of a Unix file mode, which hold the file's type. */
const FILE_KINDS = 0xf000;
const LINK = 0xa000;

/** Marks the name of a zip entry as UTF-8. */
const UTF8_FLAG = 0x800;

async function zipEntries(bytes: Buffer): Promise<Entry[]> {
  // Decode the names here and not in the library. Archives from macOS do not mark their names as
  // UTF-8, and the library would reject a path that leaves the folder with a message of its own.
  const zip = await fromBufferPromise(bytes, { decodeStrings: false });
  const entries: Entry[] = [];
  for await (const entry of zip.eachEntry()) {
    // Other names are in code page 437, unless an extra field has them in Unicode.
    const { fileNameRaw, extraFields } = entry;
    const flags = isUtf8(fileNameRaw) ? UTF8_FLAG : 0;
    const name = getFileNameLowLevel(flags, fileNameRaw, extraFields, false);
    const isLink = ((entry.externalFileAttributes >>> 16) & FILE_KINDS) === LINK;
    entries.push({
      name,
      kind: isLink ? 'link' : name.endsWith('/') ? 'folder' : 'file',
      bytes: entry.uncompressedSize,
      async read() {
        const content = await buffer(await zip.openReadStreamPromise(entry));
        // The library does not verify the checksum.
        if (crc32(content) !== entry.crc32) throw new Error(DAMAGED);
        return content;
      },
    });
  }
  return entries;
}

const TAR_KINDS: Readonly<Record<string, Entry['kind']>> = {
  file: 'file',
  directory: 'folder',
  link: 'link',
  symlink: 'link',
};

async function tarEntries(bytes: Buffer): Promise<Entry[]> {
  const entries = await unpackTar(bytes, { strict: true });
  const files = new Map<string, Entry>();
  return entries.map(({ header: { name, type = 'file', size, linkname = '' }, data }): Entry => {
    // `tar` stores a file that it meets again as a hard link to the first copy.
    const first = type === 'link' ? files.get(linkname) : undefined;
    if (first !== undefined) return { ...first, name };
    const read = (): Promise<Uint8Array> => Promise.resolve(data ?? new Uint8Array());
    const entry = { name, kind: TAR_KINDS[type] ?? 'other', bytes: size, read };
    if (type === 'file') files.set(name, entry);
    return entry;
  });
}
