/** Tests what a report shows of the server's code when a client has got a wrong result. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { EXAMPLES, run, SHRINKING } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-wrong-');

/** Returns the report of lab 4's example with one edit, as a single line. */
async function reportWith(name: string, find: string, replacement: string): Promise<string> {
  const text = readFileSync(path.join(EXAMPLES, 'kvraft-async.ts'), 'utf8');
  expect(text).toContain(find);
  writeFileSync(path.join(cwd, name), text.replace(find, replacement));
  const command = `sweep kvraft/chaos-5 --impl ${name} --count 20 --bail --jobs 1`;
  return (await run(command, { cwd, env: SHRINKING })).out.replaceAll(/\s+/g, ' ');
}

test('a put that was rejected and applied has its functions and its starred steps', async () => {
  const out = await reportWith(
    'twice.ts',
    'const submitted = await',
    "if (request[0] === 'put') await this.rsm.submit(request);\nconst submitted = await",
  );
  const functionsOf = (request: string): string => {
    const [, list = ''] = new RegExp(`'s ${request} at [^:]*running:((?: \\S+ in \\w+;?)+)`).exec(
      out,
    )!;
    return list.match(/(?<= in )\w+/g)!.join(' ');
  };

  expect(functionsOf('put')).toMatch(/reader take doOp put /);
  expect(functionsOf('get')).toMatch(/reader take doOp read /);
  expect(out).toMatch(/\* [s\d .]+ applies \[put [^\]]*\] at index \d+: returns OK/);
  expect(out).not.toMatch(/in read, on /);
});

test('a put that is rejected only after the failing get has its functions too', async () => {
  const out = await reportWith('late.ts', "end === 'unknown');", 'false);');

  expect(out).toMatch(/'s get at .*'s put at /);
});

const CACHE = `import { defineScenario } from 'faultlab/scenarios';
export default defineScenario({ name: 'cache', description: 'a restart', autoFaults: false,
  setup(t) {
    t.addNode('server', (env) => {
      const rows = new Map();
      env.serve({
        put: ({ key, value }) => void rows.set(key, value),
        get: ({ key }) => rows.get(key) ?? 'none',
        fill({ key, value }) {
          if (rows.get(key) === undefined) rows.set(key, value);
        },
      });
    });
    t.addNode('client', () => {});
  },
  async run(t) {
    const call = (method) => t.env.call('server', method, { key: 'color', value: 'red' });
    await call('put');
    t.crash('server');
    t.restart('server');
    await t.sleep(100);
    FILL
    const value = await call('get');
    t.expect('the color', false, () => ({ message: 'is ' + value, subject: { key: 'color' } }));
  },
});`;

test.each([
  ['missing.ts', '', true],
  ['served.ts', "await call('fill');", false],
])('%s: a restart has lost a value only if it was not served later', async (file, fill, isLost) => {
  writeFileSync(path.join(cwd, file), CACHE.replace('FILL', fill));
  const { out, code } = await run(`run ${file} --seed 1`, { cwd });

  expect([code, /After the\s+restart/.test(out)]).toEqual([1, isLost]);
});
