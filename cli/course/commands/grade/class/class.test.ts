/**
 * Tests how submissions are read: the solution is found at any depth, and no other file is touched.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { describe, expect, test } from 'vitest';
import { unloadable } from '../../../../../tools/grade/grade-rows.ts';
import { tarOf, zipOf, type Packed } from '../../../../testing/archives.ts';
import { listSubmissions } from './list-submissions.ts';
import { KeptGrades } from '../../../../../tools/grade/class/kept.ts';
import { solutionIn } from '../../../../../tools/grade/class/solution.ts';
import { unpack } from '../../../../../tools/grade/class/unpack.ts';
import { declareOutputs } from '../../../../../framework/common/node-outputs.ts';
import { scratchFolder } from '../../../../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-class-');

const RAFT = 'export function makeRaft() {}\n';
const LAYERS = ['makeRaft', 'makeKvServer', 'makeLock'];

/** Creates a new folder with the given files and their contents. */
function folderOf(files: Readonly<Record<string, string>>): string {
  const place = mkdtempSync(join(folder, 'in-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(place, name)), { recursive: true });
    writeFileSync(join(place, name), text);
  }
  return place;
}

const FORMATS = {
  zip: zipOf,
  tar: tarOf,
  'tar.gz': async (files: readonly Packed[]) => gzipSync(await tarOf(files)),
} as const;

describe.each(Object.entries(FORMATS))('an archive in %s', (format, pack) => {
  const unpacked = async (
    files: readonly Packed[],
    place: string = mkdtempSync(join(folder, 'out-')),
  ): Promise<string> => {
    const archive = join(place, `anna.${format}`);
    writeFileSync(archive, await pack(files));
    await unpack(archive, join(place, 'code'));
    return join(place, 'code');
  };

  test('is unpacked, but for what systems leave beside a solution', async () => {
    const name = `my lab/${'deep/'.repeat(30)}lösung.ts`;
    const code = await unpacked([
      { name: 'my lab/', kind: 'folder' },
      { name, text: RAFT },
      { name: '__MACOSX/my lab/._raft.ts', text: 'x' },
      { name: 'my lab/.git/hooks/link', kind: 'link', text: '/etc' },
      { name: 'my lab/node_modules/.bin/tsc', kind: 'link', text: '../tsc' },
    ]);

    expect(readFileSync(join(code, name), 'utf8')).toBe(RAFT);
    expect(readdirSync(code)).toEqual(['my lab']);
    expect(readdirSync(join(code, 'my lab'))).toEqual(['deep']);
  });

  test.each<[Packed, string]>([
    [{ name: '../out.ts', text: '' }, '"../out.ts" points outside the archive'],
    [{ name: 'a/../../out.ts', text: '' }, '"a/../../out.ts" points outside the archive'],
    [{ name: '/tmp/out.ts', text: '' }, '"/tmp/out.ts" points outside the archive'],
    [{ name: 'C:/out.ts', text: '' }, '"C:/out.ts" points outside the archive'],
    [{ name: 'raft.ts', kind: 'link', text: '/etc/passwd' }, '"raft.ts" is a link'],
  ])('is refused whole with %j', async (entry, why) => {
    const place = mkdtempSync(join(folder, 'refused-'));
    const all = [{ name: 'right.ts', text: RAFT }, entry];

    await expect(unpacked(all, place)).rejects.toThrow(`anna.${format}: refused: ${why}`);
    expect(readdirSync(place)).toEqual([`anna.${format}`]);
  });

  test('that is cut off is refused', async () => {
    const archive = join(mkdtempSync(join(folder, 'cut-')), `ben.${format}`);
    const whole = await pack([{ name: 'raft.ts', text: RAFT.repeat(100) }]);
    writeFileSync(archive, whole.subarray(0, whole.length / 4));

    const unpacking = unpack(archive, join(folder, 'never'));
    await expect(unpacking).rejects.toThrow(/ben\.\S+: cannot be unpacked: /);
    expect(existsSync(join(folder, 'never'))).toBe(false);
  });
});

test('an archive that says less than it holds does not fill the disk', async () => {
  const archive = join(folder, 'bomb.zip');
  const bytes = zipOf([{ name: 'raft.ts', text: ' '.repeat(100_000) }]);
  bytes.writeUInt32LE(10, bytes.indexOf('PK\u0001\u0002') + 24);
  writeFileSync(archive, bytes);

  const unpacking = unpack(archive, join(folder, 'bomb'));
  await expect(unpacking).rejects.toThrow('bomb.zip: cannot unpack "raft.ts"');
});

test.each<[keyof typeof FORMATS, (bytes: Buffer) => number]>([
  ['zip', (bytes) => bytes.indexOf('PK\u0001\u0002') + 16],
  ['tar.gz', (bytes) => bytes.length - 8],
])('a %s archive with a wrong checksum is refused as damaged', async (format, checksumAt) => {
  const archive = join(folder, `damaged.${format}`);
  const bytes = Buffer.from(await FORMATS[format]([{ name: 'raft.ts', text: RAFT }]));
  bytes[checksumAt(bytes)]! ^= 1;
  writeFileSync(archive, bytes);

  await expect(unpack(archive, join(folder, 'damaged'))).rejects.toThrow('archive is damaged');
  expect(existsSync(join(folder, 'damaged'))).toBe(false);
});

test('a hard link in a tar archive is a copy of an earlier file, and of nothing else', async () => {
  const archive = join(folder, 'twice.tar');
  const linkTo = async (linkname: string): Promise<void> => {
    const links = ['raft.ts', 'copy.ts'].map((name) => ({
      header: { name, type: 'link', size: 0, linkname } as const,
    }));
    const file = { header: { name: 'raft.ts', size: RAFT.length }, body: RAFT };
    writeFileSync(archive, await packTar([file, ...links]));
    await unpack(archive, join(folder, 'twice'));
  };

  await linkTo('raft.ts');
  for (const name of ['raft.ts', 'copy.ts'])
    expect(readFileSync(join(folder, 'twice', name), 'utf8')).toBe(RAFT);
  await expect(linkTo('../other.ts')).rejects.toThrow('"raft.ts" is a link');
});

test('a name in a zip archive may be in code page 437', async () => {
  const archive = join(folder, 'dos.zip');
  writeFileSync(archive, zipOf([{ name: 'l\u0094sung.ts', encoding: 'latin1' }]));
  await unpack(archive, join(folder, 'dos'));

  expect(readdirSync(join(folder, 'dos'))).toEqual(['lösung.ts']);
});

describe('the solution in a folder', () => {
  test.each<[string, Readonly<Record<string, string>>, string]>([
    [
      'a file at any depth',
      { 'a/b/raft.ts': RAFT, 'a/b/raft.test.ts': RAFT, 'x.ts': '' },
      'a/b/raft.ts',
    ],
    ['a module in Go', { 'a/src/go.mod': '', 'raft.ts': RAFT }, 'a'],
    [
      'the folder if several files export layers',
      {
        'raft.ts': RAFT,
        'all.ts': `export {\n  makeRaft,\n} from './raft.ts';\nexport const makeLock = 1;`,
      },
      '.',
    ],
  ])('is %s', async (_what, files, expected) => {
    const place = folderOf(files);

    expect(await solutionIn(place, LAYERS)).toBe(join(place, expected));
  });

  test.each<[Readonly<Record<string, string>>, string]>([
    [{}, 'contains no Go module, and no file that exports one of makeRaft, makeKvServer, makeLock'],
    [{ 'other/main.go': 'package main' }, 'contains Go files, but no package of the labs'],
    [{ 'a/go.mod': '', 'b/go.mod': '' }, 'contains 2 Go modules, such as a and b'],
  ])('is missed in %j', async (files, why) => {
    await expect(solutionIn(folderOf(files), LAYERS)).rejects.toThrow(why);
  });
});

test('a class is files, folders and archives, without what lies beside them', () => {
  const files = { 'anna.ts': '', 'ben/raft.ts': '', 'carl.zip': '', 'grades.csv': '' };
  const place = folderOf({ ...files, '.DS_Store': '', '__MACOSX/x': '', '._anna.ts': '' });
  declareOutputs([{ option: '--csv', file: join(place, 'grades.csv') }]);
  const names = listSubmissions([`${place}/*`]);

  expect(names).toEqual(['anna.ts', 'ben', 'carl.zip'].map((name) => join(place, name)));
});

test('a grade is taken up again until the solution or the settings change', () => {
  const name = join(folderOf({ 'ben/raft.ts': RAFT }), 'ben');
  const grade = unloadable(name, 'it does not compile');
  const kept = new KeptGrades({ seeds: 10 }, folder);
  const report = kept.keep(name, { grade, rows: [] }, ['\u001B[31mit does not compile\u001B[39m']);

  expect(readFileSync(report, 'utf8')).toBe('it does not compile\n');
  expect(kept.find(name)?.grade).toEqual(grade);
  expect(new KeptGrades({ seeds: 20 }, folder).find(name)).toBeUndefined();
  utimesSync(join(name, 'raft.ts'), 1, 1);
  expect(kept.find(name)).toBeUndefined();
});

test('a saved grade that has lost a field is not taken up', () => {
  const name = join(folderOf({ 'ben/raft.ts': RAFT }), 'ben');
  const kept = new KeptGrades({}, folder);
  kept.keep(name, { grade: { ...unloadable(name, 'no'), score: Number.NaN }, rows: [] }, []);

  expect(kept.find(name)).toBeUndefined();
});

test('submissions in long paths outside the current folder each get a report', () => {
  const kept = new KeptGrades({}, folder);
  const reports = ['аня', 'боря'].map((student) => {
    const name = join(folder, 'работы '.repeat(10), student, '🙂'.repeat(63));
    return kept.keep(name, { grade: unloadable(name, 'does not compile'), rows: [] }, [student]);
  });
  expect(reports.map((file) => readFileSync(file, 'utf8'))).toEqual(['аня\n', 'боря\n']);
});
