/**
 * Runs the commands that answer the questions in each system's README. A command must end as its
 * scenario expects, unless its comment starts with "fails:". Its output must contain any text that
 * the comment has in double quotes. A run with a known bug in the section "Run it" must fail too.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';

const systems = path.resolve(import.meta.dirname, '../../systems');
const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-questions-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the commands in the sections with this heading. */
function commandsUnder(heading: string): { command: string; exitCode: number; quotes: string[] }[] {
  return readdirSync(systems).flatMap((system) => {
    const file = path.join(systems, system, 'README.md');
    const readme = existsSync(file) ? readFileSync(file, 'utf8') : '';
    const section = readme.split(/^## /m).find((text) => text.startsWith(heading)) ?? '';
    const lines = section.replaceAll(/ *\\\n */g, ' ').matchAll(/^ *npx faultlab (.*)$/gm);
    return [...lines].map(([, line = '']) => {
      const [command = '', comment = ''] = line.split(/ +# */);
      const quotes = [...comment.matchAll(/"([^"]+)"/g)].map(([, quote = '']) => quote);
      return { command, exitCode: comment.startsWith('fails:') ? 1 : 0, quotes };
    });
  });
}

const answers = commandsUnder('Questions');
const otherBugs = commandsUnder('Run it')
  .filter(({ command }) => /^run .* --bug /.test(command))
  .filter(({ command }) => answers.every((answer) => answer.command !== command));
const commands = [...answers, ...otherBugs.map((one) => ({ ...one, exitCode: 1 }))];

test("the systems' READMEs have commands that are said to fail", () => {
  expect(commands.filter(({ exitCode }) => exitCode === 1).length).toBeGreaterThan(30);
});

test.each(commands)('$command', async ({ command, exitCode, quotes }) => {
  const { code, out, err } = await run(command, { cwd: folder });

  expect(code, `${out}${err}`).toBe(exitCode);
  if (exitCode === 1) expect(out).toContain('VIOLATION');
  for (const quote of quotes) expect(out.replaceAll(/\s+/g, ' ')).toContain(quote);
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
