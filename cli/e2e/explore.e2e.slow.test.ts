import { expect, test } from 'vitest';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-explore-');

const faultlab = (line: string): Promise<Outcome> => run(line, { cwd });

test('explore reports how many variants passed', async () => {
  const { code, out } = await faultlab('explore raft/quiet --messages 1');

  expect(code).toBe(0);
  expect(out).toMatch(/^pass {2}raft\/quiet {2}seed 1 {2}in all 3 variants\n/);
  expect(out).toMatch(/\n {2}varied messages 1 to 1 of \d+, sent by 0\.469 s; /);
});

test('explore is vacuous if --after skips every message', async () => {
  const { code, out } = await faultlab('explore raft/quiet --after 100000');

  expect(code).toBe(2);
  expect(out).toMatch(
    /^vacuous .* nothing to vary: the run has \d+ messages, and --after skips 100000\n$/,
  );
});

test('explore warns after a pass if the bug is not known to affect the scenario', async () => {
  const { err } = await faultlab('explore raft/quiet --messages 1 --bug LK1');

  expect(err).toMatch(/^Note: bug LK1 is not known to affect raft\/quiet\. It is caught by lock\//);
});

test('explore says so if a seed fails without a change', async () => {
  const { code, out } = await faultlab('explore lock/chaos --bug LK1 --seed 5');

  expect(code).toBe(1);
  expect(out).toMatch(/^VIOLATION {2}lock\/chaos {2}seed 5 {2}digest /);
  expect(out).toMatch(/The run fails without any change\.\n +rerun /);
});

test('explore names the option that is wrong', async () => {
  const { code, err } = await faultlab('explore raft/quiet --late soon');

  expect(code).toBe(64);
  expect(err).toContain('--late: expected 500ms, 60s, 5m or 1h, not "soon"');
});
