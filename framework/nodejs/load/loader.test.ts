/** Tests the patterns with which packages load code, and that Node.js accepts. */
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mapValues } from '../runtime/callbacks.ts';
import { simulatorOf, writeSources } from '../testing/run-sources.ts';

const MAP = '{"version":3,"sources":["src/index.ts"],"sourcesContent":[""],"mappings":"AAAA"}';
const MAP_COMMENT = `sourceMappingURL=data:application/json;base64,${btoa(MAP)}`;

const PACKAGES: Readonly<Record<string, readonly [source: string, expected: string]>> = {
  'uses-module': [
    `module.exports = module.require('util').format('%d', 1) + module.loaded;`,
    '1false',
  ],
  'is-sloppy': [
    `with ({ a: 1 }) module.exports = a + typeof (function () { return this; })();`,
    '1object',
  ],
  'is-strict': [
    `'use strict'; module.exports = typeof (function () { return this; })();`,
    'undefined',
  ],
  'finds-itself': [
    `module.exports = __dirname;\n//# ${MAP_COMMENT}`,
    '/app/node_modules/finds-itself',
  ],
  'probes-addon': [
    `try { require('./build/' + process.arch + '.node'); } catch { module.exports = 'fallback'; }`,
    'fallback',
  ],
  'probes-libc': [`module.exports = typeof process.report.getReport().header;`, 'object'],
};

const names = Object.keys(PACKAGES);
const simulate = simulatorOf(
  writeSources({
    'main.mjs': names
      .map((name, i) => `import p${i} from '${name}'; console.log(p${i});`)
      .join('\n'),
    ...Object.fromEntries(
      names.map((name) => [`node_modules/${name}/index.js`, PACKAGES[name]![0]]),
    ),
  }),
);

test('CommonJS packages behave as in Node.js when an ES module imports them', async () => {
  const { lines } = await simulate([''], {}, { entry: 'main.mjs' });
  expect(lines).toEqual(Object.values(PACKAGES).map(([, expected]) => expected));
});

/** A module that exports `next`, which returns the result of `one` of ./one.mjs plus 1. */
const WASM = Buffer.concat([
  Buffer.from('0061736d010000000105016000017f', 'hex'),
  Buffer.from('\x02\x11\x01\x09./one.mjs\x03one\0\0\x03\x02\x01\0\x07\x08\x01\x04next\0\x01'),
  Buffer.from('0a09010700100041016a0b', 'hex'),
]);

const MODULES: Readonly<Record<string, readonly [source: string, expected: string]>> = {
  'small.mjs': ['console.log(import.meta.main, import.meta.filename)', 'true /app/small.mjs'],
  'awaits.mjs': [
    `import { basename } from 'node:path'; console.log(await basename(import.meta.filename))`,
    'awaits.mjs',
  ],
  'requires.cjs': [`console.log(require('./dual.mjs')())`, 'called'],
  'computes.cjs': [
    `const name = ['.', 'dual.mjs'].join('/');
     import(name).then(({ named }) => console.log(require(name)(), named))`,
    'called 1',
  ],
  'wasm.mjs': [`import { next } from './next.wasm'; console.log(next())`, '2'],
};

const moduleFile = writeSources({
  ...mapValues(MODULES, ([source]) => source),
  'dual.mjs': `const call = () => 'called'; export { call as 'module.exports' };
    export const named = 1`,
  'one.mjs': 'export const one = () => 1',
});
writeFileSync(moduleFile('next.wasm'), WASM);

test.each(Object.keys(MODULES))('%s links as in Node.js', async (entry) => {
  const { lines } = await simulatorOf(moduleFile)([''], {}, { entry });
  expect(lines).toEqual([MODULES[entry]![1]]);
});
