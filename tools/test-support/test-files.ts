/** Finds the test files of a clone, and tells Faultlab's slower tests from those of its user. */
import { existsSync, readdirSync, readFileSync, type Dirent } from 'node:fs';
import picomatch from 'picomatch';
import { folders } from '../../cli/folders.mjs';

/** Lists Faultlab's tests that `npm test` leaves out. `npm run refresh -- tests` writes it. */
export const SLOWER_TESTS = 'tools/test-support/slower-tests.txt';

/** Lists Faultlab's other tests, which a user's tests in the same folders would resemble. */
export const QUICK_TESTS = 'tools/test-support/quick-tests.txt';

/** The unit tests in `npm test`. Those of the framework and the tools run with the slow tests. */
export const quickUnits: string[] = [
  '{sim,porcupine-ts,raft,kvsrv,mapreduce,shardkv}/**/*.test.ts',
  'scenarios/{chaos,lab*/**/*}.test.ts',
  'examples/raft-property.test.ts',
];
/** The properties in `npm test`: all of the labs, and the cheap ones of the rest of the core. */
export const quickProperties: string[] = [
  '{raft,kvsrv,mapreduce,shardkv}/**/*.prop.test.ts',
  'sim/**/{world,service-queue,histogram}.prop.test.ts',
  'porcupine-ts/**/frontier.prop.test.ts',
];
/** The only end-to-end suite in `npm test`. */
export const smoke = 'cli/e2e/smoke.e2e.test.ts';

const isUnit = picomatch(quickUnits);
const isQuickOther = picomatch([...quickProperties, smoke]);
const isQuick = (file: string): boolean =>
  /\.(slow|prop|e2e|deep|browser)\.test\.ts$/.test(file) ? isQuickOther(file) : isUnit(file);

/** Matches the names that Vitest takes for tests by default. */
const TEST_FILE = /\.(test|spec)\.[cm]?[jt]sx?$/;
/** Matches the paths of the folders that tools generate, which include all hidden ones. */
const GENERATED = /^dist-|(^|\/)(node_modules|dist|\.[^/]+)$/;
/** Matches an import of Node's own test runner, whose tests Vitest cannot run. */
const NODE_TEST = /(from |require\()['"]node:test['"]/;
/** The folders whose tests run in another project, into which they are copied. */
const TEMPLATES = ['examples/skeletons', 'tools/test-support/project'];

function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    // A folder of another user, such as a container's volume, must not stop all tests.
    if ((error as NodeJS.ErrnoException).code === 'EACCES') return [];
    throw error;
  }
}

/** Returns all test files, except those of nested packages. */
function allTests(root: string, prefix: string = ''): string[] {
  const entries = entriesOf(`${root}/${prefix}`);
  if (prefix !== '' && entries.some(({ name }) => name === 'package.json')) return [];
  const files = entries.flatMap((entry) => {
    const path = prefix + entry.name;
    // An editor's lock file, such as `.#a.test.ts`, is a link to a file that does not exist.
    if (!entry.isDirectory())
      return TEST_FILE.test(path) && existsSync(`${root}/${path}`) ? path : [];
    return GENERATED.test(path) || TEMPLATES.includes(path) ? [] : allTests(root, `${path}/`);
  });
  return files.sort();
}

/** Returns true if a file is in one of Faultlab's folders, and not in one that a user has added. */
export const isInSources: (file: string) => boolean = picomatch(
  `{${folders().join(',')},tools/test-support}/**`,
);

/** Returns the text that each list of tests should have if the clone has no tests of a user. */
export function testLists(root: string): [path: string, text: string][] {
  const own = allTests(root).filter((file) => isInSources(file));
  return [SLOWER_TESTS, QUICK_TESTS].map((path) => {
    const files = own.filter((file) => isQuick(file) === (path === QUICK_TESTS));
    return [path, files.map((file) => `${file}\n`).join('')];
  });
}

function readLists(root: string, ...paths: string[]): Set<string> {
  return new Set(paths.flatMap((path) => readFileSync(`${root}/${path}`, 'utf8').split(/\r?\n/)));
}

/** Returns the user's tests that the quick suites do not match. */
export function addedTests(root: string): string[] {
  const listed = readLists(root, SLOWER_TESTS);
  return allTests(root)
    .filter((file) => !isQuick(file) && !listed.has(file))
    .filter((file) => !NODE_TEST.test(readFileSync(`${root}/${file}`, 'utf8')));
}

/**
 * Returns the tests that have the same text as one of Faultlab's own, as in a backup of a lab. The
 * examples are meant to be copied, so their tests do not count.
 */
export function copiedTests(root: string): string[] {
  const listed = readLists(root, SLOWER_TESTS, QUICK_TESTS);
  const textOf = (file: string): string =>
    readFileSync(`${root}/${file}`, 'latin1').replaceAll('\r\n', '\n');
  const all = allTests(root);
  const own = all.filter((file) => listed.has(file) && !file.startsWith('examples/'));
  const texts = new Set(own.map(textOf));
  return all.filter((file) => !listed.has(file) && texts.has(textOf(file)));
}
