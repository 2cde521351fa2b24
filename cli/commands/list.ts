import pc from 'picocolors';
import { listedPacks, packs } from '../packs.ts';
import { describeParams } from '../../harness/define/params.ts';
import type { Scenario } from '../../harness/define/scenario.ts';
import { ExitCode } from '../../report/exit-code.ts';
import { wrap } from '../../report/text/run.ts';
import { clockProfiles, diskProfiles, hardwareProfiles, profiles } from '../../sim/index.ts';
import { UsageError } from '../terminal/errors.ts';
import { pageWidth, print, printJson } from '../terminal/output.ts';

export interface ListOptions {
  readonly lab?: string;
  readonly params?: boolean;
  readonly profiles?: boolean;
  readonly json?: boolean;
}

/** `list`: what can be run. */
export function listCommand(options: ListOptions): number {
  if (options.profiles === true) return listProfiles(options);
  const chosen = (options.lab === undefined ? listedPacks() : packs)
    .flatMap((pack) => pack.scenarios)
    .filter((scenario) => options.lab === undefined || String(scenario.lab) === options.lab);
  if (chosen.length === 0) {
    const labs = packs.map((pack) => pack.lab).filter((lab) => lab !== undefined);
    throw new UsageError(
      `--lab: no scenarios of lab ${options.lab}; there are labs ${labs.join(', ')}`,
    );
  }
  if (options.json === true) chosen.forEach((scenario) => printJson(row(scenario)));
  else listText(chosen, options.params === true);
  return ExitCode.asExpected;
}

function row({ name, lab, test, description }: Scenario): object {
  return { format: 1, scenario: name, lab, test, description };
}

/** Where descriptions begin; what has a longer name is described below it. */
const INDENT = 28;

function listText(scenarios: readonly Scenario[], withParams: boolean): void {
  for (const pack of packs) {
    const members = pack.scenarios.filter((scenario) => scenarios.includes(scenario));
    if (members.length === 0) continue;
    print(pc.bold(pack.lab === undefined ? pack.title : `lab ${pack.lab}  ${pack.title}`));
    for (const scenario of members) {
      const { name, test, description } = scenario;
      const lines = wrap(description, ' '.repeat(INDENT), pageWidth());
      const head = `  ${name}`;
      if (head.length > INDENT - 2) print(head);
      else lines[0] = head + lines[0]!.slice(head.length);
      print(lines.join('\n'));
      if (test !== undefined) print(pc.dim(' '.repeat(INDENT) + test));
      if (withParams) printParams(scenario);
    }
  }
}

function printParams(scenario: Scenario): void {
  for (const { name, text } of describeParams(scenario)) {
    print(wrap(`--set ${name}=${text}`, ' '.repeat(INDENT), pageWidth()).join('\n'));
  }
}

function listProfiles(options: ListOptions): number {
  const all = {
    network: profiles,
    disk: diskProfiles,
    clocks: clockProfiles,
    hardware: hardwareProfiles,
  };
  for (const [of, profilesOf] of Object.entries(all)) {
    for (const { name, description } of profilesOf.values()) {
      if (options.json === true) printJson({ format: 1, profile: name, of, description });
      else print(`${of.padEnd(8)} ${name.padEnd(34)} ${description}`);
    }
  }
  return ExitCode.asExpected;
}
