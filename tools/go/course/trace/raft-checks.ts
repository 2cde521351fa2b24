/** Checks Raft's invariants on the trace of a native run, and finds their violations. */
import type { IgnoredAdvice } from '../../../../framework/definitions/define/check-class.ts';
import { problemOf } from '../../../../framework/harness/run/check-condition.ts';
import { InvariantViolation } from '../../../../sim/index.ts';
import type { InvariantWatch, WatchInvariants } from '../../wasm/raft-fields/invariant-watch.ts';
import type { RaftFields } from '../../wasm/raft-fields/raft-fields.ts';
import { GoRaftView } from '../../wasm/raft-fields/raft-view.ts';
import { groupOf, type FieldChange, type RawRecord, type RawSite } from './raw-trace.ts';
import { APPLY_ORDER, SNAPSHOT_COVERAGE } from './blame.ts';
import { lastChange, unsavedChange, wrongVote } from './blame.ts';
import type { BrokenRule, Cause, TracedServer } from './blame.ts';
import type { Rpc } from './rpcs.ts';
import { SavedSnapshot } from './saved-snapshots.ts';
import type { Actor, TraceBuilder } from './trace-builder.ts';
import { TracedRaft } from './traced-raft.ts';
import { RAFT_CHECKS } from '../../../../raft/checking/check-names.ts';
import { paperMethod } from '../../../../raft/checking/rpc-names.ts';
import { RpcChecks } from './rpc-checks.ts';
import { lostEntries } from './restarts.ts';

/** Returns the statement to blame for a violation of a rule. */
type Suspect = (rule: string) => Cause;

/** Once a rule is broken, it may be broken in every event. */
const MAX_VIOLATIONS_PER_RULE = 500;

export class RaftChecks {
  readonly violations: BrokenRule[] = [];
  /** The first time that each piece of advice was ignored, by the name of its check. */
  readonly advice: Map<string, IgnoredAdvice> = new Map();
  /** True if the invariants have missed a vote, because its term was unknown or too high. */
  private hasUncountedVotes = false;
  private readonly counts = new Map<string, number>();
  private readonly rpcChecks: RpcChecks | undefined;
  /** The event in which each statement was recorded. */
  private readonly events = new WeakMap<RawSite, number>();
  private readonly builder: TraceBuilder;
  private readonly mapping: RaftFields | undefined;
  private readonly createWatch: WatchInvariants;
  private readonly watches = new Map<string, InvariantWatch>();
  /** The latest incarnation of each server, and the function that inspects it. */
  private readonly servers = new Map<string, TracedServer>();
  private readonly inspectors = new Map<string, () => void>();
  private readonly snapshots = new Map<string, SavedSnapshot>();
  /** Finds the statement to blame if a check fails now. */
  private suspect: Suspect | undefined;

  /**
   * @param mapping the meaning of Raft's fields. Without it, only the apply order is checked
   * @param offset the number to add to the indexes in RPCs so that they count from 1, if known
   */
  constructor(
    builder: TraceBuilder,
    mapping: RaftFields | undefined,
    watch: WatchInvariants,
    offset: number | undefined,
  ) {
    if (mapping !== undefined && offset !== undefined)
      this.rpcChecks = new RpcChecks(builder, mapping.log, offset);
    this.builder = builder;
    this.mapping = mapping;
    this.createWatch = watch;
  }

  /** Applies the changes of a record, checks the invariants, and returns the changes. */
  update(actor: Actor, record: RawRecord<'fields'>, rpc: Rpc | undefined): FieldChange[] {
    const { node } = actor;
    const former = this.servers.get(node);
    const server: TracedServer =
      former?.actor === actor
        ? former
        : {
            actor,
            owner: record.owner,
            raft: new TracedRaft(),
            unchecked: [],
            lastSite: record.site,
            lostSnapshot: this.snapshotOf(node).loss,
          };
    this.servers.set(node, server);
    if (record.changes.length > 0) this.rpcChecks?.beforeChange(server, rpc);
    const changes = server.raft.update(record);
    server.unchecked.push(...changes);
    for (const { site } of changes) this.events.set(site!, this.builder.event);
    server.lastSite = record.site;

    if (server !== former) this.start(server, former);
    else if (server.view !== undefined) {
      // Reading the fields runs the checks, unless one of Raft's locks is held.
      this.suspect = this.suspectOf(server, 'releases its lock');
      server.view.refresh();
      if (server.view.inspection.isStale) return changes;
      this.inspect(server, 'releases its lock');
      this.snapshotOf(node).logStartsAfter(server.view.log.snapshotIndex);
    }
    return changes;
  }

