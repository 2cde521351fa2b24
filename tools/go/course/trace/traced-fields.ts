/**
 * Finds the meaning of Raft's fields in the trace of a failed run, for a solution that is too
 * unfinished to pass a trial run. A field is accepted if its name is plausible, and its values
 * agree with the RPCs that the server has sent.
 */
import { largestGroups } from '../../../../framework/common/largest-groups.ts';
import { hasPlausibleName } from '../../wasm/raft-fields/field-matching.ts';
import type { IndexField, RaftFields } from '../../wasm/raft-fields/raft-fields.ts';
import type { RoleField, SnapshotFields } from '../../wasm/raft-fields/raft-fields.ts';
import { indexOffsetIn, isSameEntry, requestIn, type RaftRequest } from './raft-requests.ts';
import type { RawRecord } from './raw-trace.ts';
import { TracedRaft } from './traced-raft.ts';

type Values = ReadonlyMap<string, number | string>;

/** The fields of a server at the time at which it sent a request. */
interface Sample extends RaftRequest {
  readonly values: Values;
  /** For each slice that has the request's first entry exactly once, its position there. */
  readonly positions: ReadonlyMap<string, number>;
}

/** A field may change between the creation of a request and its sending. */
const MIN_AGREEMENT = 0.7;

/** At most this many requests of each kind are sampled. */
const MAX_SAMPLES = 1000;

/** Matches the names of the last index of a log, and of the last index of a snapshot. */
const LOG_END = /(^|\.)last_?(log)?_?(entry|index|idx)$/i;
const SNAPSHOT_END = /(snap|includ|base|offset|\[0\]\.)(?!.*term)/i;

/** Returns undefined unless the term, the role, the log and the commit index are all found. */
export function fieldsInTrace(records: readonly RawRecord[]): RaftFields | undefined {
  const { initial, lists, locks, unstable, samples } = takeSamples(records);
  const offset = indexOffsetIn(records);
  if (offset === undefined) return undefined;
  const named = (key: Parameters<typeof hasPlausibleName>[0]): string[] =>
    [...initial.keys()].filter((name) => !name.includes('[') && hasPlausibleName(key, name));
  const appends = samples.filter(({ method }) => method === 'AppendEntries');
  const votes = samples.filter(({ method }) => method === 'RequestVote');
  const term = named('term').find((name) => equals(samples, name, 'term'));
  const role = named('role').flatMap((name) => roleField(name, initial, appends, votes) ?? [])[0];
  const commit = named('commitIndex').find((name) => equals(appends, name, 'leaderCommit'));
  const full = appends.filter(({ entries = [] }) => entries.length > 0);
  const log = lists.find((name) =>
    full.length === 0 ? lists.length === 1 : full.some(({ positions }) => positions.has(name)),
  );
  if (term === undefined || !role || commit === undefined || log === undefined) return undefined;

  const capacity = Number(initial.get(log));
  const logEnd = capacity > 1 ? [...initial.keys()].find((name) => LOG_END.test(name)) : undefined;
  const placeholders = logEnd === undefined ? capacity : Number(initial.get(logEnd)) + 1;
  if (placeholders + offset > 1) return undefined;
  const located = full.filter(({ positions }) => positions.has(log));
  const firstIndex = ({ prevLogIndex = NaN, positions }: Sample): number =>
    prevLogIndex + offset + 1 - positions.get(log)!;
  if (located.length > 0 && firstIndex(located[0]!) !== 1 - placeholders) return undefined;
  const compacted = located.filter((sample) => firstIndex(sample) > 1);
  const index = (name: string): IndexField => ({
    name,
    offset: Math.min(offset, 0 - Number(initial.get(name))),
    isRelative: false,
  });
  // Some solutions declare this field and never use it.
  const applied = named('lastApplied').find((name) =>
    (compacted.length > 0 ? compacted : appends).some(
      ({ values }) =>
        values.get(name) === values.get(commit) && values.get(name) !== initial.get(name),
    ),
  );
  return {
    ...{ term, role, log, logEnd, placeholders, locks },
    commitIndex: index(commit),
    lastApplied: applied === undefined ? undefined : index(applied),
    votedFor: named('votedFor').find((name) => equals(votes, name, 'candidateId')),
    snapshot: snapshotFields(
      new Map([...initial].filter(([name]) => !unstable.has(name.split('[')[0]!))),
      compacted,
      firstIndex,
      offset,
    ),
    isValidAfterRestart: true,
  };
}

