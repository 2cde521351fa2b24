/** Says what the run of an old plan shows, for the commands, the library and the pages alike. */
import type { OldPlan, Plan } from '../definitions/define/plan.ts';
import type { RunResult } from '../definitions/judge/result.ts';
import { optionWords, type Choices } from './repro.ts';
import { quoted } from './shell-word.ts';

/** The fields in which a plan records the options that it was drawn with. */
type Labels = Pick<Plan, 'experiment' | 'otherOptions' | 'faultsFile' | 'strategy'>;

interface PlannedRun {
  readonly plan?: Labels | undefined;
  readonly result: RunResult;
}

/** Adds the {@link oldPlanWarnings} of a plan's file to the result of its run. */
export function withOldPlanWarnings<R extends PlannedRun>(run: R, code: Choices | undefined): R {
  const added = oldPlanWarnings(run, code, 'file');
  if (added.length === 0) return run;
  return {
    ...run,
    result: { ...run.result, warnings: [...added, ...(run.result.warnings ?? [])] },
  };
}

/**
 * Returns the warnings about a run of an old plan, or none if the plan is not old. A failure is
 * real in any simulator, so it gets a warning only for the settings that the run has ignored.
 * @param code the scenario and the options that select the code, unless no command can run them
 * @param holder the noun for the user's copy of the plan
 */
export function oldPlanWarnings(
  { plan, result }: PlannedRun,
  code: Choices | undefined,
  holder: 'file' | 'link',
): string[] {
  const { oldPlan, verdict } = result;
  if (oldPlan === undefined || plan === undefined) return [];
  const ignored = Object.entries(oldPlan.retired).map(
    ([name, value]) =>
      `the ${holder} sets ${name}=${JSON.stringify(value)}, but that setting no longer exists`,
  );
  if (verdict === 'violation' || verdict === 'crash') return ignored;
  const cause =
    oldPlan.faultlab === undefined
      ? 'this may therefore not be the run that was saved.'
      : `the ${holder} is from Faultlab ${oldPlan.faultlab}, and some runs have changed ` +
        'since then, so this may be another run.';
  // The scenario `LAB/calls` only repeats the calls that a test has made with `withCluster`.
  const search =
    code === undefined || code.scenario.endsWith('/calls')
      ? 'the test that saved it.'
      : `this sweep:\n  ${sweepCommand(plan, oldPlan, code)}`;
  const advice = [
    `If the saved run failed, its bug may remain. Look for it again with ${search}`,
    `After that, you can replace or delete the ${holder}.`,
  ];
  return [...ignored, [cause, ...advice].join('\n')];
}

/** Returns the command that runs new seeds with the options from which a plan was drawn. */
function sweepCommand(plan: Labels, { params }: OldPlan, code: Choices): string {
  const { experiment, otherOptions, faultsFile, strategy } = plan;
  const chosen = experiment ?? otherOptions;
  // The parameter `input` holds the content of the user's files, whose names are not stored.
  const { input: _files, ...set } = chosen?.params ?? params;
  const options = optionWords({
    ...code,
    ...experiment?.settings,
    ...chosen?.world,
    set: Object.entries(set).map(
      ([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
    ),
    faults: faultsFile ?? (strategy && 'auto'),
  });
  return ['npx', 'faultlab', 'sweep', code.scenario, ...options].map(quoted).join(' ');
}
