/**
 * Measures how long a user waits for the first failure of a bug, and then for its report. Each
 * measurement is a new process, because much of a short wait is the warm-up of V8.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { packs } from '../../scenarios/node-catalogue.ts';
import type { Lab } from '../testing/node-property-bodies.ts';
import { measureProperty, measureSweep, type Code, type FailureCost } from './failure-cost.ts';
import { LABS } from './labs.ts';
import { median, withTempFolder } from './measure.ts';
import { instrument, mutatedSource, type Mutant } from './mutants/instrument.ts';
import type { Cell, Table } from './table.ts';

interface Options {
  readonly baseline?: string;
  readonly mutants?: number;
}

/** A known bug, or the source of a mutant. */
interface Subject {
  readonly name: string;
  readonly lab: Lab;
  readonly source?: string;
}

/** The costs of one subject in each build. A cost is undefined if the build found no failure. */
interface Measured {
  readonly name: string;
  readonly costs: readonly (FailureCost | undefined)[];
}

const MUTATED_FILE = 'examples/raft-async.ts';
const DEFAULT_MUTANTS = 12;
const WORST = 5;

/** A report should follow its failure within this CPU time, in s. */
const PROMPT_S = 5;

const COLUMNS = { failureS: 'failure', reportS: 'report', faults: 'faults', lines: 'lines' };
const FIELDS = Object.keys(COLUMNS) as (keyof FailureCost)[];

function knownBugs(chosen: readonly string[]): Subject[] {
  const all = new Registry(packs).bugs.flatMap(({ id, lab = 0 }) => {
    const name = LABS[lab - 1] as Lab | undefined;
    return name === undefined ? [] : { name: id, lab: name };
  });
  const unknown = chosen.find((word) => !all.some(({ name, lab }) => [name, lab].includes(word)));
  if (unknown !== undefined)
    throw new Error(`"${unknown}" is neither a known bug of a lab nor one of: ${LABS.join(', ')}`);
  return all.filter(
    ({ name, lab }) => chosen.length === 0 || chosen.includes(name) || chosen.includes(lab),
  );
}

/** Returns mutants that are evenly spaced in the example. Nothing was tuned to find them. */
function sampleMutants(count: number): Subject[] {
  const source = readFileSync(packageFile(MUTATED_FILE), 'utf8');
  const mutants: Mutant[] = [];
  instrument(MUTATED_FILE, source, mutants);
  const size = Math.min(count, mutants.length);
  return Array.from({ length: size }, (_, i) => {
    const mutant = mutants[Math.floor(((i + 0.5) * mutants.length) / size)]!;
    const name = `line ${mutant.line} -> ${mutant.name.split(' -> ').at(-1)}`;
    return { name, lab: 'raft', source: mutatedSource(source, mutant) };
  });
}

/** Measures the builds one after the other, so that the machine's load affects all alike. */
async function measureAll(
  subjects: readonly Subject[],
  builds: readonly string[],
  measure: typeof measureSweep,
): Promise<Measured[]> {
  const measured: Measured[] = [];
  for (const { name, lab, source } of subjects) {
    const costs = [];
    for (const build of builds) {
      const cost = await withTempFolder((folder) => {
        const code: Code = source === undefined ? { bug: name } : { file: join(folder, 'raft.ts') };
        if ('file' in code) writeFileSync(code.file, source!);
        return measure(build, lab, code, folder);
      });
      costs.push(cost);
    }
    console.error(`${measure.name} ${name}: ${JSON.stringify(costs)}`);
    measured.push({ name, costs });
  }
  return measured;
}

/** Summarizes the subjects that every build has found, so that all columns cover the same ones. */
function summarize(title: string, measured: readonly Measured[], builds: number): Table {
  const found = measured.filter(({ costs }) => !costs.includes(undefined));
  const labels = ['', 'baseline '].slice(0, builds);
  const cells = (value: (field: keyof FailureCost, build: number) => number): Cell[] =>
    FIELDS.flatMap((field) => labels.map((_, build) => value(field, build)));
  const waitS = ({ costs: [own] }: Measured): number => own!.failureS + own!.reportS;
  const worst = found.toSorted((a, b) => waitS(b) - waitS(a)).slice(0, WORST);
  const medians = cells((field, i) => median(found.map(({ costs }) => costs[i]![field])));
  const notes = labels.map((label, i) => {
    const missed = measured.filter(({ costs }) => costs[i] === undefined).map(({ name }) => name);
    const prompt = found.filter(({ costs }) => costs[i]!.reportS <= PROMPT_S).length;
    const reports = `${prompt} of ${found.length} ${label}reports took at most ${PROMPT_S} s.`;
    return missed.length === 0 ? reports : `${reports} Not found: ${missed.join(', ')}.`;
  });
  return {
    title: `${title}: CPU s to the first failure and from there to the report, and its size`,
    columns: [
      'bug',
      ...FIELDS.flatMap((field) =>
        labels.map((label) => [label + COLUMNS[field], field.endsWith('S') ? 2 : 0] as const),
      ),
    ],
    rows: [
      ...(found.length === 0 ? [] : [[`median of ${found.length}`, ...medians]]),
      ...worst.map(({ name, costs }) => [name, ...cells((field, i) => costs[i]![field])]),
    ],
    notes,
  };
}

export async function run(chosen: readonly string[], options: Options): Promise<Table[]> {
  const { baseline, mutants = chosen.length === 0 ? DEFAULT_MUTANTS : 0 } = options;
  const builds = [packageFile('.'), ...(baseline === undefined ? [] : [resolve(baseline)])];
  const groups = { 'Known bugs': knownBugs(chosen), Mutants: sampleMutants(mutants) };
  const entrances = { 'sweep --bail': measureSweep, 'a short property': measureProperty };
  const tables: Table[] = [];
  for (const [group, subjects] of Object.entries(groups).filter(([, all]) => all.length > 0)) {
    for (const [entrance, measure] of Object.entries(entrances)) {
      const measured = await measureAll(subjects, builds, measure);
      tables.push(summarize(`${group} in ${entrance}`, measured, builds.length));
    }
  }
  return tables;
}
