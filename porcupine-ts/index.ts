/** The exports that the other folders use. Users get only those of public.ts. */
export * from './public.ts';
export { describeCall } from './explain/describe.ts';
export { effectOfFailed } from './failed-effect.ts';
export type { AnyModel } from './model/model.ts';
export { isPending } from './history/operation.ts';
export { consistencyLevels } from './levels/consistency/anomalies.ts';
export { hasConsistencyLevels } from './levels/consistency/check-consistency.ts';
export { describeAnomaly, describeLevel } from './levels/describe-levels.ts';
export { allIsolationLevels } from './levels/transactions/isolation-level.ts';
export { parseJsonExactly } from './formats/exact-numbers.ts';
export { formatOf, transactionModelOf } from './formats/format-of.ts';
export type { HistoryLineMetadata } from './formats/history-line.ts';
export { siftJsonl } from './formats/sift-jsonl.ts';
export { models } from './models/index.ts';
export { startingFrom, stateOfKey } from './models/initial-state.ts';
export { transactionModels } from './models/transactions.ts';
