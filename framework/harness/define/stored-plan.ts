/**
 * Opens the plans and links of earlier releases. This module changes only their data. They then run
 * in today's simulator, and no other module may ask which release has made a plan.
 */
import type { JsonObject, Plan } from './plan.ts';

/** The last release that has changed the run of a stored plan. Raise it with each such change. */
export const SAME_RUNS_SINCE = '0.18.0';

/** Options whose default has changed, and the values that a plan or link without them had. */
const FORMER_DEFAULTS: readonly (readonly [until: string, scenarios: RegExp, JsonObject])[] = [
  ['0.5.0', /^raft\//, { polls: true }],
  ['0.5.0', /^(raft|kvraft|shardkv)\/(?!hour)/, { persister: 'files' }],
  ['0.8.0', /^(kvraft|shardkv)\//, { load: 'steady' }],
  ['0.12.0', /^farm\//, { rejoins: false }],
];

/** Parameters and fields that only selected an earlier behaviour. Each is now always true. */
const RETIRED_PARAMS = new Set([
  ...['crashInReduce', 'lateReplies', 'followerMayLag'],
  ...['adaptsRetries', 'usesLateEpochs', 'numbersChanges'],
]);
const RETIRED_FIELDS = new Set(['fastSaves', 'adaptsTimeouts']);

/** The parts of a scenario that a migration needs. */
interface StoredScenario {
  readonly name: string;
  readonly params: { readonly shape: object };
  readonly formerDefaults?: JsonObject | undefined;
}

/** Returns a number that orders releases. Text that is not a version counts as the newest. */
function rankOf(version: string): number {
  const [, major, minor] = /^(\d+)\.(\d+)\./.exec(version) ?? [];
  return major === undefined ? Infinity : 1000 * Number(major) + Number(minor);
}

function isBefore(version: string, release: string): boolean {
  return rankOf(version) < rankOf(release);
}

/** Returns the warning for a plan whose run may not be the saved one, or undefined. */
export function otherWorldWarning(
  { params: { shape } }: StoredScenario,
  { faultlab, params }: Plan,
): string | undefined {
  const retired = [...RETIRED_PARAMS].find((name) => params[name] === false && !(name in shape));
  if (!isBefore(faultlab, SAME_RUNS_SINCE) && retired === undefined) return undefined;
  const cause =
    retired === undefined
      ? `is from Faultlab ${faultlab}, whose simulator differed`
      : `sets ${retired}=false, which no longer exists`;
  return (
    `this plan ${cause}, so this may not be the saved run, and a pass does not show that a ` +
    'failure is fixed; sweep to try other seeds'
  );
}

/** Returns the JSON of a stored plan without the fields that no longer exist. */
export function withoutRetiredFields(stored: unknown): unknown {
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored)) return stored;
  return Object.fromEntries(Object.entries(stored).filter(([name]) => !RETIRED_FIELDS.has(name)));
}

/** Returns the parameters of a link, which omits those that had their default. */
export function linkedParams(
  { name, params: { shape } }: StoredScenario,
  faultlab: string,
  params: JsonObject,
): JsonObject {
  const former = FORMER_DEFAULTS.filter(
    ([until, scenarios]) => isBefore(faultlab, until) && scenarios.test(name),
  ).flatMap(([, , values]) => Object.entries(values).filter(([key]) => key in shape));
  const kept = Object.entries(params).filter(([key]) => key in shape || !RETIRED_PARAMS.has(key));
  return Object.fromEntries([...former, ...kept]);
}

/** Returns the parameters of a stored plan, as today's scenario takes them. */
export function migratedParams(scenario: StoredScenario, { faultlab, params }: Plan): JsonObject {
  return { ...scenario.formerDefaults, ...linkedParams(scenario, faultlab, params) };
}

/** The fields in which the run spec of a link records the version that has first shared it. */
export interface LinkOrigin {
  /** The version that has first shared the run. Default: the current version. */
  readonly faultlab?: string | undefined;
  /** In an earlier link, true stands for `faultlab: '0.4.0'`. */
  readonly hasFormerDefaults?: boolean | undefined;
  /** In an earlier link, false stands for `faultlab: '0.11.0'`. */
  readonly fastSaves?: boolean | undefined;
}

/** Records in a link's spec that it is from another simulator, so that it can be shared again. */
export function withOrigin<S extends LinkOrigin>(spec: S, sharedBy: string): S {
  const { hasFormerDefaults, fastSaves, ...others } = spec;
  const flagged = hasFormerDefaults === true ? '0.4.0' : fastSaves === false ? '0.11.0' : undefined;
  const faultlab = spec.faultlab ?? flagged ?? sharedBy;
  return { ...others, ...(isBefore(faultlab, SAME_RUNS_SINCE) && { faultlab }) } as S;
}
