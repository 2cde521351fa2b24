/**
 * Infers which fields of a Go Raft hold the state of Figure 2, so that invariants can be checked
 * after every event. A wrong guess would report violations in correct code, so a mapping is used
 * only as far as it has passed the invariants in a trial run on a perfect network. If a failure
 * of that run cannot be due to the guess, it is reported as a bug and the checks stay on.
 */
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import type { Edition } from '../../build/edition.ts';
import {
  FieldMatcher,
  hasSuitableType,
  NoMatchingField,
  type Observations,
  type Sample,
} from './field-matching.ts';
import type { Start } from '../go-process.ts';
import { withFirstEntries, type Shape } from './memory.ts';
import { CONFIG_FILE, type FieldNames, type GoConfig } from './node-config.ts';
import { CertainFailure, FieldViolation, Trial, TrialFailure } from './node-trial.ts';
import type { WatchInvariants } from './invariant-watch.ts';
import type { RaftFields } from './raft-fields.ts';

/** The result of {@link inferRaftFields}, as plain data that can be cached. */
export interface Inference {
  /** The struct fields that hold Raft's state. Undefined if they could not be identified. */
  readonly fields?: RaftFields | undefined;
  /** Tells the user which checks are off and why. Undefined if all checks are on. */
  readonly note?: string | undefined;
  /** True if no other way of finding the fields may turn on the checks that are off. */
  readonly isFinal?: boolean | undefined;
  /** Tells the user about a bug that a trial run has found. */
  readonly trialFailure?: string | undefined;
}

const LOG_CHECKS = 'Log Matching, Leader Completeness, Leader Append-Only and the Commit Rule';
const HOW_TO_FIX = ` You can name the fields in ${CONFIG_FILE} (see docs/go-reference.md).`;

/** In a trial run, each server takes a snapshot at every log index that is a multiple of this. */
const SNAPSHOT_EVERY = 9;

/**
 * The maximum number of fields that are tried, one trial run each, as the snapshot's last index.
 */
const MAX_CANDIDATES = 3;

/** The situations in which a trial run validates the inferred fields, in order. */
type Stage = 'replication' | 'restart' | 'snapshot';

const TRIED: Readonly<Record<Stage, string>> = {
  replication: ' without faults',
  restart: ' with restarts',
  snapshot: ' with restarts and snapshots',
};

/** The Raft of the trial runs. One that is not persistent is never restarted. */
interface TriedRaft {
  readonly start: Start;
  readonly isPersistent: boolean;
}

interface Rejection {
  readonly stage: Stage;
  readonly error: TrialFailure | NoMatchingField;
}

/** Returns a result that turns off the checks on Raft's fields, with a note that says why. */
export function withoutFields(reason: string, advice: string = ''): Inference {
  return { note: `${LOG_CHECKS} are not checked, because ${reason}.${advice}` };
}

/**
 * Runs a Raft a few times to find and validate its fields.
 * @param unwritten the parts of lab 3 that the trial runs must do without
 * @throws UserCodeError if the configuration names a field that the Raft struct does not have
 */
