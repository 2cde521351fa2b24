import pc from 'picocolors';
import { fieldsText } from '../../framework/common/value-text.ts';
import { exampleOperations } from '../../framework/definitions/define/script.ts';
import { alignColumns } from '../../framework/report/text/table.ts';
import {
  listedPacks,
  ownPacks,
  packs,
  packsNamed,
  scenarioPrefixes,
} from '../../scenarios/loaded-packs.ts';
import { matchesPattern } from '../options/scenario-names.ts';
import { describeParams } from '../../framework/definitions/define/params.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { ExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { wrap } from '../../framework/report/text/run.ts';
import { clockProfiles, diskProfiles, hardwareProfiles, profiles } from '../../sim/index.ts';
import { withoutAlias } from '../../framework/definitions/define/lab-alias.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { print, printJson } from '../terminal/output.ts';
import { pageWidth } from '../../framework/report/text/node-width.ts';

export interface ListOptions {
  readonly all?: boolean;
  readonly lab?: string;
  readonly params?: boolean;
  readonly profiles?: boolean;
  readonly json?: boolean;
}

/** `list [filter]`: prints one line per system, or the scenarios that the user selected. */
export function listCommand(filter: string | undefined, options: ListOptions): number {
  if (options.profiles === true) return listProfiles(filter, options);
  const { all = false, lab, params = false, json = false } = options;
  const isSelection = filter !== undefined || lab !== undefined || ownPacks().length > 0;
  if (json) for (const scenario of selectScenarios(filter, lab)) printJson(row(scenario));
  else if (isSelection || all || params) listText(selectScenarios(filter, lab), params);
  else printOverview();
  return ExitCode.asExpected;
}

/** @throws UsageError if the filter or the lab matches no scenario */
function selectScenarios(filter: string | undefined, lab: string | undefined): Scenario[] {
  const ofLab = (lab === undefined ? listedPacks() : packs)
    .flatMap((pack) => pack.scenarios)
    .filter((scenario) => lab === undefined || String(scenario.lab) === lab);
  if (ofLab.length === 0) {
    const labs = packs.flatMap((pack) => pack.lab ?? []).join(', ');
    throw new UsageError(`--lab: there are no scenarios for lab ${lab}. Choose one of ${labs}.`);
  }
  if (filter === undefined) return ofLab;
  const wanted = filter.toLowerCase();
  const ofSystem = packsNamed(filter).flatMap(({ scenarios }) => scenarios);
  // The first rule with a match wins, so that `list raft` does not include `kvraft/chaos-3`.
  const rules: readonly ((scenario: Scenario) => boolean)[] = [
    ({ name }) => name.toLowerCase().startsWith(`${wanted}/`),
    (scenario) => ofSystem.includes(scenario),
    ({ name }) => name.startsWith(`${withoutAlias(wanted)}/`),
    ({ name, test = '' }) => `${name} ${test}`.toLowerCase().includes(wanted),
    ({ name }) => matchesPattern(name, filter),
  ];
  const matches = rules.map((rule) => ofLab.filter(rule)).find(({ length }) => length > 0);
  if (matches !== undefined) return matches;
  const where = lab === undefined ? '' : ` of lab ${lab}`;
  throw new UsageError(
    `no scenario${where} matches "${filter}". Run "faultlab list" to see the labs and systems.`,
  );
}

function printOverview(): void {
  const rows = packs.map((pack) => [
    scenarioPrefixes(pack).join(', '),
    String(pack.scenarios.length),
    String(pack.bugs.length),
    pack.lab === undefined ? pack.title : `Lab ${pack.lab}: ${pack.title}`,
  ]);
  const headings = ['name', 'scenarios', 'bugs', 'description'];
  const [header, ...lines] = alignColumns([headings, ...rows], {
    isRight: (i) => i === 1 || i === 2,
  });
  print(pc.dim(header));
  for (const line of lines) print(line);
  print('\nTo list scenarios:  npx faultlab list raft   (or part of a name, or --all)');
  print('To run one:         npx faultlab run raft/chaos-5');
}

function row({ name, lab, test, description }: Scenario): object {
  return { format: 1, scenario: name, lab, test, description };
}

/** The column at which descriptions start. After a longer name, they start on the next line. */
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
  for (const { intent, clients } of exampleOperations(scenario)) {
    const by = `by ${[...clients].slice(0, 3).join(', ')}${clients.size > 3 ? ', ...' : ''}`;
    print(pc.dim(`${' '.repeat(INDENT)}operation ${fieldsText(intent)} (${by})`));
  }
}

function listProfiles(filter: string | undefined, options: ListOptions): number {
  const all = {
    network: profiles,
    disk: diskProfiles,
    clocks: clockProfiles,
    hardware: hardwareProfiles,
  };
  const matches = Object.entries(all)
    .flatMap(([of, byName]) => [...byName.values()].map((profile) => ({ of, profile })))
    .filter(({ of, profile }) => `${of} ${profile.name}`.includes(filter ?? ''));
  if (matches.length === 0) {
    throw new UsageError(`no profile matches "${filter}". Omit the filter to list them all.`);
  }
  for (const { of, profile } of matches) {
    const { name, description } = profile;
    if (options.json === true) printJson({ format: 1, profile: name, of, description });
    else print(`${of.padEnd(8)} ${name.padEnd(34)} ${description}`);
  }
  return ExitCode.asExpected;
}
