/** Reads the RPCs and the published state of each Raft group from a trace. */
import { paperMethod, type PaperMethod } from '../../../raft/checking/rpc-names.ts';
import type { TraceRecord } from '../../../sim/index.ts';

/** The fields of the paper's requests. Indexes are numbered as the implementation numbers them. */
interface Request {
  readonly term: number;
  readonly lastLogIndex?: number;
  readonly lastLogTerm?: number;
  readonly prevLogIndex?: number;
  readonly leaderCommit?: number;
  readonly entries?: readonly unknown[];
}

/** One of Raft's RPCs, with the record of each stage that it has reached. */
export interface Exchange {
  readonly method: PaperMethod;
  readonly from: string;
  readonly to: string;
  readonly args: Request;
  readonly sent: TraceRecord;
  arrived?: TraceRecord;
  replied?: TraceRecord;
  answered?: TraceRecord;
  /** The reply's `success` or `voteGranted`. Undefined if there is no such field, or no reply. */
  isAccepted?: boolean | undefined;
}

/** The state that a server has published last. Its indexes count from 1. */
export interface ServerState {
  readonly role: string;
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** Undefined for a Raft in Go that has no such field. */
  readonly lastApplied?: number;
  /** The time at which each field last changed, in µs. */
  readonly changedUs: Record<string, number>;
}

/** The RPCs of one Raft group, and the state of its servers at the end of the run. */
export interface GroupHistory {
  readonly size: number;
  /** The majority of running servers that can reach each other. Empty if none is known. */
  readonly connected: readonly string[];
  /** Has an entry for each running server whose state is known. */
  readonly states: ReadonlyMap<string, ServerState>;
  readonly exchanges: readonly Exchange[];
  /** False if the absence of an RPC says nothing, because of other RPCs or a gap in the trace. */
  readonly isComplete: boolean;
  /** The RPCs among the connected servers from `sinceUs` on. */
  readonly recent: readonly Exchange[];
  /** No fault has started or ended since this time. */
  readonly sinceUs: number;
  readonly endUs: number;
  /** The time at which the last gap in the trace ends. Undefined if it has none. */
  readonly gapEndUs: number | undefined;
}

/** A condition must have lasted this long to count, so that a command in flight is not blamed. */
export const STUCK_US = 1_000_000;

/** This many RPCs count in a shorter time too, because a trace has only the end of a flood. */
export const FLOOD_RPCS = 200;

/** The end of a run is at most this long. */
const RECENT_US = 10_000_000;

const STATE_FIELDS = ['role', 'term', 'lastIndex', 'commitIndex'];

export function groupHistories(trace: Iterable<TraceRecord>): GroupHistory[] {
  const reader = new HistoryReader();
  for (const record of trace) reader.read(record);
  return reader.finish();
}

/** Formats a time of the trace. */
export function seconds(timeUs: number): string {
  return `${(timeUs / 1e6).toFixed(3)} s`;
}

/** Starts a sentence about the RPCs in `recent`, which may be only the end of a longer series. */
export function recentText({ sinceUs, endUs }: GroupHistory): string {
  return `In the last ${seconds(endUs - sinceUs)} of the run`;
}

/** Starts a sentence about a condition that the trace shows from some time on. */
export function sinceText(group: GroupHistory, timeUs: number): string {
  return `Since ${seconds(timeUs)}${mayStartInGap(group, timeUs) ? ' or earlier' : ''}`;
}

/** Returns true if a condition that the trace shows from some time on may be partly in its gap. */
export function mayStartInGap({ gapEndUs = -Infinity }: GroupHistory, timeUs: number): boolean {
  return timeUs < gapEndUs + STUCK_US;
}

function isPreVote(args: Request): boolean {
  return Object.entries(args).some(([name, value]) => value === true && /pre_?vote/i.test(name));
}

class HistoryReader {
  private endUs = 0;
  private lastFaultUs = 0;
  private isInGap = false;
  private gapEndUs: number | undefined = undefined;
  private readonly down = new Set<string>();
  private readonly paused = new Set<string>();
  /** The links, as `from to`, that have carried a request which is not in the paper. */
  private readonly otherLinks = new Set<string>();
  private readonly states = new Map<string, ServerState>();
  /** The sides of the partitions that are in effect, by the ID of the fault. */
  private readonly partitions = new Map<string, readonly (readonly string[])[]>();
  private readonly exchanges: Exchange[] = [];
  private readonly byMessage = new Map<string, Exchange>();
  private readonly lastArrivals = new Map<string, Exchange>();