export async function inferRaftFields(
  start: Start,
  { file, raftFields: names }: GoConfig,
  watch: WatchInvariants,
  edition: Edition,
  unwritten: readonly string[] = [],
): Promise<Inference> {
  if (names === false)
    return { ...withoutFields(`${CONFIG_FILE} sets "raftFields" to false`), isFinal: true };
  if (unwritten.includes('3B')) return withoutFields('part 3B is not written, so there is no log');
  const ignoresSnapshots = unwritten.includes('3D');
  const raft = { start, isPersistent: !unwritten.includes('3C') };
  const skipped = ignoresSnapshots ? 'part 3D is not written' : snapshotsSkipped(edition, names);
  let matcher: FieldMatcher;
  let fields: RaftFields;
  let rejection: Rejection | undefined;
  try {
    const { observed, failure } = await observe(start, skipped === undefined);
    checkNames(observed.shape, names, file!);
    matcher = new FieldMatcher(observed, names);
    fields = { ...matcher.withoutSnapshots(), ...(ignoresSnapshots && { ignoresSnapshots }) };
    rejection = failure && { stage: 'snapshot', error: failure };
  } catch (error) {
    return limited(undefined, rejectionOf('replication', error));
  }
  if (await keepsOverwrittenEntries(start, fields.log)) {
    const reason =
      `in a trial run ${fields.log} kept its length when a new leader overwrote entries, so ` +
      'Faultlab cannot tell where the log ends';
    return { ...withoutFields(reason), isFinal: true };
  }
  if (rejection === undefined && skipped === undefined) {
    try {
      for (const candidate of matcher.withSnapshots().slice(0, MAX_CANDIDATES)) {
        const rejected = await validate(raft, candidate, watch);
        if (rejected === undefined) return { fields: candidate };
        const confirmed = await confirmedBug(raft, candidate, rejected);
        if (confirmed !== undefined) return confirmed;
        rejection ??= rejected;
      }
    } catch (error) {
      rejection = rejectionOf('snapshot', error);
    }
  }
  // Snapshots cannot be checked, so validate the remaining fields on their own. An earlier failure
  // says nothing about them, because a wrong guess for a snapshot field can make a trial run fail
  // even before its first snapshot.
  const earlier = await validate(raft, fields, watch);
  if (earlier !== undefined) {
    return (await confirmedBug(raft, fields, earlier)) ?? limited(fields, earlier);
  }
  if (rejection !== undefined) return limited(fields, { ...rejection, stage: 'snapshot' });
  if (ignoresSnapshots) return { fields };
  return {
    fields,
    note: `${LOG_CHECKS} are not checked in runs with snapshots, because ${skipped}.`,
    isFinal: names.snapshotIndex === false,
  };
}

/**
 * Returns a result that keeps the fields if a failed validation is due to a bug and not to the
 * guess, and otherwise undefined. It is a bug if the fields leave no room for doubt, or if the same
 * stage also fails without reading any field.
 */
async function confirmedBug(
  raft: TriedRaft,
  fields: RaftFields,
  { stage, error }: Rejection,
): Promise<Inference | undefined> {
  const keep = ({ message }: Error): Inference => ({
    fields,
    trialFailure: `A short trial run${TRIED[stage]} has found a bug: ${message}.`,
  });
  if (stage === 'replication' && error instanceof FieldViolation && isUnambiguous(fields)) {
    return keep(error);
  }
  const control = await validate(raft, fields, undefined);
  const isBug = control?.stage === stage && control.error instanceof CertainFailure;
  return isBug ? keep(control.error) : undefined;
}

/**
 * Returns true if the fields have the names and the numbering of the paper's Figure 2, and one lock
 * protects them. Restarts and snapshots may still change their layout.
 */
function isUnambiguous({ term, log, commitIndex, locks }: RaftFields): boolean {
  const { name, offset, isRelative } = commitIndex;
  const hasPaperNames = /^(current)?term logs? commitindex$/i.test(`${term} ${log} ${name}`);
  return hasPaperNames && offset === 0 && !isRelative && locks.length === 1;
}

/** Returns the reason not to look for the snapshot's fields, or undefined if there is none. */
function snapshotsSkipped(edition: Edition, names: FieldNames): string | undefined {
  if (names.snapshotIndex === false) return `${CONFIG_FILE} sets "snapshotIndex" to false`;
  return edition > 2020 ? undefined : 'the 2020 edition has no common interface for snapshots';
}

/**
 * Returns the inference after a failed validation. The fields are used only in the situations that
 * passed, and a note tells the user which checks are off.
 */
function limited(fields: RaftFields | undefined, { stage, error }: Rejection): Inference {
  const reason = `in a trial run ${error.message}`;
  const advice = error instanceof NoMatchingField ? HOW_TO_FIX : '';
  if (fields === undefined || stage === 'replication') return withoutFields(reason, advice);
  const when = `${stage === 'restart' ? 'after a restart or ' : ''}in runs with snapshots`;
  return {
    fields: { ...fields, isValidAfterRestart: stage !== 'restart' },
    note: `${LOG_CHECKS} are not checked ${when}, because ${reason}.${advice}`,
  };
}

/**
 * Samples the fields twice before the first snapshot and once after each of two snapshots.
 * @returns the samples, and the failure if the run has failed after the first snapshot
 * @throws TrialFailure if the run fails earlier
 */
