/**
 * Matches the fields of a Raft struct against samples from a trial run. A field is accepted if its
 * name is plausible, or given by the user, and it holds the expected value in every sample.
 */
import { withFirstEntries, type Field, type Shape } from './memory.ts';
import type { FieldNames } from './node-config.ts';
import type { FieldValues } from './node-trial.ts';
import {
  entryTermField,
  type IndexField,
  type RaftFields,
  type RoleField,
  type SnapshotFields,
} from './raft-fields.ts';

/**
 * The field values of all servers while the cluster is idle, together with the true leader, term
 * and indexes at that moment.
 */
export interface Sample {
  readonly servers: readonly FieldValues[];
  readonly leader: number;
  readonly term: number;
  /** The last index that the services have applied. */
  readonly applied: number;
  /** The index of the services' last snapshot, or 0 if they have not taken one. */
  readonly snapshot: number;
}

/** Everything that a trial run has observed. */
export interface Observations {
  readonly shape: Shape;
  /** The fields of one server directly after its first start. */
  readonly initial: FieldValues;
  /** At least one sample from before the first snapshot. */
  readonly uncompacted: readonly Sample[];
  /** One sample after each snapshot. Empty if the trial run ended before its first snapshot. */
  readonly compacted: readonly Sample[];
  readonly usedLocks: ReadonlySet<string>;
}

/** Thrown if no field matches. The message is a clause that is printed after the word "because". */
export class NoMatchingField extends Error {}

/**
 * For each part of Raft's state, a pattern for the field names that solutions commonly use. It is
 * matched against the lower-case field name, without the names of enclosing structs.
 */
const NAMES: Readonly<Record<keyof FieldNames, RegExp>> = {
  term: /^(current|cur|curr|my)?_?term(id|num)?$/,
  votedFor: /^vote(d)?_?(for)?$/,
  commitIndex: /commit/,
  lastApplied: /appl/,
  // `leaderId` and `hasLeader` are excluded: they have the same value in a leader as in a server
  // that does not know the leader.
  role: /state|role|status|^(is|am)?_?leader$|identity|type/,
  log: /./,
  snapshotIndex: /./,
  snapshotTerm: /term/,
  lock: /./,
};

/** Returns true if solutions commonly use a field of this name for a part of Raft's state. */
export function hasPlausibleName(key: keyof FieldNames, name: string): boolean {
  return NAMES[key].test(name.slice(name.lastIndexOf('.') + 1).toLowerCase());
}

/** Returns true if the type of `field` is suitable for the given part of Raft's state. */
export function hasSuitableType(key: keyof FieldNames, field: Field): boolean {
  const { kind, name } = field;
  if (key === 'log') return kind === 'list' && entryTermField(field) !== undefined;
  if (key === 'lock') return kind === 'lock';
  if (name.includes('[0]') && key !== 'snapshotIndex' && key !== 'snapshotTerm') return false;
  return kind === 'int' || (key === 'role' && (kind === 'bool' || kind === 'string'));
}

export class FieldMatcher {
  private readonly observed: Observations;
  private readonly names: FieldNames;
  private readonly fields: readonly Field[];
  private readonly first: Sample;
  private readonly log: string;
  private readonly placeholders: number;
  /**
   * The number of log entries, such as a new leader's no-op, that Raft did not pass to the service.
   */
  private readonly hidden: number;

  /** @throws NoMatchingField if the log is not found */
  constructor(observed: Observations, names: FieldNames) {
    this.observed = observed;
    this.names = names;
    // Fields of the Raft struct take precedence over fields of nested structs.
    this.fields = withFirstEntries(observed.shape.fields).toSorted((a, b) => depth(a) - depth(b));
    const first = (this.first = observed.uncompacted[0]!);
    const hiddenIn = (log: string): number =>
      numberIn(first.servers[0]!, log) - numberIn(observed.initial, log) - first.applied;
    this.log = this.require('log', `a slice with ${first.applied} entries`, (name) => {
      const extra = numberIn(observed.initial, name) + hiddenIn(name);
      const grows = holds(observed.uncompacted, name, ({ applied }) => applied + extra);
      return grows && hiddenIn(name) >= 0 && numberIn(observed.initial, name) <= 1
        ? name
        : undefined;
    });
    this.placeholders = numberIn(observed.initial, this.log);
    this.hidden = hiddenIn(this.log);
  }

