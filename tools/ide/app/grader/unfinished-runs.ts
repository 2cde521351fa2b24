/** Keeps the output and the position of unfinished runs, because those cannot be repeated. */
import type { Bundle } from '../../../../framework/loader/user-code/compile.ts';
import { placeInBundle } from '../bundle-place.ts';
import {
  MAX_LIVE_LINES,
  type BundlePosition,
  type LiveEvent,
  type LiveLine,
  type Sighting,
  type UnfinishedOutput,
} from '../reports.ts';

/** A run is first reported after this time, and then at most this often, in ms. */
const REPORT_MS = 300;

interface FollowedRun extends Pick<UnfinishedOutput, 'scenario' | 'seed'> {
  readonly bundle: Bundle;
  lines: readonly LiveLine[];
  sighting?: Sighting<BundlePosition>;
}

export class UnfinishedRuns {
  private readonly report: (output: UnfinishedOutput | undefined) => void;
  /** The runs that have been unfinished for `REPORT_MS`, the oldest first. */
  private readonly runs = new Set<FollowedRun>();

  /** @param report receives the news of the oldest run, or undefined once all have finished */
  constructor(report: UnfinishedRuns['report']) {
    this.report = report;
  }

  /** Collects the events that `work` passes to its argument. They are kept if `work` throws. */
  async follow<T>(
    about: Pick<FollowedRun, 'scenario' | 'seed' | 'bundle'>,
    work: (onEvent: (event: LiveEvent) => void) => Promise<T>,
  ): Promise<T> {
    const run: FollowedRun = { ...about, lines: [] };
    let timer: ReturnType<typeof setTimeout> | undefined;
    const result = await work((event) => {
      if ('at' in event) run.sighting = event;
      else {
        const isNext = run.lines.at(-1)?.number === event.number - 1;
        run.lines = [...(isNext ? run.lines.slice(1 - MAX_LIVE_LINES) : []), event];
      }
      timer ??= setTimeout(() => {
        timer = undefined;
        this.runs.add(run);
        this.reportOldest();
      }, REPORT_MS);
    });
    clearTimeout(timer);
    if (this.runs.delete(run)) this.reportOldest();
    return result;
  }

  private reportOldest(): void {
    const [run] = this.runs;
    if (run === undefined) return this.report(undefined);
    const { scenario, seed, lines, bundle, sighting } = run;
    const at = sighting && placeInBundle(bundle, sighting.at);
    this.report({ scenario, seed, lines, lastSeen: at && { ...sighting, at } });
  }
}
