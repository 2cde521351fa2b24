/**
 * @module
 * The simulator: kernel, randomness, nodes, network, disks and faults. It is independent of any
 * protocol.
 */
export { World } from './world.ts';
export type { RunLimits, Selectors, WorldOptions } from './world-options.ts';
export type { Host, PromiseCount } from './kernel/host.ts';
export { LeakError, type Failure, type Problem, type Subject } from './kernel/failure.ts';
export { NotImplemented } from './kernel/not-implemented.ts';
export { hashString } from './kernel/digest.ts';
export type { Monitor } from './kernel/kernel.ts';
export type { Owner } from './kernel/event.ts';
export type { Env, Interval, Peer, Program, TypedPeer } from './machine/env.ts';
export { firstRequestNumber } from './machine/request-numbers.ts';
export type {
  CallHandler,
  CallOptions,
  MessageHandler,
  ReplyToken,
  SendOptions,
} from './network/endpoint.ts';
export type { CallRecorder, CallTime } from './node/code-point.ts';
export type {
  Component,
  DefineInvariant,
  LabInvariant,
  NodeState,
  Step,
  StepCheck,
} from './machine/lab-invariant.ts';
export type { Invariant, ShownState, StateChange } from './machine/state-board.ts';
export type { Timer } from './node/timer.ts';
export type { Channel, Received } from './node/channel.ts';
export type { Machine, NodeOptions } from './machine/machine.ts';
export type { BlockedMutex } from './node/blocked-mutex.ts';
export type { Condition, Mutex } from './node/mutex.ts';
export type { WaitGroup } from './node/wait-group.ts';
export type { Disk } from './disk/disk.ts';
export { DiskError, type DiskErrorCode } from './disk/disk-error.ts';
export { clockProfiles, type ClockProfile } from './clocks/clock-profile.ts';
export { diskProfiles, type DiskProfile } from './disk/disk-profile.ts';
export {
  hardwareProfiles,
  type HardwareProfile,
  type HardwareSettings,
} from './hardware/hardware-profile.ts';
export { bulk, type BulkReply } from './network/bulk.ts';
export { LaterReply } from './network/later-reply.ts';
export type { Counters } from './network/counters.ts';
export type { SentMessage } from './network/wiretap.ts';
export { profiles, type NetworkProfile, type NetworkSettings } from './network/profile.ts';
export type { MessageOverride, OverrideFate } from './network/override.ts';
export type { FaultBudget } from './faults/budget.ts';
export type { Window } from './faults/draw/patterns.ts';
export type { Cast, RecipeName } from './faults/draw/recipes.ts';
export type { DiskRecipe } from './faults/draw/disk-recipes.ts';
export type { Kinds, SwarmOptions } from './faults/draw/swarm.ts';
export type { AimedFaults, AimedKind } from './faults/draw/aimed.ts';
export { crashPointsOf, type CrashPointChoice } from './faults/list-crash-points.ts';
export type { FaultAction, FaultNow } from './faults/kinds.ts';
export type { Messages, NodeTarget } from './faults/target.ts';
export { PlanError } from './plan/plan-error.ts';
export type { Ties, WorldPlan } from './world-plan.ts';
export type { Random } from './random/random.ts';
export type { Bucket, HistogramData } from './metrics/histogram.ts';
export type { Fold, SeriesData } from './metrics/series.ts';
export type { Meter, MeterSource } from './metrics/meter.ts';
export type { CounterRow, MeasureRow, MetricKey, MetricsData } from './metrics/metrics.ts';
export { RunMetrics, type FaultTime } from './metrics/run-metrics.ts';
export { Trace } from './trace/trace.ts';
export type { EventKindName, NoteKind, TraceRecord, TraceSink } from './trace/record.ts';
export type { TraceColumns } from './trace/columns.ts';
export type { TraceLevel } from './trace/level.ts';
