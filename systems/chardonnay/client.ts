/** A client, which coordinates the two-phase commit of its own transactions. */
import type { Env } from '../../sim/index.ts';
import type { LockMode } from '../parts/locks.ts';
import { GroupCaller, retryUntilReply } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { DatabaseClient, Decision, Layout, Program } from './contract.ts';
import type { LockReply, PreparedTransaction } from './messages.ts';
import type { ChardonnayRules } from './rules.ts';

type Done = (values: readonly number[]) => void;

/** One attempt of a read-write transaction. */
export interface Attempt {
  readonly tx: string;
  /** The steps to commit. For a program, they are only a prediction until the locks are held. */
  steps: readonly Step[];
  /** The steps whose keys are locked, including those that earlier attempts turned out to need. */
  locks: readonly Step[];
  /** The program from which the steps come. Undefined if the steps are fixed. */
  readonly program: Program | undefined;
  readonly done: Done;
  /** The number of earlier attempts, all of which were aborted. */
  readonly aborts: number;
  /** The value that each key had when its lock was granted. */
  readonly found: Map<string, number>;
  /** For each range, the lease holder that granted this attempt's locks. */
  readonly holders: Map<string, string>;
  /** True once the client has proposed to commit or abort this attempt. */
  isOver: boolean;
}

/** The interval at which a client polls the epoch service while waiting for a new epoch, in ms. */
const EPOCH_POLL_MS = 3;

export class ChardonnayClient implements DatabaseClient {
  private readonly env: Env;
  private readonly layout: Layout;
  private readonly rules: ChardonnayRules;
  private readonly caller: GroupCaller;
  private nextAttempt = 0;

  constructor(env: Env, layout: Layout, rules: ChardonnayRules) {
    this.env = env;
    this.layout = layout;
    this.rules = rules;
    this.caller = new GroupCaller(env, layout.repeatMs);
  }

  /**
   * Executes the steps atomically. A read-write transaction first does a dry run: it reads its keys
   * from a snapshot, which loads them into the ranges' caches. The real run then holds no lock
   * while waiting for a disk read.
   * @throws RangeError if the steps are invalid. Nothing is sent in that case
   */
  transact(steps: readonly Step[], done: Done): void {
    checkSteps(steps);
    if (steps.every(({ add }) => add === undefined)) return this.readLinearizably(steps, done);
    this.readSnapshot(keysOf(steps), () => this.execute(steps, done));
  }

  /**
   * Executes a program atomically. Its dry run on a snapshot discovers the keys, so that the real
   * run can lock them in the usual order.
   */
  runProgram(program: Program, done: Done): void {
    const found = new Map<string, number>();
    this.readEpoch((now) => {
      const continueDryRun = (): void => {
        const steps = stepsOf(program, found);
        const missing = keysOf(steps).find((key) => !found.has(key));
        if (missing === undefined) return this.execute(steps, done, 0, program);
        this.readAt(now - 1, [missing], ([value]) => {
          found.set(missing, value!);
          continueDryRun();
        });
      };
      continueDryRun();
    });
  }

  // --- Reads without locks ----------------------------------------------------------------------

  readSnapshot(keys: readonly string[], done: (values: number[], epoch: number) => void): void {
    this.readEpoch((now) => this.readAt(now - 1, keys, (values) => done(values, now - 1)));
  }

  /**
   * Executes a read-only transaction linearizably. It waits for the current epoch to end and reads
   * that epoch's snapshot, which includes every write that finished before the call.
   */
  private readLinearizably(steps: readonly Step[], done: Done): void {
    const keys = keysOf(steps);
    const onValues = (values: number[]): void =>
      done(steps.map(({ key }) => values[keys.indexOf(key)]!));
    this.readEpoch((epoch) => {
      const poll = (now: number): void => {
        if (now >= this.rules.settledBy(epoch)) this.readAt(epoch, keys, onValues);
        else this.env.setTimer(EPOCH_POLL_MS, () => this.readEpoch(poll));
      };
      poll(epoch);
    });
  }