  /**
   * Returns which struct fields hold Raft's state, leaving out the fields that describe snapshots.
   * @throws NoMatchingField if a required field is not found
   */
  withoutSnapshots(): RaftFields {
    return this.mapping(undefined);
  }

  /**
   * Returns the possible assignments of struct fields to Raft's state, including the fields that
   * describe snapshots. The most likely assignment comes first.
   * @throws NoMatchingField if there is none
   */
  withSnapshots(): RaftFields[] {
    const { compacted, initial, uncompacted } = this.observed;
    const [sample] = compacted as [Sample];
    const length = numberIn(sample.servers[0]!, this.log);
    const placeholders = length - (sample.applied - sample.snapshot);
    const remaining = ({ applied, snapshot }: Sample): number => applied - snapshot + placeholders;
    if (![0, 1].includes(placeholders) || !holds(compacted, this.log, remaining)) {
      throw new NoMatchingField(
        `${this.log} still had ${length} entries after ${sample.applied} entries were applied ` +
          `and Snapshot was called with index ${sample.snapshot}`,
      );
    }
    // A field of the log's first entry, such as `log[0].Index`, can describe the snapshot only if
    // that entry is a placeholder that always exists.
    const isReadable = (name: string): boolean =>
      !name.includes('[0]') || (name.startsWith(`${this.log}[`) && placeholders === 1);
    const terms = this.candidates('snapshotTerm').filter(
      (name) =>
        isReadable(name) &&
        holds(compacted.slice(-1), name, ({ term }) => term) &&
        !holds(uncompacted, name, ({ term }) => term),
    );
    const layouts = this.candidates('snapshotIndex').flatMap((index): SnapshotFields[] => {
      const start = numberIn(initial, index);
      const offset = sample.snapshot + this.hidden - numberIn(sample.servers[0]!, index);
      const fits =
        isReadable(index) &&
        (!index.includes('[0]') || this.placeholders === 1) &&
        Math.abs(offset) <= 1 + this.hidden &&
        holds(uncompacted, index, () => start) &&
        holds(compacted, index, ({ snapshot }) => snapshot + this.hidden - offset);
      return fits ? [{ index, offset, initial: start, placeholders, terms }] : [];
    });
    if (layouts.length === 0) {
      throw this.noMatch('snapshotIndex', `the snapshot's last index, ${sample.snapshot}`, sample);
    }
    return layouts.map((layout) => this.mapping(layout));
  }

  private mapping(snapshot: SnapshotFields | undefined): RaftFields {
    const { first, observed } = this;
    const index = (name: string): IndexField | undefined => this.matchIndex(name, snapshot);
    const locks = this.candidates('lock');
    // Prefer the mutexes that GetState, Start or Snapshot acquired in the trial run. Any other
    // mutex, such as one around applyCh, does not protect Raft's state.
    const usedLocks = locks.filter((name) => observed.usedLocks.has(name));
    return {
      term: this.require('term', `the current term, ${first.term}`, (name) =>
        holds(observed.uncompacted, name, ({ term }) => term) ? name : undefined,
      ),
      role: this.require('role', 'a value that distinguishes the leader', (name) =>
        this.matchRole(name),
      ),
      commitIndex: this.require('commitIndex', `the commit index, ${first.applied}`, index),
      lastApplied: this.find('lastApplied', index),
      votedFor: this.find('votedFor', (name) =>
        first.servers[first.leader]!.get(name) === first.leader ? name : undefined,
      ),
      log: this.log,
      placeholders: this.placeholders,
      snapshot,
      locks: usedLocks.length > 0 ? usedLocks : locks,
      isValidAfterRestart: true,
    };
  }

