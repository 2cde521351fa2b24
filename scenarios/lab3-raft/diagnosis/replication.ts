/** Says why a follower does not get the entries of a leader that it can reach. */
import {
  FLOOD_RPCS,
  mayStartInGap,
  seconds,
  sinceText,
  STUCK_US,
  type Exchange,
  type GroupHistory,
} from './group-history.ts';
import type { Diagnosis } from '../../../framework/definitions/define/diagnosis.ts';
import { citedMessage } from '../../../framework/definitions/recording/diagnosis.ts';

/** An outcome of an RPC repeats if it occurs this often. */
const REPEATS_MIN = 3;

/** A leader, one of its followers, and the recent RPCs of the leader's term between them. */
export interface Link {
  readonly leader: string;
  readonly follower: string;
  readonly requests: readonly Exchange[];
  /** All RPCs of that term between them. A finding takes its times and counts from these. */
  readonly allRequests: readonly Exchange[];
}

export function diagnoseReplication(group: GroupHistory, link: Link): Diagnosis | undefined {
  return (
    missingReplies(group, link) ??
    silence(group, link) ??
    rejections(group, link) ??
    repeatedSnapshot(group, link) ??
    missingEntries(group, link)
  );
}

/** Returns true if some RPCs have been repeated for a while, until the end of the run. */
function persists({ endUs }: GroupHistory, rpcs: readonly Exchange[]): boolean {
  return (
    rpcs.length >= REPEATS_MIN &&
    (endUs - rpcs[0]!.sent.timeUs >= STUCK_US || rpcs.length >= FLOOD_RPCS) &&
    endUs - rpcs.at(-1)!.sent.timeUs < STUCK_US
  );
}

/** Returns the RPCs after the last one that matches. */
function after(rpcs: readonly Exchange[], matches: (rpc: Exchange) => boolean): Exchange[] {
  return rpcs.slice(rpcs.findLastIndex(matches) + 1);
}

/** Starts a sentence such as `Since 2.000 s, s1 has rejected 40 AppendEntries from leader s0`. */
function seriesText(group: GroupHistory, verb: string, rpcs: readonly Exchange[]): string {
  const [{ from, to, sent }, { label }] = [rpcs[0]!, rpcs.at(-1)!.sent];
  const count = `${mayStartInGap(group, sent.timeUs) ? 'at least ' : ''}${rpcs.length}`;
  const since = sinceText(group, sent.timeUs);
  return `${since}, ${to} has ${verb} ${count} ${label} from leader ${from}`;
}

function missingReplies(group: GroupHistory, link: Link): Diagnosis | undefined {
  const first = after(link.requests, ({ replied }) => replied !== undefined).find(
    ({ arrived }) => arrived !== undefined,
  )?.arrived;
  if (first === undefined || group.endUs - first.timeUs < STUCK_US) return undefined;
  return {
    finding:
      `${link.follower} has not replied to the ${first.label} that it received from ` +
      `${link.leader} at ${seconds(first.timeUs)}.`,
  };
}

function silence(group: GroupHistory, { leader, follower }: Link): Diagnosis | undefined {
  const last = group.exchanges.findLast(({ from, to }) => from === leader && to === follower)?.sent;
  if (!group.isComplete || last === undefined || group.endUs - last.timeUs < STUCK_US)
    return undefined;
  return {
    finding: `Leader ${leader} has sent ${follower} no request since ${seconds(last.timeUs)}.`,
    related: [last.event],
  };
}

function rejections(group: GroupHistory, link: Link): Diagnosis | undefined {
  const { requests, allRequests } = link;
  const answered = requests.filter((one) => one.answered !== undefined);
  const refused = answered.filter(({ isAccepted }) => isAccepted === false);
  // A leader may back up only when entries are rejected, and ignore the replies to heartbeats.
  const last =
    refused.findLast(
      ({ args, sent }) => args.entries?.length !== 0 && group.endUs - sent.timeUs < STUCK_US,
    ) ?? refused.at(-1);
  if (last === undefined) return undefined;
  // Separate heartbeats may succeed while every request with entries fails.
  const isProgress = ({ isAccepted, args }: Exchange): boolean =>
    isAccepted === true &&
    ((args.entries?.length ?? 0) > 0 || args.prevLogIndex! >= last.args.prevLogIndex!);
  const rejectedIn = (rpcs: readonly Exchange[]): Exchange[] =>
    after(rpcs, isProgress).filter(({ isAccepted }) => isAccepted === false);
  if (!persists(group, rejectedIn(requests))) return undefined;
  const rejected = rejectedIn(allRequests);
  const indexes = rejected.map(({ args }) => args.prevLogIndex).toSorted((a = 0, b = 0) => a - b);
  const lowest = rejected.find(({ args }) => args.prevLogIndex === indexes[0])!;
  const isMoving =
    group.endUs - lowest.sent.timeUs < STUCK_US && 2 * rejected.indexOf(lowest) > rejected.length;
  const pace = isMoving ? '. The leader is not stuck, but is still backing up' : '';
  const detail =
    new Set(indexes).size === 1
      ? `, all with prevLogIndex ${indexes[0]}`
      : `, with prevLogIndex between ${indexes[0]} and ${indexes.at(-1)}${pace}`;
  const series = seriesText(group, 'rejected', rejected);
  const { event } = last.answered!;
  return {
    finding: `${series}${indexes.includes(undefined) ? '' : detail}.`,
    messages: [citedMessage(last.replied!, 'the rejection')],
    pointers: [{ event, role: 'reaction', field: /succe|\.ok$/i, remark: 'after the rejection' }],
  };
}

function repeatedSnapshot(group: GroupHistory, link: Link): Diagnosis | undefined {
  const snapshotsIn = (rpcs: readonly Exchange[]): Exchange[] =>
    after(
      rpcs,
      ({ method, isAccepted, args }) =>
        method === 'AppendEntries' && isAccepted !== false && args.entries?.length !== 0,
    ).filter(({ method, answered }) => method === 'InstallSnapshot' && answered !== undefined);
  if (!persists(group, snapshotsIn(link.requests))) return undefined;
  const snapshots = snapshotsIn(link.allRequests);
  const { sent, answered } = snapshots.at(-1)!;
  return {
    finding: `${seriesText(group, 'answered', snapshots)}, and accepted no entries.`,
    messages: [citedMessage(sent, 'the snapshot request')],
    pointers: [
      { event: answered!.event, role: 'assignment', field: /next/i, remark: 'after the reply' },
    ],
  };
}

function missingEntries(group: GroupHistory, link: Link): Diagnosis | undefined {
  const { leader, follower, requests } = link;
  const [ahead, behind] = [group.states.get(leader), group.states.get(follower)];
  if (ahead === undefined || behind === undefined) return undefined;
  const sinceUs = Math.max(ahead.changedUs['lastIndex']!, behind.changedUs['lastIndex']!);
  const later = requests.filter(({ sent, replied }) => sent.timeUs > sinceUs && replied);
  if (behind.lastIndex >= ahead.lastIndex || !persists(group, later)) return undefined;
  const logs =
    `${sinceText(group, sinceUs)}, the log has ended at index ${ahead.lastIndex} on leader ` +
    `${leader} and at ${behind.lastIndex} on ${follower}.`;
  const { sent, args } = later.at(-1)!;
  if (args.entries?.length !== 0) return { finding: logs };
  return {
    finding: `${logs} The ${sent.label} at ${seconds(sent.timeUs)} had no entries.`,
    messages: [citedMessage(sent, 'a request without entries')],
  };
}
