/** Chooses the scenarios that test the parts of our labs and systems that no student writes. */
import type { Pack } from '../../../framework/harness/pack/pack.ts';
import type { UngradedTest } from '../../running/hunt.ts';
import type { SkippedTest } from '../../../framework/harness/files/other-tests.ts';

/** The seeds of an ungraded scenario for every hundred seeds of the sweep. */
const USUAL_SEEDS = 3;

/** The scenarios that get more seeds, because they alone reach some code. They may be unlisted. */
export const SEEDS: Readonly<Record<string, number>> = {
  'mapreduce/known-output': 20,
  'mapreduce/power-cuts': 10,
  'raft/chaos-disk-5': 15,
  'raft/everything-5': 15,
  'raft/stale-disk': 10,
  'kvraft/everything-5': 10,
  'shardkv/long-shard': 10,
  'paxos/new-leaders': 30,
  'craq/chaos': 15,
};

/** The scenarios that a sweep leaves out, and what each of them is. */
export const LEFT_OUT: Readonly<Record<string, string>> = {
  'mapreduce/cluster-sort': 'a measurement',
  'raft/leaderless': 'a measurement',
  'raft/hour': 'very long',
  'shardkv/scale': 'very long',
};

/**
 * Returns the tests that complete a sweep of a reference implementation. For a system, these
 * include its variants, but neither its figures nor the scenarios that break an assumption.
 * @param isWanted returns true for a scenario that the sweep covers, but does not run yet
 */
export function ungradedTests(
  { lab, scenarios, unlisted = [] }: Pack,
  isWanted: (scenario: string) => boolean,
): { readonly ungraded: UngradedTest[]; readonly skipped: SkippedTest[] } {
  const names = [...scenarios, ...unlisted.filter(({ name }) => name in SEEDS)]
    .filter(({ contract, expect }) => lab !== undefined || (contract && expect === 'pass'))
    .map(({ name }) => name)
    .filter(isWanted);
  return {
    ungraded: names
      .filter((name) => !(name in LEFT_OUT))
      .map((name) => ({ name, seeds: SEEDS[name] ?? USUAL_SEEDS }))
      .toSorted((a, b) => b.seeds - a.seeds),
    skipped: names
      .filter((name) => name in LEFT_OUT)
      .map((test) => ({ test, reason: `${test} is ${LEFT_OUT[test]}` })),
  };
}
