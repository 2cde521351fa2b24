/** Tests the patterns with which packages load code, and that Node.js accepts. */
import { expect, test } from 'vitest';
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
