import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { FaultAction } from '../../../sim/index.ts';
import { hasGo, run, unlockedServer, withFiles } from '../testing/node-solutions.ts';

const SERVER = 'kvsrv1/server.go';

/** A third-party package that releases the lock for its caller. */
const GUARD = `package guard

import "sync"

type Mutex struct{ mu sync.Mutex }

func (m *Mutex) Lock()   { m.mu.Lock() }
func (m *Mutex) Unlock() { m.mu.Unlock() }
`;

/**
 * Returns a copy of the stub key/value server that has a race, changed to take its mutex from a
 * third-party module instead of package sync.
 */
function withDependency(files: Readonly<Record<string, string>> = {}): string {
  const server = readFileSync(path.join(unlockedServer, SERVER), 'utf8');
  return withFiles(unlockedServer, {
    'go.mod':
      'module 6.5840\ngo 1.22\nrequire example.com/guard v1.0.0\n' +
      'replace example.com/guard => ./_guard\n',
    // Faultlab rewrites no file in a folder whose name starts with an underscore.
    '_guard/go.mod': 'module example.com/guard\ngo 1.22\n',
    '_guard/guard.go': GUARD,
    [SERVER]: server.replace('"sync"', '"example.com/guard"').replace('sync.Mutex', 'guard.Mutex'),
    ...files,
  });
}

/** Eight faults that enable extra goroutine switches. Each is active in one run out of four. */
const faults = Array.from({ length: 8 }, (_, i): FaultAction => {
  return { id: `u${i}`, kind: 'buggify', atMs: 0, points: ['goroutine switches'] };
});

const CONCURRENT = 'kv/put-concurrent-reliable';

describe.skipIf(!hasGo)('goroutine switches', () => {
  test('expose a race around the lock of a third-party module', async () => {
    const [module, params] = [withDependency(), { clients: 5, forMs: 60 }];
    expect(await run(module, CONCURRENT, { params })).toMatchObject({ verdict: 'pass' });
    expect(await run(module, CONCURRENT, { params, faults })).toMatchObject({
      verdict: 'violation',
    });
  });

  test('become stalls only if faultlab.json sets maxStallMs', async () => {
    const overrides = { params: { clients: 1, forMs: 3000 }, faults };
    const stalling = withDependency({ 'faultlab.json': '{ "maxStallMs": 1000 }' });
    expect(slowestMs(await run(withDependency(), CONCURRENT, overrides))).toBeLessThan(100);
    expect(slowestMs(await run(stalling, CONCURRENT, overrides))).toBeGreaterThan(100);
  });

  test.each(['0', '3001', '"1s"'])('reject a maxStallMs of %s', async (value) => {
    const module = withDependency({ 'faultlab.json': `{ "maxStallMs": ${value} }` });
    await expect(run(module, CONCURRENT)).rejects.toThrow(
      `expected an integer from 1 to 3000, got ${value}`,
    );
  });
});

function slowestMs({ latency }: RunResult): number {
  return Math.max(...Object.values(latency).map(({ max }) => max));
}
