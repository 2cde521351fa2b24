import { crc32, deflateRawSync } from 'node:zlib';
import { packTar } from 'modern-tar';

/** An entry of a test archive. It is a file unless `kind` says otherwise. */
export interface Packed {
  readonly name: string;
  /** How a zip archive stores the name. Default: UTF-8. */
  readonly encoding?: BufferEncoding;
  readonly kind?: 'file' | 'folder' | 'link';
  /** The content of a file, or the target of a link. */
  readonly text?: string | Buffer;
}

/** Builds a zip archive with Unix file modes, as `zip` does on macOS and Linux. */
export function zipOf(files: readonly Packed[]): Buffer {
  const parts: Buffer[] = [];
  const directory: Buffer[] = [];
  let at = 0;
  for (const { name, encoding, kind = 'file', text = '' } of files) {
    const [bytes, path] = [Buffer.from(text), Buffer.from(name, encoding)];
    const packed = deflateRawSync(bytes);
    const local = Buffer.alloc(30);
    local.write('PK\u0003\u0004', 'latin1');
    local.writeUInt16LE(8, 8);
    local.writeUInt16LE(path.length, 26);
    const central = Buffer.alloc(46);
    central.write('PK\u0001\u0002', 'latin1');
    central.writeUInt16LE(8, 10);
    central.writeUInt32LE(crc32(bytes), 16);
    central.writeUInt32LE(packed.length, 20);
    central.writeUInt32LE(bytes.length, 24);
    central.writeUInt16LE(path.length, 28);
    central.writeUInt16LE({ file: 0o100644, folder: 0o040755, link: 0o120777 }[kind], 40);
    central.writeUInt32LE(at, 42);
    parts.push(local, path, packed);
    directory.push(central, path);
    at += local.length + path.length + packed.length;
  }
  const end = Buffer.alloc(22);
  end.write('PK\u0005\u0006', 'latin1');
  end.writeUInt16LE(files.length, 10);
  end.writeUInt32LE(at, 16);
  return Buffer.concat([...parts, ...directory, end]);
}

/** Builds a tar archive. */
export async function tarOf(files: readonly Packed[]): Promise<Uint8Array> {
  const types = { file: 'file', folder: 'directory', link: 'symlink' } as const;
  const entries = files.map(({ name, kind = 'file', text = '' }) => {
    const header = { name, type: types[kind], size: kind === 'file' ? Buffer.byteLength(text) : 0 };
    if (kind === 'link') return { header: { ...header, linkname: String(text) } };
    return { header, body: kind === 'file' ? text : null };
  });
  return await packTar(entries);
}
