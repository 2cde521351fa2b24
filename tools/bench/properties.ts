/** Counts the labs' known bugs that a short property finds with the faults of `faultsFor`. */
import * as fc from 'fast-check';
import { UsageError } from '../../framework/common/usage-error.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { packs } from '../../scenarios/node-catalogue.ts';
import { ClusterFailed, faultsFor } from '../testing/labs.ts';
import { cpuNs } from './measure.ts';
import { BODIES } from './property-bodies.ts';
import type { Table } from './table.ts';

const RUNS = 100;
const ROUNDS = 8;

/** Returns true if a run fails, and undefined if `withCluster` cannot plant the bug. */
async function finds(lab: keyof typeof BODIES, bug: string): Promise<boolean | undefined> {
  const inputs = await fc.sample(fc.tuple(fc.nat(), faultsFor(lab)), { seed: 1, numRuns: RUNS });
  try {
    for (const [seed, faults] of inputs) await BODIES[lab]({ seed, faults, bug }, ROUNDS);
    return false;
  } catch (error) {
    if (error instanceof ClusterFailed) return true;
    if (error instanceof UsageError && error.message.includes(bug)) return undefined;
    throw error;
  }
}

export async function run(): Promise<Table[]> {
  const { bugs } = new Registry(packs);
  const rows = [];
  for (const [i, lab] of (Object.keys(BODIES) as (keyof typeof BODIES)[]).entries()) {
    const startNs = cpuNs();
    const outcomes = new Map<string, boolean>();
    for (const { id } of bugs.filter((bug) => bug.lab === i + 1)) {
      const isFound = await finds(lab, id);
      if (isFound !== undefined) outcomes.set(id, isFound);
    }
    const missed = [...outcomes].flatMap(([id, isFound]) => (isFound ? [] : id));
    const seconds = (cpuNs() - startNs) / 1e9;
    rows.push([lab, outcomes.size, outcomes.size - missed.length, seconds, missed.join(' ')]);
  }
  const columns: Table['columns'] = ['lab', ['bugs', 0], ['found', 0], ['CPU s', 0], 'missed'];
  return [{ title: `Known bugs that a property finds within ${RUNS} runs`, columns, rows }];
}
