import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packs } from '../../../scenarios/catalogue.ts';
import { Registry } from '../../pack/registry.ts';
import { userModules } from '../../../scenarios/node-catalogue.ts';
import { packageFile } from '../../common/node-package-file.ts';
import { onScript } from '../../nodejs/load/bundle-script.ts';
import { BundleCache, withBundleCache } from './internal/node-compile.ts';
import { loadUserCode, type UserCode } from './node-user-code.ts';
import { Fixture } from '../load/node-fixture.ts';
import { scratchFolder } from '../../../tools/test-support/scratch-folder.ts';

const registry = new Registry(packs);

const folder = scratchFolder('faultlab-user-');

function fileOf(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}
const load = (name: string, text: string): Promise<UserCode> =>
  loadUserCode(fileOf(name, text), userModules);
const open = (impl: string, scenario = 'kv/reliable-put'): Promise<Fixture> =>
  Fixture.open(registry, { scenario, impl, overrides: {} }, userModules);

test('a cached bundle is compiled once, and its loads share no variable', async () => {
  const file = fileOf('counter.ts', 'let count = 0;\nexport const next = () => ++count;');
  const cache = new BundleCache();
  let scripts = 0;
  onScript(() => scripts++);
  const next = async (): Promise<number> => {
    const code = await withBundleCache(cache, () => loadUserCode(file, userModules));
    return (code.load()['next'] as () => number)();
  };

  expect([await next(), await next()]).toEqual([1, 1]);
  expect(scripts).toBe(1);
});

test.each([
  [`import fs from 'node:fs';\nexport const a = fs;`, /cannot import "node:fs"[^]*user\.ts:1:15/],
  [`import fs from 'fs/promises';\nexport const a = fs;`, /cannot import "fs\/promises"/],
  [`export const a = () => require('child_process');`, /cannot import "child_process"/],
])('strict mode rejects a module of Node.js, case %#', async (text, message) => {
  const loading = loadUserCode(fileOf('user.ts', text), userModules, undefined, true);

  await expect(loading).rejects.toThrow(message);
});

test("an import of an example by its real path is a use of Faultlab's code", async () => {
  const example = packageFile('examples/kv-async.ts');
  const code = await load('by-path.ts', `export { makeLock } from ${JSON.stringify(example)};`);

  expect(code.faultlabImports).toContain('makeLock');
  expect((await loadUserCode(example, userModules)).faultlabImports).not.toContain('makeLock');
});

test('code that only mentions Node.js keeps its digest', async () => {
  const digestOf = async (name: string, more: string): Promise<string> => {
    const text = `export { makeKvServer } from 'faultlab/kvsrv';\n${more}`;
    const fixture = await open(fileOf(name, text), 'kv/chaos');
    return (await fixture.run({ from: { seed: '1' }, isTraced: false })).result.digest;
  };

  const mentions = 'export const debug = [process.env.DEBUG, new Date(0), globalThis.none];';
  expect(await digestOf('mentions.ts', mentions)).toBe(await digestOf('plain.ts', ''));
});

