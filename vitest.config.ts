import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { transformSync } from 'esbuild';
import { normalizePath, type Alias } from 'vite';
import { configDefaults, defineConfig } from 'vitest/config';
import { folders } from './cli/folders.mjs';
import {
  addedTests,
  copiedTests,
  isInSources,
  quickProperties,
  quickUnits,
  smoke,
} from './tools/test-support/test-files.ts';

const root = normalizePath(import.meta.dirname);
/** Returns test patterns for the project's folders only, since a user may add other folders. */
const named = (ending: string): string[] => [
  `tools/test-support/*${ending}`,
  `{${folders().join(',')}}/**/*${ending}`,
];
/** Returns a pattern that matches only this path. */
const literal = (path: string): string => path.replaceAll(/[!()*+?@[\]{|}]/g, String.raw`\$&`);
/** No project runs a copy, whose relative imports would fail or test the backup. */
const copies = copiedTests(root);
// Vitest evaluates this file again for each project.
const WARNED = Symbol.for('faultlab.copiedTests');
if (copies.length > 0 && !(WARNED in globalThis)) {
  Object.assign(globalThis, { [WARNED]: true });
  const places = [...new Set(copies.map((file) => file.split('/')[0]))].join(', ');
  const files = copies.length === 1 ? '1 copy' : `${copies.length} copies`;
  console.warn(`Leaving out ${files} of Faultlab's own tests in ${places}.`);
}
const excluded = [...configDefaults.exclude, ...copies.map(literal)];
/** The tests that a user has added and no quick suite matches. Only `npm test` runs them. */
const added = addedTests(root).filter((file) => !copies.includes(file));
/** Returns true if a test can import the sources around it, unlike an example. */
const needsSources = (file: string): boolean => isInSources(file) && !file.startsWith('examples/');
const notOurs = added.map(literal);
/** The suites that have their own commands. */
const special = '**/*.{deep,browser}.test.ts';
/** The suites that compile Go code. `npm run test:slow` runs them too. */
const go = [
  'framework/go/**/*.test.ts',
  'tools/grade/go/{failure-log,record-again}.test.ts',
  'cli/e2e/{course-tests,course-processes,course-tools,edit-loop,go,shared-options}.e2e.test.ts',
];
/**
 * The other suites that `npm run test:slow` runs, so that `npm test` is short and about the core.
 * Users copy the examples, so their names have no suffix, and their properties count as unit tests.
 */
const slow = [
  ...named('.{slow,prop,e2e}.test.ts'),
  'examples/{!(property|*-property),gallery/*}.test.ts',
  '{systems,tools/site,tools/ide,tools/viewer}/**/*.test.ts',
  '{scenarios/lesson-style,tools/test-support/docs}.test.ts',
];
/** The files that are not unit tests. Skeletons fail until a user completes them. */
const notUnits = [special, ...slow, ...go, 'examples/*/**/*', ...excluded, ...notOurs];
/** The suites that run in every CI run, and with more cases or larger sizes as deep tests. */
const scaled = [
  ...named('.prop.test.ts'),
  'tools/bench/explain/harmless.e2e.test.ts',
  'tools/bench/fairness/progress-law.slow.test.ts',
  'tools/bench/property-bodies.slow.test.ts',
  'cli/e2e/demo.e2e.test.ts',
  'examples/gallery/gallery.test.ts',
  'scenarios/{recovery,regressions/regressions,worse-faults}.slow.test.ts',
  'framework/go/{record/library,wasm/observers}.test.ts',
  'framework/harness/search/twins.slow.test.ts',
  '{sim,porcupine-ts/online}/memory.slow.test.ts',
];
/** Builds dist/ before the first test, and removes the copies of Go modules after the last. */
const buildAndCleanUp = ['./cli/bootstrap.mjs', './framework/go/testing/node-temporary.ts'];
const currentBuild = './tools/test-support/current-build.ts';
const isGitHub = process.env['GITHUB_ACTIONS'] === 'true';
const deep = process.env['FAULTLAB_DEEP'] === '1';

/** The test timeout in ms. It only ends hung tests, and must never expire on a busy machine. */
const testTimeout = 600_000;

/**
 * All test files of a thread share one module graph. This is five times faster with a hundred
 * files, and it exposes modules that keep state between runs.
 */
const isolate = false;

/** The options of all projects. With 0 workers, a project follows the run's `--maxWorkers`. */
const common = { testTimeout, maxWorkers: 0 };

/**
 * The files that Node loads without Vite (see `hooks`). Examples need Vite's alias, and a
 * global setup runs in the main thread, which cannot load TypeScript by itself.
 */
const native = new RegExp(
  `^${root.replaceAll(/[^\w/]/g, String.raw`\$&`)}/` +
    '(?!tools/viewer/|examples/|framework/go/testing/node-temporary)' +
    String.raw`(${folders().join('|')})/.*(?<!\.test)\.ts$`,
);
const hooks = pathToFileURL(`${root}/tools/test-support/register-loader.mjs`).href;
const execArgv = [`--import=${hooks}`];

