import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { SUPPORTED_GO } from '../../tools/go/build/node-toolchain.ts';
import { checkGo, untestedWarning } from './check-go.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-doctor-');
afterEach(() => void vi.unstubAllEnvs());

/** Puts a `go` on the PATH that reports a version, and has an empty library. */
function installGo(version: string): void {
  const script = `#!/bin/sh\nprintf '%s\\n' '${version}' '${folder}' '' '' '${folder}'\n`;
  writeFileSync(join(folder, 'go'), script, { mode: 0o755 });
  vi.stubEnv('PATH', folder);
}

test.each([
  ['go1.26.8', 'go1.26.8 is too old'],
  ['go1.99.0', 'go1.99.0 is not supported'],
])('%s is named as the problem', async (version, message) => {
  installGo(version);

  expect((await checkGo()).problem).toContain(message);
});

test('only a release after the supported one gets a warning', () => {
  expect(untestedWarning(`go${SUPPORTED_GO}.12`)).toBeUndefined();
  expect(untestedWarning('go1.99rc1')).toContain('go1.99rc1 is newer than the supported release');
});
