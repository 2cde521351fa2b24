import { spawnSync } from 'node:child_process';
import { expect, onTestFinished, test, vi } from 'vitest';
import { deterministicRuntime } from '../course/node-runtime-patches.ts';
import { hasGo } from '../testing/node-solutions.ts';
import { temporaryFolder } from '../testing/node-temporary.ts';
import { buildTool, toolEnvironment } from './node-tool.ts';
import { findToolchain } from './node-toolchain.ts';

test.skipIf(!hasGo)("a tool that has the tests' runtime prints only its own output", async () => {
  const toolchain = await findToolchain('.');
  const flags = ['-gcflags=all=-dwarf=false', '-tags=faketime'];
  const library = { overlay: deterministicRuntime(toolchain), flags };
  const goCache = spawnSync('go', ['env', 'GOCACHE'], { encoding: 'utf8' }).stdout.trim();
  // The usual cache may have this tool with Go's own runtime.
  vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
  vi.stubEnv('GOCACHE', goCache);
  onTestFinished(() => void vi.unstubAllEnvs());
  const program = await buildTool('tools/go/build/loopfinder', 'a tool', { toolchain, library });

  expect(spawnSync(program, { env: toolEnvironment(), encoding: 'utf8' })).toMatchObject({
    stdout: '[]\n',
    stderr: '',
  });
});
