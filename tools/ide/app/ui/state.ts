/**
 * The state of the page, and the facts that follow from it. Every result is stored with the code
 * that it describes, so whether it still holds is computed, and never has to be updated.
 */
import { VERSION } from '../../../../framework/common/version.ts';
import type { HandoutRule } from '../../../../framework/definitions/define/handout-rule.ts';
import type { SentFailure } from '../../../../framework/definitions/files/sent-failure-file.ts';
import type { Plan } from '../../../../framework/definitions/define/plan.ts';
import type { RunResult } from '../../../../framework/definitions/judge/result.ts';
import { fnv1a } from '../../../../sim/random/fnv-1a.ts';
import type { Files, PageData, Unit } from '../../page-data.ts';
import { folderOf, projectPath, spellingsOf } from '../paths.ts';
import type {
  CodeFrame,
  Place,
  RunInputs,
  RunReport,
  UnfinishedOutput,
  UnitReport,
} from '../reports.ts';
import type { TypeProblem } from '../types/types.ts';
import { hasVerdict, type Verdicts } from '../verdicts.ts';
import type { SavedResult } from './saved-work.ts';

export type Pane = 'handout' | 'code' | 'result';

/** The verdicts of one version of a unit's code, and the findings of this tab's last test of it. */
export interface UnitResult extends SavedResult {
  readonly report: UnitReport & Verdicts;
  /** The tested code. Undefined for a result of another tab or visit, which names no lines. */
  readonly code?: Pick<RunInputs, 'files' | 'reference'>;
  readonly typeErrors?: readonly TypeProblem[] | undefined;
}

/** A run whose code, values and output the page can show. */
export interface ShownRun {
  readonly inputs: RunInputs;
  readonly report: RunReport;
}

/** A run that the student has asked for. */
export interface SingleRun {
  readonly inputs: RunInputs;
  /** The report, or the reason why there is none. Undefined while the run is in progress. */
  readonly outcome?: RunReport | string;
}

/** The last news of a run that is in progress or was stopped, with the code that it describes. */
interface UnfinishedRun {
  readonly unit: string | undefined;
  /** Undefined for a run of an earlier visit. */
  readonly files: Files | undefined;
  readonly output: UnfinishedOutput;
}

/** A statement that the student has reached, and the question that led there. */
export interface Visit {
  readonly frame: CodeFrame;
  readonly question?: string;
}

/** The run that the cluster view opens at a time in ms, or else free play. */
export interface ClusterRequest {
  readonly run?: ShownRun;
  readonly ms?: number;
}

/** A dialog. `at` is the position of the name to change in the open file. */
export type OpenDialog =
  | { readonly kind: 'history' | 'about' | 'new file' }
  | { readonly kind: 'rename'; readonly name: string; readonly at: number };

export interface IdeState {
  readonly unit: Unit;
  readonly part: string;
  /** The handout on the screen. A link in the unit's handout can lead to another one. */
  readonly handout: { readonly name: string; readonly anchor: string };
  readonly files: Files;
  /** The value that `files` had after the last change that came from another tab. */
  readonly filesFromOtherTab: Files | undefined;
  readonly file: string;
  /** The declarations that "go to definition" has opened. Their paths start with a slash. */
  readonly declarations: Files;
  /** The result that each unit shows, by the unit's ID. `Results` chooses it. */
  readonly results: Readonly<Record<string, UnitResult>>;
  readonly single: SingleRun | undefined;
  readonly unfinished: UnfinishedRun | undefined;
  readonly onReference: readonly number[];
  /** Describes the round of tests in progress. Undefined if none is. */
  readonly status: string | undefined;
  /** The IDs of the units that the latest round tests. */
  readonly testedUnits: readonly string[];
  /** A path through a run. The editor shows its last entry if that run is the shown one. */
  readonly path: { readonly run: RunKey; readonly visits: readonly Visit[] } | undefined;
  /** The line to which the editor scrolls whenever this object is replaced. */
  readonly place: EditorPlace | undefined;
  /** The content of the result pane, unless it shows `cluster`. `run` is that of `single`. */
  readonly tab: 'result' | 'tests' | 'run';
  readonly cluster: ClusterRequest | undefined;
  /** The pane that a narrow screen shows. */
  readonly pane: Pane;
  readonly hasConsole: boolean;
  /** The sizes that the student has given the panes, in percent of the window. */
  readonly layout: Readonly<Record<string, number>>;
  readonly dialog: OpenDialog | undefined;
  readonly notice: string | undefined;
  readonly saveProblem: string | undefined;
  /** Set if the page shows someone else's failure. Its code runs only once that `isAllowed`. */
  readonly received: { name: string; failure: SentFailure; isAllowed: boolean } | undefined;
}

export interface EditorPlace extends Place {
  /** The version of the files in which the line was counted. */
  readonly files: Files;
  readonly movesCursor: boolean;
}

/** Identifies a run and the text of its code. */
export type RunKey = readonly [files: Files, test: string, digest: string];

export function keyOf({ inputs, report }: ShownRun): RunKey {
  return [inputs.files, report.test, report.result.digest];
}

export function isSameRun(key: RunKey | undefined, run: ShownRun | undefined): boolean {
  return run !== undefined && keyOf(run).every((part, i) => part === key?.[i]);
}

export function referenceOf({ onReference }: IdeState, { lab, buildsOn }: Unit): readonly string[] {
  return onReference.includes(lab!) ? buildsOn : [];
}

/** Returns true for labs 1 to 5, which have a score, free play and added files. */
export function isFullLab({ lab = 0 }: Unit): boolean {
  return lab > 0;
}

