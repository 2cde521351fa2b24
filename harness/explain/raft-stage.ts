/** Names the stage at which a Raft cluster stopped, from the state that its servers published. */
import { groupBy } from '../group-by.ts';
import type { RunIndex } from './run-index.ts';

/** A condition must have lasted this long to count, so that a command under way is not blamed. */
const STUCK_US = 1_000_000;

const FIELDS = ['role', 'term', 'lastIndex', 'commitIndex', 'lastApplied'] as const;

interface Server extends Record<Exclude<(typeof FIELDS)[number], 'role'>, number> {
  readonly name: string;
  readonly role: string;
  /** The time at which each field last changed, in µs. */
  readonly changedUs: Record<string, number>;
}

/** Returns one sentence for the first Raft group that is stuck, or undefined if none is. */
export function raftStage({ events }: RunIndex): string | undefined {
  const servers = new Map<string, Server>();
  for (const { kind, node = '', payload, timeUs } of events.flatMap(({ notes }) => notes)) {
    if (kind === 'crash') servers.delete(node);
    if (kind !== 'state') continue;
    const server = servers.get(node) ?? ({ name: node, changedUs: {} } as Server);
    servers.set(node, Object.assign(server, payload, { name: node }));
    for (const field of Object.keys(payload as object)) server.changedUs[field] = timeUs;
  }
  const rafts = [...servers.values()].filter((server) => 'lastApplied' in server);
  const endUs = events.at(-1)?.record.timeUs ?? 0;
  // The servers of a group have names such as g1.s0 and g1.s1.
  return [...groupBy(rafts, ({ name }) => name.replace(/\d+$/, '')).values()]
    .map((group) => stageOf(group, endUs))
    .find((stage) => stage !== undefined);
}

/**
 * Returns the files in the folder of the user's Raft, if the code of a service ran on top of it.
 */
export function raftFiles(index: RunIndex): Set<number> {
  const { files, sites, events } = index.recording;
  const folderOf = (file: number): string => files[file]!.path.replace(/[^/\\]*$/, '');
  const raft = sites.find(({ within }) => /\bappendEntries$/i.test(within));
  if (raft === undefined) return new Set();
  const own = new Set([...files.keys()].filter((file) => folderOf(file) === folderOf(raft.file)));
  const hasService = events.some(({ steps }) =>
    steps.some((step) => !own.has(index.siteOf(step).file) && !index.isTestCode(step)),
  );
  return hasService ? own : new Set();
}

function stageOf(group: readonly Server[], endUs: number): string | undefined {
  const isStuck = (server: Server, field: string): boolean =>
    endUs - server.changedUs[field]! >= STUCK_US;
  const since = (server: Server, field: string): string =>
    `since ${(server.changedUs[field]! / 1e6).toFixed(3)} s`;
  const slow = group.find(
    (one) => one.commitIndex > one.lastApplied && isStuck(one, 'lastApplied'),
  );
  if (slow !== undefined && isStuck(slow, 'commitIndex')) {
    return (
      `Raft stopped at applying: ${slow.name} has had commitIndex ${slow.commitIndex} ` +
      `${since(slow, 'commitIndex')}, but lastApplied is ${slow.lastApplied}.`
    );
  }
  // A Go Raft whose fields were not understood publishes them under its own names.
  if (!group.every((server) => FIELDS.every((field) => field in server))) return undefined;
  // A server that is cut off raises its term, but the majority may still follow the leader.
  const terms = group.map((server) => server.term).toSorted((a, b) => a - b);
  const leader = group
    .filter(({ role, term }) => role === 'leader' && term >= terms[Math.floor(terms.length / 2)]!)
    .toSorted((a, b) => b.term - a.term)[0];
  if (leader === undefined)
    return `Raft stopped at the election: term ${terms.at(-1)} has no leader.`;
  const { term } = leader;
  if (!isStuck(leader, 'role'))
    return `Raft's leader is new: ${leader.name} leads term ${term} ${since(leader, 'role')}.`;
  if (!isStuck(leader, 'commitIndex')) return undefined;
  const { name, commitIndex, lastIndex } = leader;
  const listed = (field: 'lastIndex' | 'commitIndex'): string =>
    group.map((server) => `${server.name} ${server[field]}`).join(', ');
  if (lastIndex > commitIndex) {
    const isCopied = 2 * group.filter((one) => one.lastIndex > commitIndex).length > group.length;
    return (
      `Raft stopped at replication${isCopied ? ' or at the commit' : ''}: leader ${name} has had ` +
      `commitIndex ${commitIndex} ${since(leader, 'commitIndex')}. ` +
      `Last indexes: ${listed('lastIndex')}.`
    );
  }
  if (group.every((server) => server.commitIndex === commitIndex)) return undefined;
  const lags = group.some((server) => server.lastIndex < lastIndex);
  return lags
    ? `Raft stopped at replication: ${name} leads. Last indexes: ${listed('lastIndex')}.`
    : `Raft stopped at announcing the commit: ${name} leads. ` +
        `Commit indexes: ${listed('commitIndex')}.`;
}
