/** Rebuilds the state of the nodes from a trace. The reports, the views and the viewer use it. */
import type { TraceRecord } from '../../../sim/index.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import { MessageIndex } from '../../explain/trace/message-index.ts';
import { isArrival, messageOf, REPLY } from '../../explain/trace/messages.ts';
import type { DeliveredMessage, Fields } from '../../pack/cluster-state.ts';
import { NodeStatuses, type NodeStatus } from './statuses.ts';

/** The state of a node after the records that have been applied. */
export interface ReplayedNode {
  status: NodeStatus;
  /** The node's current or last incarnation, or 0 if the trace does not say. */
  incarnation: number;
  /** The published fields. A node that is down keeps its last values until it restarts. */
  fields: Fields;
  /** The `invocation` records of the node's client operations; see `TraceReplay.operationsAt`. */
  operations: readonly TraceRecord[];
  /** The `send` records of this incarnation that have no reply, by message. Some expect none. */
  readonly unanswered: Map<string, TraceRecord>;
  /** The sorted names of the files on the node's disk. */
  files: readonly string[];
}

export class TraceReplay {
  readonly nodes: Map<string, ReplayedNode> = new Map();
  /** The messages that have reached their receivers, oldest first. */
  readonly delivered: DeliveredMessage[] = [];
  private readonly statuses = new NodeStatuses();
  private readonly messages = new MessageIndex<TraceRecord>();
  /** The arrival of each request, by its event. */
  private readonly requests = new Map<number | undefined, TraceRecord>();
  private readonly history: readonly HistoryLine[];
  /** The history's line for each `invocation` record. The calls of a test in Go have none. */
  private readonly lines = new Map<TraceRecord, HistoryLine | undefined>();

  /** @param history says when each operation ends. By default, a node's oldest one returns first */
  constructor(history: readonly HistoryLine[] = []) {
    this.history = history;
  }

  node(id: string): ReplayedNode {
    let node = this.nodes.get(id);
    if (node === undefined) {
      const none = { fields: {}, operations: [], unanswered: new Map(), files: [] };
      this.nodes.set(id, (node = { status: 'up', incarnation: 0, ...none }));
    }
    return node;
  }

  /** Applies records in order. A reader may leave out the kinds of record that it does not show. */
  apply(records: readonly TraceRecord[]): void {
    // A later record of an event may say that the message which arrived in it was held or dropped.
    for (const record of records) {
      const key = messageOf(record);
      if (key !== undefined) this.messages.add(key, record.kind, record.event, record);
    }
    for (const record of records) {
      if (record.node !== undefined) this.applyToNode(record.node, record);
      if (isArrival(record)) this.deliver(record);
    }
  }

  /** Changes some of a node's fields. */
  show(id: string, changed: Fields): void {
    const node = this.node(id);
    node.fields = { ...node.fields, ...changed };
  }

  /** Returns a node's operations that have neither returned nor been given up at a record. */
  operationsAt(id: string, { event, timeUs }: TraceRecord): TraceRecord[] {
    return this.node(id).operations.filter((call) => {
      const { event: returned = Infinity, abandonedUs = Infinity } = this.lines.get(call) ?? {};
      return returned > event && abandonedUs > timeUs;
    });
  }

  private applyToNode(id: string, record: TraceRecord): void {
    const { kind, label, n } = record;
    const node = this.node(id);
    // Some records have no incarnation, such as a message that is lost on arrival.
    node.incarnation = record.incarnation ?? node.incarnation;
    node.status = this.statuses.apply(id, kind) ?? node.status;
    if (kind === 'restart') node.fields = {};
    else if (kind === 'state') this.show(id, record.payload as Fields);
    else if (kind === 'save') node.files = filesAfter(node.files, record);
    else if (kind === 'invocation') {
      if (label === 'invoke') this.lines.set(record, this.history[this.lines.size]);
      node.operations = [...this.operationsAt(id, record), record];
    } else if (kind === 'completion') {
      const oldest = node.operations.find((call) => this.lines.get(call) === undefined);
      node.operations = node.operations.filter((call) => call !== oldest);
    } else if (kind === 'send' && !label.endsWith(REPLY))
      node.unanswered.set(messageOf(record)!, record);
    else if (kind === 'gave-up') {
      for (const [key, call] of node.unanswered)
        if (call.label === label && call.n === n) node.unanswered.delete(key);
    } else if (kind === 'crash') {
      node.operations = [];
      node.unanswered.clear();
    }
  }

  private deliver(arrival: TraceRecord): void {
    const message = this.messages.get(messageOf(arrival));
    if (message?.ends.some(({ record }) => record === arrival) === false) return;
    const { from = '', to = '', label: type, payload: content, timeUs } = arrival;
    const request = this.requests.get(message?.sent.replyTo);
    this.delivered.push({
      atMs: timeUs / 1000,
      from,
      to,
      type,
      content,
      request: request?.payload,
    });
    if (!type.endsWith(REPLY)) return void this.requests.set(arrival.event, arrival);
    const { unanswered } = this.node(to);
    // A reply that names no request is taken for that of the oldest one.
    const call =
      request ?? unanswered.values().find((one) => one.to === from && one.label + REPLY === type);
    if (call !== undefined) unanswered.delete(messageOf(call)!);
  }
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
