/** Decides whether a violation of Raft's invariants explains a failed test, and describes it. */
import { RAFT_CHECKS } from '../../../../raft/checking/check-names.ts';
import { describeFrame } from '../stacks.ts';
import { APPLY_ORDER, SNAPSHOT_COVERAGE, type BrokenRule } from './blame.ts';
import { groupOf, studentFrames } from './raw-trace.ts';
import { RPC_RULES } from './rpc-rules.ts';

/** The number of callers that are named, because the statement is often in a small helper. */
const MAX_CALLERS = 2;

/** The guarantees about logs on which a user of Raft relies. Most rules only protect these. */
const LOG_GUARANTEES = [
  RAFT_CHECKS.logMatching,
  RAFT_CHECKS.leaderCompleteness,
  RAFT_CHECKS.stateMachineSafety,
  SNAPSHOT_COVERAGE,
];

/** The guarantees whose violation can lead to a message of the tester. The first match wins. */
const GUARANTEES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/out of order|snapshot/i, [APPLY_ORDER, SNAPSHOT_COVERAGE]],
  [/\(>1\) leaders/, [RAFT_CHECKS.electionSafety]],
  [/claims to be leader/, [RAFT_CHECKS.electedByMajority]],
  [/no majority/, [RAFT_CHECKS.commitRule, ...LOG_GUARANTEES]],
  [/leader|term/, []],
];

/** A step is taken for the cause of another only if it is at most this many µs older. */
const NEAR_US = 3e6;

/** A step that has broken a rule, and the violation of a guarantee that has followed it. */
export interface WrongStep {
  readonly broken: BrokenRule;
  readonly harm?: BrokenRule | undefined;
}

/**
 * Returns the first violation of a guarantee that fits the tester's message, with the step that has
 * prepared it. Other broken rules are harmless as far as this run shows.
 * @param sinceUs guarantees that were broken before this time are ignored
 */
export function findWrongStep(
  violations: readonly BrokenRule[],
  reason: string,
  sinceUs: number = 0,
): WrongStep | undefined {
  const rules: readonly string[] =
    GUARANTEES.find(([pattern]) => pattern.test(reason))?.[1] ?? LOG_GUARANTEES;
  // The tester reports the first difference that was applied, so any below it were repaired.
  const index = Number(/commit index=(\d+)/.exec(reason)?.[1]);
  const isRepaired = ({ rule, subject }: BrokenRule): boolean =>
    rule === RAFT_CHECKS.stateMachineSafety && Number(subject?.['index']) < index;
  const fitting = violations.filter(
    (one) => rules.includes(one.rule) && one.timeUs >= sinceUs && !isRepaired(one),
  );
  const server = /server (\d+) apply out of order/.exec(reason)?.[1];
  const harm = fitting.find(({ node }) => server === undefined || node === `s${server}`);
  if (harm === undefined) return undefined;
  const causes = violations.filter(
    (one) =>
      one.rule !== harm.rule &&
      one.event <= harm.event &&
      groupOf(one.node) === groupOf(harm.node) &&
      leadsTo(one, harm),
  );
  const nodes: unknown[] = [harm.subject?.['node'], harm.node].flat();
  const cause =
    causes.findLast(({ node }) => nodes.includes(node)) ??
    causes.findLast((one) => affectsOthers(one, harm));
  if (cause === undefined) return { broken: harm };
  // A state that breaks a rule is reported again after each change, until it ends.
  const first = causes.find(
    ({ message }) => cause.isLatestChange === true && message === cause.message,
  );
  return { broken: cause.pointer === undefined ? (first ?? cause) : cause, harm };
}

/** Returns true if a step can have led to a violation on servers other than its own. */
function affectsOthers({ rule, subject }: BrokenRule, harm: BrokenRule): boolean {
  if (harm.rule === RAFT_CHECKS.electionSafety) return true;
  return rule === RAFT_CHECKS.commitRule && subject?.['index'] === harm.subject?.['index'];
}

/** Returns true if an earlier violation is about the same election or the same entry. */
function leadsTo(
  { rule, range, subject = {}, node, timeUs }: BrokenRule,
  harm: BrokenRule,
): boolean {
  const { term, index } = harm.subject ?? {};
  if (typeof index !== 'number') return term !== undefined && subject['term'] === term && !range;
  // A log that is too short still matches the others.
  if (rule === RPC_RULES.truncation && harm.rule === RAFT_CHECKS.logMatching) return false;
  // Of all wrong steps, only the removal of an entry makes an applier skip it.
  if (harm.rule === APPLY_ORDER && rule !== RPC_RULES.truncation) return false;
  if (range !== undefined) {
    const isLasting = node === harm.node && rule !== RPC_RULES.truncation;
    return (
      range[0] <= index && (index <= range[1] || (isLasting && harm.timeUs - timeUs < NEAR_US))
    );
  }
  if (rule === RPC_RULES.ownTerm || rule === RAFT_CHECKS.electionSafety)
    return harm.timeUs - timeUs < NEAR_US;
  if (LOG_GUARANTEES.includes(rule)) return false;
  const isElection = node === harm.node && term !== undefined && subject['term'] === term;
  return isElection || Number(subject['index']) >= index;
}

/** Returns a wrong RPC that was still being repeated at the end of a run without progress. */
export function repeatedWrongStep(
  violations: readonly BrokenRule[],
  endUs: number,
): WrongStep | undefined {
  const recent = violations.filter(({ timeUs }) => endUs - timeUs < 2 * NEAR_US);
  const broken = [RPC_RULES.ownLog, RPC_RULES.ownTerm, RPC_RULES.storage]
    .map((rule) => recent.filter((one) => one.rule === rule))
    .find((same) => same.length > 0 && same.at(-1)!.timeUs - same[0]!.timeUs > NEAR_US / 3)
    ?.at(-1);
  return broken && { broken };
}

/** Returns the violation to mention if none is known to have led to the failure. */
export function mostSerious(violations: readonly BrokenRule[]): BrokenRule | undefined {
  return findWrongStep(violations, '')?.broken ?? violations[0];
}

/** Says when a rule was broken and how, and names the statement if there is evidence for one. */
export function describeViolation(broken: BrokenRule, module: string): string {
  const { message, node, timeUs, site, action, isLatestChange } = broken;
  const [frame] = studentFrames(site.stack, module);
  // The state is checked only at certain statements, so a rule may have been broken earlier.
  const isExact = isLatestChange !== true || broken.pointer !== undefined;
  const violation = `${isExact ? 'at' : 'by'} ${(timeUs / 1e6).toFixed(3)} s, ${message}.`;
  if (isLatestChange === true || frame === undefined) return violation;
  return `${violation} ${node} ${action} at ${describeFrame(frame)}.`;
}

/**
 * Returns a few lines: the violation, the statement, and its callers.
 * @param module the import path of the labs
 */
export function describeWrongStep(broken: BrokenRule, module: string): string[] {
  const { rule, message, node, event, timeUs, site, action } = broken;
  const [frame, ...callers] = studentFrames(site.stack, module).map(describeFrame);
  return [
    `Wrong step: event ${event} at ${(timeUs / 1e6).toFixed(3)} s: ${message}`,
    `  ${node} ${action}${frame === undefined ? '' : ` at ${frame}`}`,
    ...callers.slice(0, MAX_CALLERS).map((caller) => `    called from ${caller}`),
    `  Rule: ${rule}`,
  ];
}
