import type { Trace, TraceRecord } from '../../../sim/index.ts';
import type {
  ClientOperation,
  ClusterState,
  DeliveredMessage,
  Fields,
  FieldUpdate,
  NodeState,
  StoredEntry,
} from '../../pack/cluster-state.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { LogChange, RowChange } from '../../pack/view.ts';
import type { Revealed } from '../../definitions/define/revealed.ts';
import { isArrival } from '../../explain/trace/messages.ts';
import { TraceReplay } from '../trace/trace-replay.ts';

type Rows = Map<string, NonNullable<RowChange['cells']>>;

/** A node's log or table, rebuilt from recorded changes. `applied` counts the changes so far. */
interface Folded<T> {
  value: T;
  applied: number;
}

/** The visible state of one node while a trace is replayed. */
export class ViewedNode implements NodeState {
  readonly id: string;
  readonly isClient: boolean;
  status: NodeState['status'] = 'up';
  fields: Fields = {};
  readonly updates: FieldUpdate[] = [];
  private readonly changes = new Map<string, unknown[]>();
  private readonly logs = new Map<string, Folded<StoredEntry[]>>();
  private readonly tables = new Map<string, Folded<Rows>>();

  constructor(id: string, isClient: boolean) {
    this.id = id;
    this.isClient = isClient;
  }

  reveal(name: string, change: unknown): void {
    if (!this.changes.has(name)) this.changes.set(name, []);
    this.changes.get(name)!.push(change);
  }

  revealed<T>(name: string): readonly T[] {
    return (this.changes.get(name) ?? []) as T[];
  }

  log(view: string): readonly StoredEntry[] {
    return this.fold(this.logs, view, [], (log, { base, from, entries }: LogChange) => {
      while ((log.at(-1)?.index ?? -Infinity) >= from) log.pop();
      for (const [i, [group, text]] of entries.entries())
        log.push({ index: from + i, group, text });
      while ((log[0]?.index ?? Infinity) <= base) log.shift();
    });
  }

  table(view: string): Rows {
    return this.fold<Rows, readonly RowChange[]>(this.tables, view, new Map(), (rows, changes) => {
      if (changes.length === 0) rows.clear();
      for (const { row, cells } of changes) {
        if (cells === undefined) rows.delete(row);
        else rows.set(row, cells);
      }
    });
  }

  /**
   * Updates a cached log or table with the changes recorded since the last call, and returns it.
   */
  private fold<T, C>(
    cache: Map<string, Folded<T>>,
    view: string,
    empty: T,
    apply: (value: T, change: C) => void,
  ): T {
    const folded = cache.get(view) ?? { value: empty, applied: 0 };
    cache.set(view, folded);
    const changes = this.revealed<C>(view);
    while (folded.applied < changes.length) apply(folded.value, changes[folded.applied++]!);
    return folded.value;
  }
}

/** The recordings of a run that a {@link ReplayedState} reads. */
export interface Recording {
  readonly trace: Trace;
  readonly history: readonly HistoryLine[];
  readonly revealed: readonly Revealed[];
  readonly params: Readonly<Record<string, unknown>>;
}

/** The state of all nodes, advanced one event at a time. */
export class ReplayedState implements ClusterState {
  nowMs = 0;
  readonly params: Recording['params'];
  readonly servers: readonly ViewedNode[];
  readonly clients: readonly ViewedNode[];
  /** True once a view has read {@link messages}. From then on, each delivery counts as a change. */
  readsMessages = false;
  private readonly recording: Recording;
  private readonly nodes = new Map<string, ViewedNode>();
  private readonly replay = new TraceReplay();
  private readonly started: ClientOperation[] = [];
  /** The indexes in the history of the operations that return in each event. */
  private readonly returns = new Map<number, number[]>();
  /** The number of records that have been applied. */
  private length = 0;
  /** The number of records that {@link messages} has searched for deliveries. */
  private searched = 0;
  private nextRevealed = 0;

  constructor(recording: Recording, servers: readonly string[], clients: readonly string[]) {
    this.recording = recording;
    this.params = recording.params;
    this.servers = servers.map((id) => new ViewedNode(id, false));
    this.clients = clients.map((id) => new ViewedNode(id, true));
    for (const node of [...this.servers, ...this.clients]) this.nodes.set(node.id, node);
    for (const [i, { event }] of recording.history.entries()) {
      if (event !== undefined) this.returns.set(event, [...(this.returns.get(event) ?? []), i]);
    }
  }

  node(id: string): ViewedNode {
    let node = this.nodes.get(id);
    if (node === undefined) this.nodes.set(id, (node = new ViewedNode(id, false)));
    return node;
  }

  get operations(): readonly ClientOperation[] {
    return this.started;
  }

  /**
   * The messages that have been delivered so far. They are collected on first use, because most
   * views never read them, and matching replies with their requests is slow.
   */
  get messages(): readonly DeliveredMessage[] {
    this.readsMessages = true;
    const { trace } = this.recording;
    const records: TraceRecord[] = [];
    while (this.searched < this.length) records.push(trace.at(this.searched++));
    this.replay.apply(records.filter(({ to }) => to !== undefined));
    return this.replay.delivered;
  }

  /**
   * Applies the records of the next event.
   * @returns the earlier fields of each node that changed, or undefined if no state changed
   */
  advance(records: readonly TraceRecord[]): Map<ViewedNode, Fields> | undefined {
    const { event, timeUs } = records[0]!;
    this.nowMs = timeUs / 1000;
    this.length += records.length;
    const before = new Map<ViewedNode, Fields>();
    const touch = (id: string = ''): ViewedNode => {
      const node = this.node(id);
      if (!before.has(node)) before.set(node, node.fields);
      return node;
    };
    for (const record of records) this.apply(record, touch);
    for (const i of this.returns.get(event) ?? []) {
      const { client, output } = this.recording.history[i]!;
      touch(client);
      if (i < this.started.length) {
        this.started[i] = { ...this.started[i]!, untilMs: this.nowMs, output };
      }
    }
    const { revealed } = this.recording;
    while ((revealed[this.nextRevealed]?.event ?? Infinity) <= event) {
      const { node, view, change } = revealed[this.nextRevealed++]!;
      if (view === 'fields') {
        this.replay.show(node, change as Fields);
        this.noteUpdate(touch(node), change as Fields);
      } else touch(node).reveal(view, change);
    }
    const hasChanged = before.size > 0 || (this.readsMessages && records.some(isArrival));
    return hasChanged ? before : undefined;
  }

  private noteUpdate(node: ViewedNode, changed: Fields): void {
    node.fields = this.replay.node(node.id).fields;
    node.updates.push({ atMs: this.nowMs, changed, fields: node.fields });
  }

  private apply(record: TraceRecord, touch: (id?: string) => ViewedNode): void {
    const { kind, node, payload, to } = record;
    if (node === undefined || to !== undefined) return;
    this.replay.apply([record]);
    const { status, fields } = this.replay.node(node);
    // Take a restart's fields before the event's changes are tracked, so that the narration does
    // not report the lost values as changes.
    if (kind === 'restart') this.node(node).fields = fields;
    if (status !== this.node(node).status) touch(node).status = status;
    if (kind === 'state') this.noteUpdate(touch(node), payload as Fields);
    if (kind === 'invocation') {
      const { label } = this.recording.history[this.started.length] ?? {};
      this.started.push({ client: touch(node).id, input: payload, label, fromMs: this.nowMs });
    }
  }
}
