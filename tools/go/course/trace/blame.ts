/** Finds the statement that is most likely responsible for a violation of Raft's invariants. */
import type { Subject } from '../../../../sim/index.ts';
import type { RaftFields } from '../../wasm/raft-fields/raft-fields.ts';
import type { GoRaftView } from '../../wasm/raft-fields/raft-view.ts';
import { groupOf, type FieldChange, type RawSite } from './raw-trace.ts';
import type { Actor } from './trace-builder.ts';
import type { TracedRaft } from './traced-raft.ts';
import { RAFT_CHECKS } from '../../../../raft/checking/check-names.ts';
import type { Pointer } from '../../../../framework/definitions/define/diagnosis.ts';

export const APPLY_ORDER = 'a server applies entries in order';
export const SNAPSHOT_COVERAGE = 'the saved snapshot covers the entries that the log has discarded';

/** One execution of a statement of the student's code. */
export interface Cause {
  readonly node: string;
  /** The incarnation that executed the statement, as the tracer numbers it. */
  readonly owner: number;
  readonly site: RawSite;
  /** What the statement did, for example `sets commitIndex to 7`. */
  readonly action: string;
  /** True if nothing points to the statement, except that it was the server's latest change. */
  readonly isLatestChange?: boolean;
  /** True for a save whose result is also wrong if the state is loaded wrongly at a restart. */
  readonly isUncertain?: boolean;
}

/** A violation of a rule, and the statement that caused it. */
export interface BrokenRule extends Cause {
  readonly rule: string;
  readonly message: string;
  readonly subject?: Subject | undefined;
  /** The event and time at which the violation became visible. */
  readonly event: number;
  readonly timeUs: number;
  /** The statement ran in this event, or shortly before it. */
  readonly siteEvent: number;
  /** Identifies the step more exactly than `site` does. */
  readonly pointer?: Pointer | undefined;
  /** The first and the last index of the log that are affected, if they are known. */
  readonly range?: readonly [number, number] | undefined;
}

/** A save after which the persisted snapshot does not cover the entries that the log lacks. */
export interface SnapshotLoss extends Cause {
  /** True if the save has replaced a snapshot with an empty one. */
  readonly isErased: boolean;
}

/** One incarnation of a Raft server in a trace. */
export interface TracedServer {
  readonly actor: Actor;
  readonly owner: number;
  readonly raft: TracedRaft;
  view?: GoRaftView;
  /** The changes since the invariants were last checked. */
  unchecked: FieldChange[];
  /** The place at which the server's fields were last recorded. */
  lastSite: RawSite;
  /** The save that had lost the server's snapshot when this incarnation started. */
  readonly lostSnapshot: SnapshotLoss | undefined;
  /** The last index that the server has sent on applyCh. */
  applied?: { readonly index: number; readonly isSnapshot: boolean };
}

/** The field of Figure 2 that a rule is about. All other rules are first of all about the log. */
const FIELD_OF_RULE: Readonly<Record<string, 'role' | 'commitIndex'>> = {
  [RAFT_CHECKS.electionSafety]: 'role',
  [RAFT_CHECKS.electedByMajority]: 'role',
  [RAFT_CHECKS.leaderCompleteness]: 'role',
  [RAFT_CHECKS.commitRule]: 'commitIndex',
  [RAFT_CHECKS.stateMachineSafety]: 'commitIndex',
};

/**
 * Returns the server's latest change of the part of Raft's state that a rule is about.
 * @param action what the server is doing, in case it has changed nothing
 */
export function lastChange(
  server: TracedServer,
  mapping: RaftFields,
  rule: string,
  action: string,
): Cause {
  const { term, role, votedFor, commitIndex, log, snapshot } = mapping;
  const { unchecked, raft } = server;
  const decreased = [term, snapshot?.index].filter((name = '') =>
    unchecked.includes(raft.lastDecreases.get(name)!),
  );
  const field = FIELD_OF_RULE[rule];
  const named =
    rule === RAFT_CHECKS.monotone ? [...decreased, votedFor] : [field && mapping[field].name];
  const [change] = [...named, log, commitIndex.name, snapshot?.index, role.name, term].flatMap(
    (name) => unchecked.findLast((one) => one.name === name) ?? [],
  );
  const done = change === undefined ? action : describeChange(change);
  return { ...causeOf(server, change?.site, done), isLatestChange: true };
}

/** Returns a vote for a new leader from a server whose log is more up-to-date (§5.4.1). */
export function wrongVote(
  leader: TracedServer,
  servers: ReadonlyMap<string, TracedServer>,
  { votedFor = '' }: RaftFields,
): Cause | undefined {
  const { node } = leader.actor;
  const { role, currentTerm, votedFor: id, log } = leader.view!;
  const voter = [...servers.values()].find(({ actor, view }) => {
    if (view === undefined || groupOf(actor.node) !== groupOf(node)) return false;
    const lastTerms = [view.log, log].map((one) => one.term(one.lastIndex) ?? NaN);
    const lead = lastTerms[0]! - lastTerms[1]! || view.log.lastIndex - log.lastIndex;
    return view.currentTerm === currentTerm && view.votedFor === id && lead > 0;
  });
  if (role !== 'leader' || id === undefined || voter === undefined) return undefined;
  const action = `had voted for ${node}, whose log was less up-to-date,`;
  return causeOf(voter, voter.raft.lastChanges.get(votedFor)?.site, action);
}

/** Returns the change that is missing after a restart, if no save has followed it. */
export function unsavedChange(
  former: TracedServer | undefined,
  restarted: GoRaftView,
  { term, votedFor, log }: RaftFields,
): Cause | undefined {
  const before = former?.view ?? restarted;
  const isSameVote = restarted.votedFor === before.votedFor;
  const name = restarted.currentTerm < before.currentTerm ? term : isSameVote ? log : votedFor;
  const site = former?.raft.lastChanges.get(name ?? '')?.site;
  if (former === undefined || (site?.step ?? 0) <= (former.raft.lastSave?.step ?? 0))
    return undefined;
  return causeOf(former, site, `had not saved its state after changing ${name}`);
}

function causeOf(server: TracedServer, site: RawSite | null | undefined, action: string): Cause {
  return { node: server.actor.node, owner: server.owner, site: site ?? server.lastSite, action };
}

/** Describes a change, for example as `sets commitIndex to 7`. */
export function describeChange({ name, value, from, entries = [] }: FieldChange): string {
  if (from === undefined) return `sets ${name} to ${JSON.stringify(value)}`;
  const count = `${entries.length} ${entries.length === 1 ? 'entry' : 'entries'}`;
  return entries.length === 0
    ? `cuts ${name} to length ${from}`
    : `replaces ${name}[${from}:] with ${count}`;
}
