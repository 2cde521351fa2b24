/** Checks the code and claims in the manual's pages about the API. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';

const read = (path: string): string =>
  readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test.each(['deposits.ts', 'deposits.scenario.ts', 'deposits.test.ts'])(
  'docs/testing.md shows examples/%s',
  (name) =>
    expect(read('docs/testing.md')).toContain(`\`\`\`ts\n${read(`examples/${name}`)}\`\`\``),
);

test('docs/scenarios.md lists every member of Env', () => {
  const body = read('sim/machine/env.ts').split(/^export interface Env\b/m)[1]!;
  const members = Array.from(body.matchAll(/^ {2}(?:readonly )?(\w+)/gm), (match) => match[1]!);
  const text = read('docs/scenarios.md');

  expect(members.length).toBeGreaterThan(20);
  expect(members.filter((member) => !new RegExp(`\`${member}\\b`).test(text))).toEqual([]);
});

test('docs/testing.md quotes its checks from the gallery', () => {
  const unindented = (text: string): string => text.replaceAll(/^ +/gm, '');
  const section = read('docs/testing.md')
    .split('## Stating what must hold')[1]!
    .split('\n## Faults')[0]!;
  const sources = section
    .match(/examples\/gallery\/[\w.-]+/g)!
    .map(read)
    .join('');
  const samples = [...section.matchAll(/```ts\n(.*?)```/gs)].map(([, code]) => code!);

  expect(samples).toHaveLength(6);
  for (const code of samples) expect(unindented(sources)).toContain(unindented(code));
});

describe('docs/from-go.md', () => {
  const text = read('docs/from-go.md');

  test('mentions only env members that exist', () => {
    const env = read('sim/machine/env.ts');
    const named = [...new Set([...text.matchAll(/\benv\.(\w+)/g)].map((match) => match[1]!))];

    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((name) => !new RegExp(`^  (readonly )?${name}\\b`, 'm').test(env))).toEqual(
      [],
    );
  });
});

test.each([['docs/defining-systems.md', 'examples/quorum-store.ts']])(
  'the TypeScript in %s is quoted from %s',
  (page, file) => {
    const source = read(file).replaceAll(/\s/g, '');
    const examples = read(page).match(/(?<=```ts\n)[^]*?(?=```)/g)!;
    const excerpts = examples.flatMap((code) => code.split(/\n\n|\/\/ \.\.\./));

    expect(excerpts.filter((code) => !source.includes(code.replaceAll(/\s/g, '')))).toEqual([]);
  },
);

test('docs/properties.md quotes its check of recovery from a test', () => {
  const [sample] = /^cluster\.heal\(\);[^`]*/m.exec(read('docs/properties.md'))!;
  const source = read('tools/testing/cluster/node-faults-for.slow.test.ts');

  expect(source.replaceAll(/^ +/gm, '')).toContain(sample);
});

test('docs/properties.md quotes an invariant, and lists every field of the states', () => {
  const section = read('docs/properties.md').split('## State your own invariants')[1]!;
  const [, sample = ''] = /```ts\n.*\n\n([^]*?)```/.exec(section)!;
  const files = ['raft/checking', 'kvsrv', 'shardkv', 'mapreduce'].map((f) => `${f}/invariant.ts`);
  const types = [
    ...files,
    'sim/machine/lab-invariant.ts',
    'sim/machine/operation-invariant.ts',
  ].flatMap((file) =>
    read(file).match(/^export interface (\w+State|Step|ClientOperation)\b[^]*?^\}/gm)!,
  );
  const fields = types.join('').match(/(?<=^ {2}readonly )\w+/gm)!;

  expect(read('examples/lab-invariants.ts')).toContain(sample);
  expect(fields.length).toBeGreaterThan(20);
  expect(fields.filter((field) => !new RegExp(`\`${field}\\b`).test(section))).toEqual([]);
});
