/**
 * Runs the commands that answer the questions in each system's README. A command must end as its
 * scenario expects, unless its comment starts with "fails:". Its output must contain any text that
 * the comment has in double quotes. A run with a known bug in the section "Run it" must fail too.
 * The comment of an experiment may instead give columns of its table, as in `outage: 62, 159`.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const systems = path.resolve(import.meta.dirname, '../../systems');
const folder = scratchFolder('faultlab-readmes-');

interface Command {
  readonly command: string;
  readonly comment: string;
  readonly exitCode: number;
  readonly quotes: readonly string[];
}

/** Returns the commands in the sections with this heading. */
function commandsUnder(heading: string): Command[] {
  return readdirSync(systems).flatMap((system) => {
    const file = path.join(systems, system, 'README.md');
    const readme = existsSync(file) ? readFileSync(file, 'utf8') : '';
    const section = readme.split(/^## /m).find((text) => text.startsWith(heading)) ?? '';
    const lines = section.replaceAll(/ *\\\n *|\n(?=# )/g, ' ').matchAll(/^ *npx faultlab (.*)$/gm);
    return [...lines].map(([, line = '']) => {
      const [command = '', comment = ''] = line.split(/ +# */);
      const quotes = [...comment.matchAll(/"([^"]+)"/g)].map(([, quote = '']) => quote);
      return { command, comment, exitCode: comment.startsWith('fails:') ? 1 : 0, quotes };
    });
  });
}

const answers = commandsUnder('Questions');
const experiments = commandsUnder('An experiment');
const comparisons = experiments.filter(({ quotes }) => quotes.length === 0);
const otherBugs = commandsUnder('Run it')
  .filter(({ command }) => /^run .* --bug /.test(command))
  .filter(({ command }) => answers.every((answer) => answer.command !== command));
const commands = [
  ...answers,
  ...experiments.filter((one) => !comparisons.includes(one)),
  ...otherBugs.map((one) => ({ ...one, exitCode: 1 })),
];

test("the systems' READMEs have experiments, and commands that are said to fail", () => {
  expect(experiments).toHaveLength(26);
  expect(commands.filter(({ exitCode }) => exitCode === 1).length).toBeGreaterThan(30);
});

test.each(commands)('$command', async ({ command, exitCode, quotes }) => {
  const { code, out, err } = await run(command, { cwd: folder });

  expect(code, `${out}${err}`).toBe(exitCode);
  if (exitCode === 1) expect(out).toContain('VIOLATION');
  for (const quote of quotes) expect(out.replaceAll(/\s+/g, ' ')).toContain(quote);
});

/** Returns the first numbers in the printed column whose heading starts with `label`. */
function columnOf(out: string, label: string, count: number): number[] {
  const rows = out.split('\n').map((line) => line.trim().split(/ {2,}/));
  const isHeading = (cell: string, i: number): boolean => i > 0 && cell.startsWith(label);
  const top = rows.findIndex((cells) => cells.some(isHeading));
  const column = rows[top]!.findIndex(isHeading);
  return rows.slice(top + 1, top + 1 + count).map((cells) => Number(cells[column]));
}

test.each(comparisons)('$command', async ({ command, comment }) => {
  const { code, out, err } = await run(command, { cwd: folder });

  expect(code, `${out}${err}`).toBe(0);
  for (const [label = '', list = ''] of comment.split('; ').map((claim) => claim.split(': '))) {
    const values = list.split(', ').map(Number);
    expect(columnOf(out, label, values.length)).toEqual(values);
  }
});

test('each replay in docs/questions.md accepts the run before it', async () => {
  const page = readFileSync(path.join(systems, '../docs/questions.md'), 'utf8');
  const pairs = [...page.matchAll(/^npx faultlab (run .*?) +#.*\nnpx faultlab (replay [^#\n]*)/gm)];

  expect(pairs).toHaveLength(page.match(/^npx faultlab replay/gm)!.length);
  for (const [, first = '', replay = ''] of pairs) {
    await run(first, { cwd: folder });
    expect(await run(replay.trim(), { cwd: folder })).toMatchObject({ err: '' });
  }
});
