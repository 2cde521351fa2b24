import { globSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { normalizePath } from 'vite';
import { configDefaults, defineConfig, mergeConfig } from 'vitest/config';
import { folders } from './cli/folders.mjs';
import { hooks, sourcesConfig } from './tools/test-support/sources-config.ts';

const TEST = '*.{test,spec}.?(c|m)[jt]s?(x)';
/** Faultlab's own folders. A test in any other folder runs on the built package. */
const SOURCES = `{tools/test-support,${folders()
  .filter((name) => name !== 'examples')
  .join(',')}}`;
/** The folders whose quick tests `npm test` runs. */
const CORE = '{sim,porcupine-ts,raft,kvsrv,mapreduce,shardkv,scenarios}';
const GENERATED = [...configDefaults.exclude, '**/.*/**', '**/dist/**', 'dist-*/**'];
/** The packages inside this one. That of the course page only lists its libraries. */
const nestedProjects = globSync('*/**/package.json', {
  cwd: import.meta.dirname,
  exclude: (path) => /^(node_modules|dist)$/.test(basename(path)),
})
  .map((file) => normalizePath(dirname(file)))
  .filter((folder) => folder !== 'tools/ide')
  .map((folder) => `${folder.replaceAll(/[()[\]{}*?|!+@]/g, String.raw`\$&`)}/**`);

/** The files that are not quick tests. */
const notQuick = [
  '**/*.{slow,deep,browser}.test.*',
  'tools/test-support/project/**',
  ...GENERATED,
  ...nestedProjects,
];

/** The tests that run in every CI run, and with more cases or larger sizes as deep tests. */
const scaled = [
  '**/*.prop?(.slow).test.ts',
  'tools/bench/{explain/harmless.e2e,fairness/progress-law,property-bodies}.slow.test.ts',
  'cli/e2e/demo.e2e.slow.test.ts',
  'examples/gallery/gallery.test.ts',
  'scenarios/{recovery,regressions/regressions,worse-faults}.slow.test.ts',
  'tools/go/{record/library,wasm/observers}.slow.test.ts',
  'framework/harness/search/twins.slow.test.ts',
  '{sim,porcupine-ts/online}/memory.slow.test.ts',
];

const build = './cli/bootstrap.mjs';
const cleanUpGo = './tools/go/testing/node-temporary.ts';
const currentBuild = './tools/test-support/current-build.ts';

/** The test timeout in ms. It only ends hung tests, and must never expire on a busy machine. */
const testTimeout = 600_000;

/**
 * The options of most projects. Without isolation, the files of a thread share one module graph.
 * This is five times faster with a hundred files, and it exposes modules that keep state between
 * runs.
 */
const common = {
  testTimeout,
  // By default vitest leaves one core idle, which is half of a small machine.
  maxWorkers: '100%',
  isolate: false,
  exclude: GENERATED,
};

// Simulations create many short-lived objects, so a larger young generation (in MB) saves GC time.
setFlagsFromString('--min-semi-space-size=16');
// A test runs its Go program too briefly to repay the early optimization of its WebAssembly.
setFlagsFromString('--wasm-tiering-budget=100000000');

const config = defineConfig({
  test: {
    pool: 'threads',
    reporters: [
      'default',
      './tools/test-support/cost-reporter.ts',
      ...(process.env['GITHUB_ACTIONS'] === 'true' ? ['github-actions'] : []),
    ],
    // Hooks start processes and run simulations too, so the default of 10 s is too short.
    hookTimeout: testTimeout,
    setupFiles: [currentBuild, './tools/test-support/setup.ts', './tools/test-support/costs.ts'],
    projects: [
      {
        // A user's tests and regressions run on the built package, without our fixed seeds.
        extends: false,
        test: {
          ...common,
          name: 'own',
          include: [`**/${TEST}`, 'tools/test-support/user-regressions.ts'],
          exclude: [...notQuick, `${SOURCES}/**/${TEST}`, 'examples/**'],
          isolate: true,
          setupFiles: [currentBuild],
          server: { deps: { external: [/\/dist\//] } },
          execArgv: import.meta.dirname.includes('%') ? hooks : [],
          globalSetup: [build],
        },
      },
      {
        test: {
          ...common,
          name: 'unit',
          include: [`${CORE}/**/${TEST}`],
          exclude: notQuick,
        },
      },
      {
        test: {
          ...common,
          name: 'rest',
          include: [`${SOURCES}/**/${TEST}`],
          exclude: [...notQuick, `${CORE}/**`],
          globalSetup: [build, cleanUpGo],
        },
      },
      {
        test: {
          ...common,
          name: 'slow',
          // Users copy the examples, so their names have no suffix.
          include: ['**/*.slow.test.*', 'examples/{,gallery/}*.test.ts'],
          globalSetup: [build, cleanUpGo],
        },
      },
      {
        test: {
          ...common,
          name: 'browser',
          include: ['**/*.browser.test.*'],
          expect: { poll: { timeout: 60_000 } },
          // Build the viewer, and start one browser that all tests share.
          globalSetup: [build, './tools/viewer/testing/browser-setup.ts'],
        },
      },
      {
        test: {
          ...common,
          name: 'deep',
          include: process.env['FAULTLAB_DEEP'] === '1' ? ['**/*.deep.test.*', ...scaled] : [],
          isolate: true,
          globalSetup: [build, cleanUpGo],
        },
      },
    ],
  },
});

export default mergeConfig(sourcesConfig, config);
