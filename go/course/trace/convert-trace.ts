/** Converts the raw records of a native run to a trace that `view` and `replay` can show. */
import type { Revealed } from '../../../harness/define/view.ts';
import type { Trace } from '../../../sim/index.ts';
import type { WatchInvariants } from '../../wasm/raft-fields/invariant-watch.ts';
import type { RaftFields } from '../../wasm/raft-fields/raft-fields.ts';
import { describeFrame } from '../stacks.ts';
import { NetworkFaults } from './partitions.ts';
import { describeChange } from './blame.ts';
import type { ClerkOperation } from './history.ts';
import { RaftChecks, type BrokenRule } from './raft-checks.ts';
import { nodeName, studentFrames, type RawRecord } from './raw-trace.ts';
import { RpcConverter, type Rpc } from './rpcs.ts';
import { serviceTrace, type ServiceTrace } from './service/service-trace.ts';
import { TraceBuilder, type Actor } from './trace-builder.ts';

/** The facts about a solution that are needed to interpret its records. */
export interface TraceContext {
  /** The import path of the labs. */
  readonly module: string;
  /** The meaning of Raft's fields. Undefined if it is unknown. */
  readonly fields: RaftFields | undefined;
  readonly watch: WatchInvariants;
  /** The number of shards. Undefined if it is unknown how keys are mapped to shards. */
  readonly shardCount?: number | undefined;
}

export interface ConvertedTrace {
  readonly trace: Trace;
  /** The servers' logs and votes, for the viewer's diagrams. */
  readonly revealed: readonly Revealed[];
  /** The first invariant of Raft that the run violates. Undefined if it violates none. */
  readonly broken: BrokenRule | undefined;
  /** The operations that the tester has recorded for its check of linearizability. */
  readonly operations: readonly ClerkOperation[];
  readonly service: ServiceTrace;
}

export function convertTrace(records: readonly RawRecord[], context: TraceContext): ConvertedTrace {
  const converter = new Converter(records, context);
  for (const record of records) converter.convert(record);
  const { trace, revealed } = converter.builder;
  const { checks, operations, rpcs, builder } = converter;
  const service = serviceTrace(records, rpcs, builder, context);
  return { trace, revealed, broken: checks.broken, operations, service };
}

class Converter {
  readonly builder: TraceBuilder;
  readonly checks: RaftChecks;
  readonly operations: ClerkOperation[] = [];
  readonly rpcs: RpcConverter;
  private readonly context: TraceContext;
  private readonly network: NetworkFaults;
  /** The incarnation of each server that has started last. */
  private readonly started = new Map<string, Actor>();
  /** The RPCs after which a clerk's later call has returned on the same goroutine. */
  private readonly superseded = new Set<Rpc>();

  constructor(records: readonly RawRecord[], context: TraceContext) {
    this.context = context;
    this.builder = new TraceBuilder(records);
    this.rpcs = new RpcConverter(this.builder, records, context.module);
    this.network = new NetworkFaults(this.builder);
    this.checks = new RaftChecks(this.builder, context.fields, context.watch);
  }

  convert(record: RawRecord): void {
    if (record.kind === 'result') this.noteResult(record);
    if (['invoke', 'result', 'create'].includes(record.kind)) return;
    const { builder, network } = this;
    const actor = builder.actorOf(record);
    const isSetting = ['end', 'link', 'mode', 'peer', 'crash'].includes(record.kind);
    // The tester changes many endpoints for one partition, so wait until it is done.
    if (!isSetting) network.settle();
    builder.nowUs = Math.floor(record.ns / 1000);
    if (record.kind === 'crash') this.crash(nodeName(record.name));
    else if (isSetting) network.convert(record as Parameters<NetworkFaults['convert']>[0]);
    else if (actor.isUp) {
      if (actor.isServer && this.started.get(actor.node) !== actor) this.start(actor);
      this.convertStep(record, actor);
    }
  }

  private noteResult(record: RawRecord<'result'>): void {
    const rpc = this.rpcs.lastOf(record);
    if (rpc === undefined || this.builder.actorOf(record).isServer) return;
    if (rpc.invocation !== record.invocation) this.superseded.add(rpc);
  }

  private convertStep(record: RawRecord, actor: Actor): void {
    const { builder, checks, rpcs } = this;
    const resume = (label: string): void =>
      builder.resume(actor, label, rpcs.causeOf(actor, record.call));
    if (record.kind === 'fields') this.changeFields(record, actor);
    else if (record.kind === 'operation') {
      const rpc = rpcs.lastOf(record);
      this.operations.push({ record, rpc: rpc && !this.superseded.has(rpc) ? rpc : undefined });
    } else if (record.kind === 'print') {
      const lines = record.text.split('\n').filter((line) => !/^(=== RUN|\s*$)/.test(line));
      if (lines.length > 0) resume('print');
      for (const line of lines) this.log(line);
    } else if (record.kind === 'save' && actor.isServer) {
      resume('persist');
      builder.note({ kind: 'save', label: 'save', payload: 'raft' });
      checks.saved(actor, record, studentFrames(record.site.stack, this.context.module).length > 0);
    } else if (record.kind === 'apply') {
      resume('apply');
      this.log(describeApply(record.value));
      checks.applied(actor, record);
    } else if (['call', 'handle', 'reply', 'return'].includes(record.kind)) {
      const rpc = rpcs.convert(record as Parameters<RpcConverter['convert']>[0]);
      if (rpc !== undefined && ['call', 'reply'].includes(record.kind)) checks.sent(actor, rpc);
    }
  }

  private changeFields(record: RawRecord<'fields'>, actor: Actor): void {
    const { builder, context } = this;
    const caller = studentFrames(record.site.stack, context.module).at(-1)?.function ?? 'Make';
    builder.resume(actor, caller, this.rpcs.causeOf(actor, record.call));
    for (const change of this.checks.update(actor, record)) {
      const [frame] = studentFrames(change.site?.stack ?? [], context.module);
      if (frame !== undefined) this.log(`${describeFrame(frame)} ${describeChange(change)}`);
    }
  }

  private start(actor: Actor): void {
    const { builder } = this;
    this.crash(actor.node);
    this.started.set(actor.node, actor);
    builder.startEvent(actor, { kind: 'start', label: 'start' });
    if (actor.incarnation > 1) builder.note({ kind: 'restart', label: 'restart' });
  }

  private crash(node: string): void {
    const actor = this.started.get(node);
    if (actor?.isUp !== true) return;
    actor.isUp = false;
    this.builder.startEvent(actor, { kind: 'action', label: 'crash' });
    this.builder.note({ kind: 'crash', label: 'crash' });
  }

  private log(text: string): void {
    this.builder.note({ kind: 'log', label: 'log', text });
  }
}

function describeApply(message: Readonly<Record<string, unknown>>): string {
  const { CommandValid, CommandIndex, Command, SnapshotValid, SnapshotIndex } = message;
  if (SnapshotValid === true) return `applies a snapshot up to index ${Number(SnapshotIndex)}`;
  return CommandValid === true
    ? `applies index ${Number(CommandIndex)}: ${JSON.stringify(Command)}`
    : 'applies a message that is neither a command nor a snapshot';
}
