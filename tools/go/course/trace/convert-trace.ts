/** Converts the raw records of a native run to a trace that `view` and `replay` can show. */
import type { Revealed } from '../../../../framework/definitions/define/revealed.ts';
import type {
  Recording,
  CodeSite,
  SendingStep,
} from '../../../../framework/definitions/recording/recording.ts';
import type { IgnoredAdvice } from '../../../../framework/definitions/define/check-class.ts';
import { StepLog } from '../../../../framework/definitions/recording/step-log.ts';
import type { Trace } from '../../../../sim/index.ts';
import type { RecordedCode } from '../../record/code-tables.ts';
import {
  firstSiteIn,
  startsWithReceive,
  StepOutput,
  StepReader,
} from '../../record/step-reader.ts';
import type { WatchInvariants } from '../../wasm/raft-fields/invariant-watch.ts';
import type { RaftFields } from '../../wasm/raft-fields/raft-fields.ts';
import { describeFrame } from '../stacks.ts';
import { NetworkFaults } from './partitions.ts';
import { describeChange, type BrokenRule } from './blame.ts';
import type { ClerkCall } from './clerk-calls.ts';
import type { ClerkOperation } from './history.ts';
import { LastSaves } from './last-saves.ts';
import { RaftChecks } from './raft-checks.ts';
import { indexOffsetIn } from './raft-requests.ts';
import { nodeName, studentFrames, type RawRecord, type RawSite } from './raw-trace.ts';
import { messageIdOf, RpcConverter, type Rpc } from './rpcs.ts';
import type { SavedEvents } from './saved-events.ts';
import { withGroupNames } from './server-names.ts';
import { TraceBuilder, type Actor } from './trace-builder.ts';

/** The facts about a solution that are needed to interpret its records. */
export interface TraceContext {
  /** The import path of the labs. */
  readonly module: string;
  /** The meaning of Raft's fields. Undefined if it is unknown. */
  readonly fields: RaftFields | undefined;
  readonly watch: WatchInvariants;
  readonly code: RecordedCode;
  /** The events of an earlier trace of the run, with which the new ones are matched. */
  readonly saved?: SavedEvents;
  /** If set, only the steps are kept that write to a location with this in its name. */
  readonly writtenName?: string | undefined;
  /** The time after which the records are ignored. Default: none is. */
  readonly untilNs?: number;
}

/** A message that the tester has received on a server's applyCh. */
export interface Applied {
  readonly actor: Actor;
  readonly event: number;
  readonly site: RawSite | null;
  /** Undefined if the message is neither a command nor a snapshot. */
  readonly index: number | undefined;
  readonly isSnapshot: boolean;
  readonly command: unknown;
}

export interface ConvertedTrace extends Pick<TraceContext, 'module'> {
  readonly trace: Trace;
  /** The servers' logs and votes, for the viewer's diagrams. */
  readonly revealed: readonly Revealed[];
  /** The violations of Raft's rules, in order. */
  readonly violations: readonly BrokenRule[];
  readonly advice: readonly IgnoredAdvice[];
  readonly applies: readonly Applied[];
  readonly saves: LastSaves;
  /** The operations that the tester has recorded for its check of linearizability. */
  readonly operations: readonly ClerkOperation[];
  readonly rpcs: readonly Rpc[];
  /** The tester's calls of clerks and controllers, in the order in which they started. */
  readonly calls: readonly ClerkCall[];
  readonly recording: Recording;
  /** The event up to which the recording has all code. Undefined if it lacks none. */
  readonly completeUntil: number | undefined;
  /** The last event whose code was dropped after it had been recorded, or 0. */
  readonly thinnedUntil: number;
  /** The part of the run whose details are left out. Raft's rules are checked only before it. */
  readonly gap: RawRecord<'gap'> | undefined;
  /** Returns the server or clerk with a number of the tracer. */
  readonly actorOf: (owner: number) => Actor;
}

/** After this many records, the conversion lets the process handle signals and other runs. */
const BATCH_SIZE = 2000;

