import type { Trace, TraceRecord } from '../../../sim/index.ts';
import { byName } from '../../common/lists.ts';
import { messageOf, REPLY, requestOf } from '../../explain/trace/messages.ts';
import { NodeStatuses, type NodeStatus } from './statuses.ts';

/** The state of a node at one time, reconstructed from a trace. */
export interface NodeState {
  /** The terms of the node's log, if the scenario reveals them. */
  readonly log?: string | undefined;
  readonly node: string;
  status: NodeStatus;
  /** The node's current or last incarnation, or 0 if the trace does not say. */
  incarnation: number;
  /** The state fields, such as a term, that the node has reported since its last restart. */
  fields: Record<string, unknown>;
  /** The `invocation` records of the node's pending client operations. */
  operations: TraceRecord[];
  /** The `send` records of the node's RPCs that have no reply yet. */
  calls: TraceRecord[];
  /** The sorted names of the files on the node's disk. */
  files: readonly string[];
}

/** Returns the state of every node at a time, sorted by node name. */
export function statesAt(trace: Trace, untilUs: number): NodeState[] {
  const states = new States(trace);
  for (const record of trace) {
    // Stop here, so that nodes that start later are not included.
    if (record.timeUs > untilUs) break;
    states.follow(record);
  }
  return states.byName();
}

/**
 * Returns the state of every node after each of the given events, which must be in ascending order.
 */
export function statesAfter(trace: Trace, events: readonly number[]): NodeState[][] {
  const states = new States(trace);
  const snapshots: NodeState[][] = [];
  for (const record of trace) {
    while (record.event > (events[snapshots.length] ?? Infinity)) snapshots.push(states.byName());
    if (snapshots.length === events.length) break;
    states.follow(record);
  }
  while (snapshots.length < events.length) snapshots.push(states.byName());
  return snapshots;
}

/** Reconstructs node states by applying trace records in order. */
class States {
  private readonly trace: Trace;
  private readonly methods: ReadonlySet<string>;
  private readonly statuses = new NodeStatuses();
  private readonly states = new Map<string, NodeState>();

  constructor(trace: Trace) {
    this.trace = trace;
    this.methods = methodsOf(trace);
  }

  follow(record: TraceRecord): void {
    const { node } = record;
    if (node === undefined) return;
    let state = this.states.get(node);
    if (state === undefined) this.states.set(node, (state = newState(node)));
    // Some records have no incarnation, such as a message that is lost on arrival.
    state.incarnation = record.incarnation ?? state.incarnation;
    state.status = this.statuses.apply(node, record.kind) ?? state.status;
    follow(state, record, this.methods, this.trace);
  }

  /** Returns a snapshot of the states that later records do not modify. */
  byName(): NodeState[] {
    return [...this.states.values()]
      .map((state) => ({
        ...state,
        operations: [...state.operations],
        calls: [...state.calls],
      }))
      .toSorted((a, b) => byName(a.node, b.node));
  }
}

function newState(node: string): NodeState {
  const none = { fields: {}, operations: [], calls: [], files: [] };
  return { node, status: 'up', incarnation: 0, ...none };
}

function follow(
  state: NodeState,
  record: TraceRecord,
  methods: ReadonlySet<string>,
  trace: Trace,
): void {
  switch (record.kind) {
    case 'crash':
      // A crash loses the node's memory but keeps its files.
      Object.assign(state, { fields: {}, operations: [], calls: [] });
      break;
    case 'state':
      state.fields = { ...state.fields, ...(record.payload as object) };
      break;
    case 'invocation':
      state.operations.push(record);
      break;
    case 'completion':
      state.operations.shift();
      break;
    case 'send':
      if (methods.has(record.label)) state.calls.push(record);
      break;
    case 'answer':
      answered(state, record, trace);
      break;
    case 'gave-up':
      state.calls = state.calls.filter((call) => !isCall(call, record.label, record.n));
      break;
    case 'save':
      state.files = filesAfter(state.files, record);
      break;
    default:
  }
}

/** Returns the message types that are RPCs, as shown by a reply, a failure or a timeout. */
function methodsOf(trace: Trace): Set<string> {
  const methods = new Set<string>();
  for (const { kind, label, from } of trace) {
    if (kind === 'gave-up' || (kind === 'answer' && from === undefined)) methods.add(label);
    if (label.endsWith(REPLY)) methods.add(label.slice(0, -REPLY.length));
  }
  return methods;
}

/** Removes the pending RPC that a reply belongs to. */
function answered(state: NodeState, answer: TraceRecord, trace: Trace): void {
  const { from, label } = answer;
  if (from === undefined || !label.endsWith(REPLY)) return;
  const method = label.slice(0, -REPLY.length);
  const sent = trace.of(answer.cause).find((one) => messageOf(one) === messageOf(answer));
  const n = sent && requestOf(sent, trace)?.n;
  // A reply that was held has another cause than its send, so assume the oldest matching request.
  const at = state.calls.findIndex((call) => call.to === from && isCall(call, method, n ?? call.n));
  if (at >= 0) state.calls.splice(at, 1);
}

function isCall(call: TraceRecord, label: string, n: number | undefined): boolean {
  return call.label === label && call.n === n;
}

/** Applies a disk record to a list of file names. */
function filesAfter(files: readonly string[], { label, payload }: TraceRecord): readonly string[] {
  const without = (name: unknown): string[] => files.filter((file) => file !== name);
  switch (label) {
    case 'save':
    case 'write':
    case 'append':
      return [...without(payload), String(payload)].toSorted();
    case 'remove':
      return without(payload);
    case 'rename': {
      const { file, to } = payload as { file: string; to: string };
      return [...without(file).filter((name) => name !== to), to].toSorted();
    }
    case 'settle':
      return (payload as { files: readonly string[] }).files;
    default:
      return files;
  }
}
