import { expect, test } from 'vitest';
import type { CodeRuntime } from '../../framework/definitions/define/code-runtime.ts';
import { VERSION } from '../../framework/common/version.ts';
import { runningBuild } from '../../framework/common/node-clone.ts';
import {
  parseSweepHeader,
  type SweepHeader,
} from '../../framework/definitions/files/sweep-file.ts';
import type { JobReport } from '../../framework/harness/job/job.ts';
import { differencesOfParts } from './same-sweep.ts';
import { changeText, driftOf } from './drift.ts';

const OLD: CodeRuntime = { version: 'go1.22.1', variables: { VERBOSE: '1' } };
const NEW: CodeRuntime = { version: 'go1.26.0', variables: {} };

function replay(recorded: CodeRuntime | undefined, now: CodeRuntime): ReturnType<typeof driftOf> {
  const report = { result: { digest: 'b' }, plan: { code: { hash: 'h', runtime: now } } };
  const recording = {
    digest: 'a',
    faultlab: VERSION,
    outcome: { verdict: 'pass' as const },
    build: runningBuild(),
    codeHash: 'h',
    runtime: recorded,
  };
  return driftOf(recording, report as JobReport);
}

function header(runtime: CodeRuntime | undefined): SweepHeader {
  const names = { format: 1, kind: 'sweep', faultlab: '1', scenario: 'a/b', target: 'a/b' };
  const seeds = { seeds: '1..2', whole: '1..4', probes: [], atLeast: {} };
  const line = JSON.stringify({ ...names, ...seeds, options: [], settings: '0', runtime });
  return parseSweepHeader(line, 'sweep.ndjson');
}

test('a replay that differs names a changed Go version and changed variables', () => {
  const drift = replay(OLD, NEW);
  expect(drift?.isSameCode).toBe(false);
  expect(drift?.text).toMatch('the toolchain was go1.22.1 and is now go1.26.0');
  expect(drift?.text).toMatch('the environment variable VERBOSE was "1" and is now unset');
});

test('a replay that differs is nondeterminism if no recorded setting has changed', () => {
  expect(replay(NEW, NEW)?.isSameCode).toBe(true);
  expect(replay(undefined, NEW)?.isSameCode).toBe(true);
});

test('sweep shards must have the same runtime, unless one does not record it', () => {
  expect(differencesOfParts(header(OLD), header(NEW))).toEqual([
    'toolchain: go1.22.1, but now go1.26.0',
    'environment variable VERBOSE: "1", but now unset',
  ]);
  expect(differencesOfParts(header(undefined), header(NEW))).toEqual([]);
});

test('only two known hashes show that the code has changed', () => {
  const outcome = { verdict: 'crash' } as const;
  const run = { result: { ...outcome, digest: 'a' }, plan: { code: { hash: 'h' } } } as JobReport;
  const saved = { digest: 'a', faultlab: VERSION, outcome, build: undefined, codeHash: undefined };

  expect(changeText({ ...saved, codeHash: 'g' }, run)).toContain('the code has changed');
  expect(changeText(saved, run)).toBeUndefined();
  expect(changeText({ ...saved, digest: 'b' }, run)).toContain('a hash is missing');
});
