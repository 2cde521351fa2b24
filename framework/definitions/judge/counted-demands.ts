/**
 * The demands on what a run has counted. No single run has to meet them, and they follow from its
 * counters, so a result does not repeat them in `demands`.
 */
import type { ProbeBound } from '../define/check.ts';
import { demand, MANY_RUNS, withoutAllowed, type Demand, type Quota } from './demands.ts';
import type { RunMeasurements, RunResult } from './result.ts';

/** The coverage that a scenario requires of its runs. */
export interface CoverageBounds {
  readonly probes: readonly ProbeBound[];
  /** The value that each activity counter should reach in the median run. */
  readonly atLeast: Readonly<Record<string, number>>;
  /** True if the median of even a few runs must reach `atLeast`. Default: chance is allowed for. */
  readonly isExact?: boolean;
}

export const UNDISTURBED = 'the faults met no operation; start them earlier, or run for longer';

export function situationDemands(situations: RunResult['situations'] = {}): Demand[] {
  return Object.entries(situations).flatMap(([name, count]) => {
    const gap = `your situation "${name}" was observed in no run; add faults or seeds until it is`;
    return demand(`situation ${name}`, 'set', count === 0 && gap);
  });
}

export function probeGap({ name, within }: ProbeBound): string {
  const seeds = within === 1 ? '1 seed' : `${within} seeds`;
  const advice = 'check that the code can reach that probe';
  return `"${name}" happened in no run, but should within ${seeds}; ${advice}`;
}

/** Returns the number of messages to which `atLeast: { messages }` refers. */
export function sentWithoutReplies({ messages, sent = 0, replies = 0 }: RunMeasurements): number {
  return messages ?? sent - replies;
}

/** Returns a function that lists all demands of a run in a sweep or a property test. */
export function demandsUnder(bounds: CoverageBounds): (result: RunResult) => readonly Demand[] {
  const quota: Quota = bounds.isExact
    ? { runs: 1, share: 'half' }
    : { runs: MANY_RUNS, share: 'most' };
  // A sweep may have a million runs, which share these objects.
  const probes = bounds.probes.map((probe) => ({
    name: probe.name,
    ...outcomes(`probe ${probe.name}`, { runs: probe.within }, probeGap(probe)),
  }));
  const minimums = Object.entries(bounds.atLeast).map(([name, least]) => {
    const gap = `"${name}" stayed below ${least}; make the runs do more, or lower atLeast`;
    return { name, least, ...outcomes(`minimum ${name}`, quota, gap) };
  });
  // A median of undisturbed runs would say nothing about the faults.
  const disturbance = outcomes('disturbance', { runs: MANY_RUNS, share: 'half' }, UNDISTURBED);
  return (result) => {
    const all = [...(result.demands ?? []), ...situationDemands(result.situations)];
    all.push(result.isUndisturbed === true ? disturbance.missed : disturbance.met);
    for (const { name, least, met, missed } of minimums)
      all.push(countOf(result, name) >= least ? met : missed);
    for (const { name, met, missed } of probes) {
      if ((result.probes[name] ?? 0) > 0) all.push(met);
      else if (result.awaited?.includes(name) !== false) all.push(missed);
    }
    return withoutAllowed(all, result);
  };
}

function outcomes(
  topic: Demand['topic'],
  scope: Quota,
  gap: string,
): Record<'met' | 'missed', Demand> {
  return { met: { topic }, missed: { topic, gap, scope } };
}

function countOf(result: RunResult, name: string): number {
  if (name === 'operations' || name === 'events') return result[name];
  return result.activity[name] ?? (name === 'messages' ? sentWithoutReplies(result) : 0);
}
