/** Counts the labs' known bugs that a short property finds in the clusters of `clustersFor`. */
import * as fc from 'fast-check';
import { UsageError } from '../../framework/common/usage-error.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { packs } from '../../scenarios/node-catalogue.ts';
import { ClusterFailed, clustersFor } from '../testing/labs.ts';
import { cpuNs, median } from './measure.ts';
import { BODIES, type Lab } from '../testing/node-property-bodies.ts';
import type { Table } from './table.ts';

const RUNS = 100;
const SEEDS = [1, 2, 3];

/** Returns true if a run fails, and undefined if `withCluster` cannot plant the bug. */
async function finds(lab: Lab, bug: string, seed: number): Promise<boolean | undefined> {
  const clusters = await fc.sample(clustersFor(lab, { bug }), { seed, numRuns: RUNS });
  try {
    for (const options of clusters) await BODIES[lab](options);
    return false;
  } catch (error) {
    if (error instanceof ClusterFailed) return true;
    if (error instanceof UsageError && error.message.includes(bug)) return undefined;
    throw error;
  }
}

/** Returns the number of a lab's bugs that can be planted, and those that a seed has missed. */
async function missedBugs(lab: Lab, ids: readonly string[], seed: number) {
  const outcomes = new Map<string, boolean>();
  for (const id of ids) {
    const isFound = await finds(lab, id, seed);
    if (isFound !== undefined) outcomes.set(id, isFound);
  }
  return { bugs: outcomes.size, missed: [...outcomes.keys()].filter((id) => !outcomes.get(id)) };
}

export async function run(): Promise<Table[]> {
  const registry = new Registry(packs);
  const rows = [];
  for (const [i, lab] of (Object.keys(BODIES) as Lab[]).entries()) {
    const ids = registry.bugs.filter((bug) => bug.lab === i + 1).map(({ id }) => id);
    const startNs = cpuNs();
    const trials = [];
    for (const seed of SEEDS) trials.push(await missedBugs(lab, ids, seed));
    const seconds = (cpuNs() - startNs) / 1e9 / SEEDS.length;
    const found = trials.map(({ bugs, missed }) => bugs - missed.length);
    const neverFound = trials
      .map(({ missed }) => new Set(missed))
      .reduce((a, b) => a.intersection(b));
    rows.push([
      lab,
      trials[0]!.bugs,
      median(found),
      found.join(' '),
      seconds,
      [...neverFound].join(' '),
    ]);
  }
  const columns: Table['columns'] = [
    'lab',
    ['bugs', 0],
    ['found', 0],
    'by seed',
    ['CPU s per seed', 0],
    'missed by every seed',
  ];
  return [{ title: `Known bugs that a property finds within ${RUNS} runs`, columns, rows }];
}
