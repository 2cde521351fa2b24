import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { findModule } from '../../go/build/node-module.ts';
import { readTestSuite } from '../../go/course/node-test-suite.ts';
import { noSpaceError } from '../../go/build/node-disk-space.ts';
import { RunTracer } from '../../go/course/trace/node-trace-run.ts';
import { edited, hasGo, tracedModule } from '../../go/testing/node-solutions.ts';
import { watchRaft } from '../../../scenarios/lab3-raft/node-go-watch.ts';
import { FailureLog } from './failure-log.ts';

/** Saves the log of a server that prints without end, in two writes per line. */
async function saveFlood(prepare: (tracer: RunTracer) => void): Promise<[string, string]> {
  const flood = String.raw`for { DPrintf("on\t"); DPrintf("and on\n") }`;
  const module = edited(tracedModule(), 'raft1/raft.go', String.raw`DPrintf("pinged\n")`, flood);
  const suite = readTestSuite(findModule(module));
  const log = new FailureLog(suite, true, (logged) => {
    const tracer = new RunTracer(logged, watchRaft);
    prepare(tracer);
    return tracer;
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-log-'));
  onTestFinished(() => {
    log.close();
    rmSync(folder, { recursive: true });
  });
  const settings = { test: suite.tests[0]!, seed: '1', timeoutMs: 5000, isStress: false };
  const outcome = { status: 'failed', stack: [], blocked: [] } as const;
  const lines = await log.save({ settings, outcome, folder }, new AbortController().signal);
  return [lines.join(' '), path.join(folder, 'log.txt')];
}

describe.skipIf(!hasGo || process.platform === 'win32')('a log', { timeout: 300_000 }, () => {
  test('ends at its limit, with a note', async () => {
    const [report, file] = await saveFlood((tracer) => {
      [tracer.logBytes, tracer.maxCpuMs] = [2e6, 2000];
    });
    const text = readFileSync(file, 'utf8');

    expect(report).toContain('at the limit of 2 MB');
    expect(text.slice(-200)).toMatch(/^0\.\d{6} s1 on {2}and on\n[^]* -- .*limit of 2 MB/m);
    expect(text.length).toBeLessThan(2e6);
  });

  test('that fills the disk does not withdraw the verdict', async () => {
    const error = noSpaceError('tmp', 'ENOSPC: no space left on device');
    const [report] = await saveFlood(
      (one) => void vi.spyOn(one, 'outline').mockRejectedValue(error),
    );

    expect(report).toContain('no log, because the disk is full. The verdict is not affected.');
  });
});
