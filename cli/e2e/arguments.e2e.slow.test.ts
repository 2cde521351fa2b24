/** Tests command lines whose words could be read in more than one way. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-arguments-');

const faultlab = (line: string): Promise<Outcome> => run(line, { cwd });

writeFileSync(
  join(cwd, 'own.scenario.ts'),
  `import { defineScenario, z } from 'faultlab';
  export default defineScenario({
    name: 'own',
    description: 'fails with its parameters',
    params: z.object({
      text: z.string().default('').describe('a string'),
      either: z.union([z.number(), z.string()]).default(0).describe('a number or a string'),
    }),
    setup() {},
    async run(t) { t.expect('got ' + JSON.stringify(t.params), false); },
  });`,
);

test.each([
  ['text=42', '"text":"42"'],
  ['text=1.10', '"text":"1.10"'],
  ['text=true', '"text":"true"'],
  ['text="quoted"', '"text":"quoted"'],
  ['either=42', '"either":42'],
])('--set %s gives %s, also in the saved plan', async (setting, value) => {
  expect((await faultlab(`run own.scenario.ts --set ${setting}`)).out).toContain(value);
  expect((await faultlab('run .faultlab/latest')).out).toContain(value);
});

test('a sweep is not resumed with a string that equals its own only as a number', async () => {
  await faultlab('sweep own.scenario.ts --count 1 --set text=1.1');
  const { err } = await faultlab('sweep own.scenario.ts --count 1 --set text=1.10 --resume');
  expect(err).toContain('its options differ');
});

test.each([
  ['sweep --bail own.scenario.ts', '1 seed'],
  ['sweep --bail 2 own.scenario.ts', '2 seeds'],
  ['explore --crash own.scenario.ts', 'own'],
])('%s finds its scenario', async (line, text) => {
  const { code, out } = await faultlab(line);
  expect(out).toContain(text);
  expect(code).toBe(1);
});

test('every option for a duration accepts the same units', async () => {
  writeFileSync(
    join(cwd, 'h.jsonl'),
    '{"client":1,"op":"write","value":1,"call":0,"return":1}\n' +
      '{"client":1,"op":"read","output":{"value":1},"call":2,"return":3}\n',
  );
  const lines = [
    'check h.jsonl --timeout 1m30s',
    'check h.jsonl --timeout 9000000us',
    'check h.jsonl --timeout 30',
    'run kv --time 200000us --timeout 1h',
    'replay --from 0.00001h --until 0s100ms',
    'sweep kv --time .2s --count 1 --duration 60000000µs',
  ];
  for (const line of lines) expect([line, (await faultlab(line)).code]).toEqual([line, 0]);
});

test.each([
  ['report', 64],
  ['report --help', 0],
  ['help report', 0],
])('%s exits with %i', async (line, code) => {
  expect((await faultlab(line)).code).toBe(code);
});

test('a class needs --lab', async () => {
  const { code, err } = await faultlab('grade anna.ts ben.ts');
  expect(err).toContain('2 solutions need --lab');
  expect(code).toBe(64);
});