/**
 * Returns the files that have a tab in a unit: its own, and the added ones that it uses. An added
 * file that no unit uses yet has a tab in each of labs 1 to 5, so that the student can reach it.
 */
export function ownFilesOf(data: PageData, unit: Unit, files: Files): string[] {
  const added = addedFilesOf(data, files);
  if (added.length === 0) return [...unit.files];
  const inputs = new Map(data.units.map((one) => [one.id, inputsOf(data, one, files)]));
  const isUnused = (path: string): boolean =>
    isFullLab(unit) && inputs.values().every((used) => !Object.hasOwn(used, path));
  const own = inputs.get(unit.id)!;
  return [...unit.files, ...added.filter((path) => Object.hasOwn(own, path) || isUnused(path))];
}

function addedFilesOf({ skeletons }: PageData, files: Files): string[] {
  return Object.keys(files).filter((path) => !Object.hasOwn(skeletons, path));
}

/**
 * Returns the files that can affect a unit's tests, with all that they import. An added file may
 * export one of the unit's layers if it mentions that layer.
 */
export function inputsOf(data: PageData, unit: Unit, files: Files): Files {
  const withLayers = addedFilesOf(data, files).filter((path) =>
    unit.layers.some((layer) => files[path]!.includes(layer)),
  );
  const paths = new Set([...unit.files, ...unit.lowerFiles, ...withLayers]);
  for (const path of paths) {
    for (const [, name] of files[path]!.matchAll(/['"](\.[\w./-]*)['"]/g)) {
      const spellings = spellingsOf(projectPath(folderOf(path), name!));
      for (const one of spellings) if (Object.hasOwn(files, one)) paths.add(one);
    }
  }
  return Object.fromEntries([...paths].toSorted().map((path) => [path, files[path]!]));
}

/** Hashes all that decides a unit's results: Faultlab's version, the options and the code. */
export function hashOfInputs(data: PageData, state: IdeState, unit: Unit): number {
  const inputs = [VERSION, referenceOf(state, unit), inputsOf(data, unit, state.files)];
  return fnv1a(JSON.stringify(inputs));
}

/** Hashes the inputs that are not the student's: the version of Faultlab, and the starter files. */
export function hashOfRelease(data: PageData, unit: Unit): number {
  return fnv1a(JSON.stringify([VERSION, inputsOf(data, unit, data.skeletons)]));
}

/** Returns true if a unit has a result, but for other code than the current one. */
export function isOutdated(data: PageData, state: IdeState, unit: Unit): boolean {
  const result = state.results[unit.id];
  if (result === undefined) return false;
  const isEmpty = !result.report.obstacle && !hasVerdict(result.report);
  return !isEmpty && result.inputs !== hashOfInputs(data, state, unit);
}

/** Names the code that an outdated result describes. */
export function outdatedCode(
  { data, state }: { readonly data: PageData; readonly state: IdeState },
  unit: Unit,
): string {
  const { inputs, release } = state.results[unit.id]!;
  if (release !== hashOfRelease(data, unit)) return 'an earlier version of Faultlab';
  const isOn = referenceOf(state, unit).length > 0;
  const withOtherOption = { ...state, onReference: isOn ? [] : [unit.lab!] };
  return inputs === hashOfInputs(data, withOtherOption, unit)
    ? `a test with ${isOn ? 'your' : "Faultlab's"} code for the earlier labs`
    : 'an earlier version of your code';
}

/** Returns the failure at which the open unit's tests have stopped. */
export function failureOf({ results, unit }: IdeState): ShownRun | undefined {
  const { report: { obstacle } = {}, code } = results[unit.id] ?? {};
  if (obstacle?.kind !== 'failed') return undefined;
  const { test, result, details } = obstacle.run;
  const inputs = { ...code!, unit: unit.id, test, seed: result.seed, plan: details?.plan };
  return { inputs, report: obstacle.run };
}

/** Returns the run that the editor and the console show. It is the one in the result pane. */
export function shownRunOf(state: IdeState): ShownRun | undefined {
  const failure = failureOf(state);
  if (state.single === undefined || (failure && state.tab === 'result')) return failure;
  const { inputs, outcome } = state.single;
  if (typeof outcome !== 'object') return undefined;
  return { inputs: { ...inputs, plan: outcome.details?.plan }, report: outcome };
}

/** Returns the news of an unfinished run, unless the page shows another unit or other code. */
export function unfinishedOf(state: IdeState): UnfinishedOutput | undefined {
  const { unfinished, unit, single, results } = state;
  const code = single?.inputs ?? results[unit.id]?.code;
  const isShown = unfinished?.unit === unit.id && unfinished.files === code?.files;
  return isShown ? unfinished.output : undefined;
}

/** Returns the run that a card describes, which is the shrunk one if there is one. */
export function describedRun({ inputs, report }: ShownRun): {
  readonly plan: Plan | undefined;
  readonly result: RunResult;
} {
  return report.details?.shrunk ?? { plan: inputs.plan, result: report.result };
}

export function visitsOf(state: IdeState): readonly Visit[] {
  return isSameRun(state.path?.run, shownRunOf(state)) ? state.path!.visits : [];
}

/** Returns the handout and the heading under which a rule is. */
export function sectionOf({ handout, part }: HandoutRule, { lab }: Unit): IdeState['handout'] {
  const [file = '', anchor = ''] = handout.split('#');
  // Each step of lab 0 is a handout of its own.
  return { name: lab === 0 ? part : file.replace(/^handouts\/|\.md$/g, ''), anchor };
}
