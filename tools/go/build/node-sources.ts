/** Lists and reads the Go files of a student's folder. */
import { readdirSync, readFileSync, statSync, type Dirent } from 'node:fs';
import path from 'node:path';

/**
 * Lists the Go files in a folder and its subfolders, including tests. The paths are relative,
 * sorted, and separated by `/`. Like Go, this ignores names that start with `.` or `_`.
 */
export function goFilesBelow(root: string): string[] {
  const inFolder = (folder: string): string[] => [
    ...goFilesIn(root, folder),
    ...subfoldersOf(path.join(root, folder)).flatMap((name) =>
      inFolder(path.posix.join(folder, name)),
    ),
  ];
  return inFolder('').toSorted();
}

/** Lists the Go files of one package, relative to `root`. Dangling symbolic links are skipped. */
export function goFilesIn(root: string, folder: string): string[] {
  return entriesOf(path.join(root, folder))
    .filter(({ name }) => name.endsWith('.go'))
    .map(({ name }) => path.posix.join(folder, name))
    .filter((file) => statSync(path.join(root, file), { throwIfNoEntry: false })?.isFile() === true)
    .toSorted();
}

/** Returns the contents of a package's files, without its `_test.go` files. */
export function readPackage(root: string, folder: string): string[] {
  return goFilesIn(root, folder)
    .filter((file) => !file.endsWith('_test.go'))
    .map((file) => readFileSync(path.join(root, file), 'utf8'));
}

/** Lists the names of a folder's subfolders, without following symbolic links. */
export function subfoldersOf(folder: string): string[] {
  return entriesOf(folder)
    .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules')
    .map(({ name }) => name);
}

function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !/^[._]/.test(name));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return [];
    throw error;
  }
}
