import { describe, expect, test } from 'vitest';
import { Trace, type FaultAction } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { raftChaos } from './chaos/chaos.ts';

const scenario = raftChaos(3);
const UNDAMAGED = 'a server can read its saved state after a restart';
const READ_BACK = /DamagedState: raft\/state: it does not hold what has just been written/;

interface Outcome {
  readonly verdict: string;
  readonly checkTitle: string | undefined;
  readonly reason: string | undefined;
  /** The files in which a read returned damaged data. */
  readonly damaged: readonly unknown[];
}

/** Runs a plan in which the disk of s1 is faulty from 500 ms, and s1 restarts at 1500 ms. */
async function harm(
  storage: string,
  fault: object,
  seed: number,
  persister = 'files',
): Promise<Outcome> {
  const faults = [
    { id: 'damage', atMs: 500, node: 's1', ...fault },
    { id: 'crash', kind: 'crash', atMs: 1500, untilMs: 1600, node: 's1' },
  ] as FaultAction[];
  const params = { storage, persister, snapshotEvery: 7, pumpMs: 0, chaosMs: 3000 };
  const trace = new Trace();
  const options = { params, faults, disk: 'lossy', profile: 'lab-reliable', trace };
  const { verdict, checkTitle, reason } = (await runScenario(scenario, seed, options)).result;
  const damaged = trace.records.filter(({ label }) => label === 'damaged');
  return { verdict, checkTitle, reason, damaged: damaged.map(({ payload }) => payload) };
}

/** Returns the file named in a failure reason, if the stated problem matches `problem`. */
function fileIn(reason: string | undefined, problem: RegExp): string | undefined {
  const [, file, what] =
    /^s1: (.*?): (.*); the server does not start from a damaged state$/.exec(reason ?? '') ?? [];
  return problem.test(what ?? '') ? file : undefined;
}

describe.each(['persister', 'disk'])('a damaged state (%s)', (storage) => {
  test.each([
    ['some files rot', { kind: 'bit-rot', ppm: 150_000 }],
    ['some writes land in other files', { kind: 'misdirected-write', ppm: 100_000 }],
  ])('%s: a server that reads it refuses to start, and names the file', async (_, fault) => {
    const named = new Set<unknown>();
    // Use many seeds, because with `disk` storage only one run in ten has a misdirected write that
    // hits a file of appended log entries.
    for (let seed = 1; seed <= 50; seed++) {
      const { verdict, checkTitle, reason, damaged } = await harm(storage, fault, seed);
      if (damaged.length === 0) {
        expect(verdict).toBe('pass');
        continue;
      }
      if (verdict === 'crash') {
        expect(reason).toMatch(READ_BACK);
        named.add('raft/state');
        continue;
      }
      expect([verdict, checkTitle]).toEqual(['violation', UNDAMAGED]);
      const file = fileIn(reason, /^it does not match its checksum$/);
      expect(damaged).toContain(file);
      named.add(file);
    }
    // The failure messages must have named both kinds of file: the one with the full state, and
    // those with appended log entries.
    expect(named).toContain('raft/state');
    expect(named.size).toBeGreaterThan(2);
  });
});

test.each(['persister', 'disk'])(
  'a stale state with a valid checksum is detected when it is read back (%s)',
  async (storage) => {
    for (let seed = 1; seed <= 8; seed++) {
      const outcome = await harm(storage, { kind: 'stale-read', ppm: 1_000_000 }, seed);
      expect(outcome.damaged).toEqual(['raft/state']);
      expect(outcome.verdict).toBe('crash');
      expect(outcome.reason).toMatch(READ_BACK);
    }
  },
);

test.each(['bit-rot', 'stale-read'])('the journal persister detects %s', async (kind) => {
  const outcome = await harm('persister', { kind, ppm: 1_000_000 }, 1, 'journal');

  expect(outcome.checkTitle).toBe(UNDAMAGED);
  expect(fileIn(outcome.reason, /^a disk fault has damaged it$/)).toBe('raft/state');
});

test.each(['disk-error', 'disk-full'])(
  '%s: the server stops, and the failure names the cause',
  async (kind) => {
    const fault = {
      kind,
      ...(kind === 'disk-error' ? { ppm: 50_000, ops: ['write', 'fsync'] } : {}),
    };
    for (let seed = 1; seed <= 5; seed++) {
      const { verdict, reason } = await harm('disk', fault, seed);
      expect(verdict).toBe('crash');
      expect(reason).toMatch(/DiskError: (EIO|ENOSPC): disk\.\w+ of "raft\/\w+" failed/);
    }
  },
);
