/** Runs the solution in FAULTLAB_GO_SOLUTIONS with each of its known bugs. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { PlanOverrides } from '../../../framework/harness/run/make-plan.ts';
import { edited, hasGo, mistakesIn, open, run, solutions } from '../testing/node-solutions.ts';

interface Detection {
  readonly scenario: string;
  readonly overrides?: PlanOverrides;
}

const DETECTED_BY: Readonly<Record<string, Detection>> = {
  'r1-timer-of-any-vote': { scenario: 'raft/stale-candidates' },
  'r3-same-timeout': { scenario: 'raft/equal-clocks' },
  'r9-late-votes': { scenario: 'raft/late-votes' },
  'r11-up-to-date-by-term': { scenario: 'raft/fail-agree' },
  'r13-commits-old-terms': { scenario: 'raft/figure-8-by-hand' },
  'r17-truncates-always': { scenario: 'raft/chaos-5' },
  'r19-match-of-today': { scenario: 'raft/figure-8-unreliable' },
  'r25-slow-back-up': { scenario: 'raft/backup-unreliable' },
  'r29-saves-late': { scenario: 'raft/hunt-5' },
  'r35-drops-snapshot': { scenario: 'raft/snapshot-install-crash' },
  'vote-not-saved': { scenario: 'raft/forgetful-voter' },
  'applies-under-lock': { scenario: 'raft/snapshot-basic' },
  'kv1-never-maybe': { scenario: 'kv/unreliable-net' },
  'lk1-maybe-is-yes': { scenario: 'lock/many-clients-unreliable' },
  'lk5-same-id': { scenario: 'lock/many-clients-reliable' },
  'k3-definite-error': { scenario: 'kvraft/unreliable' },
  'waits-for-ever': { scenario: 'rsm/leader-partition' },
  's1-frozen-serves': {
    scenario: 'shardkv/chaos-3',
    overrides: { params: { store: 'single', clients: 4 } },
  },
  's3-installs-twice': { scenario: 'shardkv/repeated-requests' },
  'mr5-done-too-early': { scenario: 'mapreduce/early-exit' },
};

/**
 * Adds occasional prints to every function of a file, without changing its line numbers. The prints
 * use maps on the stack and on the heap.
 */
function addPrints(module: string, file: string): void {
  const place = path.join(module, file);
  const text = readFileSync(place, 'utf8');
  writeFileSync(place, text.replace(/^func .*\{$/gm, '$& say()'));
  const name = /^package (\w+)/m.exec(text)![1]!;
  writeFileSync(
    path.join(path.dirname(place), 'say.go'),
    `package ${name}

import ("fmt"; "log")

var said int

func say() {
	if said++; said%16 == 0 {
		local := map[int]string{}
		local[said] = "times"
		for n, text := range local {
			log.Print(n, text)
		}
		log.Print(map[int]string{said: "times"})
		fmt.Println(said, make([]byte, 100))
	}
}
`,
  );
}

/** Each known bug shows with at least one of these seeds. */
const SEEDS = ['1', '2', '3', '4', '5'];

describe.skipIf(solutions === undefined || !hasGo)(
  'complete solutions (skipped without Go or without FAULTLAB_GO_SOLUTIONS)',
  () => {
    const right = path.join(solutions ?? '', 'right');
    const mistakes = solutions === undefined ? [] : mistakesIn(solutions);

    test('a correct solution passes when votes arrive late', async () => {
      expect(await run(right, 'raft/late-votes')).toMatchObject({ verdict: 'pass' });
    });

    test('tracing does not change a run in which goroutines switch at locks', async () => {
      const target = await open(right, 'raft/chaos-3', { schedule: 'switches' });
      const [quiet, traced] = [
        await target.run({ from: { seed: '5' }, isTraced: false }),
        await target.run({ from: { seed: '5' }, isTraced: true }),
      ];
      expect(traced.result.digest).toBe(quiet.result.digest);
    });

    test('every known bug has a scenario that finds it', () => {
      expect(mistakes.map(({ id }) => id).toSorted()).toEqual(Object.keys(DETECTED_BY).toSorted());
    });

    test.each(mistakes)('$id is found, and prints change nothing', async (mistake) => {
      const { id, file, from, to } = mistake;
      const { scenario, overrides } = DETECTED_BY[id]!;
      const wrong = edited(right, file, from, to);
      const target = await open(wrong, scenario, overrides);
      let found: RunResult | undefined;
      for (const seed of SEEDS) {
        ({ result: found } = await target.run({ from: { seed }, isTraced: false }));
        if (found.verdict !== 'pass') break;
      }
      expect(found!.verdict).not.toBe('pass');
      const digestOf = async (schedule?: string): Promise<string> => {
        const changed = await open(wrong, scenario, { ...overrides, schedule });
        const { result } = await changed.run({ from: { seed: found!.seed }, isTraced: false });
        return result.digest;
      };
      const switching = await digestOf('switches');
      addPrints(wrong, file);
      expect([await digestOf(), await digestOf('switches')]).toEqual([found!.digest, switching]);
    });
  },
);
