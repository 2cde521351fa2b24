/**
 * Adds a second fault to the runs of the single faults. Most single faults have the same outcome as
 * several others, so only one run per outcome is continued. Runs with the same outcome can still
 * differ in their state, so this does not cover all pairs of faults. Faults in the recovery of a
 * restarted node come first, because no single fault reaches that code.
 */
import { isAsExpected } from '../../../definitions/judge/result.ts';
import type { Runner, SearchRun } from '../runner.ts';
import {
  listFaults,
  tryFault,
  type Labels,
  type Single,
  type SingleFaults,
} from './single-faults.ts';
import { recoveryKey, recoverySites } from './recovery-sites.ts';
import type { AimPoint } from './sites.ts';

/** An outcome counts each kind of step up to this number, so that heartbeats do not affect it. */
const MAX_COUNT = 3;

/** The maximum number of faults in recoveries that are tried before all other pairs. */
const MAX_IN_RECOVERIES = 100;

/** A run with one fault. */
interface FirstFault {
  readonly run: SearchRun;
  readonly site: AimPoint;
  /** The faults that can follow. They are listed when the first of them is due. */
  later?: readonly Single[];
}

interface Pairs {
  /** The second faults in the recoveries, in the order in which they are tried. */
  readonly inRecoveries: readonly Single[];
  /** One run per outcome. */
  readonly firsts: readonly FirstFault[];
}

export class SecondFaults {
  private readonly singles: SingleFaults;
  private pairs: Pairs | undefined;

  constructor(singles: SingleFaults) {
    this.singles = singles;
  }

  /**
   * Tries the pair of faults with this index. The first faults take turns. Returns no run if there
   * is no such pair, or if the program is too large for a list of pairs to find much.
   */
  async runs(index: number, labels: Labels, runner: Runner): Promise<SearchRun[]> {
    if (!this.singles.isSmall) return [];
    const { inRecoveries, firsts } = (this.pairs ??= await this.listPairs(labels, runner));
    const other = index - inRecoveries.length;
    if (other < 0) return await tryFault(inRecoveries[index]!, labels, runner);
    const first = firsts[other % firsts.length];
    if (first === undefined) return [];
    first.later ??= listFaults(first.run, undefined, (site) => follows(site, first.site));
    const second = first.later[Math.floor(other / firsts.length)];
    return second === undefined ? [] : await tryFault(second, labels, runner);
  }

  /** Repeats the single faults that other threads have tried, and chooses those to continue. */
  private async listPairs(labels: Labels, runner: Runner): Promise<Pairs> {
    const { list, recorded } = this.singles;
    const byOutcome = new Map<string, FirstFault>();
    const byRecovery = new Map<string, SearchRun>();
    for (const single of list) {
      const run = recorded.get(single) ?? (await tryFault(single, labels, runner, true)).at(-1)!;
      if (!isAsExpected(run.run.result)) continue;
      const { site } = single;
      const outcome = outcomeOf(run);
      // The earliest fault leaves the most sites for a second one.
      if (site.atUs < (byOutcome.get(outcome)?.site.atUs ?? Infinity))
        byOutcome.set(outcome, { run, site });
      const recovery = recoveryKey(run.seen, site.atUs);
      if (recovery !== undefined && !byRecovery.has(recovery)) byRecovery.set(recovery, run);
    }
    recorded.clear();
    const lists = [...byRecovery.values()].map((run) => {
      const sites = recoverySites(run.seen);
      return listFaults(run, undefined, (site) => sites.has(site));
    });
    // The recoveries take turns.
    const inRecoveries = Array.from({ length: MAX_IN_RECOVERIES }, (_, turn) =>
      lists.flatMap((faults) => faults[turn] ?? []),
    );
    const firsts = [...byOutcome.values()];
    return { inRecoveries: inRecoveries.flat().slice(0, MAX_IN_RECOVERIES), firsts };
  }
}

/** Summarizes which messages each node has sent, and which writes it has made. */
function outcomeOf({ seen }: SearchRun): string {
  return [...seen.sites.groups]
    .filter(([, { stored }]) => ['message', 'write'].includes(stored[0]!.kind))
    .map(([key, { count }]) => `${key} ${Math.min(count, MAX_COUNT)}`)
    .toSorted()
    .join();
}

/** Returns true if a fault at `site` leaves the site of the first fault in place. */
function follows(site: AimPoint, first: AimPoint): boolean {
  if (site.atUs !== first.atUs) return site.atUs > first.atUs;
  return site.kind === 'message' && first.kind === 'message' && site.link !== first.link;
}
