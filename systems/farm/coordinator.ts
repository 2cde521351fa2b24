/**
 * The transaction coordinator (§4). It accesses other machines with one-sided reads and writes. The
 * only remote CPU work that it waits for is the processing of LOCK records by primaries.
 */
import { LaterReply } from '../../sim/index.ts';
import {
  allReplicas,
  backups,
  type FarmCoordinator,
  type FarmMachine,
  type LockReply,
  type ObjectRead,
  type Outcome,
  primary,
  type TransactionAtRegion,
  type TransactRequest,
  type Write,
  type WriteRecord,
} from './contract.ts';
import type { FarmRules } from './rules.ts';

/** An application's transaction request, which the coordinator retries until it commits. */
interface PendingRequest extends TransactRequest {
  readonly client: string;
  readonly reply: LaterReply<readonly number[]>;
  attempts: number;
  hasReplied: boolean;
}

/** One attempt to execute a transaction. Each retry after an abort is a new attempt. */
export class Attempt {
  readonly tx: string;
  /** The number of the configuration in which the attempt started. */
  readonly epoch: number;
  readonly request: PendingRequest;
  /** The values that the transaction's steps have read so far, one per step. */
  readonly values: number[] = [];
  readonly readSet: Map<string, ObjectRead> = new Map();
  /** The value to write to each key. Writes are buffered locally until the commit phase. */
  readonly writeSet: Map<string, number> = new Map();
  /**
   * The LOCK record for each region that the attempt writes. Empty until the commit phase starts,
   * and always empty for a read-only attempt.
   */
  records: readonly WriteRecord[] = [];
  readonly lockedRegions: Set<string> = new Set();

  constructor(request: PendingRequest, epoch: number) {
    this.tx = `${request.client}.${request.number}.${request.attempts++}`;
    this.epoch = epoch;
    this.request = request;
  }

  /** The contents of the attempt's COMMIT-PRIMARY, ABORT and TRUNCATE records. */
  get atRegions(): TransactionAtRegion[] {
    return this.records.map(({ tx, region }) => ({ tx, region }));
  }
}

export class Coordinator implements FarmCoordinator {
  private readonly machine: FarmMachine;
  private readonly rules: FarmRules;
  /** The latest request of each client, so that a retransmission is not executed again. */
  private readonly requests = new Map<string, PendingRequest>();
  /** The attempts that have been neither aborted nor truncated, by ID. */
  private readonly running = new Map<string, Attempt>();
  /** The requests that cannot start until the new configuration is committed. */
  private readonly blocked: PendingRequest[] = [];

  constructor(machine: FarmMachine, rules: FarmRules) {
    this.machine = machine;
    this.rules = rules;
  }

  unfinished(): string[] {
    return [...this.running.keys()];
  }

  transact(
    { number, steps }: TransactRequest,
    client: string,
  ): LaterReply<readonly number[]> | undefined {
    const latest = this.requests.get(client);
    if (latest !== undefined && latest.number >= number) {
      return latest.number === number ? latest.reply : undefined;
    }
    const reply = new LaterReply<readonly number[]>();
    const request = { client, number, steps, reply, attempts: 0, hasReplied: false };
    this.requests.set(client, request);
    this.startAttempt(request);
    return reply;
  }

  // --- The execution phase ----------------------------------------------------------------------

  private startAttempt(request: PendingRequest): void {
    const { configuration } = this.machine;
    if (!this.rules.mayBegin(configuration)) return void this.blocked.push(request);
    const attempt = new Attempt(request, configuration.epoch);
    this.running.set(attempt.tx, attempt);
    this.execute(attempt);
  }

  /** Executes the transaction's remaining steps, with one one-sided read per object. */
  private execute(attempt: Attempt): void {
    // A new configuration may have ended the attempt since its last read.
    if (!this.isCurrent(attempt)) return;
    const { request, values, readSet, writeSet } = attempt;
    const step = request.steps[values.length];
    if (step === undefined) return this.lock(attempt);
    const { key, add } = step;
    const object = readSet.get(key);
    if (object === undefined) {
      return this.read(attempt, key, (found) => {
        // A locked object is about to change. Discard the result, and read again after 1 ms.
        if (!found.isLocked) readSet.set(key, found);
        this.machine.env.setTimer(found.isLocked ? 1 : 0, () => this.execute(attempt));
      });
    }
    const value = writeSet.get(key) ?? object.value;
    values.push(value);
    if (add !== undefined) writeSet.set(key, value + add);
    this.execute(attempt);
  }

  private read(attempt: Attempt, key: string, done: (object: ObjectRead) => void): void {
    this.machine.read(key, done, () => !this.isCurrent(attempt));
  }

  /** Returns false once the attempt has ended, or a new configuration has interrupted it (§5.3). */
  private isCurrent({ tx, epoch }: Attempt): boolean {
    return this.running.has(tx) && this.rules.goesOn(epoch, this.machine.configuration.epoch);
  }

  // --- The commit phase (§4, Figure 4) ----------------------------------------------------------

