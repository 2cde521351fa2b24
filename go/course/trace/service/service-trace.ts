/** Collects what the clerks, controllers and servers of a run have done, as the tester sees it. */
import type { Frame } from '../../stacks.ts';
import { nodeName, studentFrames, type RawRecord, type Scalar } from '../raw-trace.ts';
import type { Rpc, RpcConverter } from '../rpcs.ts';
import type { Actor, TraceBuilder } from '../trace-builder.ts';

/** One execution of a return statement in a clerk or controller. */
export interface Return {
  readonly frame: Frame;
  readonly values: readonly Scalar[];
  readonly ns: number;
  /** The last RPC that the goroutine had made during the invocation. */
  readonly rpc: Rpc | undefined;
}

/** A call that the tester has made to a clerk, a controller or `RSM.Submit`. */
export interface Invocation {
  /** The method with its type, for example `Clerk.Get`. */
  readonly method: string;
  readonly args: readonly Scalar[];
  readonly startNs: number;
  readonly rpcs: Rpc[];
  /** The returns of the methods that it has called and that have made an RPC, in order. */
  readonly nested: Return[];
  /** Undefined if the call had not returned when the test failed. */
  result?: Return;
}

/** The start of one incarnation of a server. */
export interface ServerStart {
  readonly ns: number;
  /** The function that the tester has called to create the server. */
  readonly frame: Frame;
}

/** The parts of a trace that explain a failure of the service above Raft. */
export interface ServiceTrace {
  /** The import path of the labs. */
  readonly module: string;
  /** The number of shards. Undefined if it is unknown how keys are mapped to shards. */
  readonly shardCount?: number | undefined;
  /** The invocations by their number, in the order in which they started. */
  readonly invocations: ReadonlyMap<number, Invocation>;
  readonly rpcs: readonly Rpc[];
  readonly starts: ReadonlyMap<Actor, ServerStart>;
  /** The time at which each server that is down at the end of the trace was shut down. */
  readonly downSinceNs: ReadonlyMap<string, number>;
  /** The time of the last record. */
  readonly endNs: number;
}

/** Matches the runtime's functions that run deferred calls of a method that has not returned. */
const UNWINDING = /^runtime\.(gopanic|Goexit) /;

export function serviceTrace(
  records: readonly RawRecord[],
  converter: RpcConverter,
  builder: TraceBuilder,
  { module, shardCount }: Pick<ServiceTrace, 'module' | 'shardCount'>,
): ServiceTrace {
  const invocations = new Map<number, Invocation>();
  const starts = new Map<Actor, ServerStart>();
  const downSinceNs = new Map<string, number>();
  for (const record of records) {
    const { ns } = record;
    if (record.kind === 'invoke') {
      const [own, caller] = studentFrames(record.stack, module);
      if (own === undefined || caller !== undefined) continue;
      const started = { method: own.function, args: record.values, startNs: ns };
      invocations.set(record.invocation, { ...started, rpcs: [], nested: [] });
    } else if (record.kind === 'result') {
      const invocation = invocations.get(record.invocation);
      if (invocation !== undefined) addReturn(invocation, record, converter.lastOf(record), module);
    } else if (record.kind === 'create') {
      const [frame] = studentFrames(record.stack, module);
      if (frame !== undefined) starts.set(builder.actorOf(record), { ns, frame });
    } else if (record.kind === 'start') downSinceNs.delete(nodeName(record.server));
    else if (record.kind === 'crash' && !downSinceNs.has(nodeName(record.name))) {
      downSinceNs.set(nodeName(record.name), ns);
    }
  }
  const rpcs = converter.all;
  for (const rpc of rpcs) invocations.get(rpc.invocation)?.rpcs.push(rpc);
  const endNs = records.at(-1)?.ns ?? 0;
  return { module, shardCount, invocations, rpcs, starts, downSinceNs, endNs };
}

function addReturn(
  invocation: Invocation,
  record: RawRecord<'result'>,
  lastRpc: Rpc | undefined,
  module: string,
): void {
  const { stack, values, ns } = record;
  const [own] = studentFrames(stack, module);
  if (own === undefined || stack.some((call) => UNWINDING.test(call))) return;
  // The line is 0 if the method has reached its closing brace.
  const frame = { ...own, line: record.line || own.line };
  const rpc = lastRpc?.invocation === record.invocation ? lastRpc : undefined;
  if (record.isNested) invocation.nested.push({ frame, values, ns, rpc });
  else invocation.result = { frame, values, ns, rpc };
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
