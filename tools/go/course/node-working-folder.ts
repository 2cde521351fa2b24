/**
 * Creates the folder in which a test runs. `go test` would use the package's own folder, but
 * parallel runs must not see each other's files. Solutions open paths such as `../logs/raft.log`
 * and `testdata/settings.json`, so the surrounding folders and their data files are recreated.
 */
import * as fs from 'node:fs';
import path from 'node:path';
import { subfoldersOf } from '../build/node-sources.ts';
import { inputTexts, type CourseTest, type TestSuite } from './node-test-suite.ts';

const MAX_FILE_BYTES = 2 ** 16;

/** A folder with more data files than this usually holds old logs, which would slow each run. */
const MAX_FILES = 20;

/** Copies the labs' folders below `runFolder`, and returns that of the test's package. */
export function prepareWorkingFolder(
  { module, files }: TestSuite,
  test: CourseTest,
  runFolder: string,
): string {
  const copy = path.join(runFolder, 'src');
  const folders = [test.folder, path.dirname(test.folder), '.'].flatMap((folder) => [
    folder,
    ...subfoldersOf(path.join(module.root, folder)).map((name) => path.join(folder, name)),
  ]);
  for (const folder of new Set(folders)) {
    const data = dataFilesIn(path.join(module.root, folder));
    const isCopied = folder === test.folder || data.length <= MAX_FILES;
    copyInto(path.join(copy, folder), isCopied ? data.filter(isSmall) : []);
  }
  if (test.lab === 1) copyInto(path.join(copy, 'main'), inputTexts(files));
  return path.join(copy, test.folder);
}

function dataFilesIn(folder: string): string[] {
  if (!isReadable(folder)) return [];
  return fs
    .readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.endsWith('.go'))
    .map(({ name }) => path.join(folder, name));
}

function isSmall(file: string): boolean {
  return isReadable(file) && fs.statSync(file).size <= MAX_FILE_BYTES;
}

function isReadable(file: string): boolean {
  try {
    fs.accessSync(file, fs.constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** The copies are writable, even if the originals are not. */
function copyInto(folder: string, files: readonly string[]): void {
  fs.mkdirSync(folder, { recursive: true });
  for (const file of files)
    fs.writeFileSync(path.join(folder, path.basename(file)), fs.readFileSync(file));
}
