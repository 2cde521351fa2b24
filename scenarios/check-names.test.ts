/**
 * Tests the lists that refer to checks by name. A name that matches no check has no effect, so a
 * reworded check would silently leave its list. The hints and the rules have their own tests.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { RENAMED_CHECKS } from '../framework/definitions/define/stored-check-names.ts';
import { TIMED_CHECKS } from './lab3-raft/timing.ts';
import { stricter } from './stricter.ts';

const LISTS: Readonly<Record<string, readonly string[]>> = {
  'framework/definitions/define/stored-check-names.ts': Object.values(RENAMED_CHECKS),
  'scenarios/lab3-raft/timing.ts': TIMED_CHECKS,
  'scenarios/stricter.ts': stricter,
};

const root = new URL('../', import.meta.url);
const sources = ['framework/', 'raft/', 'scenarios/', 'systems/']
  .flatMap((folder) =>
    readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' }).map(
      (file) => folder + file.replaceAll('\\', '/'),
    ),
  )
  .filter((file) => /(?<!\.test)\.ts$/.test(file) && !file.includes('/testing/'))
  .filter((file) => !(file in LISTS))
  .map((file) => readFileSync(new URL(file, root), 'utf8'))
  .join('\n');

test.each(Object.entries(LISTS))('%s names only checks that exist', (_, names) => {
  const exists = (name: string): boolean =>
    sources.includes(`'${name}'`) || sources.includes(`"${name}"`);

  expect(names.filter((name) => !exists(name))).toEqual([]);
});
