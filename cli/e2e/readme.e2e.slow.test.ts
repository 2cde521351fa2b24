/** Tests the output and commands in the README. With UPDATE_DOCS=1, it updates the output. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { run, SHRINKING } from '../testing/built-command.ts';
import { missingExcerpts, updatedSample } from '../testing/samples.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const root = path.resolve(import.meta.dirname, '../..');
const folder = scratchFolder('faultlab-readme-');

const labs = ['raft', 'mapreduce', 'kvsrv', 'shardkv'].map((name) => `${name}/README.md`);
const guides = ['experiments', 'measurements', 'debugging', 'node'].map(
  (name) => `docs/${name}.md`,
);

test.each(['README.md', ...labs, ...guides])(
  'the commands print the lines that %s shows',
  async (page) => {
    let text = readFileSync(path.join(root, page), 'utf8');
    const samples = [...text.matchAll(/^\$ npx faultlab (.*)\n([^]*?)^(?=```|\$ )/gm)];
    expect(samples).not.toEqual([]);
    for (const [whole, line, shown = ''] of samples) {
      const words = line!.split(' ').map((word) => word.replace(/^examples\//, `${root}/$&`));
      const { code, out } = await run(words, { cwd: folder, env: SHRINKING });
      // The example is outside the working directory, so the report gives a longer path.
      const relative = out.replaceAll(/\S+\/(?=examples\/)/g, '');
      // The samples leave out the version, which changes with every build.
      const printed = relative.replace(/\s*# faultlab \d.*/, '');

      expect(code).toBe(shown.startsWith('pass') ? 0 : 1);
      const current = process.env['UPDATE_DOCS'] === '1' ? updatedSample(shown, printed) : shown;
      expect(
        missingExcerpts(current, printed),
        `a sample of "${line}" is outdated.\n${printed}`,
      ).toEqual([]);
      if (current === shown) continue;
      text = text.replace(whole, () => `$ npx faultlab ${line}\n${current}`);
      writeFileSync(path.join(root, page), text);
    }
  },
);

test('every command and option in the README and the docs exists', async () => {
  const pages = readdirSync(path.join(root, 'docs'), { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.md'),
  );
  const docs = pages.map((name) => `docs/${name}`);
  const text = [...docs, ...labs, 'README.md', 'CONTRIBUTING.md']
    .map((name) => readFileSync(path.join(root, name), 'utf8'))
    .join('\n');
  const lines = [...text.matchAll(/npx faultlab ((?:(?:bugs|report) )?[a-z]+)([^`#\n]*)/g)];
  expect(lines.length).toBeGreaterThan(80);
  const helps = new Map<string, ReturnType<typeof run>>();
  for (const [line, name = '', rest = ''] of lines) {
    if (!helps.has(name)) helps.set(name, run(`${name} --help-all`, { cwd: folder }));
    const { code, out } = await helps.get(name)!;
    const options = [...rest.matchAll(/--[a-z]+(?:-[a-z]+)*/g)].map(([option]) => option);
    const missing = options.filter((option) => !out.includes(option));
    expect({ line, code, missing }).toEqual({ line, code: 0, missing: [] });
  }
});
