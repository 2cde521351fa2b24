/** Tests that the commands accept a user's packs just like the built-in ones. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { SHORT_HANG, run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const PACK = `
import { definePack, defineScenario, z } from 'faultlab/scenarios';
import { retryUntilReply } from 'faultlab/systems';

const nameOf = (id: string): string => retryUntilReply.name + id;
const quiet = defineScenario({
  name: 'own/quiet',
  description: 'counts its clients',
  params: z.object({ clients: z.int().default(1).describe('how many') }),
  layers: { isRight: (): boolean => true, rules: { name: nameOf, isLate: () => false } },
  setup(t) {
    t.addNode('n', (env) => {
      const { isRight, rules } = t.layers(env);
      env.log(rules.name(env.id));
      const holds = isRight() && !rules.isLate();
      env.setTimer(1, () => t.expect('right', holds, () => 'no'));
    });
    t.count('clients', t.params.clients);
  },
  run: (t) => t.sleep(10),
});

export default definePack({
  name: 'own',
  scenarios: [quiet],
  bugs: [
    {
      id: 'OWN1',
      title: 'It is wrong',
      seam: 'rule',
      guarantee: 'it is right',
      class: 'safety',
      lesson: 'none',
      scenarios: ['own/quiet'],
      layers: { isRight: () => false },
    },
  ],
  figures: [
    {
      name: '1',
      title: 'Clients',
      source: 'a test',
      scenario: 'own/quiet',
      measure: 'clients',
      axes: { x: 'clients', y: 'clients' },
      vary: 'clients',
      runs: 2,
      curves: [{ name: 'all', set: {}, tolerance: 0.1, points: [[1, 1], [4, 4]] }],
    },
  ],
});
`;

const cwd = scratchFolder('faultlab-packs-');
beforeAll(() => {
  writeFileSync(join(cwd, 'own.ts'), PACK);
  writeFileSync(join(cwd, 'mine.ts'), 'export const isRight = (): boolean => false;\n');
  writeFileSync(join(cwd, 'throws.ts'), `\nthrow new Error('not yet');\n`);
  writeFileSync(join(cwd, 'hangs.ts'), 'const n: number = 1;\nfor (;;) if (n === 2) break;\n');
  writeFileSync(join(cwd, 'one-rule.ts'), 'export const rules = { isLate: () => true };\n');
  writeFileSync(join(cwd, 'taken.ts'), PACK.replace('OWN1', 'R13'));
  writeFileSync(join(cwd, 'empty.ts'), PACK.replace('[quiet]', '[]'));
  writeFileSync(join(cwd, 'other.ts'), 'export default 1;\n');
});

const faultlab = (line: string, env = {}): Promise<Outcome> => run(line, { cwd, env });

test.each([
  ['list --pack own.ts', 0, /^own\n +own\/quiet +counts its clients\n$/],
  ['run own/quiet --impl one-rule.ts', 1, /^VIOLATION +own\/quiet +seed 1 [^]*check: "right"$/m],
  ['run own/quiet', 0, /^pass +own\/quiet +seed 1 +digest \w+$/m],
  ['sweep own/* --count 3', 0, /^pass +own\/quiet +3 seeds/m],
  [
    'run own/quiet --bug OWN1',
    1,
    /The bug: It is wrong[^]*--bug OWN1[^]*view \.faultlab\/own\/quiet\/1/,
  ],
  ['view own/quiet --no-open --no-source', 0, /page\.html/],
  ['bugs list', 0, /^ +OWN1 +It is wrong/m],
  ['bugs show OWN1', 0, /guarantee: it is right[^]* --bug OWN1 --pack own\.ts\n/],
  ['bugs matrix --most 2 --ranges 1', 0, /1 of 1 bugs caught/],
  ['grade mine.ts --count 2', 1, /^ own\/quiet +FAIL 2\/2 seeds: 1, 2$/m],
  ['figure own/1', 0, /^all +worst deviation +\+0\.0 %, within 10\.0 %$/m],
])('%s', async (line, exit, text) => {
  const { code, out, err } = await faultlab(`${line} --pack own.ts`);

  expect({ code, err }).toEqual({ code: exit, err: '' });
  expect(out).toMatch(text);
});

test("a pack's node cannot keep its data in a module-level variable", async () => {
  const kept = "t.expect('kept', ++starts === env.incarnation);";
  const source = PACK.replace('env.log(rules.name(env.id));', kept);
  writeFileSync(join(cwd, 'stateful.ts'), `let starts = 0;${source}`);
  const { code, err } = await faultlab('run own/quiet --pack stateful.ts --crash n@2ms..4ms');

  expect(err).toMatch(/survives the crash of n: starts \(stateful\.ts:1:5\)[^]*"kept"/);
  expect(code).toBe(64);
});

test('a saved run remembers its pack', async () => {
  await faultlab('run own/quiet --seed 7 --pack own.ts');
  const { code, out } = await faultlab('replay .faultlab/own/quiet/7');

  expect(code).toBe(0);
  expect(out).toContain('own/quiet');
});

test('a known bug of a pack can be shrunk from a saved run', async () => {
  await faultlab('run own/quiet --seed 8 --pack own.ts --bug OWN1');
  const { code, out, err } = await faultlab('shrink .faultlab/own/quiet/8');

  expect({ code, err }).toEqual({ code: 1, err: '' });
  expect(out).toContain('own/quiet');
});

test.each([
  [
    'throws.ts',
    /^faultlab: cannot load throws\.ts: it threw an error\nError: not yet\n.*throws\.ts:2:7/,
  ],
  ['hangs.ts', /^faultlab: hangs\.ts: .*without returning.*\n +at .*hangs\.ts:2/],
  ['other.ts', /^faultlab: other\.ts: expected a default export made by definePack/],
  ['empty.ts', /^faultlab: empty\.ts: the pack: "scenarios" is empty\n$/],
  ['taken.ts', /^faultlab: taken\.ts: two bugs are called "R13"; the other is in \S+\n$/],
  ['none.ts', /^faultlab: none\.ts: cannot be read: no such file/],
])('%s is rejected as a user error', async (file, message) => {
  const { code, err } = await faultlab(`list --pack ${file}`, SHORT_HANG);

  expect(code).toBe(64);
  expect(err).toMatch(message);
});

test.each([
  ['paxos', /^faultlab: init: the name "paxos" is already used by .*; try my-paxos\n$/],
  ["it's", /^faultlab: init: "it's" is not a valid system name/],
])('init rejects the system name %s', async (name, message) => {
  const { code, err } = await faultlab(`init system ${name}`);

  expect(code).toBe(64);
  expect(err).toMatch(message);
  expect(existsSync(join(cwd, name))).toBe(false);
});