describe('code that is rejected before the first run', () => {
  const refused: readonly [what: string, text: string, message: RegExp][] = [
    [
      'imports a part of faultlab that is not there',
      `import x from 'faultlab/paxos';\nexport const makeKvServer = x;`,
      /unknown module "faultlab\/paxos"; choose one of faultlab\/sim, [^]*user\.ts:1:14/,
    ],
    [
      'imports a package that is not there',
      `import x from 'no-such-package';\nexport const makeKvServer = x;`,
      /Could not resolve "no-such-package"[^]*user\.ts:1:14/,
    ],
    [
      'has an error in its syntax',
      `export const a = 1;\nexport const makeKvServer = () => {{;\n`,
      /cannot load .*user\.ts:[^]*Unexpected end of file[^]*user\.ts:3:0/,
    ],
    ['exports nothing of use', `export const other = 1;`, /at least one export of makeKvServer, /],
    [
      'exports something that is no function',
      `export const makeKvServer = 5;`,
      /user\.ts: makeKvServer: expected a function, got number/,
    ],
    [
      'modifies a builtin',
      `const x = 1;\nArray.prototype.push = () => x;\nexport const makeKvServer = () => x;`,
      /user\.ts changes Array\.prototype\.push, which all nodes .*\(.*user\.ts:2:1\)/,
    ],
    [
      'throws while it is loaded',
      `const no: string | undefined = undefined;\nthrow new Error('at load: ' + no);\n`,
      /it threw an error\nError: at load: undefined\n.*user\.ts:2:7/,
    ],
  ];

  test.each(refused)('a file that %s', async (_what, text, message) => {
    const opening = open(fileOf('user.ts', text));

    await expect(opening).rejects.toThrow(message);
    await expect(opening).rejects.toMatchObject({ name: 'UserCodeError' });
  });

  test('a file that is not there, and a folder', async () => {
    await expect(open(join(folder, 'none.ts'))).rejects.toThrow(/none\.ts: cannot be read/);
    await expect(open(mkdtempSync(join(folder, 'empty-')))).rejects.toThrow(/no file in this/);
  });

  test('a file for a scenario that does not support --impl, with the reason', async () => {
    const impl = packageFile('examples/mapreduce-async.ts');
    const opening = Fixture.open(
      registry,
      { scenario: 'mapreduce/cluster-sort', impl, overrides: {} },
      userModules,
    );

    await expect(opening).rejects.toThrow(
      /cluster-sort does not support --impl: this scenario simulates data sizes/,
    );
  });

  test('a module that is not a scenario', async () => {
    const scenario = fileOf('my.scenario.ts', `export default { hello: 1 };`);
    const opening = Fixture.open(registry, { scenario, overrides: {} }, userModules);

    await expect(opening).rejects.toThrow(/expected a default export made by defineScenario/);
  });

  test('a scenario with an invalid part, which is named', async () => {
    const text = `import { defineScenario } from 'faultlab/scenarios';
      const checks = [{ name: 'a', check() {} }];
      export default defineScenario({ name: 'own', description: 'none', setup() {}, checks });`;
    const scenario = fileOf('parts.scenario.ts', text);
    const opening = Fixture.open(registry, { scenario, overrides: {} }, userModules);

    await expect(opening).rejects.toThrow('parts.scenario.ts: checks[0]: "judge" is missing');
    await expect(opening).rejects.toMatchObject({ name: 'UserCodeError' });
  });
});

describe('the identity of user code', () => {
  const text = `export const makeKvServer = () => 1;`;

  test('the hash ignores the location and the comments of a file', async () => {
    const first = await load('a.ts', text);
    const again = await load('a.ts', `// a comment\n${text}`);
    const changed = await load('a.ts', text.replace('1', '2'));

    expect(again.hash).toBe(first.hash);
    expect(changed.hash).not.toBe(first.hash);
    expect(first.hash).toMatch(/^[0-9a-f]{12}$/);
  });

  test('the hash covers imported files', async () => {
    fileOf('part.ts', `export const n = 1;`);
    const before = await load('b.ts', `export { n } from './part.ts';`);
    fileOf('part.ts', `export const n = 2;`);
    const after = await load('b.ts', `export { n } from './part.ts';`);

    expect([before.evaluate(), after.evaluate()]).toEqual([{ n: 1 }, { n: 2 }]);
    expect(after.hash).not.toBe(before.hash);
  });

  test('a loaded fixture reports the version and the hash of the code', async () => {
    const fixture = await open(packageFile('examples/kv-async.ts'));

    expect(fixture.info.codeHash).toMatch(/^\d+\.\d+\.\d+-[0-9a-f]{12}$/);
    expect(fixture.info.name).toBe('kv/reliable-put');
  });
});

test('importing faultlab resolves to the running copy', async () => {
  const code = await load('c.ts', `export { makeKvServer } from 'faultlab/kvsrv';`);

  const ours = await userModules['faultlab/kvsrv']!({ code: '', folder: '' });

  expect(ours).toMatchObject(code.evaluate());
  expect(code.evaluate()['makeKvServer']).toBeInstanceOf(Function);
});

