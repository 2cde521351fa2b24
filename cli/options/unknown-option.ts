/** Answers an unknown option of a run with the options and parameters that exist. */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { intendedName } from '../../framework/definitions/define/misspelled.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import {
  faultOptions,
  faultSettings,
  optionName,
} from '../../framework/harness/experiment/fault-options.ts';
import { settingNames, type Settings } from '../../framework/harness/experiment/settings.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { quoted } from '../../framework/report/shell-word.ts';
import { textWidth } from '../../framework/report/text/node-width.ts';
import { wrap } from '../../framework/report/text/words.ts';
import { faultKinds } from '../../sim/faults/kinds.ts';
import { describeThrown } from '../../sim/index.ts';
import { loadPacks } from '../load-packs.ts';
import { scenarioNamed } from '../scenario-help.ts';
import type { UnknownOptionError } from './experiment-options.ts';
import { FIXED_BY_PLAN, planFileOf } from './subject.ts';
import type { PackOptions } from './fixture-options.ts';
import { fixtureSpec } from './fixture-spec.ts';

/** Returns the whole message for an unknown option. */
export async function unknownOptionText(error: UnknownOptionError): Promise<string> {
  const { command, operands, words } = error;
  const [, flag = '', attached] = /^([^=]*)(?:=(.*))?$/s.exec(words[0]!)!;
  await loadPacks(command.opts<PackOptions>().pack ?? []);
  const target = [...operands, ...words].find((word) => scenarioNamed(word) !== undefined);
  const scenario = target === undefined ? undefined : scenarioNamed(target);
  const next = words[1] === target || /^-\D/.test(words[1] ?? '') ? undefined : words[1];
  const [name, value] = [flag.replace(/^-+/, ''), attached ?? next];
  const [first = '', ...rest] =
    scenario === undefined && namesPlan(error)
      ? adviceForPlan(command, name)
      : adviceOf(command, scenario, name, value);
  const lines = rest.flatMap((text) => wrap(text, '  ', textWidth()));
  return [`unknown option '${flag}'. ${first}`, ...lines].join('\n');
}

/** Returns true if the command is to run a plan, which is also the default of `replay`. */
function namesPlan({ command, operands, words }: UnknownOptionError): boolean {
  if (operands.length > 0) return operands.some((word) => planFileOf(word) !== undefined);
  // The argument is then among the words that follow the unknown option, if there is one.
  const last = words.findLast((word) => existsSync(word));
  if (last !== undefined) return planFileOf(last) !== undefined;
  return command.registeredArguments[0]?.required === false;
}

function adviceForPlan(command: Command, name: string): string[] {
  const fixed = FIXED_BY_PLAN.map(optionName);
  const accepted = optionsOf(command).filter((option) => !fixed.includes(option));
  const intended = intendedName(name, accepted);
  if (intended !== undefined) return [`Did you mean --${intended}?`];
  return [
    'A saved run fixes its seed and all settings.',
    `Options of ${command.name()} for a saved run: ${flags(accepted)}`,
  ];
}

function optionsOf(command: Command): string[] {
  return command.options.flatMap(({ long, hidden }) => (hidden ? [] : long!.slice(2)));
}

function flags(options: readonly string[]): string {
  return options.map((option) => `--${option}`).join(', ');
}

/** Valid values, with which a plan shows whether its scenario has a setting. */
const SAMPLES: Settings = {
  servers: 3,
  clients: 3,
  time: '4s',
  rate: 10,
  loss: '1%',
  join: 'g2@1s',
  leave: 'g1@1s',
  maxWait: '1s',
};

/** Returns the options of an experiment that a scenario accepts. It takes all faults or none. */
function acceptedSettings(scenario: Scenario): string[] {
  const accepted = Object.entries(SAMPLES)
    .filter(([setting, value]) => problemWith(scenario, { [setting]: value }) === undefined)
    .map(([setting]) => setting);
  return accepted.flatMap((one) => (one === 'loss' ? faultSettings : one)).map(optionName);
}

/** An option to write instead, and the error that it would cause with the user's value. */
interface Advice {
  readonly text: string;
  readonly problem?: string | undefined;
}

function sentences(start: string, { text, problem }: Advice, end: string = ''): string[] {
  return problem === undefined
    ? [`${start} ${text}${end}`]
    : [`The nearest option is ${text}, but it would be rejected:`, problem];
}

/** Returns the error that some options cause while a run is planned, if any. */
function problemWith(
  scenario: Scenario | undefined,
  options: Parameters<typeof fixtureSpec>[1],
): string | undefined {
  try {
    const { overrides } = fixtureSpec(scenario?.name ?? '', options);
    if (scenario !== undefined) makePlan(scenario, '1', overrides);
    return undefined;
  } catch (error) {
    return describeThrown(error).message;
  }
}

/** Returns a sentence about what to write instead, and any lists of valid names. */
function adviceOf(
  command: Command,
  scenario: Scenario | undefined,
  name: string,
  value: string | undefined,
): string[] {
  const params = Object.keys(scenario?.params.shape ?? {});
  const given = command.opts<Parameters<typeof fixtureSpec>[1]>();
  /** Repeats the user's value only if it is known to work there. */
  const asOption = (option: string): Advice => {
    const setting = settingNames.find((one) => optionName(one) === option);
    const isSeed = option === 'seed' && ['seed', 'seeds', 'count'].every((one) => !(one in given));
    if (value === undefined || (setting === undefined && !isSeed)) return { text: `--${option}` };
    const problem = setting && problemWith(scenario, { ...given, [setting]: value });
    return {
      text: problem === undefined ? `--${option} ${quoted(value)}` : `--${option}`,
      problem,
    };
  };
  const asParam = (param: string): Advice => {
    if (value === undefined) return { text: `--set ${param}=VALUE` };
    const pair = `${param}=${value}`;
    const problem = problemWith(scenario, { ...given, set: [...(given.set ?? []), pair] });
    return { text: `--set ${problem === undefined ? quoted(pair) : `${param}=VALUE`}`, problem };
  };
  const param = params.find((one) => one === name || optionName(one) === name);
  if (param !== undefined)
    return sentences(`It is a parameter of ${scenario!.name}: use`, asParam(param));
  if (faultKinds.some((kind) => kind === name)) {
    const setting = faultSettings.find((one) => faultOptions[one].action?.({})['kind'] === name);
    return setting === undefined
      ? ['That kind of fault goes into a file for --faults; see docs/faults.md']
      : sentences('For that kind of fault, use', asOption(optionName(setting)));
  }
  const option = intendedName(name, optionsOf(command));
  if (option !== undefined) return sentences('Did you mean', asOption(option), '?');
  const similar = intendedName(name, params);
  if (similar !== undefined) return sentences('Did you mean', asParam(similar), '?');
  const settings = scenario === undefined ? [] : acceptedSettings(scenario);
  return [
    `"faultlab ${command.name()} --help" describes all options.`,
    ...(settings.length === 0 ? [] : [`Options of an experiment: ${flags(settings)}`]),
    ...(scenario === undefined ? [`For a parameter of a scenario, use ${asParam(name).text}`] : []),
    ...(params.length === 0 ? [] : [`Parameters for --set: ${params.join(', ')}`]),
  ];
}
