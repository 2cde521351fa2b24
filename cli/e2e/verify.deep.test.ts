import { expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-verify-');

// Verify the full-length runs of the scenarios that commands.e2e.slow.test.ts leaves out.
test.each(['raft/chaos-3', 'kvraft/chaos-3'])(
  '%s: the same in a worker, after another seed, on the main thread',
  async (name) => {
    const { code, out } = await run(`verify ${name} --seed 5 --json`, { cwd: folder });
    const { digests } = JSON.parse(out) as { digests: { digest: string }[] };

    expect(code).toBe(0);
    expect(digests.length).toBeGreaterThan(3);
    expect(new Set(digests.map(({ digest }) => digest)).size).toBe(1);
  },
);
