import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { loadUserCode } from '../../../framework/loader/user-code/node-user-code.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import { userModules } from '../../node-catalogue.ts';
import { rsmIndexAgain } from './deposed-leader.ts';

/**
 * A source edit that inserts a bug: a new request discards any earlier request that is still
 * waiting for the same log index.
 */
const ONE_AN_INDEX = [
  'this.operations.set(ticket, operation);',
  `for (const [other, { index: taken }] of this.operations) {
      if (taken === index) this.operations.delete(other);
    }
    this.operations.set(ticket, operation);`,
] as const;
/**
 * A source edit that makes the server check less often whether it is still the leader. Without it,
 * the old requests would return before any new request could reuse their log indices.
 */
const SELDOM = ['const LEADER_CHECK_MS = 40;', 'const LEADER_CHECK_MS = 900;'] as const;

async function checkWith(edits: readonly (readonly [string, string])[]): Promise<unknown> {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-index-'));
  const file = join(folder, 'rsm.ts');
  let code = readFileSync(packageFile('examples/kvraft-async.ts'), 'utf8');
  for (const [find, replace] of edits) {
    expect(code).toContain(find);
    code = code.replace(find, replace);
  }
  writeFileSync(file, code);
  const implementation = await loadUserCode(file, userModules);
  rmSync(folder, { recursive: true });
  const { result } = await runScenario(rsmIndexAgain, 1, { implementation });
  return result.checkTitle ?? result.verdict;
}

test('a request that evicts another one waiting for the same index is detected', async () => {
  expect(await checkWith([SELDOM, ONE_AN_INDEX])).toBe(
    'a deposed leader returns from its pending requests',
  );
  expect(await checkWith([SELDOM])).toBe('pass');
});
