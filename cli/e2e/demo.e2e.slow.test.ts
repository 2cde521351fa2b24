/** Runs the demo with the built command. */
import { expect, test } from 'vitest';
import { run, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-demo-');

test('the demo passes the labs, and shows a stale read without any code', async () => {
  const { code, out } = await run(process.env['FAULTLAB_DEEP'] === '1' ? 'demo --all' : 'demo', {
    cwd,
  });

  expect(out).toMatch(
    /^ 5 Sharded.*pass$[^]*^ digest [^]*^VIOLATION [^]*put\([^]*get\([^]*^A replay /m,
  );
  expect(out).not.toMatch(/\.ts:\d/);
  expect(code).toBe(0);
});

test('--all adds the official tests and the probes, and stops on Ctrl-C', async () => {
  const { child, done } = start('demo --all', { cwd });
  child.stdout?.on('data', (text: string) => text.includes('MapReduce') && child.kill('SIGINT'));
  const { code, out } = await done;

  expect(out).toMatch(/^ 1 MapReduce +27 .*pass$[^]*coverage probes reached[^]*^ Interrupted/m);
  expect(code).toBe(130);
});
