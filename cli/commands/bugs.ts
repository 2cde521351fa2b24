import pc from 'picocolors';
import { listedPacks, packs, packsNamed } from '../../scenarios/loaded-packs.ts';
import { courseCatchOf } from '../../framework/pack/pack.ts';
import { Registry } from '../../framework/pack/registry.ts';
import type { KnownBug } from '../../framework/definitions/define/known-bug.ts';
import { ExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { courseText } from '../../scenarios/suite.ts';
import { wrap } from '../../framework/report/text/run.ts';
import { quoted } from '../../framework/report/shell-word.ts';
import type { PackOptions } from '../options/fixture-options.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { print, printJson } from '../terminal/output.ts';
import { textWidth } from '../../framework/report/text/node-width.ts';

export interface BugsOptions extends PackOptions {
  readonly json?: boolean;
}

export interface ListBugsOptions extends BugsOptions {
  readonly lab?: string;
}

/** `bugs list [filter]`: prints the known bugs, grouped by system. */
export function listBugs(filter: string | undefined, options: ListBugsOptions): number {
  const bugs = selectBugs(filter, options.lab);
  if (options.json === true) {
    for (const { id, lab, title, seam, guarantee } of bugs) {
      printJson({ format: 1, specimen: id, lab, title, seam, guarantee });
    }
    return ExitCode.asExpected;
  }
  for (const pack of packs) {
    const members = pack.bugs.filter((bug) => bugs.includes(bug));
    if (members.length > 0) print(pc.bold(pack.title));
    for (const { id, title } of members) print(`  ${id.padEnd(5)} ${title}`);
  }
  print(pc.dim('\nFor details, and how to trigger a bug: npx faultlab bugs show ID'));
  return ExitCode.asExpected;
}

/** @throws UsageError if the filter or the lab matches no bug */
function selectBugs(filter: string | undefined, lab: string | undefined): readonly KnownBug[] {
  const all = new Registry(lab === undefined ? listedPacks() : packs).bugs;
  const ofLab = all.filter((bug) => lab === undefined || String(bug.lab) === lab);
  if (ofLab.length === 0 && lab !== undefined) {
    const labs = [...new Set(all.flatMap((bug) => bug.lab ?? []))].join(', ');
    throw new UsageError(`--lab: there are no known bugs for lab ${lab}. Choose one of ${labs}.`);
  }
  if (filter === undefined) return ofLab;
  const ofSystem = packsNamed(filter).flatMap((pack) => pack.bugs);
  const matches = ofLab.filter((bug) =>
    ofSystem.length > 0
      ? ofSystem.includes(bug)
      : `${bug.id} ${bug.title}`.toLowerCase().includes(filter.toLowerCase()),
  );
  if (matches.length > 0) return matches;
  throw new UsageError(`no known bug matches "${filter}". Run "faultlab bugs" to list them all.`);
}

/** `bugs show ID`: explains a bug and prints the commands that trigger it. */
export function showBug(id: string, options: BugsOptions): number {
  const bug = new Registry(packs).bug(id);
  const course = courseCatchOf(packs, bug);
  if (options.json === true) {
    const { id: name, layers: _layers, ...rest } = bug;
    printJson({ format: 1, specimen: name, ...rest, course });
    return ExitCode.asExpected;
  }
  const { title, lab, guarantee, lesson, scenarios, edit } = bug;
  print(pc.bold(`${bug.id}  ${title}${lab === undefined ? '' : ` (lab ${lab})`}`));
  if (edit !== undefined) print(`The bug is a single edit of ${edit.file}.`);
  print(`Violates this ${bug.class} guarantee: ${guarantee}`);
  print(`\n${wrap(lesson, '', textWidth()).join('\n')}\n`);
  const packFlags = (options.pack ?? []).map((name) => ` --pack ${quoted(name)}`).join('');
  print('To trigger it:');
  for (const name of scenarios) print(`  npx faultlab sweep ${name} --bug ${bug.id}${packFlags}`);
  print(`To measure how quickly it is caught:\n  npx faultlab bugs matrix ${bug.id}${packFlags}`);
  if (course !== undefined) print(courseText(course));
  return ExitCode.asExpected;
}
