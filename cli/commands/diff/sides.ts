import { existsSync, statSync } from 'node:fs';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { isRecorded } from '../../options/recorded-run.ts';
import { subject, type Subject, type SubjectOptions } from '../../options/subject.ts';
import type { FixtureOptions } from '../../options/fixture-options.ts';

/** The options of `diff`. */
export interface DiffOptions extends FixtureOptions {
  /** One or two seeds. Default: 1. */
  readonly seed?: readonly string[];
}

/** One side of a comparison: a run to execute now, or a saved run. */
export type DiffSide = { readonly name: string } & (
  | { readonly kind: 'run'; readonly subject: Subject }
  | { readonly kind: 'recorded'; readonly folder: string }
);

const FORMS = `expected one of
  diff A B                    two plans, saved runs or scenarios
  diff SCENARIO --seed 1 --seed 2
  diff A --impl FILE          the original code and this code (or --bug ID)
  diff FOLDER                 a saved run and a new run of the same plan
  diff SWEEP [SWEEP]          a saved sweep and another one, or a new run of it`;

/**
 * Determines the two runs to compare from the arguments.
 * @throws UsageError, FileError
 */
export function diffSides(args: readonly string[], options: DiffOptions): [DiffSide, DiffSide] {
  const { seed: seeds = [], impl, isReference, reference, bug, ...rest } = options;
  const [one = '', other] = args;
  if (seeds.length > 2) throw new UsageError(`--seed: give at most two seeds, not ${seeds.length}`);
  if (args.length > 2) throw new UsageError(`cannot compare ${args.length} runs; ${FORMS}`);
  if (other !== undefined) return twoSubjects([one, other], options);
  const [seed, second] = seeds;
  const code = { impl, isReference, reference, bug };
  if (second !== undefined) {
    return seeds.map((each) => side(one, { ...rest, ...code, seed: each }, '')) as [
      DiffSide,
      DiffSide,
    ];
  }
  const own: SubjectOptions = seed === undefined ? rest : { ...rest, seed };
  if ((impl ?? isReference ?? bug) !== undefined) {
    const name = bug === undefined ? `with ${impl ?? 'the reference'}` : `with bug ${bug}`;
    return [side(one, own, 'original code'), side(one, { ...own, ...code }, name)];
  }
  if (isRecorded(one)) {
    return [{ kind: 'recorded', name: 'saved run', folder: one }, side(one, own, 'new run')];
  }
  throw new UsageError(`nothing to compare this run with; ${FORMS}`);
}

function twoSubjects(args: readonly [string, string], options: DiffOptions): [DiffSide, DiffSide] {
  const { seed: seeds = [], impl, isReference, reference, bug, strict, ...rest } = options;
  if (seeds.length > 1)
    throw new UsageError(`--seed can be given only once if two runs are named; ${FORMS}`);
  const code = { impl, isReference, reference, bug, strict };
  const [seed] = seeds;
  const chosen: SubjectOptions =
    seed === undefined ? { ...rest, ...code } : { ...rest, ...code, seed };
  const isMixed = isStored(args[0]) !== isStored(args[1]);
  return args.map((what) =>
    // A saved plan already contains its settings. When a plan is compared with a scenario, apply
    // only the options that select the code, such as --impl, to the plan.
    side(what, isMixed && isStored(what) ? code : chosen, what),
  ) as [DiffSide, DiffSide];
}

function side(what: string, options: SubjectOptions, name: string): DiffSide {
  return { kind: 'run', name, subject: subject(what, options) };
}

/** Returns true if an argument is a plan file or the folder of a saved run. */
function isStored(what: string): boolean {
  return /\.json$/i.test(what) || (existsSync(what) && statSync(what).isDirectory());
}
