/** Chooses between a broken rule, a stall and the tester's own view to explain a test of Raft. */
import { startAt } from '../../../../framework/definitions/recording/diagnosis.ts';
import {
  isChange,
  writeText,
  type Start,
} from '../../../../framework/definitions/recording/recording.ts';
import type { TestOutcome } from '../test-output.ts';
import type { BrokenRule } from './blame.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import type { FailureFacts } from './facts.ts';
import { findStatement } from './find-step.ts';
import { explainComplaint } from './raft-complaints.ts';
import { describeViolation, findWrongStep, repeatedWrongStep } from './wrong-step.ts';
import { RPC_RULES } from './rpc-rules.ts';

/** A violation explains a stall only within this many µs before the tester's verdict. */
const STALL_US = 15e6;

/** The tester waits 2 s before it checks that a minority has committed nothing. */
const MINORITY_US = 2.2e6;

/** Refines the general facts about a failure of one of Raft's own tests. */
export function raftFacts(
  traced: ConvertedTrace,
  outcome: TestOutcome,
  facts: FailureFacts,
): FailureFacts {
  const [{ violations, trace, module }, { reason = '' }] = [traced, outcome];
  const endUs = trace.length === 0 ? 0 : trace.at(trace.length - 1).timeUs;
  const isStall = facts.class === 'liveness';
  const sinceUs = reason.includes('no majority')
    ? endUs - MINORITY_US
    : isStall
      ? endUs - STALL_US
      : 0;
  let wrong =
    facts.class === 'performance' ? undefined : findWrongStep(violations, reason, sinceUs);
  const repeated = isStall ? repeatedWrongStep(violations, endUs) : undefined;
  // A leader that has won with stale votes still replicates, so it does not explain a diagnosis.
  if (repeated?.broken.rule !== RPC_RULES.ownTerm || facts.diagnosis === undefined)
    wrong ??= repeated;
  if (wrong === undefined) {
    if (facts.diagnosis !== undefined) return facts;
    const complaint = explainComplaint(traced, reason);
    // If the group looks healthy at the end, the tester is waiting for an entry that is gone.
    const isLost = complaint === undefined && isStall && outcome.stop === undefined;
    wrong = isLost ? findWrongStep(violations, reason) : undefined;
    if (wrong === undefined) return { ...facts, ...complaint };
  }
  const { broken, harm } = wrong;
  const findings = [
    `Wrong step: ${describeViolation(broken, module)}`,
    harm === undefined ? `Rule: ${broken.rule}.` : `Then, ${describeViolation(harm, module)}`,
    ...(facts.diagnosis === undefined ? [] : [facts.diagnosis.finding]),
  ];
  const { event, subject } = broken;
  return { event, subject, findings, related: [], starts: startsOf(traced, broken), broken };
}

/** Returns the statement in which a server broke a rule, or else the one that made its state. */
function startsOf(traced: ConvertedTrace, broken: BrokenRule): Start[] {
  const { pointer, isLatestChange = false, isUncertain = false } = broken;
  const pointed = pointer && startAt(traced.recording, pointer);
  if (pointed !== undefined) return [pointed];
  const step = findStatement(traced, broken.node, broken.siteEvent, broken.site);
  if (step === undefined) return [];
  if (isUncertain) return [{ step: step.id, remark: 'made the last save' }];
  if (!isLatestChange) return [{ step: step.id, remark: 'took the step described above' }];
  // A server that has changed nothing is known only by its last Unlock, which explains nothing.
  const write = step.writes.find(isChange);
  return write === undefined ? [] : [{ step: step.id, remark: writeText(write) }];
}