  /** @param isOwn true if the solution has made the save, and false if the tester has */
  saved(actor: Actor, { site, snapshot, owner }: RawRecord<'save'>, isOwn: boolean): void {
    const { node } = actor;
    const server = this.servers.get(node);
    this.events.set(site, this.builder.event);
    if (server?.actor === actor && isOwn) server.raft.lastSave = site;
    this.snapshotOf(node).saved(snapshot ?? undefined, isOwn ? { node, owner, site } : undefined);
  }

  /** Reports that a server has sent a request, received one, or replied to one. */
  onRpc(actor: Actor, rpc: Rpc): void {
    const server = this.servers.get(actor.node);
    if (server?.actor !== actor) return;
    const departure = this.rpcChecks?.check(server, rpc);
    if (departure !== undefined) this.violations.push(departure);
    if (rpc.handler === undefined || rpc.reply !== undefined) this.sent(server, rpc);
  }

  /** Passes a request or a reply to the invariants, because it may contain a promise. */
  private sent(server: TracedServer, { method: name, args, reply }: Rpc): void {
    const [{ actor }, method] = [server, paperMethod(name)];
    const { term, voteGranted } = (reply ?? args ?? {}) as Readonly<Record<string, unknown>>;
    const isCurrent = Number(term) <= (server.view?.currentTerm ?? NaN);
    const mayBeVote = method === 'RequestVote' && reply !== undefined && voteGranted !== false;
    this.hasUncountedVotes ||= mayBeVote && !isCurrent;
    if (server.view === undefined || method === undefined || method === 'InstallSnapshot') return;
    // A message with a later term than the server's is a pre-vote, which promises nothing.
    if (!isCurrent) return;
    if (method === 'RequestVote' && this.mapping?.votedFor === undefined) return;
    const watch = this.watchOf(actor.node);
    if (method === 'AppendEntries' && reply !== undefined && !server.view.inspection.isStale) {
      watch.onMessage(actor.node, { method, args, reply: undefined, isOwn: false });
    }
    watch.onMessage(actor.node, { method, args, reply, isOwn: true });
    if (!server.view.inspection.isStale) this.inspect(server, `replies to ${method}`);
  }

  /** Checks that a server applies its entries in order. */
  applied(actor: Actor, { value, site, owner }: RawRecord<'apply'>): void {
    const server = this.servers.get(actor.node);
    if (server?.actor !== actor) return;
    if (value['SnapshotValid'] === true)
      server.applied = { index: Number(value['SnapshotIndex']), isSnapshot: true };
    if (value['SnapshotValid'] === true && value['Snapshot'] === '0 bytes') {
      const loss = [...this.snapshots.values()].find((one) => one.loss !== undefined)?.loss;
      this.reportLoss(loss, `${actor.node} applied an empty snapshot`);
    }
    if (value['CommandValid'] !== true) return;
    const [before, index] = [server.applied, Number(value['CommandIndex'])];
    server.applied = { index, isSnapshot: false };
    if (before === undefined && index > 1) {
      const message = `${actor.node} restarted without the entries before index ${index}`;
      this.reportLoss(server.lostSnapshot, message);
    }
    if (before === undefined ? mayStartAt(server, index) : index === before.index + 1) return;
    const action = `sent index ${index} on applyCh`;
    this.suspect = () => ({ node: actor.node, owner, site: site ?? server.lastSite, action });
    const previous = `${before?.isSnapshot ? 'a snapshot up to ' : ''}index ${before?.index}`;
    const position = before === undefined ? 'first' : `after ${previous}`;
    const message = `${actor.node} applied index ${index} ${position}`;
    // A skipped entry may have been removed from the log by an earlier wrong step.
    const isSkip = before !== undefined && index > before.index;
    const subject = isSkip ? { node: actor.node, index: before.index + 1 } : undefined;
    this.report(new InvariantViolation(APPLY_ORDER, { message, subject }));
  }

