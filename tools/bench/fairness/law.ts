/**
 * The law of fair verdicts: with the reference implementation, an experiment passes, is refused
 * before it runs, or names an assumption that it breaks and on which the failed check depends.
 */
import { ParamsError } from '../../../framework/definitions/define/params.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { worldChoicesOf } from '../../../framework/definitions/define/world-choices.ts';
import {
  parseExperiment,
  settingWords,
  type Settings,
} from '../../../framework/harness/experiment/settings.ts';
import { INTERNAL_ERROR } from '../../../framework/definitions/define/check-class.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { makePlan, type PlanOverrides } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { runPlan } from '../../../framework/harness/run/run-plan.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { PlanError } from '../../../sim/index.ts';
import { LABS } from '../labs.ts';

export const registry: Registry = new Registry(packs);

/** The names that `faultlab run` accepts for an experiment. */
export const subjects: Readonly<Record<'labs' | 'systems', readonly string[]>> = {
  labs: LABS,
  systems: packs
    .filter(({ file, contracts }) => file?.startsWith('systems/') && contracts !== undefined)
    .map(({ name }) => name),
};

/** The arguments of one `faultlab run`. */
export interface Trial extends Settings, PlanOverrides {
  readonly name: string;
  readonly seed: number;
}

export const outcomes = ['passed', 'refused', 'named an assumption', 'broke the law'] as const;

export interface TrialResult {
  readonly outcome: (typeof outcomes)[number];
  /** The refusal, the broken assumptions, or the unfair failure. */
  readonly text?: string | undefined;
  /** True for a pass that has had to make progress during a fault. */
  readonly hasCheckedProgress?: boolean | undefined;
}

/** An experiment of a few seconds that needs more events than this counts as hanging. */
const MAX_EVENTS = 3_000_000;

export function planOf(trial: Trial): Plan {
  const overrides = { ...trial, experiment: parseExperiment(trial, '--') };
  return makePlan(registry.scenario(trial.name), String(trial.seed), overrides);
}

/** Returns true for the errors with which the command rejects its arguments. */
export function isRefusal(error: unknown): boolean {
  return [PlanError, ParamsError, UserCodeError].some((type) => error instanceof type);
}

export async function resultOf(trial: Trial): Promise<RunResult> {
  const options = { host: nodeHost(), maxEvents: MAX_EVENTS, hasOverview: true };
  return (await runPlan(registry.scenario(trial.name), planOf(trial), options)).result;
}

export async function runTrial(trial: Trial): Promise<TrialResult> {
  try {
    const result = await resultOf(trial);
    const { verdict, check, reason, events, brokenAssumptions, unrecovered } = result;
    const hasCheckedProgress = result.availability?.periods.some(
      ({ outcome }) => outcome === 'served' || outcome === 'unserved',
    );
    if (verdict === 'pass' && (unrecovered === undefined || brokenAssumptions === undefined))
      return { outcome: 'passed', hasCheckedProgress };
    const excuses = verdict === 'pass' ? brokenAssumptions : result.excusingAssumptions;
    if (excuses !== undefined && check !== INTERNAL_ERROR && events < MAX_EVENTS)
      return { outcome: 'named an assumption', text: excuses.join('; ') };
    return { outcome: 'broke the law', text: `${verdict}: ${check}: ${reason}` };
  } catch (error) {
    return { outcome: isRefusal(error) ? 'refused' : 'broke the law', text: String(error) };
  }
}

/** Returns the shell command that repeats a trial. */
export function commandOf(trial: Trial): string {
  const { name, seed, params = {}, faults } = trial;
  const words = [
    ...['npx', 'faultlab', 'run', name, '--seed', String(seed), ...settingWords(trial)],
    ...Object.entries(worldChoicesOf(trial)).flatMap(([option, value]) => [`--${option}`, value!]),
    ...Object.entries(params).flatMap(([key, value]) => [
      '--set',
      `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
    ]),
  ];
  const command = words.map(quoted).join(' ');
  if (faults === undefined) return command;
  return `echo ${quoted(JSON.stringify(faults))} > faults.json && ${command} --faults faults.json`;
}
