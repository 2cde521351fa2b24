import { existsSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { readText, TextPieces, textPieces } from './node-read-text.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-text-');

function fileOf(bytes: string | Uint8Array): string {
  const file = join(folder, 'file');
  writeFileSync(file, bytes);
  return file;
}

const TEXT = '{"name": "Zoë 🦊"}\n\n[1]\n';
const MARK = '\uFEFF';
const windows = TEXT.replaceAll('\n', '\r\n');
const bigEndian = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16();

describe('the same text is read from every encoding', () => {
  test.each([
    ['as UTF-8', Buffer.from(TEXT)],
    ['with a byte order mark', Buffer.from(MARK + TEXT)],
    ['with line ends of Windows', Buffer.from(windows)],
    ['by PowerShell, as UTF-16', Buffer.from(MARK + windows, 'utf16le')],
    ['as UTF-16, the high byte first', bigEndian(MARK + TEXT)],
    ['with gzip', gzipSync(MARK + windows)],
  ])('%s', (_how, bytes) => {
    const file = fileOf(bytes);
    expect(readText(file)).toBe(TEXT);
    expect([...textPieces(file)].join('')).toBe(TEXT);
  });

  test('an empty file is read as an empty string', () => {
    expect(readText(fileOf(''))).toBe('');
    expect(readText(fileOf(MARK))).toBe('');
  });

  test.runIf(existsSync('/proc/self/status'))('a file whose size is unknown', () => {
    expect(readText('/proc/self/status')).toMatch(/^Name:/);
  });
});

describe('binary input is rejected with its line and a remedy', () => {
  test.each([
    [
      'Latin 1',
      Buffer.from('a\nb\nZo\xEB\n', 'latin1'),
      'line 3: not UTF-8 text; save the file as',
    ],
    ['a zero byte', 'a\nb\0\n', 'line 2: contains a zero byte; is this a binary file?'],
    [
      'UTF-16 without a mark',
      Buffer.from('[1]', 'utf16le'),
      'line 1: contains a zero byte; is this a binary file? If it is UTF-16 text, save it as UTF-8',
    ],
    ['half a character', Buffer.from(`${MARK}ab`, 'utf16le').subarray(0, 5), 'invalid UTF-16 text'],
    ['damaged gzip', gzipSync(TEXT).subarray(0, 20), 'damaged gzip: '],
  ])('%s', (_what, bytes, message) => {
    const file = fileOf(bytes);
    expect(() => readText(file)).toThrow(`file: ${message}`);
    if (message.includes('not UTF-8')) expect([...textPieces(file)]).toEqual(['a\nb\nZo\uDCFF\n']);
    else expect(() => [...textPieces(file)]).toThrow(`file: ${message}`);
  });

  test('a folder or a missing file is rejected', () => {
    expect(() => readText(folder)).toThrow(/: cannot be read: EISDIR/);
    expect(() => readText(join(folder, 'none'))).toThrow(/none: cannot be read: no such file/);
  });

  test('a file that is too large is rejected before it is read', () => {
    const file = fileOf('');
    truncateSync(file, 2 ** 36);
    expect(() => readText(file)).toThrow('too large: more than 536870888 bytes');
  });

  test('an overlong line is rejected, whether or not the file is compressed', () => {
    const long = Buffer.concat([Buffer.from('a\nb\n'), Buffer.alloc(34 << 20, 'x')]);
    const message = 'file: line 3 is longer than the limit of 32 MB';
    expect(() => readText(fileOf(long))).toThrow(message);
    expect(() => readText(fileOf(gzipSync(long, { level: 1 })))).toThrow(message);
  });

  test('an overlong line is rejected before the rest of it is read', () => {
    const pieces = new TextPieces('pipe');
    let added = 0;
    const addAll = (): void => {
      for (const piece = Buffer.alloc(1 << 20, 'x'); added < 100; added++) pieces.add(piece);
    };
    expect(addAll).toThrow('pipe: line 1 is longer than the limit of 32 MB');
    expect(added).toBe(32);
  });
});

describe('a large file, piece by piece', () => {
  // The second line is longer than one chunk.
  const long = `[1]\n[${'"ü", '.repeat(400_000)}1]\r\n${'[2]\n'.repeat(500_000)}[3]`;

  test('is cut at line ends', () => {
    const pieces = [...textPieces(fileOf(long))];
    expect(pieces.length).toBeGreaterThan(3);
    expect(pieces.slice(0, -1).filter((piece) => !piece.endsWith('\n'))).toEqual([]);
    expect(pieces.join('') === readText(fileOf(long))).toBe(true);
  });

  test('marks only the bytes that are not text', () => {
    const bytes = Buffer.concat([Buffer.from(`${long}\n\uFFFD\n`), Buffer.from('\xEB', 'latin1')]);
    expect([...textPieces(fileOf(bytes))].join('').slice(-4)).toBe('\n\uFFFD\n\uDCFF');
  });
});
