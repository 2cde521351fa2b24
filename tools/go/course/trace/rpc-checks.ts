/** Applies the rules of rpc-rules.ts to the RPCs of a trace. */
import type { BrokenRule, TracedServer } from './blame.ts';
import { raftRequest, type RaftRequest } from './raft-requests.ts';
import { arrivalAt, checkAcceptance, checkRequest, RPC_RULES } from './rpc-rules.ts';
import type { Arrival, Departure } from './rpc-rules.ts';
import { fieldOf, type Rpc } from './rpcs.ts';
import type { TraceBuilder } from './trace-builder.ts';
import type { FieldChange } from './raw-trace.ts';
import type { Pointer } from '../../../../framework/definitions/define/diagnosis.ts';

/** The state in which a handler has found its server. */
interface Handling {
  readonly before: Arrival;
  readonly logChange: FieldChange | undefined;
}

export class RpcChecks {
  private readonly builder: TraceBuilder;
  private readonly log: string;
  private readonly offset: number;
  /** For each server, the requests in progress whose effects can be told from all others. */
  private readonly handled = new Map<TracedServer, Map<Rpc, Handling>>();
  private readonly hasChanged = new WeakSet<Rpc>();
  /** Each server that has asked for votes, with the term. */
  private readonly candidacies = new Set<string>();

  /**
   * @param log the name of the field that holds the log
   * @param offset the number to add to the indexes in RPCs, so that they count from 1
   */
  constructor(builder: TraceBuilder, log: string, offset: number) {
    this.builder = builder;
    this.log = log;
    this.offset = offset;
  }

  /** Checks the step that an RPC has just taken on a server: its sending, arrival or reply. */
  check(server: TracedServer, rpc: Rpc): BrokenRule | undefined {
    const [{ view, raft }, request] = [server, raftRequest(rpc)];
    if (view === undefined || request === undefined) return undefined;
    if (request.method === 'RequestVote')
      this.candidacies.add(`${rpc.caller.node} ${request.term}`);
    if (view.inspection.isStale || view.inspection.isLogUncertain) return undefined;
    if (rpc.handler === undefined) {
      const departure = this.checkTerm(rpc, request) ?? checkRequest(view, request, this.offset);
      return departure && this.describe(server, departure, request.term);
    }
    if (rpc.reply === undefined) {
      this.begin(server, rpc);
      return undefined;
    }
    const handling = this.handlingsOf(server).get(rpc);
    this.handlingsOf(server).delete(rpc);
    if (handling === undefined || fieldOf(rpc.reply, 'success') !== true) return undefined;
    const logChange = raft.lastChanges.get(this.log);
    const departure = checkAcceptance(handling.before, view, request, this.offset);
    if (departure === undefined) return undefined;
    const broken = this.describe(server, departure, request.term);
    const isOfLog = [RPC_RULES.storage, RPC_RULES.truncation].some((one) => one === broken.rule);
    if (!isOfLog || logChange === handling.logChange) return broken;
    return { ...broken, site: logChange!.site!, action: 'changed its log', pointer: undefined };
  }

  /**
   * Must be called before a change of a server's fields is applied. A handler may wait for the lock
   * after its arrival, so it starts with its own first change.
   * @param rpc the RPC that the changing goroutine has last made or handled
   */
  beforeChange(server: TracedServer, rpc: Rpc | undefined): void {
    const handlings = this.handlingsOf(server);
    for (const other of handlings.keys()) if (other !== rpc) handlings.delete(other);
    if (rpc?.handler !== server.actor || rpc.reply !== undefined || this.hasChanged.has(rpc))
      return;
    this.hasChanged.add(rpc);
    this.begin(server, rpc);
  }

  private begin(server: TracedServer, rpc: Rpc): void {
    const [{ view, raft }, request] = [server, raftRequest(rpc)];
    if (view?.inspection.isStale !== false || request?.method !== 'AppendEntries') return;
    const before = arrivalAt(view, request, this.offset);
    this.handlingsOf(server).set(rpc, { before, logChange: raft.lastChanges.get(this.log) });
  }

  private handlingsOf(server: TracedServer): Map<Rpc, Handling> {
    return this.handled.getOrInsertComputed(server, () => new Map());
  }

  private checkTerm(rpc: Rpc, { method, term }: RaftRequest): Departure | undefined {
    const { candidacies } = this;
    if (method !== 'AppendEntries' || candidacies.size === 0) return undefined;
    if (candidacies.has(`${rpc.caller.node} ${term}`)) return undefined;
    const action = `sent ${rpc.method} with term ${term}, for which it had never asked for votes`;
    return { rule: RPC_RULES.ownTerm, action, field: /(^|\.)term$/i };
  }

  private describe(server: TracedServer, departure: Departure, term: number): BrokenRule {
    const { rule, action, range, field = /succe/i } = departure;
    const [{ event, nowUs: timeUs }, { node }] = [this.builder, server.actor];
    const pointer: Pointer = { event, role: 'write', field };
    return {
      ...{ rule, range, pointer, node, event, timeUs },
      message: `${node} ${action}`,
      subject: { node, term },
      owner: server.owner,
      site: server.lastSite,
      siteEvent: event,
      action: 'last released its lock',
      isLatestChange: true,
    };
  }
}
