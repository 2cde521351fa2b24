/** @module The API for defining a system's scenarios. See CONTRIBUTING.md for a guide. */
export {
  drawChaos,
  drawWorld,
  lastingKinds,
  planChaos,
  replicatedKinds,
  roles,
  type Chaos,
  type ChaosPlan,
  type Worlds,
} from './define/chaos.ts';
export { type Bug, definePack, type PackDefinition } from './pack/define-pack.ts';
export type * from './earlier-names.ts';
export type { AutoFaults } from './define/auto-faults.ts';
export { type Script, withScript } from './define/script.ts';
export { experiments } from './define/experiments.ts';
export type { BugDiff, Challenge, Goal, Milestone } from './pack/challenge.ts';
export type {
  CastEntry,
  Highlight,
  Lesson,
  LessonStep,
  Measure,
  Prediction,
  Slider,
  SliderStop,
} from './pack/lesson.ts';
export type { Move } from './pack/moves.ts';
export { CORRECT, multipleChoice } from './pack/multiple-choice.ts';
export type {
  ClientOperation,
  ClusterState,
  DeliveredMessage,
  FieldUpdate,
  NodeState,
  StoredEntry,
} from './pack/cluster-state.ts';
export {
  type ClientRequest,
  clusterView,
  type ClusterView,
  type NodeLook,
  type NodeTimer,
} from './pack/cluster-view.ts';
export type {
  ColorKey,
  DataCell,
  DataRow,
  DataTable,
  Graph,
  GraphEdge,
  GraphVertex,
  IntervalBar,
  IntervalMark,
  IntervalRow,
  LogCell,
  LogGrid,
  LogRow,
  OwnedShard,
  Panel,
  QuorumCounter,
  QuorumCounters,
  ShardOwner,
  ShardOwners,
  TimeIntervals,
  Tone,
  Tree,
  TreeItem,
} from './pack/panels.ts';
export type { RunSpec } from './pack/run-spec.ts';
export type { Figure, FigureCurve, FigureKind, FigurePoint } from './pack/figure.ts';
export { type HistoryLine, NO_ANSWER, NO_EFFECT } from './define/history.ts';
export { addFleet, fleet, runsReference } from './define/fleet.ts';
export type { Hint, Pack } from './pack/pack.ts';
export {
  expectClientsDone,
  expectPrompt,
  finishAfterHealing,
  phaseFields,
  refuseLong,
  settableMs,
  throughPhases,
} from './define/phases.ts';
export type { ClientPlan, Intent, Plan } from './define/plan.ts';
export {
  defineScenario,
  type ClusterInvariant,
  type DrawStream,
  type Scenario,
  type ScenarioDefinition,
  type Selector,
} from './define/scenario.ts';
export type { KnownBug } from './define/known-bug.ts';
export type { FieldsView, LogView, TableView, View as PackView } from './pack/view.ts';
export type { Description, InjectedFault, Tester } from './define/tester.ts';
export type { LastEntry, MessageLabel, MessagesView, Sent } from './pack/view.ts';
export { consistent, isolated } from './judge/levels.ts';
export { linearizable } from './judge/linearizable.ts';
export { namingAnomalies, type RegisterView } from './judge/name-anomaly.ts';
export { judgedOn } from './judge/part-of-history.ts';
export { chaosProbes, oneRunIn, seen, withFault } from './judge/probes.ts';
export type { Check } from './judge/check.ts';
export { witnessed, type Witnessed, byRequest } from './judge/witness.ts';
export { defineSystem } from './system/define-system.ts';
export { type Adversary, type Lie, liarsOf } from './system/adversary.ts';
export type { Reseal } from './system/falsify.ts';
export {
  type DeposedSide,
  type DepositionOptions,
  deposeServers,
} from './system/deposed-server.ts';
export {
  notFrom,
  type RestrictedMessage,
  type Restriction,
  type Restrictions,
} from './system/restrictions.ts';
export { minorityOf, type Spares } from './system/spares.ts';
export { anyMinority, anyOf, inEachGroup, type Outage, type OutageKind } from './system/outages.ts';
export { type Cost, expectBoundedGrowth, type Growth, randomText } from './workload/growth.ts';
export { type MessageFilter, nthMessage, runningNode, Traffic } from './system/traffic.ts';
export type { CrashTolerance } from './system/standard-faults.ts';
export { healToLan } from './system/cluster.ts';
export type {
  ClientSide,
  Cluster,
  NodeContext,
  Role,
  StandardScenarioName,
  SystemDefinition,
  SystemParams,
  SystemScenario,
} from './system/definition.ts';
export { EventDispatcher } from './system/events.ts';
export type {
  EventCheck,
  EventInvariant,
  EventSource,
  Report,
  SystemEvent,
} from './system/events.ts';
export { bankWorkload, drawBankClients, transfer } from './workload/bank-workload.ts';
export {
  type FileInput,
  type FileResult,
  recordsAreAtTheirOffsets,
  recordsAreUnique,
  writesAreConsistent,
  writesAreDefined,
} from './workload/file-checks.ts';
export { type FileClient, fileWorkload } from './workload/file-workload.ts';
export { type DirectoryClient, directoryWorkload } from './workload/directory-workload.ts';
export { stringWorkload } from './workload/string-workload.ts';
export {
  type ClientLoad,
  type ClientNeeds,
  loadOfClient,
  type ParamFields,
  withSameValue,
  type Workload,
} from './workload/workload.ts';
export { FaultSwitch } from './workload/fault-switch.ts';
export { drawClients, remainingIntents } from './workload/clients.ts';
export { addClosedLoop } from './workload/closed-loop.ts';
export { drawKeyed, keyedIntent, workFields } from './workload/keyed.ts';
export {
  addTextClient,
  appendOps,
  drawReaderAndWriters,
  drawTextClients,
  drawTexts,
  recorded,
  registerOps,
  type TextClerk,
  textsAreLinearizable,
} from './workload/texts.ts';
export {
  accounts,
  accountsAreLinearizable,
  addTransactionClient,
  auditAtEnd,
  bankModel,
  drawTransactions,
  FIRST_BALANCE,
  isRead,
  recordedTransact,
  type Step,
  transactionsAreSerializable,
  type Transact,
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
export { LEVEL_CHECK, satisfiesLevel } from './workload/causal-history.ts';
export { operationsPanel, valueCell } from './workload/causal-panels.ts';
export { balanceRequest, bankRequestsPanel, transferRequest } from './workload/bank-lessons.ts';
export { completedOperations, longestWaitMs } from './workload/latest-requests.ts';
export { textRequest, textRequestsPanel } from './workload/text-lessons.ts';
export {
  type CausalClerk,
  type CausalOptions,
  causalWorkload,
  type ScriptedSession,
  scriptedSessions,
  type Site,
} from './workload/causal-workload.ts';
export { regionNames, steadyRegions } from './workload/regions.ts';
export {
  type Job,
  jobClient,
  type JobLoad,
  type JobOutcome,
  type JobPrograms,
  jobWorkload,
  serveJobs,
  type SubmitJob,
} from './workload/job-workload.ts';
export { callTask, taskGraphPanel, TaskMonitor, type TaskRun } from './workload/task-monitor.ts';
