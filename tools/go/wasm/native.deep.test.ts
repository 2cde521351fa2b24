/**
 * Reproduces failures that the simulator has found as native Go tests, in real time and with a
 * network like the course's. The bugs must cause failures there too.
 */
import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { edited, hasGo, mistakesIn, solutions } from '../testing/node-solutions.ts';

const FOUND = {
  'r9-late-votes': { name: 'TestLateVotes', says: /both lead term/ },
  'vote-not-saved': { name: 'TestForgottenVote', says: /both lead term/ },
  'r17-truncates-always': { name: 'TestLateEntries', says: /have applied b and c at index 2/ },
};

/** Runs `go test` on a module in a temporary folder, and returns its output. */
async function tested(module: string, name: string): Promise<string> {
  cpSync(path.join(import.meta.dirname, '../testing/native'), module, { recursive: true });
  const env = { ...process.env, GOPROXY: 'off', GOTOOLCHAIN: 'local', GOWORK: 'off' };
  const args = ['test', './raft1', '-run', `${name}$`];
  const ran = promisify(execFile)('go', args, { cwd: module, env });
  return (await ran.catch((error: unknown) => error as { stdout: string })).stdout;
}

describe.skipIf(solutions === undefined || !hasGo)(
  'found failures in real time (skipped unless FAULTLAB_GO_SOLUTIONS names whole solutions)',
  () => {
    const right = path.join(solutions ?? '', 'right');

    test.each(Object.entries(FOUND))('%s', async (id, { name, says }) => {
      const { file, from, to } = mistakesIn(solutions!).find((mistake) => mistake.id === id)!;
      expect(await tested(edited(right, file, from, to), name)).toMatch(says);
      // The same test must pass without the bug. Replacing `from` with itself just copies the
      // module.
      expect(await tested(edited(right, file, from, from), name)).toMatch(/^ok/);
    });
  },
);