/** If the conversion is interrupted, the result covers only the start of the run. */
export async function convertTrace(
  raw: readonly RawRecord[],
  context: TraceContext,
  interrupted?: AbortSignal,
): Promise<ConvertedTrace> {
  const records = withGroupNames(raw);
  const converter = new Converter(records, context);
  for (let i = 0; i < records.length; i += BATCH_SIZE) {
    if (interrupted?.aborted === true || records[i]!.ns > (context.untilNs ?? Infinity)) break;
    for (const record of records.slice(i, i + BATCH_SIZE)) converter.convert(record);
    await new Promise((resume) => setTimeout(resume));
  }
  const { trace, revealed } = converter.builder;
  const { checks, operations, calls, applies, saves, log, limitNs } = converter;
  const rpcs = converter.rpcs.all;
  for (const rpc of rpcs) calls.get(rpc.invocation)?.rpcs.push(rpc);
  const problems =
    limitNs === undefined
      ? []
      : [`to limit memory, code after ${(limitNs / 1e9).toFixed(3)} s is only partly recorded`];
  const { files, sites } = context.code;
  const { events, droppedUntil: thinnedUntil = 0 } = log.finish();
  const gapEnd = converter.paused.size > 0 ? converter.builder.event : converter.gapEnd;
  const droppedUntil = Math.max(thinnedUntil, gapEnd) || undefined;
  const gap = records.find((record) => record.kind === 'gap');
  const isChecked = ({ timeUs }: { timeUs: number }): boolean =>
    timeUs < Math.floor((gap?.ns ?? Infinity) / 1000);
  const violations = checks.violations.filter(isChecked);
  const { builder } = converter;
  return {
    ...{ trace, revealed, violations, applies, saves, operations, rpcs, gap },
    advice: [...checks.advice.values()]
      .filter(isChecked)
      .filter(({ check }) => violations.every(({ rule }) => rule !== check)),
    actorOf: (owner) => builder.actorOf({ owner }),
    module: context.module,
    calls: [...calls.values()],
    recording: { files, sites, events, droppedUntil, problems, sends: converter.sends },
    thinnedUntil,
    completeUntil: thinnedUntil > 0 ? 0 : converter.completeUntil,
  };
}

/** The code of this many events with a violation is never dropped. */
const KEPT_VIOLATIONS = 200;

/** Matches the runtime's functions that run deferred calls of a method that has not returned. */
const UNWINDING = /^runtime\.(gopanic|Goexit) /;

/** Returns true if a goroutine whose steps start at this site was woken by another goroutine. */
function isWakeUp({ kind, awaits }: CodeSite): boolean {
  return kind === 'resume' && (awaits === undefined || awaits === 'condition');
}

class Converter {
  readonly builder: TraceBuilder;
  readonly checks: RaftChecks;
  readonly operations: ClerkOperation[] = [];
  readonly applies: Applied[] = [];
  readonly saves = new LastSaves();
  private hasFailed = false;
  readonly rpcs: RpcConverter;
  readonly calls = new Map<number, ClerkCall>();
  readonly log = new StepLog();
  readonly sends: SendingStep[] = [];
  /** The step of the previous record that has started to wait, if that record is code. */
  private waitStep: number | undefined;
  /** The time at which a process first stopped recording its code. */
  limitNs: number | undefined;
  /** The processes that are not recording their code, and the last event of any earlier gap. */
  readonly paused = new Set<number>();
  gapEnd = 0;
  /** The last event before the first one whose code may be missing. */
  completeUntil: number | undefined;
  private loggedEvent = 0;
  private readonly output = new StepOutput(this.log);
  private readonly readers = new Map<number, StepReader>();
  private readonly context: TraceContext;
  private readonly network: NetworkFaults;
  /** The incarnation of each server that has started last. */
  private readonly started = new Map<string, Actor>();
  /** The call that has returned last on the goroutine that made each RPC. */
  private readonly returned = new Map<number | undefined, ClerkCall>();

  constructor(records: readonly RawRecord[], context: TraceContext) {
    this.context = context;
    this.builder = new TraceBuilder(records, context.saved);
    this.log.writtenName = context.writtenName;
    this.rpcs = new RpcConverter(this.builder, records, context.module);
    this.network = new NetworkFaults(this.builder);
    this.checks = new RaftChecks(
      this.builder,
      context.fields,
      context.watch,
      indexOffsetIn(records),
    );
  }