/** Maps imports to a source file. A `$` in the root must not refer to a group of the pattern. */
function alias(find: RegExp, file: string): Alias {
  return { find, replacement: `${root.replaceAll('$', '$$$$')}/${file}` };
}

// Simulations create many short-lived objects, so a larger young generation (in MB) saves GC time.
setFlagsFromString('--min-semi-space-size=16');
// A test runs its Go program too briefly to repay the early optimization of its WebAssembly.
setFlagsFromString('--wasm-tiering-budget=100000000');

export default defineConfig({
  // The examples import the package by name. Resolve that name to the sources.
  resolve: {
    alias: [
      alias(/^faultlab$/, 'framework/harness/core.ts'),
      alias(/^faultlab\/nodejs$/, 'framework/nodejs/index.ts'),
      alias(/^faultlab\/testing$/, 'tools/testing/index.ts'),
      alias(/^faultlab\/(scenarios|systems)$/, '$1/index.ts'),
      alias(/^faultlab\/([^/]+)$/, '$1/public.ts'),
      alias(/^faultlab\/(systems\/[^/]+)$/, '$1/contract.ts'),
      alias(/^faultlab\/(testing\/.+)$/, 'tools/$1.ts'),
    ],
  },
  test: {
    pool: 'threads',
    reporters: [
      'default',
      './tools/test-support/cost-reporter.ts',
      ...(isGitHub ? ['github-actions'] : []),
    ],
    // By default vitest leaves one core idle, which is half of a small machine.
    maxWorkers: '100%',
    // Hooks start processes and run simulations too, so the default of 10 s is too short.
    hookTimeout: testTimeout,
    setupFiles: [currentBuild, './tools/test-support/setup.ts', './tools/test-support/costs.ts'],
    server: { deps: { external: [native] } },
    execArgv,
    // Vite does not track natively loaded files, so rerun all watched tests if a source changes.
    forceRerunTriggers: [...configDefaults.forceRerunTriggers, '**/!(*.test).ts'],
    // Map stack frames from the transformed code back to the sources.
    onStackTrace(_error, frame) {
      if (!native.test(frame.file)) return;
      const source = readFileSync(frame.file, 'utf8');
      const { map } = transformSync(source, { loader: 'ts', sourcemap: 'external' });
      const at = originalPositionFor(new TraceMap(map), frame);
      if (at.line !== null) Object.assign(frame, { line: at.line, column: at.column + 1 });
    },
    projects: [
      {
        // A user's tests and regressions run on the built package, without our fixed seeds.
        test: {
          name: 'own',
          include: [
            '*.test.ts',
            '{test,tests}/**/*.test.ts',
            'tools/test-support/user-regressions.ts',
            ...added.filter((file) => !needsSources(file)).map(literal),
          ],
          exclude: excluded,
          setupFiles: [currentBuild],
          server: { deps: { external: [/\/dist\//] } },
          execArgv: root.includes('%') ? execArgv : [],
          ...common,
          globalSetup: ['./cli/bootstrap.mjs'],
        },
      },
      {
        extends: true,
        test: {
          name: 'added',
          include: added.filter(needsSources).map(literal),
          ...common,
          globalSetup: buildAndCleanUp,
        },
      },
      {
        extends: true,
        test: { name: 'unit', include: quickUnits, exclude: notUnits, isolate, ...common },
      },
      {
        extends: true,
        test: {
          name: 'framework',
          include: named('.test.ts'),
          exclude: [...notUnits, ...quickUnits],
          isolate,
          ...common,
        },
      },
      {
        extends: true,
        test: {
          name: 'properties',
          include: quickProperties,
          exclude: excluded,
          isolate,
          ...common,
        },
      },
      {
        extends: true,
        test: {
          name: 'e2e',
          include: [smoke],
          isolate,
          ...common,
          // These tests run the built command: dist/ is brought up to date once, before the first.
          globalSetup: ['./cli/bootstrap.mjs'],
        },
      },
      ...Object.entries({ slow, go }).map(([name, include]) => ({
        extends: true as const,
        test: {
          name,
          include,
          exclude: [
            ...excluded,
            special,
            smoke,
            ...quickProperties,
            ...notOurs,
            ...(name === 'slow' ? go : []),
          ],
          isolate,
          ...common,
          globalSetup: buildAndCleanUp,
        },
      })),
      {
        extends: true,
        test: {
          name: 'browser',
          include: named('.browser.test.ts'),
          exclude: [...excluded, ...notOurs],
          isolate,
          ...common,
          expect: { poll: { timeout: 60_000 } },
          // Build the viewer, and start one browser that all tests share.
          globalSetup: ['./cli/bootstrap.mjs', './tools/viewer/testing/browser-setup.ts'],
        },
      },
      {
        extends: true,
        test: {
          name: 'deep',
          include: deep ? [...named('.deep.test.ts'), ...scaled] : [],
          exclude: [...excluded, ...notOurs],
          ...common,
          globalSetup: buildAndCleanUp,
        },
      },
    ],
  },
});
