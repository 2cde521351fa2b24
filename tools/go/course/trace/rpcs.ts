/** Converts the raw records of RPCs to sends, deliveries and losses. */
import type { MessageId } from '../../../../framework/definitions/define/diagnosis.ts';
import { withPaperNames } from '../../wasm/raft-fields/paper-names.ts';
import { withOmitted } from './omitted-elements.ts';
import { nodeName, studentFrames, type RawRecord } from './raw-trace.ts';
import { WAKE_US, type Actor, type RecordDetails, type TraceBuilder } from './trace-builder.ts';

/** One RPC. Its fate is known in advance, because the trace notes a loss next to the send. */
export interface Rpc {
  readonly caller: Actor;
  /** The method without its service, for example `AppendEntries`. */
  readonly method: string;
  readonly args: unknown;
  /** The calls that have led to the RPC, innermost first. */
  readonly stack: readonly string[];
  /** The number of the call of a clerk or controller that has made the RPC, or 0. */
  readonly invocation: number;
  readonly sentNs: number;
  reply?: unknown;
  repliedNs?: number;
  to?: string;
  /** The incarnation that has received the request. */
  handler?: Actor;
  isReachable?: boolean;
  isHandled?: boolean;
  /** True if the caller had been killed when it sent the request. */
  isOfKilled?: boolean;
  /** The result of `Call`. Undefined if the call had not returned when the test failed. */
  isAnswered?: boolean;
  /** The RPC's number among those of its method on its link. */
  n: number;
  /** The last event of the RPC on the caller, and on the handling server. */
  callerEvent?: number;
  handlerEvent?: number;
  /** The events in which the request was sent, and in which the handler started. */
  sendEvent?: number;
  arrivalEvent?: number;
}

export class RpcConverter {
  private readonly builder: TraceBuilder;
  private readonly module: string;
  private readonly rpcs = new Map<number | undefined, Rpc>();
  private readonly counts = new Map<string, number>();

  /** @param module the import path of the labs */
  constructor(builder: TraceBuilder, records: readonly RawRecord[], module: string) {
    this.builder = builder;
    this.module = module;
    const targets = new Map<string, string>();
    for (const record of records) {
      if (record.kind === 'end') targets.set(record.name, nodeName(record.value));
      // The fate of an RPC that is in flight at a gap is unknown.
      for (const [id, { isAnswered }] of record.kind === 'gap' ? this.rpcs : [])
        if (isAnswered === undefined) this.rpcs.delete(id);
      if (record.kind === 'call') {
        const method = record.method.slice(record.method.indexOf('.') + 1);
        const rpc = {
          caller: builder.actorOf(record),
          method,
          args: withPaperNames(method, record.value),
          n: 0,
        };
        const to = targets.get(record.end) ?? 'unknown';
        const { stack, invocation, ns: sentNs } = record;
        this.rpcs.set(record.call, { ...rpc, to, stack, invocation, sentNs });
      }
      const rpc = this.rpcs.get(record.call);
      if (rpc === undefined) continue;
      if (record.kind === 'route') rpc.isReachable = record.ok;
      if (record.kind === 'handle') rpc.isHandled = true;
      // Lab 1 has no endpoints.
      if (record.kind === 'handle' && rpc.to === 'unknown') rpc.to = builder.actorOf(record).node;
      if (record.kind === 'return') rpc.isAnswered = record.ok;
    }
  }

  /** All RPCs, in the order in which they were sent. */
  get all(): Rpc[] {
    return [...this.rpcs.values()];
  }

  /** Returns the RPC that the goroutine of a record has last made or handled. */
  lastOf({ call }: RawRecord): Rpc | undefined {
    return this.rpcs.get(call);
  }

  /** Returns the event that has led to a record: the last one of the RPC that it continues. */
  causeOf(actor: Actor, call: number | undefined): number | undefined {
    const rpc = this.rpcs.get(call);
    const [isCaller, isHandler] = [rpc?.caller === actor, rpc?.handler === actor];
    const event = isCaller ? rpc!.callerEvent : isHandler ? rpc!.handlerEvent : undefined;
    if (event === undefined || !actor.isServer) return event;
    // A server's goroutine may outlive the RPC in which it started, as an election timer does.
    const { nowUs, trace } = this.builder;
    const isWaiting = !isCaller && rpc!.repliedNs === undefined;
    return isWaiting || nowUs - trace.of(event)[0]!.timeUs <= WAKE_US ? event : undefined;
  }

