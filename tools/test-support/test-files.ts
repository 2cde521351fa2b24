/** Finds the test files of a clone, and tells Faultlab's slower tests from those of its user. */
import { readdirSync, readFileSync, type Dirent } from 'node:fs';
import picomatch from 'picomatch';
import { folders } from '../../cli/folders.mjs';

/** Lists Faultlab's tests that `npm test` leaves out. `npm run refresh -- tests` writes it. */
export const SLOWER_TESTS = 'tools/test-support/slower-tests.txt';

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
/** Matches the folders that tools generate. */
const GENERATED = /^(node_modules|dist(-.*)?|\.faultlab|\.git)$/;
/** The folders whose tests run in another project, into which they are copied. */
const TEMPLATES = ['examples/skeletons', 'tools/test-support/project'];

/** The test files of a clone, by their paths from its root. */
export interface TestFiles {
  /** The tests that the patterns of the quick suites do not match. */
  readonly others: string[];
  /** The folders that are not part of the clone's tests, such as nested packages. */
  readonly skipped: string[];
}

function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    // A folder of another user, such as a container's volume, must not stop all tests.
    if ((error as NodeJS.ErrnoException).code === 'EACCES') return [];
    throw error;
  }
}

export function findTestFiles(root: string): TestFiles {
  const found: TestFiles = { others: [], skipped: [] };
  const visit = (prefix: string): void => {
    const entries = entriesOf(`${root}/${prefix}`);
    if (prefix !== '' && entries.some(({ name }) => name === 'package.json'))
      return void found.skipped.push(prefix.slice(0, -1));
    for (const entry of entries) {
      const path = prefix + entry.name;
      if (!entry.isDirectory()) {
        if (TEST_FILE.test(path) && !isQuick(path)) found.others.push(path);
      } else if (GENERATED.test(entry.name) || TEMPLATES.includes(path)) found.skipped.push(path);
      else visit(`${path}/`);
    }
  };
  visit('');
  found.others.sort();
  return found;
}

/** Returns true if a file is in one of Faultlab's folders, and not in one that a user has added. */
export const isInSources: (file: string) => boolean = picomatch(
  `{${folders().join(',')},tools/test-support}/**`,
);

/** Returns the text that {@link SLOWER_TESTS} should have if the clone has no tests of a user. */
export function slowerTestsText(root: string): string {
  const files = findTestFiles(root).others.filter((file) => isInSources(file));
  return files.map((file) => `${file}\n`).join('');
}

/** Returns those of {@link TestFiles.others} that the list of slower tests lacks. */
export function addedTests(root: string, { others }: TestFiles): string[] {
  const listed = new Set(readFileSync(`${root}/${SLOWER_TESTS}`, 'utf8').split(/\r?\n/));
  return others.filter((file) => !listed.has(file));
}
