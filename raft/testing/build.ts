import { Core } from '../core/core.ts';
import type { Effects } from '../core/effects.ts';
import type {
  AppendEntriesArgs,
  InstallSnapshotArgs,
  LogEntry,
  RequestVoteArgs,
  Rpcs,
} from '../core/messages.ts';
import type { Rules } from '../core/rules.ts';
import { type Durable, NOTHING } from '../core/state.ts';
import { paperRules } from './paper-rules.ts';
import { defaultCommand } from './transcript-lines.ts';

/** Builders for tests of a single core. By default the core is server 0 of three. */

/** Builds a log from the terms of its entries, starting at index 1. */
export function log(...terms: readonly number[]): LogEntry[] {
  return terms.map((term, place) => ({ term, command: defaultCommand(place + 1, term) }));
}

export interface Given extends Partial<Durable> {
  readonly me?: number;
  readonly size?: number;
  /** Default: {@link paperRules}. */
  readonly rules?: Rules;
}

/** Builds a follower. Its term defaults to the term of its last entry. */
export function follower({ me = 0, size = 3, rules = paperRules, ...durable }: Given = {}): Core {
  const currentTerm = durable.entries?.at(-1)?.term ?? durable.snapshotTerm ?? 0;
  return new Core(rules, me, size, { ...NOTHING, currentTerm, ...durable });
}

/** Builds a {@link follower} and lets it start an election, which increments its term. */
export function candidate(given: Given = {}): Core {
  const core = follower(given);
  core.step({ type: 'ElectionTimeout' });
  persisted(core);
  return core;
}

/** Builds a leader with a durable log, by granting every vote to a {@link candidate}. */
export function leader(given: Given = {}): Core {
  const core = candidate(given);
  const { me, size } = core.state;
  for (let from = 0; from < size; from++) if (from !== me) voted(core, from);
  return core;
}

/** Tells a core that all its writes are durable. */
export function persisted(core: Core): Effects {
  const { log: own, currentTerm: term } = core.state;
  return core.step({ type: 'Persisted', lastIndex: own.lastIndex, term });
}

/** Starts a command on a leader and makes its entry durable. */
export function started(core: Core, command: string = 'x'): Effects {
  const effects = core.step({ type: 'Start', command });
  persisted(core);
  return effects;
}

/** Delivers a vote reply. By default it is granted, for the core's current election. */
export function voted(
  core: Core,
  from: number,
  reply: Partial<Rpcs['RequestVote']['reply']> = {},
  term: number = core.state.currentTerm,
): Effects {
  return core.step({
    type: 'Reply',
    from,
    method: 'RequestVote',
    args: voteArgs({ term, candidateId: core.state.me }),
    reply: { term, voteGranted: true, ...reply },
  });
}

export function voteArgs(args: Partial<RequestVoteArgs> = {}): RequestVoteArgs {
  return { term: 1, candidateId: 1, lastLogIndex: 0, lastLogTerm: 0, ...args };
}

export function entriesArgs(args: Partial<AppendEntriesArgs> = {}): AppendEntriesArgs {
  const none = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  return { term: 1, leaderId: 1, ...none, ...args };
}

export function snapshotArgs(args: Partial<InstallSnapshotArgs> = {}): InstallSnapshotArgs {
  return {
    term: 1,
    leaderId: 1,
    lastIncludedIndex: 1,
    lastIncludedTerm: 1,
    snapshot: '["s"]',
    ...args,
  };
}

/** Delivers a RequestVote to the core. */
export function asked(core: Core, args: Partial<RequestVoteArgs>): Effects {
  return core.step({ type: 'RequestVote', args: voteArgs(args) });
}

/** Delivers an AppendEntries to the core. */
export function sent(core: Core, args: Partial<AppendEntriesArgs>): Effects {
  return core.step({ type: 'AppendEntries', args: entriesArgs(args) });
}

/** Delivers an InstallSnapshot to the core. */
export function installed(core: Core, args: Partial<InstallSnapshotArgs>): Effects {
  return core.step({ type: 'InstallSnapshot', args: snapshotArgs(args) });
}

/** Delivers a follower's AppendEntries reply to a leader. */
export function answered(
  core: Core,
  from: number,
  args: Partial<AppendEntriesArgs>,
  reply: Partial<Rpcs['AppendEntries']['reply']> | undefined = {},
): Effects {
  const { currentTerm: term, me: leaderId } = core.state;
  return core.step({
    type: 'Reply',
    from,
    method: 'AppendEntries',
    args: entriesArgs({ term, leaderId, ...args }),
    reply: { term, success: true, ...reply },
  });
}

/** Returns the terms of a core's log entries after its snapshot. */
export function termsOf({ state }: Core): number[] {
  return state.log.from(state.log.snapshotIndex + 1).map(({ term }) => term);
}