  private readAt(epoch: number, keys: readonly string[], done: (values: number[]) => void): void {
    if (keys.length === 0) return done([]);
    const found = new Map<string, number>();
    for (const range of new Set(keys.map(this.layout.rangeOf))) {
      const own = keys.filter((key) => this.layout.rangeOf(key) === range);
      const onReply = (values: readonly number[]): void => {
        for (const [i, key] of own.entries()) found.set(key, values[i]!);
        if (keys.every((key) => found.has(key))) done(keys.map((key) => found.get(key)!));
      };
      this.caller.ask(this.layout.ranges[range]!, 'snapshot', { epoch, keys: own }, onReply);
    }
  }

  protected readEpoch(done: (epoch: number) => void): void {
    const { epochs, repeatMs } = this.layout;
    retryUntilReply(this.env, epochs, 'ask', { op: 'read' }, done, { repeatMs });
  }

  // --- Read-write transactions ------------------------------------------------------------------

  /** Executes a read-write transaction directly, without first loading its keys into the caches. */
  execute(steps: readonly Step[], done: Done, aborts: number = 0, program?: Program): void {
    const { id, incarnation } = this.env;
    const tx = `${id}.${incarnation}.${this.nextAttempt++}`;
    const [found, holders] = [new Map<string, number>(), new Map<string, string>()];
    const attempt: Attempt = {
      tx,
      steps,
      locks: steps,
      program,
      done,
      aborts,
      found,
      holders,
      isOver: false,
    };
    const keys = this.rules.order(keysOf(steps));
    this.lockAndReadEpoch(attempt, keys, (epoch) => {
      if (this.runUnderLocks(attempt)) this.prepare(attempt, epoch);
      else this.decide(attempt, 'ABORTED');
    });
  }

  /**
   * Runs an attempt's program on the locked values. Returns false if the data has changed since the
   * dry run so that the program needs another lock. Taking that lock out of order could deadlock,
   * so the next attempt takes it together with the others.
   */
  protected runUnderLocks(attempt: Attempt): boolean {
    const { program, found, locks } = attempt;
    if (program === undefined) return true;
    attempt.steps = stepsOf(program, found);
    const missing = attempt.steps.filter(
      ({ key, add }) => !found.has(key) || (add !== undefined && modeOf(locks, key) === 'shared'),
    );
    attempt.locks = [...locks, ...missing];
    return missing.length === 0;
  }

  /**
   * Acquires the locks and only then reads the current epoch. Any transaction that gets one of
   * these locks later therefore reads the same epoch or a later one.
   */
  protected lockAndReadEpoch(
    attempt: Attempt,
    keys: readonly string[],
    done: (epoch: number) => void,
  ): void {
    this.lock(attempt, keys, () =>
      this.readEpoch((epoch) => {
        this.env.point('client:epoch-read');
        done(epoch);
      }),
    );
  }

  /** Locks the keys one after the other. All clients use the same order, so none can deadlock. */
  protected lock(attempt: Attempt, [key, ...others]: readonly string[], done: () => void): void {
    if (key === undefined) {
      this.env.point('client:locked');
      return done();
    }
    const { tx, locks, found, holders } = attempt;
    const range = this.layout.rangeOf(key);
    const request = { tx, key, mode: modeOf(locks, key) };
    const onReply = (reply: LockReply): void => {
      if (reply === 'LOST') return this.decide(attempt, 'ABORTED');
      // Abort if the range's leader changed between two lock grants, because the values read from
      // the old leader may be stale. The new leader cannot detect this at prepare time, because a
      // retransmitted request may have acquired the same lock again.
      if ((holders.get(range) ?? reply.holder) !== reply.holder) {
        return this.decide(attempt, 'ABORTED');
      }
      holders.set(range, reply.holder);
      found.set(key, reply.value);
      this.lock(attempt, others, done);
    };
    this.caller.ask(this.layout.ranges[range]!, 'lock', request, onReply, () => attempt.isOver);
  }

