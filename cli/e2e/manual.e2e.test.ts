/**
 * Checks docs/commands.md and docs/tutorial.md against the built command. With UPDATE_DOCS=1, the
 * tests rewrite the generated parts of both pages instead.
 */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run, start } from '../testing/built-command.ts';

const UPDATE_COMMAND = 'UPDATE_DOCS=1 npx vitest run cli/e2e/manual.e2e.test.ts';

const root = path.resolve(import.meta.dirname, '../..');
const folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'faultlab-manual-')));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const readPage = (page: string): string => readFileSync(path.join(root, page), 'utf8');

/** Removes wall-clock times and the hash of the code under test, which do not affect a run. */
const withoutVolatileText = (text: string): string =>
  text.replaceAll(/(?<=simulated in ).+/g, '').replaceAll(/ {2}# faultlab .+/g, '');

function expectCurrent(page: string, current: string): void {
  // Wall-clock times differ in every run, so they alone are no reason to rewrite a page.
  const isStale = withoutVolatileText(readPage(page)) !== withoutVolatileText(current);
  if (isStale && process.env['UPDATE_DOCS'] === '1') writeFileSync(path.join(root, page), current);
  expect(
    withoutVolatileText(readPage(page)),
    `${page} is out of date. Regenerate it with: ${UPDATE_COMMAND}`,
  ).toBe(withoutVolatileText(current));
}

/** Returns the names in the command lists of a help text, except `help` itself. */
function subcommandsIn(help: string): string[] {
  if (!/^Usage: .*\[command\]$/m.test(help)) return [];
  // The command lists end with the row of `help`. Later paragraphs only mention commands.
  const lists = help
    .replace(/^ {2}help [^]*/m, '')
    .split('\n\n')
    .filter((block) => /^(?!Examples|Options).+:\n/.test(block));
  const rows = lists.join('\n').matchAll(/^ {2}([a-z]+) /gm);
  return Array.from(rows, ([, name = '']) => name).filter((name) => name !== 'help');
}

/** Returns the help of a command and of all commands below it, by full command name. */
async function collectHelp(words: readonly string[]): Promise<[string, string][]> {
  const { code, out } = await run([...words, '--help'], { cwd: folder });
  expect(code).toBe(0);
  const entries: [string, string][] = [[['faultlab', ...words].join(' '), out]];
  for (const name of subcommandsIn(out)) entries.push(...(await collectHelp([...words, name])));
  return entries;
}

test('docs/commands.md contains the current help of every command', async () => {
  const entries = await collectHelp([]);
  const names = entries.map(([name]) => name);
  expect(names).toEqual(expect.arrayContaining(['faultlab sweep', 'faultlab bugs matrix']));
  const page = [
    '# Command reference',
    'This page contains the output of `--help` for every command. ' +
      'It is generated, so do not edit it.\n' +
      `To regenerate it, run \`${UPDATE_COMMAND}\`.`,
    names.map((name) => `- [${name}](#${name.replaceAll(' ', '-')})`).join('\n'),
    ...entries.map(([name, help]) => `## ${name}\n\`\`\`text\n${help}\`\`\``),
  ];
  expectCurrent('docs/commands.md', `${page.join('\n\n')}\n`);
});

/** Applies a diff whose first line is `--- FILE` and whose hunks each start with a line `@@`. */
function applyDiff(diff: string): void {
  const [header = '', ...hunks] = diff.split('@@\n');
  const file = path.join(folder, header.replace('--- ', '').trim());
  let source = readFileSync(file, 'utf8');
  for (const hunk of hunks) {
    const before = hunk.replaceAll(/^\+.*\n/gm, '').replaceAll(/^./gm, '');
    const after = hunk.replaceAll(/^-.*\n/gm, '').replaceAll(/^./gm, '');
    expect(source).toContain(before);
    source = source.replace(before, () => after);
  }
  writeFileSync(file, source);
}

/** Replaces the output that the tutorial has already shown, or does not discuss, with "...". */
function abridged(command: string, out: string): string {
  const GAP = '   ...\n';
  if (command.startsWith('shrink')) return out;
  if (!command.startsWith('replay')) return out.replace(/^\n {3}Timeline[^]*\n\n/m, GAP);
  // The auditor has the first column, and its reads end the run.
  return out.replace(/^ +\d+ +[\d.]+ {2}\| \S[^]*?\n(?=\n)/m, GAP).replace(/\nVIOLATION[^]*/, '');
}

test('the commands of docs/tutorial.md print what it shows, and its fix works', async () => {
  const exitCodes: (number | null)[] = [];
  let current = '';
  for (const part of readPage('docs/tutorial.md').split(/^(```(?:console|diff)\n[^]*?^```)$/m)) {
    if (part.startsWith('```diff\n')) applyDiff(part.slice('```diff\n'.length, -'```'.length));
    const command = /^```console\n\$ npx faultlab (.+)/.exec(part);
    if (command === null) {
      current += part;
      continue;
    }
    // Each command needs its own process, because a process loads a pack only once.
    const { code, out, err } = await start(command[1]!, { cwd: folder }).done;
    exitCodes.push(code);
    const shown = abridged(command[1]!, out);
    current += `${command[0]}\n${err}${shown}\`\`\``.replaceAll(folder, '/path/to/faultlab');
  }
  // The commands are init, sweep, shrink, replay and view, and after the fix, replay and sweep.
  expect(exitCodes).toEqual([0, 1, 1, 1, 0, 0, 0]);
  expectCurrent('docs/tutorial.md', current);
});
