/** Checks the code and claims in docs/testing.md and docs/from-go.md. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import * as testing from './index.ts';

const read = (path: string): string => readFileSync(new URL(`../${path}`, import.meta.url), 'utf8');

test('the property test in docs/testing.md matches examples/property.test.ts', () => {
  const example = read('examples/property.test.ts');
  expect(read('docs/testing.md')).toContain(`\`\`\`ts\n${example}\`\`\``);
});

test('the primary-backup register has fewer than 60 lines, as docs/testing.md says', () => {
  const lines = read('examples/primary-backup.test.ts').trimEnd().split('\n').length;

  expect(lines).toBeLessThan(60);
  expect(read('docs/testing.md')).toContain(`in ${lines} lines`);
});

test('docs/testing.md mentions every exported function', () => {
  const text = read('docs/testing.md');
  const functions = Object.keys(testing).filter((name) => name !== 'SeedsFailed');

  expect(functions.length).toBeGreaterThan(8);
  expect(functions.filter((name) => !text.includes(name))).toEqual([]);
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
