/** The settings with which Vitest runs a test on the sources, instead of the built package. */
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { normalizePath, type Alias } from 'vite';
import { configDefaults, type ViteUserConfig } from 'vitest/config';
import { folders } from '../../cli/folders.mjs';

const root = normalizePath(dirname(dirname(import.meta.dirname)));

/**
 * The files that Node loads without Vite (see `hooks`). Examples need Vite's alias, and a
 * global setup runs in the main thread, which has no hooks.
 */
const native = new RegExp(
  `^${RegExp.escape(root)}/` +
    '(?!tools/viewer/|examples/|tools/go/testing/node-temporary)' +
    String.raw`(${folders().join('|')})/.*(?<!\.test)\.ts$`,
);

/** The arguments that prepare a worker to import TypeScript without Vite. */
export const hooks: string[] = [
  `--import=${pathToFileURL(`${root}/tools/test-support/register-loader.mjs`).href}`,
];

/** Maps imports to a source file. A `$` in the root must not refer to a group of the pattern. */
function alias(find: RegExp, file: string): Alias {
  return { find, replacement: `${root.replaceAll('$', '$$$$')}/${file}` };
}

export const sourcesConfig: ViteUserConfig = {
  // The examples import the package by name. Resolve that name to the sources.
  resolve: {
    alias: [
      alias(/^faultlab$/, 'framework/authoring/core.ts'),
      alias(/^faultlab\/nodejs$/, 'framework/nodejs/index.ts'),
      alias(/^faultlab\/testing$/, 'tools/testing/index.ts'),
      alias(/^faultlab\/(scenarios|systems)$/, '$1/index.ts'),
      alias(/^faultlab\/([^/]+)$/, '$1/public.ts'),
      alias(/^faultlab\/(systems\/[^/]+)$/, '$1/contract.ts'),
      alias(/^faultlab\/(testing\/.+)$/, 'tools/$1.ts'),
    ],
  },
  test: {
    server: { deps: { external: [native] } },
    execArgv: hooks,
    // Vite does not track natively loaded files, so rerun all watched tests if a source changes.
    forceRerunTriggers: [...configDefaults.forceRerunTriggers, '**/!(*.test).ts'],
  },
};
