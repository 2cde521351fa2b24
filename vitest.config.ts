import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { transformSync } from 'esbuild';
import { configDefaults, defineConfig } from 'vitest/config';
import { folders } from './cli/folders.mjs';

const root = import.meta.dirname;
/** Only the project's own folders: a user may keep work of their own beside them. */
const named = (ending: string): string[] => [
  `*${ending}`,
  `{${folders().join(',')}}/**/*${ending}`,
];
const special = ['prop', 'e2e', 'deep', 'browser'].map((kind) => `**/*.${kind}.test.ts`);
const deep = process.env['FAULTLAB_DEEP'] === '1';

/** In ms. No more than a way out of a test that hangs: a busy machine must not fail any. */
const testTimeout = 600_000;

/**
 * One module graph for all files of a thread: five times faster with a hundred files, and a module
 * that keeps state between runs is found out.
 */
const isolate = false;

/** What Node loads itself, see vitest.native.mjs: not the examples, which need the alias. */
const native = new RegExp(
  `^${root.replaceAll(/[^\w/]/g, String.raw`\$&`)}/` +
    String.raw`(?!viewer/|examples/)(${folders().join('|')})/.*(?<!\.test)\.ts$`,
);
const hooks = pathToFileURL(`${root}/vitest.native.mjs`).href;
const register = `import { register } from 'node:module'; register('${hooks}');`;

// In MB. Worlds make much that is soon garbage: with more room for it, less of the rest is copied.
setFlagsFromString('--min-semi-space-size=16');

export default defineConfig({
  // The examples import the package by its name: here that means the sources beside them.
  resolve: {
    alias: [
      { find: /^faultlab\/([^/]+)$/, replacement: `${root}/$1/index.ts` },
      { find: /^faultlab\/(systems\/[^/]+)$/, replacement: `${root}/$1/contract.ts` },
      { find: /^faultlab\/(.+\/.+)$/, replacement: `${root}/$1.ts` },
    ],
  },
  test: {
    pool: 'threads',
    // One core left idle, as vitest would have it, is half of a small machine.
    maxWorkers: '100%',
    setupFiles: ['./vitest.setup.ts'],
    server: { deps: { external: [native] } },
    execArgv: [`--import=data:text/javascript,${encodeURIComponent(register)}`],
    // Vite does not know who imports them: when one changes, all that is watched runs again.
    forceRerunTriggers: [...configDefaults.forceRerunTriggers, '**/!(*.test).ts'],
    // Where a failure is in the sources, instead of in what Node has loaded.
    onStackTrace(_error, frame) {
      if (!native.test(frame.file)) return;
      const source = readFileSync(frame.file, 'utf8');
      const { map } = transformSync(source, { loader: 'ts', sourcemap: 'external' });
      const at = originalPositionFor(new TraceMap(map), frame);
      if (at.line !== null) Object.assign(frame, { line: at.line, column: at.column + 1 });
    },
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: named('.test.ts'),
          // The examples are property tests. Skeletons fail until somebody has filled them in.
          exclude: [...special, 'examples/**'],
          isolate,
          testTimeout,
        },
      },
      {
        extends: true,
        test: {
          name: 'prop',
          include: [...named('.prop.test.ts'), 'examples/*.test.ts'],
          isolate,
          testTimeout,
        },
      },
      {
        extends: true,
        test: {
          name: 'e2e',
          include: named('.e2e.test.ts'),
          isolate,
          testTimeout,
          // These tests run the built command: dist/ is brought up to date once, before the first.
          globalSetup: ['./cli/bootstrap.mjs'],
        },
      },
      {
        extends: true,
        test: {
          name: 'browser',
          include: named('.browser.test.ts'),
          isolate,
          testTimeout,
          expect: { poll: { timeout: 60_000 } },
          // One browser for all of them, and pages of the viewer as it is.
          globalSetup: ['./cli/bootstrap.mjs', './viewer/testing/browser-setup.ts'],
        },
      },
      {
        extends: true,
        test: {
          name: 'deep',
          include: deep ? [...named('.deep.test.ts'), ...named('.prop.test.ts')] : [],
          testTimeout,
          globalSetup: ['./cli/bootstrap.mjs'],
        },
      },
    ],
  },
});
