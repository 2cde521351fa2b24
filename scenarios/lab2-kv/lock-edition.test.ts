import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { results } from '../testing/passing.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

/** A lock that ignores its name, which the course's tests of 2025 allow. */
const folder = scratchFolder('faultlab-lock-');

const impl = path.join(folder, 'one-lock.ts');
writeFileSync(
  impl,
  `import { makeLock as makeNamedLock } from 'faultlab/kvsrv';
  export const makeLock = (env, clerk) => {
    const lock = makeNamedLock(env, clerk, 'the lock');
    const acquire = async () => {
      while (isHeld) await env.sleep(1000);
      await lock.acquire();
      isHeld = true;
    };
    return { acquire, release: () => ((isHeld = false), lock.release()) };
  };
  let isHeld = false;`,
);

test.each([
  [2025, 'course', 'pass'],
  [2025, 'all', 'violation'],
  [2026, 'course', 'violation'],
])('a single global lock in %i with rules=%s: %s', async (edition, rules, verdict) => {
  for (const name of ['lock/one-client-reliable', 'lock/nested']) {
    const [result] = await results(name, { seeds: 1, impl, params: { edition, rules } });
    expect(result?.verdict).toBe(verdict);
  }
});
