/** Tests the functions that have no counterpart on a real machine to compare with. */
import { expect, test } from 'vitest';
import { simulatorOf, writeSources } from './testing/run-sources.ts';

const MAIN = `
const dns = require('dns');
const parts = {
  async resolve() {
    const resolver = new dns.promises.Resolver();
    console.log(...(await resolver.resolve4('server')));
    for (const name of ['server', 'absent']) {
      await resolver.resolve6(name).catch((error) => console.log(error.message));
    }
    new dns.Resolver().resolve('server', 'CNAME', (error) => console.log(error.code));
  },
  mail: () => new dns.Resolver().resolveMx('server', () => {}),
  hooks: () => require('module').register('./hooks.mjs'),
};
parts[process.argv[2]]();`;

const simulate = simulatorOf(writeSources({ 'main.cjs': MAIN }));

test('a node has an IPv4 address and no other record', async () => {
  expect((await simulate(['resolve'])).lines).toEqual([
    '10.0.0.1',
    'queryAaaa ENODATA server',
    'queryAaaa ENOTFOUND absent',
    'ENODATA',
  ]);
  await expect(simulate(['mail'])).rejects.toThrow('uses dns.resolveMx');
});

test('hooks for loading modules are ignored with a warning', async () => {
  const { result } = await simulate(['hooks']);
  expect(result.warnings).toEqual([expect.stringContaining('hooks of node:module have no effect')]);
});