  convert(record: RawRecord): void {
    if (record.kind === 'code-limit' || record.kind === 'gap')
      this.completeUntil ??= Math.max(0, this.builder.event - 1);
    if (record.kind === 'code-limit') {
      this.limitNs ??= record.ns;
      this.paused.add(Math.max(0, -record.owner));
    } else if (record.kind === 'code' && this.paused.delete(record.process))
      this.gapEnd = this.builder.event;
    if (record.kind !== 'call') this.waitStep = undefined;
    if (['create', 'caller', 'code-limit', 'print-limit'].includes(record.kind)) return;
    const { builder, network } = this;
    if (record.kind === 'test-step') return builder.addTestStep(record);
    const actor = builder.actorOf(record);
    const isSetting = ['end', 'link', 'mode', 'peer', 'crash'].includes(record.kind);
    // The tester changes many endpoints for one partition, so wait until it is done.
    if (!isSetting) network.settle();
    builder.nowUs = Math.floor(record.ns / 1000);
    if (record.kind === 'crash') this.crash(nodeName(record.name));
    else if (isSetting) network.convert(record as Parameters<NetworkFaults['convert']>[0]);
    else if (actor.isUp) {
      if (actor.isServer && this.started.get(actor.node) !== actor) this.start(actor);
      const { length } = this.checks.violations;
      this.convertStep(record, actor);
      if (length < Math.min(this.checks.violations.length, KEPT_VIOLATIONS)) this.log.keepEvent();
    } else if (record.kind === 'code') {
      // The goroutines of a crashed server may still run, in the same process as the others.
      this.log.isOpen = false;
      this.readSteps(record);
      this.log.isOpen = true;
    } else if (record.kind === 'call' || record.kind === 'return')
      this.rpcs.convertOfKilled(record);
  }

  private noteGap(): void {
    const { builder } = this;
    builder.startEvent(builder.tester, { kind: 'action', label: 'untraced', node: undefined });
    this.gapEnd = builder.event;
    for (const call of this.calls.values()) call.spansGap ||= call.returned === undefined;
  }

  private readSteps({ process, steps }: RawRecord<'code'>): void {
    const { readers, context, output } = this;
    readers.getOrInsertComputed(process, () => new StepReader(context.code, output)).read(steps);
  }

  private addSteps(record: RawRecord<'code'>, actor: Actor): void {
    const { builder, rpcs, log } = this;
    const site = this.context.code.sites[firstSiteIn(record.steps) ?? -1];
    if (site === undefined || isWakeUp(site) || startsWithReceive(record.steps, this.context.code))
      builder.wake(actor, site?.within ?? 'return');
    else builder.resume(actor, site.within, rpcs.causeOf(actor, record.call));
    rpcs.continued(actor, record.call);
    if (this.loggedEvent !== builder.event)
      log.begin((this.loggedEvent = builder.event), actor.node);
    this.readSteps(record);
    this.waitStep = this.readers.get(record.process)!.waitStep;
  }

  /** The statement that makes a call is recorded right before it, and waits for its reply. */
  private noteSend(rpc: Rpc): void {
    const step = this.waitStep;
    if (step !== undefined) this.sends.push({ ...messageIdOf(rpc), step });
    this.waitStep = undefined;
  }

  private noteCall(record: RawRecord<'invoke' | 'result'>, actor: Actor): void {
    const { builder, calls } = this;
    const [own, caller] = studentFrames(record.stack, this.context.module);
    if (record.kind === 'invoke') {
      // A server's own clerks, and goroutines that a clerk has started, are not the tester's calls.
      if (own === undefined || caller !== undefined || actor.isServer) return;
      const { function: method } = own;
      builder.startEvent(actor, { kind: 'invoke', label: method });
      builder.note({ kind: 'invocation', label: method });
      // The goroutine continues from this event, and no longer from the reply to its last RPC.
      const last = this.rpcs.lastOf(record);
      if (last?.caller === actor) last.callerEvent = builder.event;
      calls.set(record.invocation, { node: actor.node, method, startNs: record.ns, rpcs: [] });
      return;
    }
    const call = calls.get(record.invocation);
    if (call === undefined || record.stack.some((frame) => UNWINDING.test(frame))) return;
    builder.wake(actor, call.method);
    builder.note({ kind: 'completion', label: call.method });
    call.returned = { ns: record.ns, event: builder.event };
    this.returned.set(record.call, call);
  }

