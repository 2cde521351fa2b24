import type { LastEntry, MessagesView, MessageLabel, Sent } from '../../framework/pack/view.ts';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  RequestVoteArgs,
  RequestVoteReply,
} from '../../raft/index.ts';

/** The state of a Raft server that message descriptions can refer to. */
interface Server {
  readonly vote?: string;
  readonly log?: LastEntry;
}

type ToVote = Sent<RequestVoteArgs, Server>;
type ToAppend = Sent<AppendEntriesArgs, Server>;

/** Human-readable descriptions of Raft's messages for the viewer. */
export const raftWords: MessagesView = {
  kind: 'messages',
  words: {
    RequestVote: ({ term }: RequestVoteArgs) => `vote, term ${term}?`,
    'RequestVote.reply': ({ term, voteGranted }: RequestVoteReply, sent: ToVote) =>
      required(voteGranted, 'voteGranted')
        ? { short: 'yes', told: `votes for ${sent.to} in term ${term}${whyYes(sent)}` }
        : { short: 'no', told: `denies its vote to ${sent.to}${whyNot(term, sent)}` },
    AppendEntries: ({ entries, prevLogIndex }: AppendEntriesArgs) => {
      if (required(entries, 'entries').length === 0) return 'heartbeat';
      const [first, last] = [prevLogIndex + 1, prevLogIndex + entries.length];
      if (Number.isNaN(first))
        return entries.length === 1 ? '1 entry' : `${entries.length} entries`;
      return first === last ? `index ${first}` : `indexes ${first} to ${last}`;
    },
    'AppendEntries.reply': ({ term, success }: AppendEntriesReply, sent: ToAppend) =>
      required(success, 'success')
        ? { short: 'ok' }
        : { short: 'no', told: `rejects entries from ${sent.to}: ${whyRefused(term, sent)}` },
    InstallSnapshot: ({ lastIncludedIndex }: InstallSnapshotArgs, { to }: Sent): MessageLabel => ({
      short: `snapshot up to ${lastIncludedIndex}`,
      told:
        `sends a snapshot to ${to}, because the entries that ${to} needs are no longer in the ` +
        'log',
    }),
    'InstallSnapshot.reply': () => 'ok',
  },
};

/** Returns a field's value. Throws if it is missing, because a label would then be a guess. */
function required<T>(value: T | undefined, name: string): T {
  if (value === undefined) throw new Error(`they have no field named ${name}`);
  return value;
}

/** Returns a positive number if the candidate's log is more up-to-date, or NaN if unknown. */
function candidateLead({ request, sender: { log } }: ToVote): number {
  if (log === undefined) return Number.NaN;
  const terms = request.lastLogTerm - log.group;
  return terms === 0 ? request.lastLogIndex - log.index : terms;
}

/** Compares the logs at a granted vote (§5.4.1). The user's code may not compare them. */
function whyYes(sent: ToVote): string {
  const ahead = candidateLead(sent);
  if (ahead < 0) return ", although the candidate's log is less up-to-date";
  return ahead > 0 ? ", and the candidate's log is more up-to-date" : '';
}

function whyNot(term: number, sent: ToVote): string {
  const { request, to, sender } = sent;
  const { vote = 'none' } = sender;
  if (term > request.term)
    return `: the request is from term ${request.term}, but the current term is ${term}`;
  if (vote !== 'none' && vote !== to) return `: it already voted for ${vote} in term ${term}`;
  return candidateLead(sent) < 0 ? ": the candidate's log is less up-to-date" : '';
}

function whyRefused(term: number, { request, sender: { log } }: ToAppend): string {
  const { prevLogIndex, prevLogTerm } = request;
  if (term > request.term)
    return `the request is from term ${request.term}, but the current term is ${term}`;
  if (log !== undefined && log.index < prevLogIndex)
    return `its own log ends at index ${log.index}`;
  return `its entry at index ${prevLogIndex} is not from term ${prevLogTerm}`;
}
