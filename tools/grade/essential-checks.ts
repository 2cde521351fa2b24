/** Decides whether the runs of a test show that the protocol's main idea is missing. */
import { CheckTable } from '../../framework/definitions/define/check-table.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';
import { ESSENTIAL_COUNTER, ESSENTIAL_ONLY } from '../../framework/harness/run/run-checks.ts';
import { gradedTests, hintForRun, type GradedTest } from './grading.ts';
import { layersOf } from '../../scenarios/solution-exports.ts';
import { packWithScenario, scenarioNamed } from '../../framework/pack/registry.ts';
import { MAX_FAILURES } from './limits.ts';
import type { RanOutcome } from './outcome.ts';
import { unwrittenPart } from '../../framework/definitions/judge/run-failure.ts';
import type { TestHost, TestOptions, TestResults } from './run-test.ts';

/** The result of {@link decideEssentialChecks}. */
export interface EssentialResults extends Pick<RanOutcome, 'lacks' | 'isUndecided'> {
  /** The runs that failed an essential check when they were repeated, and their options. */
  readonly repeated?: { readonly options: TestOptions; readonly failures: readonly RunResult[] };
}

/**
 * Returns the guarantee of the essential check that a run has failed, if any. A lab's check is
 * essential only in its own part, although later parts run it too.
 */
export function essentialFailure(packs: readonly Pack[], result: RunResult): string | undefined {
  const hint = isAsExpected(result) ? undefined : hintForRun(packs, result);
  if (hint?.isEssential !== true) return undefined;
  const pack = packWithScenario(packs, result.scenario)!;
  if (pack.hints?.includes(hint) !== true) return undefined;
  const isOwnPart =
    pack.lab === undefined ||
    hint.part === undefined ||
    gradedTests(packs, [hint.part], layersOf(packs, [hint.part])).some(
      ({ scenario }) => scenario === result.scenario,
    );
  return isOwnPart ? hint.guarantee : undefined;
}

/**
 * Decides the essential checks of a test. A minor bug must not hide that the main idea is missing,
 * because fixing that bug would then lower the score.
 */
export async function decideEssentialChecks(
  host: TestHost,
  packs: readonly Pack[],
  { scenario, lab }: GradedTest,
  outcome: TestResults,
): Promise<EssentialResults> {
  const { results, stricter } = outcome;
  // In a lab, the stricter checks cost no points.
  const counted = [...results, ...(lab !== undefined ? [] : (stricter?.results ?? []))];
  const lacks = firstLack(packs, counted);
  if (lacks !== undefined) return { lacks };
  if (CheckTable.of(scenarioNamed(packs, scenario)).namesWith('essential') !== undefined)
    return await repeatWithEssentialChecks(host, packs, outcome);
  const { hints = [] } = packWithScenario(packs, scenario) ?? {};
  const isEssential = hints.some((hint) => hint.isEssential && hint.scenarios?.includes(scenario));
  // The report says elsewhere that a part is not written yet.
  const isFailure = (run: RunResult): boolean =>
    !isAsExpected(run) && unwrittenPart(run) === undefined;
  return { isUndecided: isEssential && results.length > 0 && results.every(isFailure) };
}

/** Repeats the first failed seeds of a system's test with only the essential checks. */
async function repeatWithEssentialChecks(
  host: TestHost,
  packs: readonly Pack[],
  { options: given, results }: TestResults,
): Promise<EssentialResults> {
  // A run without a digest was killed, and would only hang again.
  const failed = results.filter((result) => !isAsExpected(result) && result.digest !== '');
  const [first] = failed;
  if (first === undefined) return {};
  const options = { ...given, set: [...(given.set ?? []), `${ESSENTIAL_ONLY}=true`] };
  const repeat = async (target: TestOptions, count: number): Promise<RunResult[]> => {
    const runs = await host.open(first.scenario, target);
    const seeds = failed.slice(0, count).map(({ seed }) => seed);
    const repeated: RunResult[] = [];
    for await (const result of runs.results(seeds)) if (result !== undefined) repeated.push(result);
    return repeated;
  };
  const reachedIn = (runs: readonly RunResult[]): number =>
    Math.max(0, ...runs.map(({ activity }) => activity[ESSENTIAL_COUNTER] ?? 0));
  // The reference implementation shows how many essential checks the scenario makes.
  const expected = reachedIn(await repeat({ ...options, impl: undefined }, 1));
  const repeated = await repeat(options, MAX_FAILURES);
  const failures = repeated.filter((result) => essentialFailure(packs, result) !== undefined);
  const hasFinished = [...results, ...repeated].some(isAsExpected);
  return {
    lacks: firstLack(packs, failures),
    isUndecided: !hasFinished && reachedIn(repeated) < expected,
    repeated: { options, failures },
  };
}

function firstLack(packs: readonly Pack[], results: readonly RunResult[]): string | undefined {
  return results.flatMap((result) => essentialFailure(packs, result) ?? [])[0];
}
