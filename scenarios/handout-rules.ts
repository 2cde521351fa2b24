/**
 * Connects the labs' checks with the rules of their handouts. A check is listed under a rule only
 * if every failure of the check breaks that rule, because reports cite the rule as a fact. A check
 * that another component can make fail is therefore not listed under the rules of one component.
 */
import { z } from 'zod';
import type { HandoutRule } from '../framework/definitions/define/handout-rule.ts';
import type { Hint } from '../framework/pack/pack.ts';
import { asCourseScenario, type Scenario } from '../framework/definitions/define/scenario.ts';
import { CHECK_RULES } from '../framework/harness/run/run-checks.ts';
import { withSkippableFaults } from '../framework/authoring/workload/rpc-faults.ts';
import { observers } from './stricter.ts';
import { checkClasses } from './check-classes.ts';
import { turningOff } from '../framework/definitions/define/check-switches.ts';

const checkRulesField = turningOff(
  'the rules of the handout',
  false,
  z
    .boolean()
    .optional()
    .describe('false lets a run continue after a call that breaks a rule of the handout'),
);

/** The name of a check. If the check covers several rules, also the `field` of its subject. */
type RuleCheck = string | readonly [check: string, field: string];

/** One numbered list of rules in a handout. */
export interface RuleList {
  /** The name of the list in a citation, such as `lab 3D` or `the clerk in lab 2`. */
  readonly name: string;
  readonly part: string;
  /** The section whose first numbered list this is; see {@link HandoutRule.handout}. */
  readonly handout: string;
  /**
   * The names of each rule's own checks, by the rule's number. The list is empty if breaking the
   * rule shows only as the failure of a more general rule.
   */
  readonly rules: Readonly<Record<number, readonly RuleCheck[]>>;
  /** The checks of the part's table of limits. */
  readonly limits?: readonly string[];
  /** Matches the disks whose loss the lab must survive. By default, it may rely on every disk. */
  readonly expendableDisks?: RegExp;
  /** The default for the scenarios of this lab, and of the labs that build on it. */
  readonly brokenAssumptions?: Scenario['brokenAssumptions'];
}

/**
 * Returns the scenarios of a lab, with what a grade needs to report their failures.
 * @param lists the lab's rules, followed by those of the labs below it. The first match counts.
 */
export function withRules(scenarios: readonly Scenario[], lists: readonly RuleList[]): Scenario[] {
  const rules = new Map<string, HandoutRule>();
  for (const { name, part, handout, rules: numbered, limits = [] } of lists.toReversed()) {
    for (const check of limits)
      rules.set(check, { title: `the Limits table of lab ${part}`, part, handout });
    for (const [number, checks] of Object.entries(numbered)) {
      const rule = { title: `rule ${number} of ${name}`, part, handout, number: Number(number) };
      for (const check of checks.map((one) => [one].flat().join('/')))
        rules.set(check, observers.includes(check) ? { ...rule, isJudgedAtCall: true } : rule);
    }
  }
  const ruleOf: Scenario['ruleOf'] = (check, { field = '' } = {}) =>
    rules.get(`${check}/${[field].flat()[0]}`) ?? rules.get(check);
  const trustedDisks = { expendable: lists[0]?.expendableDisks };
  const usual = lists.find(({ brokenAssumptions }) => brokenAssumptions)?.brokenAssumptions;
  return scenarios.map(withSkippableFaults).map((scenario) => {
    const params = scenario.params.extend({ [CHECK_RULES]: checkRulesField });
    const assumed = usual && { brokenAssumptions: scenario.brokenAssumptions ?? usual };
    return {
      ...asCourseScenario(scenario),
      ...assumed,
      params,
      ruleOf,
      observers,
      checkClasses,
      trustedDisks,
      isBuiltIn: true,
    };
  });
}

/**
 * Returns the hints of a lab, which ask no questions. A hint is shown only for a check that cites
 * no rule. Such a check has many possible causes, and a question would guess at one of them.
 */
export function labHints(hints: readonly Omit<Hint, 'questions'>[]): Hint[] {
  return hints.map((hint) => ({ ...hint, questions: [] }));
}