  private prepare(attempt: Attempt, epoch: number): void {
    const { env, layout, caller } = this;
    const { tx, steps, holders } = attempt;
    const updated = new Map(attempt.found);
    for (const { key, add = 0 } of steps) updated.set(key, updated.get(key)! + add);
    let missing = holders.size;
    if (missing === 0) return this.decide(attempt, 'COMMITTED');
    const onVote = (isPrepared: boolean): void => {
      if (missing === holders.size) env.point('client:after-one-prepare');
      if (!isPrepared) this.decide(attempt, 'ABORTED');
      else if (--missing === 0) this.decide(attempt, 'COMMITTED');
    };
    for (const [range, holder] of holders) {
      const keys = keysOf(attempt.locks).filter((key) => layout.rangeOf(key) === range);
      const locks = keys.map((key) => [key, modeOf(attempt.locks, key)] as const);
      const written = keys.filter((key) => modeOf(steps, key) === 'exclusive');
      const writes = written.map((key) => [key, updated.get(key)!] as const);
      const prepared: PreparedTransaction = { tx, epoch, locks, writes };
      const request = { holder, prepared };
      caller.ask(layout.ranges[range]!, 'prepare', request, onVote, () => attempt.isOver);
    }
  }

  /**
   * Proposes a commit or an abort to the transaction store, and acts on the decision that the store
   * returns. The two can differ, because a range may have proposed an abort first.
   */
  private decide(attempt: Attempt, proposal: Decision): void {
    const { env, layout } = this;
    const { tx, steps, locks, program, holders, found, done, aborts } = attempt;
    if (attempt.isOver) return;
    attempt.isOver = true;
    const onDecision = (decision: Decision): void => {
      env.point('client:decided');
      for (const node of [...holders.keys()].flatMap((range) => layout.ranges[range]!)) {
        env.send(node, 'decision', { tx, decision });
        if (decision === 'ABORTED') env.send(node, 'release', { tx });
      }
      if (decision === 'COMMITTED') done(valuesOf(steps, found));
      else
        env.setTimer(this.backoffMs(aborts), () => this.execute(locks, done, aborts + 1, program));
    };
    const { stores, repeatMs } = layout;
    retryUntilReply(env, stores, 'ask', { tx, decision: proposal }, onDecision, { repeatMs });
  }

  /**
   * Returns a random delay in ms before retrying an aborted transaction. The delay grows with the
   * number of aborts to prevent livelock: in a long queue for one key, each transaction waits until
   * its other locks time out, aborts, and joins the queue again. It grows quadratically, because
   * with exponential growth a dozen aborts would already cost a minute.
   */
  private backoffMs(aborts: number): number {
    return this.env.random.between(1, 10 * (aborts + 1) ** 2);
  }
}

/** Runs a program on known values. Its steps end with the first one whose key is not known. */
function stepsOf(program: Program, found: ReadonlyMap<string, number>): Step[] {
  const [run, steps]: [ReturnType<Program>, Step[]] = [program(), []];
  for (let next = run.next(); next.done !== true; next = run.next(valuesOf(steps, found).at(-1)!)) {
    steps.push(next.value);
    if (!found.has(next.value.key)) break;
  }
  return steps;
}

function keysOf(steps: readonly Step[]): string[] {
  return [...new Set(steps.map(({ key }) => key))];
}

function modeOf(steps: readonly Step[], key: string): LockMode {
  return steps.some((step) => step.key === key && step.add !== undefined) ? 'exclusive' : 'shared';
}

/** Returns the value that each step reads, which includes the writes of the steps before it. */
function valuesOf(steps: readonly Step[], found: ReadonlyMap<string, number>): number[] {
  const current = new Map(found);
  return steps.map(({ key, add = 0 }) => {
    const value = current.get(key)!;
    current.set(key, value + add);
    return value;
  });
}