  /** Notes that the handler of an RPC, if the goroutine is one, has run in the current event. */
  continued(actor: Actor, call: number | undefined): void {
    const rpc = this.rpcs.get(call);
    if (rpc?.handler === actor && rpc.repliedNs === undefined)
      rpc.handlerEvent = this.builder.event;
  }

  /** Adds a record to the trace, and returns its RPC unless the record is left out. */
  convert(record: RawRecord<'call' | 'handle' | 'reply' | 'return'>): Rpc | undefined {
    const rpc = this.rpcs.get(record.call);
    const actor = this.builder.actorOf(record);
    if (rpc === undefined) return undefined;
    if (record.kind === 'call') this.send(rpc, record);
    else if (rpc.callerEvent === undefined) return undefined;
    else if (record.kind === 'return') this.receiveReply(rpc);
    else if (record.kind === 'reply') this.sendReply(rpc, actor, record);
    else {
      this.builder.startEvent(actor, { kind: 'message', ...requestOf(rpc) }, rpc.callerEvent);
      rpc.handler = actor;
      rpc.handlerEvent = rpc.arrivalEvent = this.builder.event;
    }
    return rpc;
  }

  /**
   * Adds the RPCs of a killed server that are delivered. Its goroutines may still run, and reach
   * other servers once the tester has enabled its endpoints again.
   */
  convertOfKilled(record: RawRecord<'call' | 'return'>): void {
    const rpc = this.rpcs.get(record.call);
    if (record.kind === 'call' && rpc?.isHandled === true) rpc.isOfKilled = true;
    if (rpc?.isOfKilled === true) this.convert(record);
  }

  private send(rpc: Rpc, { cause }: RawRecord<'call'>): void {
    const { builder } = this;
    const key = `${rpc.caller.node} ${rpc.to} ${rpc.method}`;
    rpc.n = this.counts.get(key) ?? 0;
    this.counts.set(key, rpc.n + 1);
    const caller = studentFrames(rpc.stack, this.module).at(-1)?.function ?? 'goroutine';
    builder.resume(rpc.caller, caller, this.causeOf(rpc.caller, cause));
    rpc.callerEvent = rpc.sendEvent = builder.event;
    builder.note({ kind: 'send', ...requestOf(rpc) });
    const isLost = rpc.isReachable === false || rpc.isAnswered === false;
    if (isLost && rpc.isHandled !== true) {
      const text = rpc.isReachable === false ? 'disconnected' : undefined;
      builder.note({ kind: 'lost', ...requestOf(rpc), payload: undefined, text });
    }
  }

  private sendReply(rpc: Rpc, server: Actor, { value, ns }: RawRecord<'reply'>): void {
    const { builder } = this;
    builder.resume(server, rpc.method, rpc.handlerEvent);
    rpc.reply = withPaperNames(`${rpc.method}.reply`, value);
    rpc.repliedNs = ns;
    rpc.handlerEvent = builder.event;
    builder.note({ kind: 'send', ...replyOf(rpc), replyTo: rpc.arrivalEvent });
    if (rpc.isAnswered === false)
      builder.note({ kind: 'lost', ...replyOf(rpc), payload: undefined });
  }

  private receiveReply(rpc: Rpc): void {
    const { builder } = this;
    const { caller, method: label, n } = rpc;
    if (rpc.isAnswered === true) {
      builder.startEvent(caller, { kind: 'answer', ...replyOf(rpc) }, rpc.handlerEvent);
    } else {
      builder.startEvent(caller, { kind: 'answer', label }, rpc.callerEvent);
      builder.note({ kind: 'gave-up', label, n });
    }
    rpc.callerEvent = builder.event;
  }
}

export function messageIdOf({ sendEvent = 0, to, method, n }: Rpc): MessageId {
  return { event: sendEvent, to, label: method, n };
}

function requestOf({ caller, to, method, n, args }: Rpc): Omit<RecordDetails, 'kind'> {
  return { label: method, from: caller.node, to, n, payload: withOmitted(args) };
}

function replyOf({ caller, to, method, n, reply }: Rpc): Omit<RecordDetails, 'kind'> {
  return { label: `${method}.reply`, from: to, to: caller.node, n, payload: withOmitted(reply) };
}

/** Returns a field of an RPC's arguments or reply. The name starts with a lower-case letter. */
export function fieldOf(message: unknown, name: string): unknown {
  return (message as Readonly<Record<string, unknown>> | null | undefined)?.[name];
}

/** Returns the Err with which a server has replied, even if the reply was lost. */
export function errOf({ reply }: Rpc): string | undefined {
  const err = fieldOf(reply, 'err');
  return typeof err === 'string' ? err : undefined;
}
