/** Tests that the settings of the host, or of its test runner, do not reach a program. */
import { spawnSync } from 'node:child_process';
import { expect, onTestFinished, test, vi } from 'vitest';
import { packageFile } from '../common/node-package-file.ts';
import { simulatorOf, writeSources } from './testing/run-sources.ts';

const file = writeSources({
  'main.cjs': 'console.log(Temporal.Now.instant().toString(), Date.now() === Date.UTC(2025, 0))',
  'glob.cjs': `require('path').matchesGlob('a', '*'); console.log(Math.random())`,
  'locale.scenario.mjs': `
    import { defineScenario } from 'faultlab';
    import { nodeProgram } from 'faultlab/nodejs';
    const onOutput = (line) => console.log(line);
    export default defineScenario({
      name: 'locale', description: 'prints', autoFaults: false,
      setup: (t) => void t.addNode('a', nodeProgram('./locale.cjs', { onOutput })),
      async run(t) { await t.sleep(1); t.expect('it ends', true); },
    });`,
  'locale.cjs': `const zoned = Temporal.Now.zonedDateTimeISO();
    const values = [zoned, zoned.toInstant(), zoned.toPlainDate(), new Temporal.Duration(1)];
    console.log(values.map((value) => value.toLocaleString()).join(' | '), navigator.language);`,
});

test("fake timers do not replace a program's clocks", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());

  expect((await simulatorOf(file)([''])).lines).toEqual(['2025-01-01T00:00:00Z true']);
});

test("a thread's first match of a pattern draws no random number of the program", async () => {
  const run = async () => (await simulatorOf(file)([''], {}, { entry: 'glob.cjs' })).lines;
  const first = await run();

  expect(first).toEqual([expect.stringMatching(/^0\./)]);
  expect(await run()).toEqual(first);
});

test("a program does not see the host's zone and locale", () => {
  const env = { ...process.env, TZ: 'Asia/Tokyo', LC_ALL: 'de_DE.UTF-8' };
  const args = [packageFile('cli/faultlab.js'), 'run', 'locale.scenario.mjs', '--seed', '1'];
  const { stderr } = spawnSync(process.execPath, args, { cwd: file(''), env, encoding: 'utf8' });

  expect(stderr.replaceAll(/\s/g, ' ')).toContain(
    '1/1/2025, 12:00:00 AM UTC | 1/1/2025, 12:00:00 AM | 1/1/2025 | 1 yr en-US',
  );
});