test('each evaluation starts with fresh module state', async () => {
  const code = await load('d.ts', `let n = 0;\nexport const next = () => ++n;`);
  const [one, two] = [code.evaluate(), code.evaluate()] as { next: () => number }[];

  expect([one?.next(), one?.next(), two?.next()]).toEqual([1, 2, 1]);
});

describe('a run with user code', () => {
  /** A server that keeps everything in its module and nothing on its disk. */
  const FORGETFUL = `
    const table = new Map<string, { value: string; version: number }>();
    export const makeKvServer = () => ({ handlers: {
      get: ({ key }: { key: string }) => {
        const row = table.get(key);
        return row === undefined
          ? { value: '', version: 0, err: 'ErrNoKey' } : { ...row, err: 'OK' };
      },
      put: ({ key, value, version }: { key: string; value: string; version: number }) => {
        const row = table.get(key);
        if (row === undefined && version > 0) return { err: 'ErrNoKey' };
        if (row !== undefined && row.version !== version) return { err: 'ErrVersion' };
        table.set(key, { value, version: version + 1 });
        return { err: 'OK' };
      },
    } });`;

  test('module state is lost in a crash, like the memory of a process', async () => {
    const faults = [
      { id: 'crash0', kind: 'crash' as const, node: 'server', atMs: 600, untilMs: 700 },
    ];
    const runWith = async (overrides: object): Promise<string | undefined> => {
      const spec = { scenario: 'kv/in-memory', impl: fileOf('e.ts', FORGETFUL), overrides };
      const fixture = await Fixture.open(registry, spec, userModules);
      return (await fixture.run({ from: { seed: '1' }, isTraced: false })).result.check;
    };

    expect(await runWith({ faults: [] })).toBeUndefined();
    expect(await runWith({ faults })).toBe('linearizable');
  });

  test('module state is not shared between nodes or runs', async () => {
    const fixture = await open(fileOf('f.ts', FORGETFUL));
    const job = { from: { seed: '1' }, isTraced: false };
    const runs = [await fixture.run(job), await fixture.run(job)];

    expect(runs.map(({ result }) => result.verdict)).toEqual(['pass', 'pass']);
    expect(runs[0]?.result.digest).toBe(runs[1]?.result.digest);
  });

  test('the stack of a crash names file and line of the source', async () => {
    const text = `
      interface Args { key: string }
      export const makeKvServer = () => ({ handlers: {
        get: (_args: Args) => ({ value: '', version: 0, err: 'ErrNoKey' }),
        put: (args: Args) => { throw new TypeError('no ' + args.key); },
      } });`;
    const fixture = await open(fileOf('g.ts', text));
    const { result } = await fixture.run({ from: { seed: '1' }, isTraced: false });

    expect(result).toMatchObject({ verdict: 'crash', check: 'uncaught error' });
    expect(result.reason).toBe('TypeError: no k');
    expect(result.where).toMatch(/^server#1 at 0\.\d{6} s$/);
    expect(result.stack).toMatch(/at put \(.*g\.ts:5:38\)/);
    expect(result.stack).not.toMatch(/bundle-/);
  });
});

describe('a bug that edits a source file', () => {
  const edit = { file: 'h.ts', find: 'return 1;', replace: 'return 2;' };
  const loadEdited = (text: string): Promise<UserCode> =>
    loadUserCode(fileOf('h.ts', text), userModules, edit);

  test('changes what runs, and the hash', async () => {
    const text = `export const f = () => { return 1; };`;
    const edited = await loadEdited(text);
    const plain = await load('h.ts', text);

    expect((edited.evaluate() as { f: () => number }).f()).toBe(2);
    expect(edited.hash).not.toBe(plain.hash);
  });

  test.each([
    ['is not there', `export const f = () => 0;`, /occurs 0 times instead of once/],
    [
      'is there twice',
      `const g = () => { return 1; };\nexport const f = () => { return 1; };`,
      /occurs 2 times/,
    ],
  ])('is rejected if the text to replace %s', async (_what, text, message) => {
    await expect(loadEdited(text)).rejects.toThrow(message);
  });
});
