/** Tests what `replay` reports after the files of a Node.js program have been edited. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { run, type Outcome } from '../testing/built-command.ts';
import { ExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const FILES: Readonly<Record<string, string>> = {
  'wait.scenario.js': `
    import { defineScenario } from 'faultlab';
    import { nodeProgram } from 'faultlab/nodejs';
    export default defineScenario({
      name: 'wait',
      description: 'runs a program that waits',
      setup: (t) => t.addClient('c', nodeProgram('main.cjs', { copy: ['copied.txt'] })),
      run: (t) => t.clientsDone(),
    });`,
  'main.cjs': `
    const copied = Number(require('fs').readFileSync('copied.txt'));
    const dynamic = require(require('path').resolve('dynamic.cjs'));
    setTimeout(() => {}, 100 + copied + dynamic);`,
  'dynamic.cjs': 'module.exports = 100;',
  'copied.txt': '100',
};

const cwd = scratchFolder('faultlab-edited-');

const faultlab = (line: string): Promise<Outcome> => run(line, { cwd });

function writeFiles(edited?: string): void {
  for (const [name, text] of Object.entries(FILES)) {
    writeFileSync(join(cwd, name), name === edited ? text.replace('100', '200') : text);
  }
}

beforeAll(async () => {
  writeFiles();
  await faultlab('run wait.scenario.js');
});

test.each(['main.cjs', 'dynamic.cjs', 'copied.txt'])('an edit of %s is reported', async (name) => {
  writeFiles(name);
  const { code, err } = await faultlab('replay .faultlab/latest');

  expect(err).toContain('the Node.js programs or the files that they load have changed');
  expect(code).toBe(ExitCode.asExpected);
});

test('a different digest without an edit is nondeterminism', async () => {
  writeFiles();
  const file = join(cwd, '.faultlab/latest/result.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/"digest": "\w+"/, '"digest": "0"'));
  const { code, err } = await faultlab('replay .faultlab/latest');

  expect(err).toContain('your code are unchanged');
  expect(code).toBe(ExitCode.nondeterminism);
});
