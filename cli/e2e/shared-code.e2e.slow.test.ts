/** Searches the outputs that users pass on for a name that only their own code has. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { gunzipSync } from 'node:zlib';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';
import { copySources } from '../testing/clone.ts';

const SECRET = 'onlyInMyCode';
const root = scratchFolder('faultlab-shared-code-');
const env = { ...process.env, FAULTLAB_NO_SHRINK: '0' };

const scenarioWith = (statement: string): string => `
  import { defineScenario } from 'faultlab';
  import assert from 'node:assert';
  export default defineScenario({ name: 'own', description: 'one request', setup(t) {
    t.addNode('server', (env) => env.serve({ add(n: number) {
      const ${SECRET} = n;
      ${statement}
      return ${SECRET} + 1;
    } }));
    t.addClient('client', async (env) => {
      t.expect('the reply is right', (await env.call('server', 'add', 1)) === 1, () => 'it is not');
    });
  } });`;

const FILES = {
  'wrong.ts': scenarioWith(''),
  'throws.ts': scenarioWith(`if (${SECRET} > 0) throw new Error('no');`),
  'asserts.ts': scenarioWith(`assert.ok(${SECRET} === 0);`),
  'replies.ts': scenarioWith(
    `try { assert.ok(${SECRET} === 0); } catch ({ message }) { return { message }; }`,
  ),
  'waits.ts': scenarioWith(`if (${SECRET} > 0) return env.sleep(1e9 + ${SECRET});`),
  'invariant.ts': `import { raftInvariant } from 'faultlab/raft';
    export const none = raftInvariant('no term', (${SECRET}) => ${SECRET}.node.term === 0);`,
};

beforeAll(() => {
  copySources(root);
  symlinkSync(packageFile('node_modules'), join(root, 'node_modules'));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(root, name), text);
  const rules = join(root, 'raft/core/rules.ts');
  const before = readFileSync(rules, 'utf8');
  const after = before.replace('this.isUpToDate(state, args)', `!('${SECRET}' in args)`);
  writeFileSync(rules, after);
});

function start(line: string): ReturnType<typeof spawn> {
  const child = spawn(process.execPath, ['cli/faultlab.js', ...line.split(' ')], {
    cwd: root,
    env,
  });
  onTestFinished(() => void child.kill());
  return child;
}

async function faultlab(line: string): Promise<string> {
  const child = start(line);
  let output = '';
  for (const stream of [child.stdout!, child.stderr!])
    stream.on('data', (text) => (output += text));
  await once(child, 'close');
  return output;
}

/** Returns a page with each of its compressed elements decoded. */
function decoded(html: string): string {
  return html.replaceAll(/(?<=octet-stream;base64">)[^<]*/g, (base64) =>
    gunzipSync(Buffer.from(base64, 'base64')).toString(),
  );
}

const pageOf = (name: string): string => decoded(readFileSync(join(root, name), 'utf8'));

async function servedPage(line: string): Promise<string> {
  for await (const text of createInterface(start(`${line} --serve`).stdout!)) {
    const [url] = /http:\S+/.exec(text) ?? [];
    if (url !== undefined) return decoded(await (await fetch(url)).text());
  }
  throw new Error(`"${line}" has served no page`);
}

describe.each([
  ['an edited lab that fails', 'sweep raft/chaos-3 --bail --jobs 1', 'view'],
  ['an edited lab that passes', '', 'view kvraft/basic'],
  ['a scenario', '', 'view wrong.ts'],
  ['a failed assertion', '', 'view asserts.ts'],
  ['a hang', '', 'view waits.ts'],
  ['an invariant', '', 'view raft/basic-agree --invariants invariant.ts'],
])('the page of %s', (_, preparation, view) => {
  test('says that it has the code, which --no-source leaves out', async () => {
    if (preparation !== '') expect(await faultlab(preparation)).toContain('VIOLATION');

    expect(await faultlab(`${view} --no-open --out full.html`)).toContain('use --no-source');
    expect(pageOf('full.html').includes(SECRET)).toBe(true);
    const bare = `${view} --no-open --no-source`;
    expect(await faultlab(`${bare} --out bare.html --json`)).toContain('"hasSource":false');
    expect(pageOf('bare.html').includes(SECRET)).toBe(false);
    expect((await servedPage(bare)).includes(SECRET)).toBe(false);
  });
});

test('the message of an assertion in a reply loses the code that it quotes', async () => {
  await faultlab('view replies.ts --no-open --no-source --out reply.html');
  expect(pageOf('reply.html').includes('evaluated to a falsy value')).toBe(true);
  expect(pageOf('reply.html').includes(SECRET)).toBe(false);
});

test('a saved sweep, its failure and its reports have no code', async () => {
  const reporters = ['html', 'junit'].map((name) => `--reporter ${name}=.faultlab/r.${name}`);
  rmSync(join(root, '.faultlab'), { recursive: true, force: true });
  expect(await faultlab(`sweep throws.ts --count 2 --jobs 1 ${reporters.join(' ')}`)).toContain(
    SECRET,
  );

  const files = globSync('.faultlab/**/*.*', { cwd: root });
  expect(files.map((file) => basename(file))).toEqual(
    expect.arrayContaining(['r.html', 'r.junit', 'plan.json', 'result.json', 'trace.ndjson']),
  );
  expect(files.filter((file) => pageOf(file).includes(SECRET))).toEqual([]);
});

test('a page without its simulator says why it cannot change the run', async () => {
  await faultlab('view kvraft/basic --no-open --no-source --out bare.html');
  expect(pageOf('bare.html').includes('was written with --no-source')).toBe(true);
});

test("the playground of a clone says that it has the clone's code", async () => {
  expect(await faultlab('play --no-open --out play.html')).toContain('in compiled form');
  expect(pageOf('play.html').includes(SECRET)).toBe(true);
});
