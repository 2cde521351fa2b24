import type { MessageMove } from '../../../framework/pack/moves.ts';
import type {
  ClusterData,
  ClusterNode,
  Track,
} from '../../../framework/report/cluster/cluster-data.ts';
import { lowerBound } from '../../../framework/common/lists.ts';
import { cutsOf, type Cut } from '../../../framework/report/trace/cuts.ts';
import type { RunModel } from '../model/run-model.ts';
import type { Status } from '../model/states.ts';
import { drawnMessages, type DrawnMessage } from './messages.ts';
import { narrationOf, type Note } from './narration.ts';
import { Pacing } from './pacing.ts';

/** The maximum numbers of servers and of clients in the diagram. */
const MAX_SERVERS = 36;
const MAX_CLIENTS = 8;

interface Animation {
  readonly messages: readonly DrawnMessage[];
  readonly notes: readonly Note[];
  readonly pacing: Pacing;
}

/** The nodes, messages, narration and animation timing with which the cluster view plays a run. */
export class Scene {
  readonly model: RunModel;
  readonly cluster: ClusterData;
  readonly servers: readonly ClusterNode[];
  readonly clients: readonly ClusterNode[];
  private readonly spanUs: number;
  private cachedAnimation: Animation | undefined = undefined;
  private readonly cuts: readonly Cut[];
  /**
   * Caches the last parsed value of each track (a value that changes during the run). Returning the
   * same object again lets components skip rendering.
   */
  private readonly parsed = new Map<Track, { readonly index: number; readonly value: unknown }>();

  /** @param spanUs the length of the run by which idle time is paced; see {@link Pacing} */
  constructor(model: RunModel, spanUs: number = model.data.endUs) {
    const { cluster } = model.data;
    this.model = model;
    this.cluster = cluster;
    this.servers = cluster.nodes.filter(({ isClient }) => !isClient).slice(0, MAX_SERVERS);
    // If there are too many clients to draw, keep the last ones. Clients that the user added are at
    // the end of the list.
    this.clients = cluster.nodes.filter(({ isClient }) => isClient).slice(-MAX_CLIENTS);
    this.cuts = cutsOf(model.faults);
    this.spanUs = spanUs;
  }

  /** The messages between the nodes in the diagram, in the order in which they were sent. */
  get messages(): readonly DrawnMessage[] {
    return this.animation.messages;
  }

  get notes(): readonly Note[] {
    return this.animation.notes;
  }

  get pacing(): Pacing {
    return this.animation.pacing;
  }

  /** Computed on first use, because the timeline's menu needs only the nodes and their state. */
  private get animation(): Animation {
    if (this.cachedAnimation !== undefined) return this.cachedAnimation;
    const drawn = new Set([...this.servers, ...this.clients].map(({ id }) => id));
    const messages = drawnMessages(this.model, drawn);
    const notes = narrationOf(this.model, messages, drawn);
    const pacing = new Pacing(this.model.data, messages, notes, this.spanUs);
    return (this.cachedAnimation = { messages, notes, pacing });
  }

  /** Returns the value that a time-varying `track` has after a trace record, if it has one yet. */
  valueAfter<T>(track: Track, record: number): T | undefined {
    const index = lowerBound(track.events, (this.model.data.event[record] ?? 0) + 1) - 1;
    if (index < 0) return undefined;
    let last = this.parsed.get(track);
    if (last?.index !== index) {
      last = { index, value: JSON.parse(track.values[index]!) };
      this.parsed.set(track, last);
    }
    return last.value as T;
  }

  /** Returns the message that a move refers to, or undefined if it is not sent in this run. */
  messageOf({ from, to, type, n }: MessageMove): DrawnMessage | undefined {
    return this.messages.find(
      (one) => one.from === from && one.to === to && one.type === type && one.n === n,
    );
  }

  statusAfter(id: string, record: number): Status {
    return this.model.histories.get(id)?.statusAfter(record)?.status ?? 'up';
  }

  /** Returns the partitions and cut links that are in effect after the given trace record. */
  cutsAfter(record: number): Cut[] {
    const us = this.model.data.timeUs[record] ?? 0;
    return this.cuts.filter(({ fault }) => fault.fromUs <= us && us < fault.untilUs);
  }
}