function takeSamples(records: readonly RawRecord[]): {
  initial: Values;
  lists: string[];
  locks: string[];
  /** The integers that have decreased and the slices that were empty. Neither marks a snapshot. */
  unstable: Set<string>;
  samples: Sample[];
} {
  const rafts = new Map<number, TracedRaft>();
  const [samples, locks] = [[] as Sample[], new Set<string>()];
  const unstable = new Set<string>();
  const counts = new Map<string, number>();
  let [initial, lists] = [new Map() as Values, [] as string[]];
  for (const record of records) {
    if (record.kind === 'fields') {
      const raft = rafts.get(record.owner) ?? new TracedRaft();
      raft.update(record);
      if (rafts.size === 0) [initial, lists] = [raft.values(), [...raft.lists.keys()]];
      rafts.set(record.owner, raft);
      for (const name of raft.lastDecreases.keys()) unstable.add(name);
      for (const [name, list] of raft.lists) if (list.length === 0) unstable.add(name);
      for (const lock of record.held) locks.add(lock);
    }
    const [request, raft] = [requestIn(record), rafts.get(record.owner)];
    if (request === undefined || raft === undefined) continue;
    const first = request.entries?.[0];
    const kind = `${request.method} ${first === undefined}`;
    if (counts.set(kind, (counts.get(kind) ?? 0) + 1).get(kind)! > MAX_SAMPLES) continue;
    const positions = new Map<string, number>();
    for (const [name, list] of first === undefined ? [] : raft.lists) {
      const found = list.filter((entry) => isSameEntry(entry, first));
      if (found.length === 1) positions.set(name, list.indexOf(found[0]!));
    }
    samples.push({ ...request, values: raft.values(), positions });
  }
  return { initial, lists, locks: [...locks], unstable, samples };
}

function mostly(samples: readonly Sample[], holds: (sample: Sample) => boolean): boolean {
  return samples.length > 0 && samples.filter(holds).length >= MIN_AGREEMENT * samples.length;
}

/** Returns true if a field of Raft has the value of a field of its requests. */
function equals(samples: readonly Sample[], name: string, key: keyof RaftRequest): boolean {
  return mostly(samples, (sample) => sample.values.get(name) === sample[key]);
}

function roleField(
  name: string,
  initial: Values,
  appends: readonly Sample[],
  votes: readonly Sample[],
): RoleField | undefined {
  const valueIn = ({ values }: Sample): number | string => values.get(name)!;
  const leader = valueIn(largestGroups(appends, valueIn)[0]![0]!);
  const follower = initial.get(name)!;
  const fits =
    mostly(appends, (one) => valueIn(one) === leader) &&
    mostly(votes, (one) => valueIn(one) !== leader);
  // An integer with the name `leader` is the leader's ID.
  const isId = /(^|\.)leader$/i.test(name);
  return fits && leader !== follower && !isId ? { name, leader, follower } : undefined;
}

/** Finds the field that follows the index of the first element of a compacted log. */
function snapshotFields(
  initial: Values,
  compacted: readonly Sample[],
  firstIndex: (sample: Sample) => number,
  offset: number,
): SnapshotFields | undefined {
  for (const [index, value] of initial) {
    if (!SNAPSHOT_END.test(index) || Number(value) > 0) continue;
    const placeholders = [1, 0].find((count) =>
      mostly(compacted, (one) => one.values.get(index) === firstIndex(one) + count - 1 - offset),
    );
    if (placeholders !== undefined)
      return { index, offset, initial: Number(value), placeholders, terms: [] };
  }
  return undefined;
}