  private start(server: TracedServer, former: TracedServer | undefined): void {
    const { mapping } = this;
    const { actor, raft } = server;
    if (mapping === undefined || !raft.has(mapping)) return;
    server.view = new GoRaftView(raft, mapping, false);
    const { snapshotIndex } = server.view.log;
    if (snapshotIndex > 0 && server.lostSnapshot?.isErased === true) {
      const message = `${actor.node} restarted without its snapshot up to index ${snapshotIndex}`;
      this.reportLoss(server.lostSnapshot, message);
    }
    if (actor.incarnation > 1 && !mapping.isValidAfterRestart) server.view.distrustLog();
    this.suspect = (rule) =>
      (rule === RAFT_CHECKS.durablePromises
        ? unsavedChange(former, server.view!, mapping)
        : undefined) ?? lastChange(server, mapping, rule, 'starts');
    this.watchOf(actor.node).began(actor.node, server.view);
    server.unchecked = [];
    if (former === undefined) return;
    const loss = lostEntries(former, server, mapping);
    if (loss === undefined) return;
    const { event, nowUs: timeUs } = this.builder;
    this.violations.push({
      ...loss,
      event,
      timeUs,
      siteEvent: this.events.get(loss.site) ?? event,
    });
  }

  private inspect(server: TracedServer, action: string): void {
    this.suspect = this.suspectOf(server, action);
    this.inspectors.get(server.actor.node)!();
    server.unchecked = [];
  }

  private suspectOf(server: TracedServer, action: string): Suspect {
    return (rule) =>
      (rule === RAFT_CHECKS.leaderCompleteness
        ? wrongVote(server, this.servers, this.mapping!)
        : undefined) ?? lastChange(server, this.mapping!, rule, action);
  }

  private report({ rule, message, subject }: InvariantViolation): void {
    const { event, nowUs: timeUs } = this.builder;
    if (rule === RAFT_CHECKS.electedByMajority && this.hasUncountedVotes) return;
    const count = this.counts.get(rule) ?? 0;
    if (count === MAX_VIOLATIONS_PER_RULE) return;
    this.counts.set(rule, count + 1);
    const cause = this.suspect!(rule);
    const siteEvent = this.events.get(cause.site) ?? event;
    this.violations.push({ rule, message, subject, event, timeUs, siteEvent, ...cause });
  }

  /** Reports that a server lacks a snapshot, if a save is known to have lost it. */
  private reportLoss(loss: Cause | undefined, message: string): void {
    if (loss === undefined) return;
    this.suspect = () => loss;
    this.report(new InvariantViolation(SNAPSHOT_COVERAGE, message));
  }

  private snapshotOf(node: string): SavedSnapshot {
    return this.snapshots.getOrInsertComputed(node, () => new SavedSnapshot());
  }

  private watchOf(node: string): InvariantWatch {
    const { builder, watches } = this;
    const group = groupOf(node);
    if (!watches.has(group)) {
      const nodes = builder.servers.map((one) => one.node).filter((id) => groupOf(id) === group);
      const ids = [...new Set(nodes)].toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1));
      watches.set(group, this.createWatch(this.host(), ids));
    }
    return watches.get(group)!;
  }

  /** Returns the services that the invariants need, which a simulated world normally provides. */
  private host(): Parameters<WatchInvariants>[0] {
    const { builder, servers } = this;
    const shown = new Map<string, Readonly<Record<string, unknown>>>();
    const lives = new Map<Actor, object>();
    const lifeOf = ({ actor }: TracedServer): object | undefined => {
      return actor.isUp ? lives.getOrInsert(actor, {}) : undefined;
    };
    return {
      expect: (rule, holds, problem) => {
        if (!holds) this.report(new InvariantViolation(rule, problemOf(rule, problem)));
      },
      advise: (check, problem) => {
        if (this.advice.has(check)) return;
        const { message } = new InvariantViolation(check, problem());
        this.advice.set(check, { check, message, timeUs: builder.nowUs });
      },
      count: () => undefined,
      probe: () => undefined,
      reveal: (view, node, change) => builder.reveal(view, node, change()),
      world: {
        machine: (id) => ({
          get currentIncarnation() {
            return lifeOf(servers.get(id)!);
          },
        }),
        now: () => builder.nowUs / 1000,
        observe: (id, inspect) => void this.inspectors.set(id, inspect),
        show(id, fields) {
          const key = `${id} ${servers.get(id)!.actor.incarnation}`;
          const changed = Object.entries(fields).filter(
            ([name, now]) => shown.get(key)?.[name] !== now,
          );
          shown.set(key, fields);
          if (changed.length === 0) return;
          builder.note({ kind: 'state', label: 'state', payload: Object.fromEntries(changed) });
        },
      },
    };
  }
}

/** Returns false if a server's first command on applyCh is known to leave a gap. */
function mayStartAt({ actor, view }: TracedServer, index: number): boolean {
  if (actor.incarnation === 1) return index === 1;
  // After a restart, the service has read the snapshot itself.
  return view?.inspection.isLogUncertain !== false || index <= view.log.snapshotIndex + 1;
}