  private convertStep(record: RawRecord, actor: Actor): void {
    const { builder, checks, rpcs } = this;
    const resume = (label: string): void =>
      builder.resume(actor, label, rpcs.causeOf(actor, record.call));
    if (record.kind === 'fields') this.changeFields(record, actor);
    else if (record.kind === 'gap') this.noteGap();
    else if (record.kind === 'exit') this.exit(record, actor);
    else if (record.kind === 'code') this.addSteps(record, actor);
    else if (record.kind === 'invoke' || record.kind === 'result') this.noteCall(record, actor);
    else if (record.kind === 'operation') {
      this.operations.push({ record, call: this.returned.get(record.call) });
    } else if (record.kind === 'print') {
      const lines = record.text.split('\n').filter((line) => !/^(=== RUN|\s*$)/.test(line));
      if (lines.length > 0) resume('print');
      // The report's headline already has the message with which the tester fails a test.
      this.hasFailed ||= !actor.isServer && record.text.startsWith('Fatal: ');
      const label = this.hasFailed && actor === builder.tester ? 'note' : 'output';
      for (const text of lines) builder.note({ kind: 'log', label, text });
    } else if (record.kind === 'save' && actor.isServer) {
      resume('persist');
      this.saves.add(actor.node, record);
      builder.note({ kind: 'save', label: 'save', payload: 'raft' });
      checks.saved(actor, record, studentFrames(record.site.stack, this.context.module).length > 0);
    } else if (record.kind === 'apply') {
      resume('apply');
      this.applies.push(appliedBy(actor, builder.event, record));
      this.remark(describeApply(this.applies.at(-1)!));
      checks.applied(actor, record);
    } else if (['call', 'handle', 'reply', 'return'].includes(record.kind)) {
      const rpc = rpcs.convert(record as Parameters<RpcConverter['convert']>[0]);
      if (rpc !== undefined && record.kind === 'call') this.noteSend(rpc);
      // Raft's rules are about running servers, whose state the trace has.
      if (rpc !== undefined && rpc.isOfKilled !== true && record.kind !== 'return')
        checks.onRpc(actor, rpc);
    }
  }

  private changeFields(record: RawRecord<'fields'>, actor: Actor): void {
    const { builder, context } = this;
    const caller = studentFrames(record.site.stack, context.module).at(-1)?.function ?? 'Make';
    builder.resume(actor, caller, this.rpcs.causeOf(actor, record.call));
    const changes = this.checks.update(actor, record, this.rpcs.lastOf(record));
    // If the meaning of the fields is unknown, show them under their own names.
    const scalars = changes.flatMap(({ name, value }) =>
      value === undefined ? [] : [[name, value]],
    );
    if (context.fields === undefined && scalars.length > 0) {
      builder.note({ kind: 'state', label: 'state', payload: Object.fromEntries(scalars) });
    }
    for (const change of changes) {
      const [frame] = studentFrames(change.site?.stack ?? [], context.module);
      if (frame !== undefined) this.remark(`${describeFrame(frame)} ${describeChange(change)}`);
    }
  }

  private start(actor: Actor): void {
    const { builder } = this;
    this.crash(actor.node);
    this.started.set(actor.node, actor);
    builder.startEvent(actor, { kind: 'start', label: 'start' });
    if (actor.incarnation > 1) builder.note({ kind: 'restart', label: 'restart' });
  }

  private exit({ code, stack }: RawRecord<'exit'>, { node }: Actor): void {
    const [frame] = studentFrames(stack, this.context.module);
    const place = frame === undefined ? '' : ` at ${describeFrame(frame)}`;
    this.crash(node, `exits with status ${code}${place}`);
  }

  private crash(node: string, label: string = 'crash'): void {
    const actor = this.started.get(node);
    if (actor?.isUp !== true) return;
    actor.isUp = false;
    this.builder.startEvent(actor, { kind: 'action', label: 'crash' });
    this.builder.note({ kind: 'crash', label });
  }

  private remark(text: string): void {
    this.builder.note({ kind: 'log', label: 'note', text });
  }
}

function appliedBy(actor: Actor, event: number, { value, site }: RawRecord<'apply'>): Applied {
  const { CommandValid, CommandIndex, Command: command, SnapshotValid, SnapshotIndex } = value;
  const isSnapshot = SnapshotValid === true;
  const isValid = isSnapshot || CommandValid === true;
  const index = isValid ? Number(isSnapshot ? SnapshotIndex : CommandIndex) : undefined;
  return { actor, event, site, index, isSnapshot, command };
}

function describeApply({ index, isSnapshot, command }: Applied): string {
  if (index === undefined) return 'applies a message that is neither a command nor a snapshot';
  return isSnapshot
    ? `applies a snapshot up to index ${index}`
    : `applies index ${index}: ${JSON.stringify(command)}`;
}