async function observe(
  start: Start,
  hasSnapshots: boolean,
): Promise<{ observed: Observations; failure?: TrialFailure }> {
  const trial = new Trial(start);
  const sampleAfter = async (commands: number): Promise<Sample> => {
    await trial.commit(commands);
    if (trial.shape === undefined)
      throw new TrialFailure('Make did not return a pointer to a struct');
    const { leader, leaderTerm: term, appliedIndex: applied, snapshotEvery } = trial;
    const snapshot = snapshotEvery === 0 ? 0 : applied - (applied % snapshotEvery);
    return { servers: trial.values(), leader, term, applied, snapshot };
  };
  const uncompacted = [await sampleAfter(5), await sampleAfter(2)];
  const { shape, initialValues, usedLocks } = trial;
  const observed = { shape: shape!, initial: initialValues[0]!, uncompacted, usedLocks };
  if (!hasSnapshots) return { observed: { ...observed, compacted: [] } };
  trial.snapshotEvery = SNAPSHOT_EVERY;
  try {
    const compacted = [await sampleAfter(5), await sampleAfter(11)];
    return { observed: { ...observed, compacted } };
  } catch (error) {
    if (!(error instanceof TrialFailure)) throw error;
    return { observed: { ...observed, compacted: [] }, failure: error };
  }
}

/**
 * Returns true if a Raft does not shrink its log slice when a new leader truncates the log. Some
 * solutions store the last index in a separate field, and leave the old entries in the slice.
 */
async function keepsOverwrittenEntries(start: Start, log: string): Promise<boolean> {
  const trial = new Trial(start);
  try {
    await trial.commit(1);
    await trial.overwriteEntries();
  } catch (error) {
    // If the trial run fails, the Raft has a real bug in overwriting conflicting entries. Return
    // false, which leaves the log checks on, so that they can find that bug.
    if (error instanceof TrialFailure) return false;
    throw error;
  }
  return new Set(trial.values().map((values) => values.get(log))).size > 1;
}

/**
 * Tests a guess of Raft's fields by checking Raft's invariants on them in a trial run. Returns the
 * stage that failed and its error, or undefined if all stages pass.
 * @param watch undefined to run the same steps without reading the fields
 */
async function validate(
  { start, isPersistent }: TriedRaft,
  fields: RaftFields,
  watch: WatchInvariants | undefined,
): Promise<Rejection | undefined> {
  const trial = new Trial(start, watch && { fields, watch });
  const restartAll = async (): Promise<void> => {
    for (const server of [0, 1, 2]) trial.crash(server);
    await trial.restart(0, 1, 2);
    await trial.commit(2);
  };
  let stage: Stage = 'replication';
  try {
    await trial.commit(3);
    stage = 'restart';
    if (isPersistent) await restartAll();
    if (fields.snapshot === undefined) return undefined;
    stage = 'snapshot';
    trial.snapshotEvery = SNAPSHOT_EVERY;
    await trial.commit(6);
    if (!isPersistent) return undefined;
    // This follower misses a snapshot, so the leader has to send it one.
    const follower = (trial.leader + 1) % 3;
    trial.crash(follower);
    await trial.commit(SNAPSHOT_EVERY);
    await trial.restart(follower);
    await trial.commit(1);
    await restartAll();
    return undefined;
  } catch (error) {
    return rejectionOf(stage, error);
  }
}

function rejectionOf(stage: Stage, error: unknown): Rejection {
  if (error instanceof TrialFailure || error instanceof NoMatchingField) return { stage, error };
  throw error;
}

function checkNames(shape: Shape, names: FieldNames, file: string): void {
  for (const [key, name] of Object.entries(names) as [keyof FieldNames, string | false][]) {
    const suitable = withFirstEntries(shape.fields)
      .filter((field) => hasSuitableType(key, field))
      .map((field) => field.name);
    if (name === false || suitable.includes(name)) continue;
    throw new UserCodeError(
      `${file}: raftFields.${key}: ${shape.service} has no field "${name}" of a suitable type. ` +
        (suitable.length === 0 ? 'Remove this key.' : `Use one of: ${suitable.join(', ')}`),
    );
  }
}
