/**
 * A checker for linearizability, weaker consistency levels and transaction isolation, which can be
 * used on its own with any history.
 *
 * @module
 */
export type { Annotation } from './annotation.ts';
export { checkOperations, checkOperationsAsync } from './check.ts';
export { checkEvents, checkEventsAsync } from './check-events.ts';
export type { CancelSignal, CheckOptions } from './check-options.ts';
export type {
  Attempt,
  Bottleneck,
  CheckResult,
  CheckVerdict,
  PartResult,
  UnknownReason,
  Violation,
} from './check-result.ts';
export { describeMinimal, type DescribeMinimalOptions } from './explain/core-text.ts';
export { describeOperation } from './explain/describe.ts';
export { minimise, type MinimalHistory, type MinimiseOptions } from './explain/minimise.ts';
export { type CallEvent, type Event, operationsOf, type ReturnEvent } from './history/events.ts';
export {
  linearizationInfo,
  type DescribedLinearization,
  type DescribedOperation,
  type DescribedPart,
  type DescribedViolation,
  type InfoLimits,
  type LinearizationInfo,
} from './linearization-info.ts';
export { HistoryError, type HistoryErrorPlace } from './history/history-error.ts';
export { ILLEGAL, type Advice, type DeadStates, type Model } from './model/model.ts';
export { toModel, type NondeterministicModel } from './nondeterministic-model.ts';
export { ModelError } from './model/model-error.ts';
export type { Operation } from './history/operation.ts';
export type { AnyHistory, RecordedOperation } from './history/recorded.ts';
export type { UncheckedResults, UnreadResult } from './reading/unchecked.ts';
export type { Ambiguity } from './reading/doubt.ts';
export { validateHistory } from './history/validate-history.ts';
export type { ConsistencyLevel } from './levels/consistency/anomalies.ts';
export {
  checkConsistency,
  type ConsistencyOptions,
} from './levels/consistency/check-consistency.ts';
export type {
  Anomaly,
  Dependency,
  DuplicateWrite,
  LevelLimits,
  LevelResult,
} from './levels/level-result.ts';
export {
  checkTransactions,
  type TransactionOptions,
} from './levels/transactions/check-transactions.ts';
export {
  type AnyIsolationLevel,
  isolationLevels,
  type IsolationLevel,
  type TransactionOperation,
} from './levels/transactions/isolation-level.ts';
export { OnlineChecker, type OnlineOptions } from './online/online-checker.ts';
export type { OnlineOperation, OperationId } from './model/online-operation.ts';
export type { OnlineEvidence, OnlineOutcome, OnlinePart } from './model/online-part.ts';
export type { OnlineResult, OnlineVerdict, OnlineViolation } from './online/online-result.ts';
export type { AnnotatedHistory, HistoryWarning } from './formats/annotated-history.ts';
export {
  parseAnnotatedHistory,
  parseHistory,
  type HistoryFormat,
} from './formats/parse-history.ts';
export { byKey, type Keyed } from './models/by-key.ts';
export {
  appendListModel,
  type AppendListInput,
  type AppendListOutput,
} from './models/append-list.ts';
export { appendModel, type AppendInput, type AppendOutput } from './models/append.ts';
export {
  casRegisterModel,
  type CasRegisterInput,
  type CasRegisterOutput,
} from './models/cas-register.ts';
export { counterModel, type CounterInput, type CounterOutput } from './models/counter.ts';
export { lockModel, type LockInput, type LockOutput, type LockState } from './models/lock.ts';
export {
  createLogModel,
  logModel,
  type LogInput,
  type LogOptions,
  type LogOutput,
} from './models/log.ts';
export { mutexModel, type MutexInput } from './models/mutex.ts';
export { openMaybe } from './models/open-maybe.ts';
export { queueModel, type QueueInput, type QueueOutput } from './models/queue.ts';
export {
  registerModel,
  type RegisterInput,
  type RegisterOutput,
  type RegisterValue,
} from './models/register.ts';
export type { Element, Sequence } from './models/sequence.ts';
export { setModel, type SetInput, type SetOutput } from './models/set.ts';
export {
  listAppendModel,
  rwRegisterModel,
  type MicroOperation,
  type TransactionInput,
  type TransactionOutput,
} from './models/transactions.ts';
export { versionedKvLabModel } from './models/versioned-kv-lab.ts';
export type {
  VersionedGet,
  VersionedGetOutput,
  VersionedKvInput,
  VersionedKvOperation,
  VersionedKvOutput,
  VersionedKvState,
  VersionedPut,
  VersionedPutOutput,
} from './exact/versioned-kv/operation.ts';
export { versionedKvModel } from './models/versioned-kv.ts';
export {
  writeOnceRegisterModel,
  type WriteOnceInput,
  type WriteOnceOutput,
} from './models/write-once-register.ts';
