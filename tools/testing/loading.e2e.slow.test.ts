/** Checks that a run loads no lab, system or library that it does not use. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, test } from 'vitest';

const root = resolve(import.meta.dirname, '../..');

const PACK_FOLDER = /(?:systems\/(?!parts)|scenarios\/(?=lab\d))([^/]+)\//;

const packsOf = (files: Iterable<string>): string[] => [
  ...new Set([...files].flatMap((file) => PACK_FOLDER.exec(file.replace(root, ''))?.[1] ?? [])),
];

test("the library, a user's scenario and a built-in scenario load no other pack", () => {
  const program = `
    import { Session } from 'node:inspector';
    import { loadScenario, runScenario } from 'faultlab/testing';
    import { loadCode } from './dist/tools/testing/code/node-loader.js';
    const [session, urls] = [new Session(), []];
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
    await runScenario(await loadScenario('examples/counter.scenario.ts'), 1);
    session.post('Debugger.enable');
    for (const scenario of ['examples/counter.scenario.ts', 'paxos/chaos', 'kv/chaos']) {
      await loadCode({ scenario });
      console.log(urls.splice(0).join(' '));
    }`;
  const words = ['--input-type=module', '--eval', program];
  const lines = execFileSync(process.execPath, words, { cwd: root, encoding: 'utf8' }).split('\n');

  expect(lines[0]).toContain('dist/tools/testing/index.js');
  expect(lines.slice(0, 3).map((line) => packsOf(line.split(' ')))).toEqual([
    [],
    ['paxos'],
    ['lab2-kv'],
  ]);
});

test('a passing run of a lab loads neither fast-check, all models, nor explanations', () => {
  const program = `
    import { Session } from 'node:inspector';
    import { withCluster } from 'faultlab/testing/labs';
    for (const lab of ['mapreduce', 'kv', 'raft', 'kvraft', 'shardkv'])
      await withCluster(lab, { seed: 1 }, (cluster) => cluster.sleep(10));
    const session = new Session();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => console.log(params.url));
    session.post('Debugger.enable');`;
  const words = ['--input-type=module', '--eval', program];
  const urls = execFileSync(process.execPath, words, { cwd: root, encoding: 'utf8' }).split('\n');
  const unused = /node_modules\/fast-check|porcupine-ts\/index|explain\/timeline|\/seed-search/;

  expect(urls.filter((url) => url.endsWith('/driven.js'))).toHaveLength(5);
  expect(urls.filter((url) => unused.test(url))).toEqual([]);
});

test.each(['run', 'sweep', 'shrink', 'replay'])('the command %s imports no pack', (name) => {
  const files = new Set([join(root, `cli/commands/${name}/${name}.ts`)]);
  for (const file of files) {
    const imports = readFileSync(file, 'utf8').matchAll(/^(?:im|ex)port [{*][^;]*from '(\..*)';/gm);
    for (const [, path] of imports) files.add(join(dirname(file), path!));
  }

  expect(files).toContain(join(root, 'sim/world.ts'));
  expect(packsOf(files)).toEqual([]);
});
