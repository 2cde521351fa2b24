/**
 * A solution to the two-phase commit lab. Transactions lock workers and keys in sorted order, so
 * they cannot deadlock. A coordinator announces an outcome once, and a worker that misses it asks
 * for it (presumed abort). Logs are never truncated. Grade it with:
 *
 *     faultlab grade examples/systems/two-phase-commit.ts
 */
import type { Env } from 'faultlab/sim';
import { LockTable, retryUntilReply, type Step, WriteAheadLog } from 'faultlab/systems';
import type {
  CommitCoordinatorConfig,
  CommitWorker,
  CommitWorkerConfig,
  MakeCommitCoordinator,
  MakeCommitWorker,
  Outcome,
  TransactionRequest,
} from 'faultlab/systems/two-phase-commit';

/** A worker's results for its steps, with the incarnation that holds their locks. */
interface Executed {
  readonly results: readonly number[];
  readonly incarnation: number;
}

/** A worker's part of an attempt. */
interface Branch {
  readonly coordinator: string;
  readonly writes: Record<string, number>;
  executed?: Promise<Executed>;
  /** Set once the PREPARED record is appended. Resolves when the record is on disk. */
  prepared?: Promise<void>;
}

type WorkerRecord =
  | { readonly tid: string; readonly coordinator: string; readonly writes: Record<string, number> }
  | { readonly tid: string; readonly outcome: Outcome };

interface CommitRecord {
  readonly tid: string;
  readonly client: string;
  readonly number: number;
  readonly results: readonly number[];
}

function force<Entry>(log: WriteAheadLog<Entry>, record: Entry): Promise<void> {
  return new Promise((done) => log.force(record, done));
}

class Worker implements CommitWorker {
  private readonly env: Env;
  private readonly config: CommitWorkerConfig;
  private readonly log: WriteAheadLog<WorkerRecord>;
  private readonly locks = new LockTable();
  private readonly values: Record<string, number> = {};
  private readonly branches = new Map<string, Branch>();
  /** The attempts that ended in this incarnation. A late message must not start one again. */
  private readonly ended = new Set<string>();

  constructor(env: Env, config: CommitWorkerConfig) {
    this.env = env;
    this.config = config;
    this.log = new WriteAheadLog(env);
    this.recover();
    env.serve({
      execute: ({ tid, steps }: { tid: string; steps: Step[] }, from) =>
        this.execute(tid, steps, from),
      prepare: ({ tid, incarnation }: { tid: string; incarnation: number }) =>
        this.prepare(tid, incarnation),
    });
    env.receive({
      finish: ({ tid, outcome }: { tid: string; outcome: Outcome }) => this.finish(tid, outcome),
    });
  }

  lockedKeys(): readonly string[] {
    return this.locks.keys;
  }

  /** Replays the log, and locks the written keys of the attempts whose outcome is unknown. */
  private recover(): void {
    for (const record of this.log.found) {
      if ('writes' in record) {
        this.branches.set(record.tid, { ...record, prepared: Promise.resolve() });
        continue;
      }
      const { writes } = this.branches.get(record.tid)!;
      if (record.outcome === 'COMMITTED') Object.assign(this.values, writes);
      this.branches.delete(record.tid);
    }
    for (const [tid, branch] of this.branches) {
      for (const key of Object.keys(branch.writes)) void this.lock(tid, key, true);
      this.watch(tid, branch);
    }
  }

  private lock(tid: string, key: string, isWrite: boolean): Promise<void> {
    return new Promise((done) =>
      this.locks.claim(tid, key, isWrite ? 'exclusive' : 'shared', done),
    );
  }

  private async execute(tid: string, steps: Step[], from: string): Promise<Executed | false> {
    if (this.ended.has(tid)) return false;
    if (!this.branches.has(tid)) {
      const branch: Branch = { coordinator: from, writes: {} };
      this.branches.set(tid, branch);
      this.watch(tid, branch);
      branch.executed = this.runSteps(tid, steps, branch);
    }
    return this.branches.get(tid)?.executed ?? false;
  }

  private async runSteps(tid: string, steps: Step[], { writes }: Branch): Promise<Executed> {
    for (const key of new Set(steps.map((step) => step.key).toSorted())) {
      const isWrite = steps.some((step) => step.key === key && step.add !== undefined);
      if (!this.ended.has(tid)) await this.lock(tid, key, isWrite);
    }
    const results = steps.map(({ key, add }) => {
      const value = writes[key] ?? this.values[key] ?? this.config.initialValue;
      if (add !== undefined) writes[key] = value + add;
      return value;
    });
    return { results, incarnation: this.env.incarnation };
  }

  /** Returns the vote. It is no if the locks that `incarnation` granted have been lost. */
  private async prepare(tid: string, incarnation: number): Promise<boolean> {
    const branch = this.branches.get(tid);
    if (branch === undefined) return false;
    if (branch.prepared === undefined) {
      if (incarnation !== this.env.incarnation) return false;
      this.env.point('worker:before-prepared');
      const { coordinator, writes } = branch;
      branch.prepared = force(this.log, { tid, coordinator, writes });
    }
    await branch.prepared;
    this.config.report({ type: 'prepared', tid });
    this.env.setTimer(0, () => this.env.point('worker:after-prepared'));
    return true;
  }

  /** Asks for the outcome until the attempt ends, or aborts it if it is not prepared in time. */
  private watch(tid: string, branch: Branch): void {
    const { env, config } = this;
    const deadline = env.monotonic() + config.giveUpMs;
    env.spawn('watch', async () => {
      await env.sleep(config.repeatMs);
      while (this.branches.has(tid)) {
        const isLate = env.monotonic() > deadline;
        if (isLate && branch.prepared === undefined) this.finish(tid, 'ABORTED');
        else env.send(branch.coordinator, 'inquire', { tid });
        await env.sleep(config.repeatMs);
      }
    });
  }

