import type { Pack } from '../../../../framework/pack/pack.ts';
import type { Start } from '../../../../framework/definitions/recording/recording.ts';
import type { RunResult } from '../../../../framework/definitions/judge/result.ts';
import type { TestOutcome } from '../test-output.ts';
import type { BrokenRule } from './blame.ts';
import type {
  CitedMessage,
  Diagnosis,
} from '../../../../framework/definitions/define/diagnosis.ts';

/** The facts about a failed test of the course from which its explanation starts. */
export interface FailureFacts extends Pick<RunResult, 'event' | 'subject'> {
  readonly class?: 'liveness' | 'performance';
  /** Sentences that precede the code. */
  readonly findings: readonly string[];
  /** The events that the findings are about, apart from the failing event. */
  readonly related: readonly number[];
  /** The statement that the findings are about, or one for each of two conflicting events. */
  readonly starts?: readonly Start[];
  /** The messages that the findings are about. */
  readonly messages?: readonly CitedMessage[];
  /** True if the solution has panicked or exited. */
  readonly isCrash?: boolean;
  /** True if the tester's message is unknown, so that no step may be blamed. */
  readonly isUnrecognized?: boolean;
  /** The violation of one of Raft's invariants that explains the failure. */
  readonly broken?: BrokenRule;
  /** The stage at which Raft was stuck. */
  readonly diagnosis?: Diagnosis | undefined;
}

/** The facts about a run that its trace does not contain. */
export interface FailureContext {
  readonly outcome: TestOutcome;
  readonly diagnoseStall: Pack['diagnoseStall'];
  /** True if the test checks Raft itself, and false if it checks a service. */
  readonly isRaftTest: boolean;
  /** Undefined if it is unknown how keys are mapped to shards. */
  readonly shardCount: number | undefined;
  /** True if the trace ends before the failure. */
  readonly isTruncated: boolean;
}
