/** Tests one lab, or one step of lab 0, in the order and by the rules of `grade --watch`. */
import { parseSeedRange } from '../../../../framework/definitions/define/seed-range.ts';
import { countUnearned } from '../../../grade/coverage.ts';
import {
  CourseProgress,
  expectsFailure,
  passOf,
  type BlockedStep,
  type CourseStep,
  type PassedVersions,
  type TestState,
} from '../../../grade/course-progress.ts';
import { courseSteps, runSteps } from '../../../grade/course-steps.ts';
import type { GradedTest } from '../../../grade/grading.ts';
import { OPTIONAL_LAB } from '../../../../scenarios/solution-exports.ts';
import { scenarioNamed } from '../../../../framework/pack/registry.ts';
import { DEFAULT_SEEDS } from '../../../grade/limits.ts';
import type { Outcome } from '../../../grade/outcome.ts';
import { planTests, type TestPlan } from '../../../grade/plan.ts';
import { authorshipText, unearnedTexts } from '../../../grade/report/authorship.ts';
import { toDoText } from '../../../grade/report/to-do.ts';
import { packs } from '../../packs.ts';
import type { LabScore, ObstacleReport, UnitReport } from '../reports.ts';
import { strongerState } from '../verdicts.ts';
import { scoreLab } from './lab-score.ts';
import { errorReport, placeNamedIn, runReport } from './run-report.ts';
import { isAboutCode, optionsOf, type Solution } from './solution.ts';

const range = parseSeedRange(`1..${DEFAULT_SEEDS}`);

/** Tests a unit. Its report always describes the code that it has loaded last. */
export interface UnitGrader {
  /** Switches to a new version of the code. */
  load(solution: Solution, reference: readonly string[]): Promise<void>;
  /** Runs tests until none is left. Calls `onChange` whenever the report or the status changes. */
  run(solution: Solution, onChange: (status: string) => void): Promise<void>;
  /** Adds a score to the report. It also runs the tests that `run` has left out after a failure. */
  score?(solution: Solution, onChange: (status: string) => void): Promise<void>;
  report(): UnitReport;
}

export class LabGrader implements UnitGrader {
  private readonly unit: string;
  private readonly progress: CourseProgress;
  private reference: readonly string[] = [];
  private loadError: string | undefined;
  private plan: TestPlan | undefined;
  /** The last scoring, and the versions of the tests for which it holds. It may be unfinished. */
  private scored: { version: string; outcomes: Map<string, Outcome>; score?: LabScore } | undefined;

  /** @param unit a lab such as `3`, or a part such as `0A` */
  constructor(unit: string, passed: PassedVersions) {
    this.unit = unit;
    this.progress = new CourseProgress(passed);
  }

  async load(solution: Solution, reference: readonly string[]): Promise<void> {
    const labs = [this.unit];
    try {
      const code = await solution.inspect(labs);
      solution.signal.throwIfAborted();
      this.plan = planTests(packs, code, { labs, reference, requiresLabs: true });
      const steps = courseSteps(packs, this.plan, { range, reference }, solution.stubs());
      this.progress.update(steps.filter(({ test }) => isSupported(test)));
      this.progress.forgetObstacles();
      if (this.scored?.version !== this.version()) this.scored = undefined;
      this.reference = reference;
      this.loadError = undefined;
    } catch (error) {
      if (!isAboutCode(error)) throw error;
      this.loadError = error.message;
      this.plan = this.scored = undefined;
    }
  }

  async run(solution: Solution, onChange: (status: string) => void): Promise<void> {
    if (this.plan === undefined) return;
    let status = '';
    await runSteps(packs, this.progress, {
      hosts: Array.from({ length: solution.parallelism }, () => solution),
      range,
      workers: 1,
      outdated: solution.signal,
      optionsOf: (test) => optionsOf(test, this.reference),
      isAboutCode,
      onStatus: (text) => onChange((status = text)),
      // The explanation of a failure must get its worker before the next test does.
      onResult: () => onChange(status),
    });
    solution.signal.throwIfAborted();
  }

  async score(solution: Solution, onChange: (status: string) => void): Promise<void> {
    const { plan, progress, reference } = this;
    if (plan === undefined || this.scored?.score !== undefined) return;
    if (Number.parseInt(this.unit) === OPTIONAL_LAB) return;
    const passed = progress.steps
      .filter((step) => progress.resultOf(step)?.kind === 'passed')
      .map(({ test }) => test);
    const lab = { plan, range, reference, passed, isSupported };
    this.scored ??= { version: this.version(), outcomes: new Map() };
    const { scored } = this;
    scored.score = await scoreLab(solution, lab, onChange, (outcome) =>
      scored.outcomes.set(outcome.test.name, outcome),
    );
  }

  report(): UnitReport {
    const { progress, plan } = this;
    const passed = progress.passedVersions();
    if (plan === undefined) return { passed, obstacle: errorReport(this.loadError!) };
    const [current, fixed] = [progress.current(), progress.fixed()];
    const isAllOwn = plan.authorship.every(({ author }) => author === 'user');
    const tests = progress.steps.map((step) => {
      const { name } = step.test;
      const scored = stateOfOutcome(step, this.scored?.outcomes.get(name));
      return [name, strongerState(scored, progress.stateOf(step))] as const;
    });
    return {
      tests: Object.fromEntries(tests),
      passed,
      currentPart: current?.test.part,
      obstacle: current && obstacleOf(current),
      fixed: fixed && `${fixed.test.name} now passes with seed ${fixed.seed}.`,
      score: this.scored?.score,
      notes: [
        ...(isAllOwn ? [] : [authorshipText(plan.authorship)]),
        ...unearnedTexts(countUnearned([...plan.tests, ...plan.missing])),
        ...progress.unchecked().map((text) => `Not checked: ${text}`),
      ],
    };
  }

  private version(): string {
    return JSON.stringify(this.progress.steps.map(({ test, version }) => [test.unearned, version]));
  }
}

/** Returns false for a test that measures the heap, which a browser does not reveal. */
function isSupported({ scenario }: GradedTest): boolean {
  return scenarioNamed(packs, scenario)?.once !== true;
}

function obstacleOf(step: BlockedStep): ObstacleReport {
  const { test, obstacle } = step;
  if (obstacle.kind === 'error') return errorReport(obstacle.message);
  const run = runReport(test.name, obstacle.result);
  if (obstacle.kind === 'failed') return { kind: 'failed', run };
  const text = toDoText(step, obstacle.result);
  return { kind: 'unwritten', run, part: obstacle.part, text, place: placeNamedIn(text) };
}

function stateOfOutcome(step: CourseStep, outcome: Outcome | undefined): TestState | undefined {
  if (outcome?.kind !== 'ran') return undefined;
  const { verdict, failures } = outcome.stricter ?? outcome.tally;
  const [failure] = failures;
  if (verdict === 'pass') return passOf(step);
  if (failure === undefined || verdict === 'unknown')
    return { kind: 'undecided', seed: failure?.seed };
  const { seed, unwrittenPart: needs = expectsFailure(step) ? step.test.part : undefined } =
    failure;
  return needs === undefined ? { kind: 'failed', seed } : { kind: 'unwritten', seed, needs };
}
