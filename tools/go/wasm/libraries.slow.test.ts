import { describe, expect, test } from 'vitest';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { runGo } from '../build/node-toolchain.ts';
import { hasGo, run } from '../testing/node-solutions.ts';

const DOWNLOAD_TIMEOUT_MS = 60_000;

/** Returns the folder of an adapter. Skips the test unless Go and the library are available. */
async function adapter(name: string, skip: (reason: string) => never): Promise<string> {
  if (!hasGo) skip('Go is not installed');
  const folder = packageFile(`examples/go-libraries/${name}`);
  // Faultlab's builds turn downloads off. This restores the user's own setting.
  const variables = { GOPROXY: process.env['GOPROXY'] };
  await runGo(
    ['mod', 'download'],
    folder,
    variables,
    AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS),
  ).catch((error: unknown) => skip(`"go mod download" failed in ${folder}: ${String(error)}`));
  return folder;
}

describe('the adapter for etcd', () => {
  test.for([
    { scenario: 'raft/chaos-3', params: { chaosMs: 2000 } },
    { scenario: 'raft/snapshot-shapes' },
  ])('passes $scenario', async ({ scenario, params = {} }, { skip }) => {
    const { verdict, reason } = await run(await adapter('etcd', skip), scenario, { params });
    expect({ verdict, reason }).toEqual({ verdict: 'pass' });
  });
});

describe('the adapter for hashicorp/raft', () => {
  test('passes an official test with snapshots and crashes', async ({ skip }) => {
    const { verdict, reason } = await run(
      await adapter('hashicorp', skip),
      'raft/snapshot-all-crash',
    );
    expect({ verdict, reason }).toEqual({ verdict: 'pass' });
  });
});
