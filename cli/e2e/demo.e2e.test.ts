/** Runs every lab and system once with the built command. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { packs } from '../../scenarios/catalogue.ts';
import { run } from '../testing/built-command.ts';

const cwd = mkdtempSync(path.join(tmpdir(), 'faultlab-demo-'));
afterAll(() => rmSync(cwd, { recursive: true }));

test('the demo passes the labs, and explains a bug in a service', async () => {
  const { code, out } = await run('demo', { cwd });

  expect(out).toMatch(
    /^ 5 Sharded.*pass$[^]*^VIOLATION [^]*orders\/server\.js:\d+[^]*^Next steps:/m,
  );
  expect(code).toBe(0);
});

test.each(packs.filter(({ lab }) => lab === undefined))('$name runs', async ({ scenarios }) => {
  const { name } = scenarios.find(({ isChaos }) => isChaos === true) ?? scenarios[0]!;

  const { code, out } = await run(`sweep ${name} --count 1 --jobs 1`, { cwd });

  expect({ code, out }).toMatchObject({ code: 0 });
});
