/**
 * Adds a second fault to the runs of the single faults. Most single faults have the same outcome as
 * several others, so only one run per outcome is continued. Runs with the same outcome can still
 * differ in their state, so this does not cover all pairs of faults.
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
import type { AimPoint } from './sites.ts';

/** An outcome counts each kind of step up to this number, so that heartbeats do not affect it. */
const MAX_COUNT = 3;

/** A run with one fault. */
interface FirstFault {
  readonly run: SearchRun;
  readonly site: AimPoint;
  /** The faults that can follow. They are listed when the first of them is due. */
  later?: readonly Single[];
}

export class SecondFaults {
  private readonly singles: SingleFaults;
  private firsts: readonly FirstFault[] | undefined;

  constructor(singles: SingleFaults) {
    this.singles = singles;
  }

  /**
   * Tries the pair of faults with this index. The first faults take turns. Returns no run if there
   * is no such pair, or if the program is too large for a list of pairs to find much.
   */
  async runs(index: number, labels: Labels, runner: Runner): Promise<SearchRun[]> {
    if (!this.singles.isSmall) return [];
    const firsts = (this.firsts ??= await this.listFirsts(labels, runner));
    const first = firsts[index % firsts.length];
    if (first === undefined) return [];
    first.later ??= listFaults(first.run, undefined, (site) => follows(site, first.site));
    const second = first.later[Math.floor(index / firsts.length)];
    return second === undefined ? [] : await tryFault(second, labels, runner);
  }

  /** Returns one run per outcome. It repeats the single faults that other threads have tried. */
  private async listFirsts(labels: Labels, runner: Runner): Promise<FirstFault[]> {
    const { list, recorded } = this.singles;
    const byOutcome = new Map<string, FirstFault>();
    for (const single of list) {
      const run = recorded.get(single) ?? (await tryFault(single, labels, runner, true)).at(-1)!;
      if (!isAsExpected(run.run.result)) continue;
      const { site } = single;
      const outcome = outcomeOf(run);
      // The earliest fault leaves the most sites for a second one.
      if (site.atUs < (byOutcome.get(outcome)?.site.atUs ?? Infinity))
        byOutcome.set(outcome, { run, site });
    }
    recorded.clear();
    return [...byOutcome.values()];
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
