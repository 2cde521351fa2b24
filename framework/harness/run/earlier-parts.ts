/**
 * Decides whether a stored plan runs the earlier version of a part of a reference protocol. An
 * earlier part never silently takes the place of code that the user has written or edited.
 */
import type { PartOrigin } from '../../../sim/index.ts';
import { ours, type Implementation } from '../define/implementation.ts';
import type { Plan } from '../define/plan.ts';
import type { Tester } from '../define/tester.ts';
import { predates, type ChangeName } from '../define/upgrade.ts';

/** The parts that have an earlier version. `node-part-sources.ts` lists their files. */
export type PartName =
  | 'flow control'
  | 'group commit'
  | 'limit of vote requests'
  | 'retransmission of streams'
  | 'renewal of leases'
  | 'transaction coordinator'
  | 'leader search'
  | 'numbering of tasks'
  | 'announcement of commits'
  | 'retry of joins'
  | 'limit of retry delays'
  | 'retransmission of proposals'
  | 'routing of votes and ticks'
  | 'replacement of connections'
  | 'handling of late epochs'
  | 'handling of removed machines'
  | 'storage node'
  | 'master';

/** The source from which a run takes a part. */
export interface PartSource {
  readonly file: string;
  /** True if the part differs from every version that the reference has had. */
  readonly isEdited: boolean;
  /** True if the code under test has its own copy of the file. */
  readonly isCopy: boolean;
  /** True if the earlier version runs even after an edit, which may concern other code. */
  readonly isKept: boolean;
}

/** The sources of the parts that are edited in a clone. */
export type EditedParts = Partial<Record<PartName, PartSource>>;

/** Returns a part's source. A platform without source files knows only the edited ones. */
export type FindPart = (part: PartName, implementation: Implementation) => PartSource | undefined;

export type PlanPredates = (change: ChangeName, part?: PartName, origin?: PartOrigin) => boolean;

/** The code of a run, and where to report a part that concerns the user. */
export interface RunCode {
  readonly implementation: Implementation;
  readonly isBuiltInScenario: boolean;
  readonly findPart: FindPart | undefined;
  readonly warn: (text: string) => void;
}

/** The Raft in a checkout of 0.15.0 asks about these changes without naming their parts. */
const UNNAMED_PARTS: Partial<Record<ChangeName, readonly PartName[]>> = {
  'Raft survives bursts': ['flow control', 'group commit'],
  'vote requests are limited': ['limit of vote requests'],
};

/** Returns the function that selects the earlier behaviour in a run of `plan`. */
export function planPredates(plan: Plan, code: RunCode | undefined): PlanPredates {
  return (change, part, origin = 'reference') => {
    if (!predates(plan, change)) return false;
    const parts = part === undefined ? (UNNAMED_PARTS[change] ?? []) : [part];
    return code === undefined || parts.every((one) => keepsPart(plan, code, one, origin));
  };
}

function keepsPart({ faultlab }: Plan, code: RunCode, part: PartName, origin: PartOrigin): boolean {
  const { implementation, isBuiltInScenario } = code;
  const source = code.findPart?.(part, implementation);
  const isBuiltIn =
    implementation.isKnownBug === true || (implementation === ours && isBuiltInScenario);
  const isForeign = origin !== 'reference' && !isBuiltIn && source?.isCopy !== true;
  if (!isForeign && source?.isEdited !== true) return true;
  const isKept = source?.isKept === true || (isForeign && origin === 'unknown');
  const place =
    source === undefined || (isForeign && origin === 'user') ? '' : ` in ${source.file}`;
  code.warn(
    isKept
      ? `this plan keeps the ${part} of Faultlab ${faultlab}, so some of your code${place} ` +
          'may not have run; sweep to test it'
      : `this plan runs your ${part}${place} instead of that of Faultlab ${faultlab}, so the ` +
          'run may differ from the saved one',
  );
  return isKept;
}

/** The tester of a run, as far as the choice of its parts needs it. */
export type PlannedRun = Pick<Tester<unknown, unknown>, 'world'>;

/** Returns true if a run must use the version of a part from before a change. */
export function keepsEarlier(
  { world }: PlannedRun,
  change: ChangeName,
  part: PartName,
  origin?: PartOrigin,
): boolean {
  return world.predates(change, part, origin);
}

/** Warns if the user has changed a part whose earlier version a stored parameter selects. */
export function warnIfEdited(...part: Parameters<typeof keepsEarlier>): void {
  keepsEarlier(...part);
}

/** Returns `'user'` if one of the rules that `earlier` replaces is not the reference's. */
export function originOf<Rules>(
  rules: Rules,
  reference: Partial<Rules>,
  earlier: Partial<Rules>,
): PartOrigin {
  const names = Object.keys(earlier) as (keyof Rules)[];
  return names.every((name) => rules[name] === reference[name]) ? 'reference' : 'user';
}

/** Some rules of a protocol, as they were before a change. */
export interface EarlierRules<Rules> {
  readonly change: ChangeName;
  readonly part: PartName;
  /** Today's rules, from which those of the user differ. */
  readonly reference: Partial<Rules>;
  readonly earlier: Partial<Rules>;
}

/** Returns the rules with which a plan runs. */
export function withEarlierRules<Rules extends object>(
  t: PlannedRun,
  rules: Rules,
  { change, part, reference, earlier }: EarlierRules<NoInfer<Rules>>,
): Rules {
  const origin = originOf(rules, reference, earlier);
  return keepsEarlier(t, change, part, origin) ? { ...rules, ...earlier } : rules;
}
