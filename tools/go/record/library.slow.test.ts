/** Runs the tests of some packages of Go's library on instrumented copies of those packages. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { findToolchain, NATIVE_TARGET, runGo } from '../build/node-toolchain.ts';
import { hasGo, withFiles } from '../testing/node-solutions.ts';
import { instrumentForRecording, RECORDER_PACKAGE } from './node-instrument.ts';

/** Packages that import no internal package, so that they compile in another module. */
const PACKAGES = [
  ...['text/scanner', 'text/template/parse', 'encoding/base32', 'encoding/csv'],
  ...['container/heap', 'container/list', 'container/ring'],
].slice(0, process.env['FAULTLAB_DEEP'] === '1' ? undefined : 1);

/** Records the first lines, so that the hooks run both with and without recording. */
const SWITCH = `package recorder
var written int
func init() {
  IsOn = func() bool { return written < 1000000 }
  Write = func([]byte) { written++ }
}`;

async function resultsIn(folder: string): Promise<string[]> {
  // Recording allocates memory, which some tests count.
  const args = ['test', '-trimpath', '-vet=off', '-short', '-v', '-run=Test', '-skip=Alloc', '.'];
  const { stdout } = await runGo(args, folder, NATIVE_TARGET);
  return stdout.match(/--- \w+: \S+/g)!.toSorted();
}

test.skipIf(!hasGo).each(PACKAGES)('instrumented %s passes its tests', async (name) => {
  const toolchain = await findToolchain('.');
  const original = path.join(toolchain.root, 'src', name);
  const language = /\d+\.\d+/.exec(toolchain.version)![0];
  const root = withFiles(original, { 'go.mod': `module copy\n\ngo ${language}\n` });
  const sources = new Map(
    readdirSync(root)
      .filter((file) => /^(?!example|gen).*\.go$/.test(file))
      .map((file) => [file, readFileSync(path.join(root, file), 'utf8')]),
  );
  const module = { name: 'copy', root };
  const built = await instrumentForRecording(module, sources, [...sources.keys()], toolchain);
  const files = { ...Object.fromEntries(built.sources), [`${RECORDER_PACKAGE}/on.go`]: SWITCH };
  expect(built.code.sites.length).toBeGreaterThan(50);
  expect(await resultsIn(withFiles(root, files))).toEqual(await resultsIn(root));
});