  private finish(tid: string, outcome: Outcome): void {
    const branch = this.branches.get(tid);
    this.branches.delete(tid);
    this.ended.add(tid);
    // An unprepared branch of a committed attempt comes from a late copy of `execute`.
    if (branch?.prepared !== undefined) {
      if (outcome === 'COMMITTED') this.env.point('worker:before-committed');
      // No flush is needed. The coordinator remembers the outcome, and the next PREPARED record
      // flushes this one.
      this.log.write({ tid, outcome });
      if (outcome === 'COMMITTED') Object.assign(this.values, branch.writes);
      this.config.report({ type: 'outcome', tid, outcome });
    }
    this.locks.release(tid);
  }
}

class Coordinator {
  private readonly env: Env;
  private readonly config: CommitCoordinatorConfig;
  private readonly log: WriteAheadLog<CommitRecord>;
  /** Each client's latest request, which may still be in progress. */
  private readonly latest = new Map<
    string,
    { readonly number: number; readonly results: Promise<readonly number[]> }
  >();
  private readonly undecided = new Set<string>();
  private readonly committed = new Set<string>();
  private attempts = 0;

  constructor(env: Env, config: CommitCoordinatorConfig) {
    this.env = env;
    this.config = config;
    this.log = new WriteAheadLog(env);
    for (const { tid, client, number, results } of this.log.found) {
      this.committed.add(tid);
      this.latest.set(client, { number, results: Promise.resolve(results) });
    }
    env.serve({ transact: (request: TransactionRequest, from) => this.transact(request, from) });
    env.receive({
      inquire: ({ tid }: { tid: string }, worker) => {
        if (!this.undecided.has(tid)) this.announce(tid, [worker]);
      },
    });
  }

  private async transact(
    request: TransactionRequest,
    client: string,
  ): Promise<readonly number[] | undefined> {
    const { number } = request;
    if (number > (this.latest.get(client)?.number ?? -1)) {
      this.latest.set(client, { number, results: this.commit(request, client) });
    }
    const latest = this.latest.get(client);
    return latest?.number === number ? latest.results : undefined;
  }

  /** Makes attempts until one commits, and returns its results. */
  private async commit(request: TransactionRequest, client: string): Promise<readonly number[]> {
    const { env, config } = this;
    const workers = [...new Set(request.steps.map(({ key }) => config.workerOf(key)))].toSorted();
    for (;;) {
      const tid = `${env.id}.${env.incarnation}.${this.attempts++}`;
      this.undecided.add(tid);
      const results = await this.executeAndPrepare(tid, workers, request, client);
      if (results !== undefined) {
        env.point('coordinator:before-committed');
        await force(this.log, { tid, client, number: request.number, results });
        this.committed.add(tid);
        env.point('coordinator:after-committed');
      }
      this.undecided.delete(tid);
      this.announce(tid, workers);
      if (results !== undefined) return results;
      await env.sleep(env.random.between(1, config.repeatMs));
    }
  }

  /** Returns the results of the steps if all workers have voted yes, and otherwise undefined. */
  private async executeAndPrepare(
    tid: string,
    workers: readonly string[],
    { number, steps }: TransactionRequest,
    client: string,
  ): Promise<number[] | undefined> {
    const { workerOf, report } = this.config;
    const replies = new Map<string, Executed>();
    for (const worker of workers) {
      const own = steps.filter(({ key }) => workerOf(key) === worker);
      const reply = await this.call<Executed>(worker, 'execute', { tid, steps: own });
      if (reply === false) return undefined;
      replies.set(worker, reply);
    }
    report({ type: 'locked', tid, client, number });
    const votes = await Promise.all(
      [...replies].map(([worker, { incarnation }]) =>
        this.call<boolean>(worker, 'prepare', { tid, incarnation }),
      ),
    );
    if (votes.includes(false)) return undefined;
    const queues = new Map([...replies].map(([worker, { results }]) => [worker, [...results]]));
    return steps.map(({ key }) => queues.get(workerOf(key))!.shift()!);
  }

  /** Retransmits a request until it has a reply. Resolves with false after `giveUpMs`. */
  private call<Reply>(worker: string, method: string, args: object): Promise<Reply | false> {
    const { env } = this;
    const { repeatMs, giveUpMs } = this.config;
    return new Promise((resolve) => {
      let isOver = false;
      const end = (reply: Reply | false): void => {
        isOver = true;
        timeout.cancel();
        resolve(reply);
      };
      const timeout = env.setTimer(giveUpMs, () => end(false));
      retryUntilReply(env, [worker], method, args, end, { repeatMs, isOver: () => isOver });
    });
  }

  /** Sends the outcome of a decided attempt. An attempt without a commit record has aborted. */
  private announce(tid: string, workers: readonly string[]): void {
    const outcome = this.committed.has(tid) ? 'COMMITTED' : 'ABORTED';
    this.config.report({ type: 'outcome', tid, outcome });
    for (const worker of workers) {
      this.env.send(worker, 'finish', { tid, outcome });
      if (outcome === 'COMMITTED' && worker === workers[0]) {
        this.env.point('coordinator:after-first-commit');
      }
    }
  }
}

export const makeCommitWorker: MakeCommitWorker = (env, config) => new Worker(env, config);

export const makeCommitCoordinator: MakeCommitCoordinator = (env, config) =>
  new Coordinator(env, config);