  /** Locks the written objects at their primaries (§4, step 1). */
  private lock(attempt: Attempt): void {
    const { machine } = this;
    const { tx, readSet, writeSet } = attempt;
    const writes = [...writeSet].map(([key, value]): Write => {
      return { key, version: readSet.get(key)!.version, value };
    });
    const regions = [...new Set(writes.map(({ key }) => machine.regionOf(key)))];
    attempt.records = regions.map((region) => {
      const own = writes.filter(({ key }) => machine.regionOf(key) === region);
      return { tx, coordinator: machine.env.id, regions, region, writes: own };
    });
    if (regions.length === 0) this.onLocked(attempt);
    else machine.write('LOCK', attempt.records, primary);
  }

  onLockReply({ tx, region, isLocked }: LockReply): void {
    const attempt = this.running.get(tx);
    if (attempt === undefined || !this.isCurrent(attempt)) return;
    if (!isLocked) return this.abort(attempt);
    attempt.lockedRegions.add(region);
    if (attempt.lockedRegions.size === attempt.records.length) this.onLocked(attempt);
  }

  private onLocked(attempt: Attempt): void {
    const { env } = this.machine;
    env.show({ transaction: attempt.tx, state: 'VALIDATING' });
    env.point('coordinator:after-lock');
    this.validate(attempt, () => this.commitBackups(attempt));
  }

  /**
   * Rereads the objects that the transaction read but did not write, and aborts if any of them has
   * changed or is locked (§4, step 2).
   */
  protected validate(attempt: Attempt, done: () => void): void {
    const onlyRead = [...attempt.readSet].filter(([key]) => !attempt.writeSet.has(key));
    let missing = onlyRead.length;
    if (missing === 0) done();
    for (const [key, before] of onlyRead) {
      this.read(attempt, key, (now) => {
        if (!this.rules.isValid(before, now)) this.abort(attempt);
        else if (--missing === 0) done();
      });
    }
  }

  /**
   * Writes COMMIT-BACKUP records to the backups of the written regions (§4, step 3). Once all
   * backups have the writes, the transaction survives f failures per region.
   */
  private commitBackups(attempt: Attempt): void {
    const { machine, rules } = this;
    if (attempt.records.length === 0) return this.reply(attempt);
    machine.write('COMMIT-BACKUP', attempt.records, backups, (count, all) => {
      if (!this.isCurrent(attempt)) return;
      if (count === 1) machine.env.point('coordinator:after-one-backup');
      if (count === rules.backupsNeeded(all)) this.commitPrimaries(attempt);
    });
  }

  /**
   * Commits the transaction at the primaries, replies to the application, and truncates the
   * transaction's records (§4, steps 4 and 5).
   */
  private commitPrimaries(attempt: Attempt): void {
    const { machine, rules } = this;
    const contents = attempt.atRegions;
    machine.write('COMMIT-PRIMARY', contents, primary, (count, all) => {
      if (!this.isCurrent(attempt)) return;
      if (count === rules.primariesNeeded()) this.reply(attempt);
      if (count === 1) machine.env.point('coordinator:after-one-primary');
      if (count < all) return;
      this.running.delete(attempt.tx);
      machine.write('TRUNCATE', contents, allReplicas);
    });
  }

  /**
   * Replies to the application only while this machine holds its lease. Without the lease, even a
   * read-only transaction may have seen stale data.
   */
  private reply(attempt: Attempt): void {
    const { env, lease } = this.machine;
    const { request, tx, values } = attempt;
    const isReadOnly = attempt.records.length === 0;
    if (request.hasReplied || (isReadOnly && !this.isCurrent(attempt))) return;
    if (!this.rules.mayAnswer(lease)) return void env.setTimer(1, () => this.reply(attempt));
    request.hasReplied = true;
    if (isReadOnly) this.running.delete(tx);
    this.reportOutcome(tx, 'COMMITTED');
    request.reply.answer(values);
  }

  private abort(attempt: Attempt): void {
    this.machine.write('ABORT', attempt.atRegions, primary);
    this.retry(attempt);
  }

  private retry({ tx, request }: Attempt): void {
    const { env } = this.machine;
    this.reportOutcome(tx, 'ABORTED');
    this.running.delete(tx);
    env.setTimer(env.random.between(1, 2 + request.attempts), () => this.startAttempt(request));
  }

  private reportOutcome(tx: string, outcome: Outcome): void {
    this.machine.env.show({ transaction: tx, state: outcome });
    this.machine.report({ type: 'outcome', tx, outcome });
  }

  // --- Reconfiguration (§5.2, §5.3) -------------------------------------------------------------

  /**
   * Restarts the attempts that have not written a LOCK record yet. Recovery decides the outcome of
   * the other attempts.
   */
  onNewConfiguration(): void {
    for (const attempt of [...this.running.values()]) {
      if (attempt.records.length === 0) this.retry(attempt);
    }
  }

  onConfigurationCommitted(): void {
    for (const request of this.blocked.splice(0)) this.startAttempt(request);
  }

  undecided(): WriteRecord[] {
    return [...this.running.values()].flatMap(({ records }) => records.slice(0, 1));
  }

  onRecovered(tx: string, outcome: Outcome): void {
    const attempt = this.running.get(tx);
    if (attempt === undefined) return;
    this.running.delete(tx);
    if (outcome === 'COMMITTED') this.reply(attempt);
    else this.retry(attempt);
  }
}
