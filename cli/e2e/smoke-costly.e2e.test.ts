/** Runs the commands that take too long for smoke.e2e.test.ts, which is part of `npm test`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { EXAMPLES, run } from '../testing/built-command.ts';

const cwd = mkdtempSync(path.join(tmpdir(), 'faultlab-smoke-'));
afterAll(() => rmSync(cwd, { recursive: true }));

test.each([
  [`grade ${EXAMPLES}raft-async.ts --lab 3A --count 1 --jobs 1`, /TestInitialElection3A/],
  // The results of all rows start in the same column.
  ['doctor', /worker:\n(.{48}the same\n)+.*digest/],
])('%s', async (line, output) => {
  const { code, out, err } = await run(line, { cwd });

  expect(out + err).toMatch(output);
  expect(code).toBe(0);
});
