/** The exports that the other folders use. Users get only those of public.ts. */
export * from './public.ts';
export { lastingKinds, roles } from '../definitions/define/chaos.ts';
export { markDrawn } from '../../sim/faults/draw/drawn.ts';
export { faultFamilies } from '../definitions/define/cluster.ts';
export { asCourseScenario } from '../definitions/define/scenario.ts';
export { CORRECT, multipleChoice } from '../pack/multiple-choice.ts';
export {
  expectClientsDone,
  expectPrompt,
  refuseLong,
  settableMs,
  throughPhases,
} from '../definitions/define/phases.ts';
export { judgedOn } from '../definitions/judge/part-of-history.ts';
export { chaosProbes, seen } from '../definitions/judge/probes.ts';
export { witnessed, type Witnessed, byRequest } from '../definitions/judge/witness.ts';
export { deposeServers } from './system/deposed-server.ts';
export { minorityOf } from './system/spares.ts';
export { randomText } from './workload/growth.ts';
export { nthMessage } from './system/traffic.ts';
export { healToLan } from './system/cluster.ts';
export { EventDispatcher } from './system/events.ts';
export { drawBankClients, transfer } from './workload/bank-workload.ts';
export {
  recordsAreAtTheirOffsets,
  recordsAreUnique,
  writesAreConsistent,
  writesAreDefined,
} from './workload/file-checks.ts';
export { loadOfClient, withSameValue } from './workload/workload.ts';
export { FaultSwitch } from './workload/fault-switch.ts';
export { drawKeyed, keyedIntent, workFields } from './workload/keyed.ts';
export {
  addTextClient,
  drawReaderAndWriters,
  drawTextClients,
  drawTexts,
  recorded,
  textsAreLinearizable,
} from './workload/texts.ts';
export {
  accounts,
  accountsAreLinearizable,
  addTransactionClient,
  bankModel,
  FIRST_BALANCE,
  isRead,
  recordedTransact,
  transactionsAreSerializable,
  type Transaction,
} from './workload/transactions.ts';
export {
  countOutcomes,
  crashAtEach,
  expectLocksReleased,
  drawCrashes,
  tellCrashes,
  type TransactionState,
  transactionsText,
} from './workload/crash-table.ts';
export {
  awaitCrash,
  countReturned,
  drawInterruption,
  expectOtherShardsServe,
  isolationHint,
  planLostShard,
  repeatingClient,
  shardingHint,
} from './workload/partial-failures.ts';
export { LEVEL_CHECK } from './workload/causal-history.ts';
export { operationsPanel, valueCell } from './workload/causal-panels.ts';
export { balanceRequest, bankRequestsPanel, transferRequest } from './workload/bank-lessons.ts';
export { completedOperations, longestWaitMs } from './workload/latest-requests.ts';
export { textRequest, textRequestsPanel } from './workload/text-lessons.ts';
export { type ScriptedSession, scriptedSessions } from './workload/causal-workload.ts';
export { regionNames, steadyRegions } from '../definitions/define/regions.ts';
export {
  type Job,
  jobClient,
  type JobLoad,
  type JobOutcome,
  type JobPrograms,
  jobWorkload,
  serveJobs,
} from './workload/job-workload.ts';
export { callTask, taskGraphPanel, TaskMonitor, type TaskRun } from './workload/task-monitor.ts';
