// A change to a scenario's load gives each seed another run, which can outdate a README's command.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { packageFile } from '../../harness/files/node-package-file.ts';
import { run } from '../testing/built-command.ts';

const FAILING_COMMAND = /^npx faultlab (run .*?) +# fails/gm;

const cwd = mkdtempSync(path.join(tmpdir(), 'faultlab-system-readmes-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const commands = readdirSync(packageFile('systems'))
  .map((name) => packageFile(`systems/${name}/README.md`))
  .filter((file) => existsSync(file))
  .flatMap((file) => Array.from(readFileSync(file, 'utf8').matchAll(FAILING_COMMAND)))
  .map(([, command]) => command!);

test("the systems' READMEs have commands that are said to fail", () => {
  expect(commands.length).toBeGreaterThan(30);
});

test.each(commands)('%s fails', async (command) => {
  const { code, out } = await run(command.split(/ +/), { cwd });

  expect(out).toContain('VIOLATION');
  expect(code).toBe(1);
});
