import { spawnSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { completionScripts, shells, type Shell } from '../completion/scripts.ts';
import { exampleCommands } from '../examples.ts';
import { MAIN, run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-shell-');
beforeAll(() => {
  symlinkSync(process.execPath, join(folder, 'node'));
  const text = `#!/bin/sh\nexec node '${MAIN}' "$@"\n`;
  writeFileSync(join(folder, 'faultlab'), text, { mode: 0o755 });
});

function shell(name: Shell, ...args: readonly string[]): { out: string; err: string } {
  const path = `${folder}${delimiter}${process.env['PATH']}`;
  const options = { cwd: folder, encoding: 'utf8', env: { ...process.env, PATH: path } } as const;
  const { stdout, stderr } = spawnSync(name, args, options);
  return { out: stdout, err: stderr };
}

const has = (name: Shell): boolean => spawnSync(name, ['--version']).status === 0;

/** Returns the completions that bash offers for each line, using the generated script. */
function inBash(...lines: readonly string[]): string[] {
  const asked = lines.map((line) => {
    const words = line.split(' ');
    return `COMP_WORDS=(${line}); COMP_CWORD=${words.length - 1}
      _faultlab faultlab; echo "\${COMPREPLY[@]}"`;
  });
  const script = ['eval "$(faultlab completion bash)"', ...asked].join('\n');
  const { out, err } = shell('bash', '-c', script);
  expect(err).toBe('');
  return out.trim().split('\n');
}

describe('completion', () => {
  test.skipIf(!has('bash'))('in bash: commands, scenarios, options and files', () => {
    expect(inBash('faultlab repl', 'faultlab run kv/ch', 'faultlab replay faultl')).toEqual([
      'replay',
      'kv/chaos',
      'faultlab',
    ]);
  });

  test.skipIf(!has('fish'))('in fish', () => {
    const { out } = shell(
      'fish',
      '-c',
      `faultlab completion fish | source; complete -C 'faultlab replay --perf'`,
    );
    expect(out.trim()).toBe('--perfetto');
  });

  test.each(shells.filter(has))('the script for %s has valid syntax', (name) => {
    const file = join(folder, `script.${name}`);
    writeFileSync(file, completionScripts[name]);
    expect(shell(name, '-n', file)).toEqual({ out: '', err: '' });
  });
});

test.each(exampleCommands)(
  'the help of %s starts with its purpose, and examples that use existing options',
  async (command) => {
    const env = { COLUMNS: '80' };
    const words = command === 'matrix' ? `bugs ${command}` : command;
    const { out } = await run(`${words} --help-all`, { cwd: folder, env });
    const [purpose, , examples = '', ...sections] = out.split('\n\n');
    const help = sections.join('\n');

    expect(purpose).toMatch(/^[A-Z][^]*\.$/);
    expect(examples).toMatch(/^Examples:\n {2}faultlab /);
    expect(examples.split('\n').filter((line) => line.length > 80)).toEqual([]);
    for (const [option] of examples.matchAll(/--[a-z-]+/g)) expect(help).toContain(`${option} `);
  },
);

test('doctor confirms that this machine produces the reference digests', async () => {
  const { code, out } = await run('doctor --json', { cwd: folder });
  expect(JSON.parse(out)).toMatchObject({
    kind: 'doctor',
    node: process.versions.node,
    isDeterministic: true,
  });
  expect(code).toBe(0);
});
