import { isAsExpected, type RunResult } from '../../../../framework/definitions/judge/result.ts';
import type { KnownBug } from '../../../../framework/definitions/define/known-bug.ts';
import type { SeedSearch, OfficialPass } from '../../../../tools/grade/matrix/kill-matrix.ts';
import { packageFile } from '../../../../framework/common/node-package-file.ts';
import { WorkersClosed } from '../../../../framework/loader/workers/node-workers.ts';
import { Runs } from '../../../runs.ts';
import type { CodeOptions, PackOptions, FixtureOptions } from '../../../options/fixture-options.ts';
import type { KillCell, OfficialCell } from './cells.ts';
import { hunt, type SearchLimits, type BugTrial } from './hunt.ts';

/** A scenario, and whether its checks may inspect the servers' state. */
interface Place {
  readonly scenario: string;
  readonly view: boolean | null;
}

/**
 * Caches whether the correct code passes a seed. All workers share the cache, because many bugs are
 * caught by the same seeds.
 */
export class BaselineCache {
  private readonly known = new Map<string, Promise<boolean | undefined>>();

  passes(key: string, look: () => Promise<boolean | undefined>): Promise<boolean | undefined> {
    const known = this.known.get(key) ?? look();
    this.known.set(key, known);
    return known;
  }
}

/**
 * Runs cells of the bug matrix, one at a time. Loads the scenario and the code under test that each
 * cell requires.
 */
export class MatrixWorker {
  private readonly baseline: BaselineCache;
  private readonly interrupted: AbortSignal;
  private readonly pack: PackOptions['pack'];
  private runs: Runs | undefined;

  /** @param pack the user's packs to load */
  constructor(baseline: BaselineCache, interrupted: AbortSignal, pack?: PackOptions['pack']) {
    this.baseline = baseline;
    this.interrupted = interrupted;
    this.pack = pack;
  }

  /**
   * Runs one known bug in one scenario, and searches each of the cell's seed ranges for a failure.
   * Returns undefined if interrupted.
   */
  kill(cell: KillCell, limits: SearchLimits): Promise<readonly SeedSearch[] | undefined> {
    const { bug } = cell;
    const code = { bug: bug.id };
    const trial: BugTrial = {
      ready: async () => (await this.switchFixture(cell, code)) && true,
      killer: async (seed) => {
        const result = await this.run(cell, code, seed);
        return result && (failedCheckOf(result) ?? null);
      },
      isClean: (seed) => this.isClean(bug, cell, seed),
    };
    return hunt(trial, limits);
  }

  /** Runs the official tests until one catches the bug. Returns undefined if interrupted. */
  async pass({ bug, pass, tests }: OfficialCell): Promise<OfficialPass | undefined> {
    let [done, wallMs, falseAlarms] = [0, 0, 0];
    for (const { test, view } of tests) {
      const place = { scenario: test, view };
      const seed = String(pass);
      const startedMs = performance.now();
      const result = await this.run(place, { bug: bug.id }, seed);
      if (result === undefined) return undefined;
      wallMs += performance.now() - startedMs;
      done++;
      const check = failedCheckOf(result);
      if (check === undefined) continue;
      const isClean = await this.isClean(bug, place, seed);
      if (isClean === undefined) return undefined;
      if (isClean) return { test, check, tests: done, wallMs, falseAlarms };
      falseAlarms++;
    }
    return { tests: done, wallMs, falseAlarms };
  }

  async close(): Promise<void> {
    await this.runs?.close();
  }

  /** Returns true if the code without the bug passes this seed. */
  private isClean({ edit }: KnownBug, place: Place, seed: string): Promise<boolean | undefined> {
    const code = edit === undefined ? {} : { impl: packageFile(edit.file) };
    return this.baseline.passes(JSON.stringify([code, place, seed]), async () => {
      const result = await this.run(place, code, seed);
      return result && isAsExpected(result);
    });
  }

  private async run(place: Place, code: CodeOptions, seed: string): Promise<RunResult | undefined> {
    const runs = await this.switchFixture(place, code);
    for await (const result of runs?.results([seed]) ?? []) return result;
    return undefined;
  }

  /** Opens a fixture in this worker, unless it is open. Returns undefined if interrupted. */
  private async switchFixture(
    { scenario, view }: Place,
    code: CodeOptions,
  ): Promise<Runs | undefined> {
    const { pack } = this;
    const options: FixtureOptions = {
      pack,
      ...code,
      ...(view === null ? {} : { set: [`view=${view}`] }),
    };
    const wanted = JSON.stringify([scenario, options]);
    const { runs } = this;
    if (runs !== undefined && wanted === JSON.stringify([runs.scenario, runs.options])) return runs;
    try {
      this.runs = await Runs.next(runs, scenario, options, this.interrupted);
      return this.runs;
    } catch (error) {
      if (error instanceof WorkersClosed) return undefined;
      throw error;
    }
  }
}

/** Returns the check that failed. An inconclusive check does not count as catching the bug. */
function failedCheckOf(result: RunResult): string | undefined {
  if (isAsExpected(result) || result.verdict === 'unknown') return undefined;
  return result.check ?? result.verdict;
}
