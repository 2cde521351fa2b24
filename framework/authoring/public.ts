/** The part of `faultlab/scenarios` that the built-in systems use too. */
export {
  drawChaos,
  planChaos,
  replicatedKinds,
  type Chaos,
  type ChaosPlan,
  type Worlds,
} from '../definitions/define/chaos.ts';
export { type Bug, definePack, type PackDefinition } from '../pack/define-pack.ts';
export type { AutoFaults } from '../definitions/define/auto-faults.ts';
export { experiments } from '../definitions/define/experiments.ts';
export type { BugDiff, Challenge, Goal, Milestone } from '../pack/challenge.ts';
export type {
  CastEntry,
  Highlight,
  Lesson,
  LessonStep,
  Measure,
  Prediction,
  Slider,
  SliderStop,
} from '../pack/lesson.ts';
export type { Move } from '../pack/moves.ts';
export type {
  ClientOperation,
  ClusterState,
  DeliveredMessage,
  FieldUpdate,
  NodeState,
  StoredEntry,
} from '../pack/cluster-state.ts';
export {
  type ClientRequest,
  clusterView,
  type ClusterView,
  type NodeLook,
  type NodeTimer,
} from '../pack/cluster-view.ts';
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
} from '../pack/panels.ts';
export type { RunSpec } from '../pack/run-spec.ts';
export type { Figure, FigureCurve, FigureKind, FigurePoint } from '../pack/figure.ts';
export { type HistoryLine, NO_ANSWER, NO_EFFECT } from '../definitions/define/history.ts';
export { fleet, runsReference } from '../definitions/define/fleet.ts';
export type { Hint, Pack } from '../pack/pack.ts';
export { finishAfterHealing, phaseFields } from '../definitions/define/phases.ts';
export type { ClientPlan, Intent, Plan } from '../definitions/define/plan.ts';
export {
  defineScenario,
  type ClusterInvariant,
  type DrawStream,
  type Scenario,
  type ScenarioDefinition,
  type Selector,
} from '../definitions/define/scenario.ts';
export type { KnownBug } from '../definitions/define/known-bug.ts';
export type { FieldsView, LogView, TableView, View as PackView } from '../pack/view.ts';
export type { Description, InjectedFault, Tester } from '../definitions/define/tester.ts';
export type { LastEntry, MessageLabel, MessagesView, Sent } from '../pack/view.ts';
export { consistent, isolated } from '../definitions/judge/levels.ts';
export { linearizable } from '../definitions/judge/linearizable.ts';
export { oneRunIn } from '../definitions/judge/probes.ts';
export type { Check } from '../definitions/define/check.ts';
export { defineSystem } from './system/define-system.ts';
export { type Adversary, type Lie, liarsOf } from './system/adversary.ts';
export type { Reseal } from './system/falsify.ts';
export {
  notFrom,
  type RestrictedMessage,
  type Restriction,
  type Restrictions,
} from './system/restrictions.ts';
export type { Spares } from './system/spares.ts';
export { anyMinority, anyOf, inEachGroup, type Outage, type OutageKind } from './system/outages.ts';
export { type Cost, expectBoundedGrowth, type Growth } from './workload/growth.ts';
export { type MessageFilter, Traffic } from './system/traffic.ts';
export type { CrashTolerance } from './system/standard-faults.ts';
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
export type {
  EventCheck,
  EventInvariant,
  EventSource,
  Report,
  SystemEvent,
} from './system/events.ts';
export { bankWorkload } from './workload/bank-workload.ts';
export type { FileInput, FileResult } from './workload/file-checks.ts';
export { type FileClient, fileWorkload } from './workload/file-workload.ts';
export { type DirectoryClient, directoryWorkload } from './workload/directory-workload.ts';
export { stringWorkload } from './workload/string-workload.ts';
export type { ClientLoad, ClientNeeds, ParamFields, Workload } from './workload/workload.ts';
export { drawClients, remainingIntents } from '../definitions/define/clients.ts';
export { addClosedLoop } from './workload/closed-loop.ts';
export type { TextClerk } from './workload/texts.ts';
export type { Step, Transact } from './workload/transactions.ts';
export { satisfiesLevel } from './workload/causal-history.ts';
export {
  type CausalClerk,
  type CausalOptions,
  causalWorkload,
  type Site,
} from './workload/causal-workload.ts';
