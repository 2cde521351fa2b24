/** The kinds of recorded result, and how `npm run refresh` records each of them again. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { knownDigests } from '../../cli/commands/doctor/known-digests.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { readLayer } from '../../framework/loader/user-code/internal/node-layer-files.ts';
import { regressionFiles } from '../../framework/report/store/node-find-regressions.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { RAFT_LAYER } from '../../scenarios/lab3-raft/reference-layer.ts';
import { run as recordCosts } from '../bench/costs.ts';
import { GOLDEN_CASES } from './golden-cases.ts';
import { refreshPlan, restampPlan } from './refresh-plans.ts';
import { packNamed, runCommand, runOnce, updateTests } from './refresh-runs.ts';

interface RecordKind {
  readonly about: string;
  /** True if the kind is refreshed only when it is named. */
  readonly isOnRequest?: true;
  /** Rewrites the records of the selected packs. Returns the problems that need a person. */
  refresh(selected: readonly Pack[]): Promise<string[]>;
}

/** The kinds in the order in which they are refreshed. The costs decide the order of a grade. */
export const RECORDS: Readonly<Record<string, RecordKind>> = {
  transcripts: { about: "the transcripts of Raft's core", refresh: refreshTranscripts },
  release: {
    about: 'only for a change that everybody gets: the hash that identifies the reference Raft',
    isOnRequest: true,
    refresh: refreshHashes,
  },
  digests: { about: 'the digests that doctor and the tests expect', refresh: refreshDigests },
  costs: { about: 'the costs that order the graded tests', refresh: refreshCosts },
  restamp: {
    about: 'only on request: the version in those saved plans that also hold in this release',
    isOnRequest: true,
    refresh: (selected) => refreshPlans(selected, restampPlan),
  },
  plans: { about: "the saved plans of the labs' known bugs", refresh: refreshPlans },
  reports: { about: 'the golden reports', refresh: refreshReports },
  docs: { about: 'the command reference and the output in the manual', refresh: refreshDocs },
  figures: { about: 'the measurements and charts of the figures', refresh: refreshFigures },
};

const isAll = (selected: readonly Pack[]): boolean => selected.length === packs.length;
const includes = (selected: readonly Pack[], name: string): boolean =>
  selected.includes(packNamed(name)!);

async function refreshTranscripts(selected: readonly Pack[]): Promise<string[]> {
  return includes(selected, 'raft') ? await updateTests(['raft/transcripts/']) : [];
}

async function refreshHashes(selected: readonly Pack[]): Promise<string[]> {
  const file = 'scenarios/lab3-raft/reference-layer.ts';
  const { hash } = readLayer(RAFT_LAYER);
  if (includes(selected, 'raft'))
    writeFileSync(file, readFileSync(file, 'utf8').replace(RAFT_LAYER.hash, hash));
  return [];
}

/** Runs every lab, because a digest is the cheapest sign that a change has reached another one. */
async function refreshDigests(selected: readonly Pack[]): Promise<string[]> {
  const file = 'cli/commands/doctor/known-digests.ts';
  const problems: string[] = [];
  for (const [scenario, known] of Object.entries(knownDigests)) {
    const { verdict, reason, digest } = (await runOnce(scenario, { seed: '1' })).result;
    if (verdict !== 'pass') problems.push(`${scenario} fails with seed 1: ${reason}`);
    else if (digest === known) continue;
    else if (includes(selected, scenario))
      writeFileSync(file, readFileSync(file, 'utf8').replace(known, digest));
    else problems.push(`${scenario} has changed too, so refresh ${packNamed(scenario)!.name}`);
  }
  if (includes(selected, 'kv'))
    problems.push(...(await updateTests(['scenarios/lab2-kv/plans.slow'], 'keep their digests')));
  return problems;
}

async function refreshCosts(selected: readonly Pack[]): Promise<string[]> {
  await recordCosts(isAll(selected) ? [] : selected.map(({ name }) => name));
  return [];
}

async function refreshPlans(selected: readonly Pack[], refresh = refreshPlan): Promise<string[]> {
  const problems: string[] = [];
  for (const file of regressionFiles('scenarios/regressions'))
    problems.push(...(await refresh(file, selected)));
  return problems;
}

async function refreshReports(selected: readonly Pack[]): Promise<string[]> {
  const file = 'tools/test-support/golden.e2e';
  if (isAll(selected)) return await updateTests([file, 'tools/testing/runner.e2e']);
  const names = Object.keys(GOLDEN_CASES).filter(
    (name) =>
      includes(selected, GOLDEN_CASES[name]!.command.split(' ')[1]!) ||
      selected.some(({ lab }) => name.startsWith(`lab${lab}-`)),
  );
  return names.length === 0 ? [] : await updateTests([file], `^(${names.join('|')})$`);
}

async function refreshDocs(selected: readonly Pack[]): Promise<string[]> {
  const samples = 'cli/e2e/readme.e2e';
  if (isAll(selected)) return await updateTests([samples, 'cli/e2e/manual.e2e']);
  // The manual shows the output of labs, but not of systems.
  const hasLab = selected.some(({ lab }) => lab !== undefined);
  return hasLab ? await updateTests([samples], 'print the lines') : [];
}

async function refreshFigures(selected: readonly Pack[]): Promise<string[]> {
  const names = selected.flatMap(({ name, figures = [] }) =>
    figures.map((figure) => `${name}/${figure.name}`),
  );
  const problems: string[] = [];
  for (const name of names) {
    const { status, stdout, stderr } = await runCommand('figure', name, '--json');
    if (status !== 0) {
      problems.push(`${name}: ${stdout === '' ? stderr : 'a curve is outside its tolerance'}`);
      continue;
    }
    const file = `docs/figures/${name.replace('/', '-')}.json`;
    const saved: unknown = existsSync(file) && JSON.parse(readFileSync(file, 'utf8'));
    if (!isDeepStrictEqual(saved, JSON.parse(stdout))) writeFileSync(file, stdout);
  }
  return names.length === 0
    ? []
    : [...problems, ...(await updateTests(['tools/site/charts.test']))];
}