  private matchRole(name: string): RoleField | undefined {
    const { servers, leader: at } = this.first;
    const leader = servers[at]!.get(name)!;
    const follower = servers[(at + 1) % servers.length]!.get(name)!;
    const fits = this.observed.uncompacted.every((sample) =>
      sample.servers.every(
        (values, i) => values.get(name) === (i === sample.leader ? leader : follower),
      ),
    );
    return fits && leader !== follower ? { name, leader, follower } : undefined;
  }

  /**
   * Returns how the field `name` encodes the index of the last applied entry, or undefined if its
   * samples do not follow that index. The field may hold a log index or a position in the slice.
   */
  private matchIndex(name: string, layout: SnapshotFields | undefined): IndexField | undefined {
    const { uncompacted, compacted } = this.observed;
    const samples = layout === undefined ? uncompacted : [...uncompacted, ...compacted];
    const firstIndex = ({ snapshot }: Sample): number =>
      snapshot === 0 ? 1 - this.placeholders : snapshot + this.hidden + 1 - layout!.placeholders;
    for (const isRelative of [false, true]) {
      const last = (sample: Sample): number =>
        sample.applied + this.hidden - (isRelative ? firstIndex(sample) : 0);
      const offset = last(this.first) - numberIn(this.first.servers[0]!, name);
      if (Math.abs(offset) <= 1 && holds(samples, name, (sample) => last(sample) - offset)) {
        return { name, offset, isRelative };
      }
    }
    return undefined;
  }

  private candidates(key: keyof FieldNames): string[] {
    const given = this.names[key];
    if (given !== undefined) return given === false ? [] : [given];
    // Accept a field called `leader` as the server's role only if it is a boolean. An integer
    // with that name holds the leader's id.
    const isPlausible = ({ name, kind }: Field): boolean =>
      hasPlausibleName(key, name) &&
      (key !== 'role' || kind === 'bool' || !/\bleader$/i.test(name));
    return this.fields
      .filter((field) => hasSuitableType(key, field) && isPlausible(field))
      .map(({ name }) => name);
  }

  private find<T>(key: keyof FieldNames, match: (name: string) => T | undefined): T | undefined {
    return this.candidates(key)
      .map(match)
      .find((matched) => matched !== undefined);
  }

  private require<T>(
    key: keyof FieldNames,
    expected: string,
    match: (name: string) => T | undefined,
  ): T {
    const matched = this.find(key, match);
    if (matched === undefined) throw this.noMatch(key, expected, this.first);
    return matched;
  }

  private noMatch(key: keyof FieldNames, expected: string, sample: Sample): NoMatchingField {
    const verb = key === 'log' ? 'had length' : 'was';
    const rejected = this.candidates(key)
      .filter((name) => key !== 'snapshotIndex' || name === this.names[key] || SNAPSHOT.test(name))
      .slice(0, 3)
      .map((name) => `${name} ${verb} ${sample.servers[sample.leader]!.get(name)}`);
    const values = rejected.length === 0 ? '' : `; ${rejected.join(', ')}`;
    return new NoMatchingField(`no field matched "${key}" (expected ${expected}${values})`);
  }
}

/**
 * Matches field names that suggest a snapshot index. If no field turns out to hold that index, the
 * error message lists these fields with their values.
 */
const SNAPSHOT = /(snap|includ|base|first|offset)(?!.*term)/i;

function holds(
  samples: readonly Sample[],
  name: string,
  expected: (sample: Sample) => number,
): boolean {
  return samples.every((sample) =>
    sample.servers.every((values) => values.get(name) === expected(sample)),
  );
}

function numberIn(values: FieldValues, name: string): number {
  return Number(values.get(name));
}

function depth({ name }: Field): number {
  return name.split('.').length;
}
