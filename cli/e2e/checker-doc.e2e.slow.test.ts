/**
 * Runs the commands and examples in the checker's docs, and compares their output with the docs.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { transformSync } from 'esbuild';
import { beforeAll, describe, expect, test } from 'vitest';
import { models } from '../../porcupine-ts/index.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const root = path.resolve(import.meta.dirname, '../..');
const page = ['checker.md', 'consistency.md', 'formats.md']
  .map((name) => readFileSync(path.join(root, 'docs', name), 'utf8'))
  .join('\n');
const folder = scratchFolder('faultlab-checker-doc-');

/** The code blocks of a language, each with the text before it. */
function blocks(language: string): { before: string; code: string }[] {
  const found = page.matchAll(new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``, 'g'));
  return Array.from(found, ({ index, 1: code = '' }) => ({ before: page.slice(0, index), code }));
}

beforeAll(() => {
  for (const { before, code } of blocks('(?:jsonl|edn|textbook)')) {
    const name = /`([\w.-]+)`:\n$/.exec(before)![1]!;
    writeFileSync(path.join(folder, name), code);
  }
});

describe('a command prints what the page shows', () => {
  const transcripts = blocks('console').flatMap(({ code }) => code.split(/^(?=\$ )/m));
  test.each(transcripts.map((text) => [text.split('\n')[0]!.slice(2), text]))(
    '%s',
    (line, text) => {
      const main = path.join(root, 'dist', 'cli', 'main.js');
      const command = line.replace('npx faultlab', `"${process.execPath}" "${main}"`);
      const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined };
      const { stdout } = spawnSync('sh', ['-c', `${command} 2>&1`], {
        cwd: folder,
        env,
        encoding: 'utf8',
      });
      expect(`$ ${line}\n${stdout}`).toBe(text);
    },
  );
});

describe('an example prints what its comments say', () => {
  test.each(blocks('ts').map(({ code }) => [code.split('\n')[0]!, code]))('%s', (_first, code) => {
    const { code: script } = transformSync(code, { loader: 'ts' });
    // Write the file inside the package, so that it can import the package by name.
    const file = path.join(root, 'dist', 'checker-example.mjs');
    writeFileSync(file, script);
    const { stdout, stderr } = spawnSync(process.execPath, [file], {
      cwd: folder,
      encoding: 'utf8',
    });
    rmSync(file);
    const promised = Array.from(
      code.matchAll(/console\.log\(.*\); \/\/ (.*)$/gm),
      ([, text]) => text,
    );
    expect(stderr).toBe('');
    expect(stdout.trimEnd().split('\n')).toEqual(promised);
  });

  test('type-checks', () => {
    for (const [number, { code }] of blocks('ts').entries()) {
      writeFileSync(path.join(folder, `example-${number}.mts`), code);
    }
    const settings = {
      extends: path.join(root, 'tsconfig.json'),
      compilerOptions: { rootDir: '/', typeRoots: [path.join(root, 'node_modules', '@types')] },
      include: ['*.mts'],
    };
    writeFileSync(path.join(folder, 'tsconfig.json'), JSON.stringify(settings));
    const tsc = path.join(root, 'node_modules', 'typescript', 'bin', 'tsc');
    const { stdout } = spawnSync(process.execPath, [tsc, '-p', folder], { encoding: 'utf8' });
    expect(stdout).toBe('');
  });
});

test('the page lists every model', () => {
  for (const name of Object.keys(models)) expect(page).toContain(`\n| \`${name}\` |`);
});

test('dump.go writes the fields of the flat JSON format', () => {
  const go = readFileSync(path.join(root, 'examples', 'dump.go'), 'utf8');
  const fields = Array.from(go.matchAll(/`json:"(\w+)"`/g), ([, name = '']) => name);
  expect([...new Set(fields)].toSorted()).toEqual(
    ['call', 'client', 'error', 'key', 'op', 'output', 'return', 'value', 'version'].toSorted(),
  );
});