  read(record: TraceRecord): void {
    const { kind, node = '', label, payload, timeUs } = record;
    this.endUs = timeUs;
    if (['crash', 'restart', 'fault', 'heal'].includes(kind)) this.lastFaultUs = timeUs;
    this.isInGap ||= kind === 'action' && label === 'untraced';
    if (this.isInGap) this.gapEndUs = timeUs;
    // A gap still has its faults, but no messages.
    if (kind === 'send') this.isInGap = false;
    if (kind === 'pause') this.paused.add(node);
    if (kind === 'resume' || kind === 'crash') this.paused.delete(node);
    if (kind === 'crash') {
      this.down.add(node);
      this.states.delete(node);
    } else if (kind === 'start') this.down.delete(node);
    else if (kind === 'heal') this.partitions.delete(label);
    else if (kind === 'fault') {
      const { groups } = (payload ?? {}) as { groups?: string[][] };
      if (groups?.every(Array.isArray) === true) this.partitions.set(label, groups);
    } else if (kind === 'state') {
      const state = this.states.get(node) ?? ({ changedUs: {} } as ServerState);
      this.states.set(node, Object.assign(state, payload));
      for (const field of Object.keys(payload as object)) state.changedUs[field] = timeUs;
    } else if (record.from !== undefined) this.readMessage(record);
  }

  finish(): GroupHistory[] {
    const { endUs, gapEndUs } = this;
    const sinceUs = Math.max(this.lastFaultUs, endUs - RECENT_US);
    // The last index of a server in Go may be unknown, and no diagnosis may depend on it then.
    const known = [...this.states].filter(
      ([, state]) => STATE_FIELDS.every((one) => one in state) && Number.isInteger(state.lastIndex),
    );
    const names = new Set(known.map(([name]) => name));
    for (const { from, to } of this.exchanges) names.add(from).add(to);
    // The servers of a group have names such as g1.s0 and g1.s1.
    const groups = Map.groupBy([...names].toSorted(), (name) => name.replace(/\d+$/, ''));
    return [...groups.values()]
      .filter((servers) => servers.length > 1)
      .map((servers) => {
        const exchanges = this.exchanges.filter(({ from }) => servers.includes(from));
        const late = exchanges.filter(({ sent }) => sent.timeUs >= sinceUs);
        const connected = this.majorityOf(servers, late);
        const recent = late.filter((x) => connected.includes(x.from) && connected.includes(x.to));
        const states = new Map(known.filter(([name]) => servers.includes(name)));
        const isComplete =
          gapEndUs === undefined &&
          servers.every((a) => servers.every((b) => !this.otherLinks.has(`${a} ${b}`)));
        return {
          size: servers.length,
          isComplete,
          connected,
          states,
          exchanges,
          recent,
          sinceUs,
          endUs,
          gapEndUs,
        };
      });
  }

  private readMessage(record: TraceRecord): void {
    const { kind, from = '', to = '', label, n, payload } = record;
    const key = `${from} ${to} ${label} ${n}`;
    const known = this.byMessage.get(key);
    if (kind === 'answer' && known !== undefined) known.answered ??= record;
    if (kind === 'message' && known !== undefined) {
      known.arrived ??= record;
      this.lastArrivals.set(`${from} ${to} ${label}`, known);
    }
    if (kind !== 'send') return;
    if (label.endsWith('.reply')) return this.readReply(record, key);
    const [method, args] = [paperMethod(label), payload as Request | undefined];
    if (method === undefined || typeof args?.term !== 'number' || isPreVote(args)) {
      this.otherLinks.add(`${from} ${to}`);
      return;
    }
    this.exchanges.push({ method, from, to, args, sent: record });
    this.byMessage.set(key, this.exchanges.at(-1)!);
  }

  /** A reply has the number of its request only if no earlier request was lost or overtaken. */
  private readReply(record: TraceRecord, key: string): void {
    const link = `${record.to} ${record.from} ${record.label.replace('.reply', '')}`;
    const exchange = [this.byMessage.get(`${link} ${record.n}`), this.lastArrivals.get(link)].find(
      (one) => one?.arrived !== undefined && one.replied === undefined,
    );
    if (exchange === undefined) return;
    const { success, voteGranted } = (record.payload ?? {}) as Record<string, unknown>;
    const result = success ?? voteGranted;
    exchange.replied = record;
    exchange.isAccepted = typeof result === 'boolean' ? result : undefined;
    this.byMessage.set(key, exchange);
  }

  /** Without a partition, a server counts as cut off if none of the RPCs on its links arrived. */
  private majorityOf(servers: readonly string[], late: readonly Exchange[]): string[] {
    if (servers.some((name) => this.paused.has(name))) return [];
    const running = servers.filter((name) => !this.down.has(name));
    const sides = [...this.partitions.values()]
      .flat()
      .map((side) => running.filter((name) => side.includes(name)))
      .filter((side) => side.length > 0);
    const reaches = (a: string, b: string): boolean => {
      const own = late.filter(({ from, to }) => (from === a ? to === b : from === b && to === a));
      return own.length === 0 || own.some(({ arrived }) => arrived !== undefined);
    };
    const candidates =
      sides.length > 0 ? sides : running.map((a) => running.filter((b) => reaches(a, b)));
    const isMajority = (side: readonly string[]): boolean =>
      2 * side.length > servers.length && side.every((a) => side.every((b) => reaches(a, b)));
    // If two majorities overlap, either may have the leader.
    const majorities = candidates.filter(isMajority);
    return new Set(majorities.map(String)).size === 1 ? majorities[0]! : [];
  }
}
