/** The scheduler (§5.1). It runs only the tasks whose results are missing. */
import type { Env } from '../../sim/index.ts';
import type { Pair, Rdd, Records, SparkConfig, SparkDriver } from './contract.ts';
import {
  type Heartbeat,
  type Location,
  partitionName,
  type Task,
  type TaskResult,
} from './messages.ts';
import { narrowInputs } from './transformations.ts';

/** A stage computes all partitions of an RDD, either for a shuffle or for an action. */
export interface Stage {
  readonly rdd: Rdd;
  /** The wide RDD that reads this stage's map outputs. Undefined for the stage of an action. */
  readonly consumer: Rdd | undefined;
  readonly missing: Set<number>;
  /** The location of each map output, by partition. */
  readonly outputs: Location[];
  /** If the stage belongs to an action, the records that each of its partitions produced. */
  readonly results: (readonly Pair[])[];
  /** The task attempts in progress, by partition. */
  readonly attempts: Map<number, Attempt[]>;
  /**
   * The error that a user's function threw in one of this stage's tasks, if any. Every action that
   * depends on the stage fails with this error.
   */
  error: string | undefined;
}

interface Attempt {
  readonly task: Task;
  readonly stage: Stage;
  readonly startMs: number;
}

interface LiveWorker {
  readonly location: Location;
  readonly attempts: Map<number, Attempt>;
  cached: readonly string[];
  heardMs: number;
}

/** A task whose inputs all exist. */
export interface ReadyTask {
  readonly stage: Stage;
  readonly partition: number;
  /**
   * The worker that has one of the task's inputs in memory, if any. The task is then scheduled only
   * on that worker, even if it must wait for a free core.
   */
  readonly preferred: LiveWorker | undefined;
  readonly parents: readonly ParentStage[];
}

/** A map stage, and the partition of its shuffle that a task reads. */
type ParentStage = readonly [stage: Stage, partition: number];

export class Driver implements SparkDriver {
  protected readonly workers: Map<string, LiveWorker> = new Map();
  private readonly env: Env;
  private readonly config: SparkConfig;
  private readonly actions = new Map<Stage, (records: Records) => void>();
  /** The map stages, by the ID of the wide RDD that reads them. */
  private readonly shuffles = new Map<string, Stage>();
  /**
   * Maps the name of each persisted partition to the worker that last reported having it in memory.
   */
  private readonly holders = new Map<string, LiveWorker>();
  private nextAttempt = 0;
  private isSchedulePending = false;

  constructor(env: Env, config: SparkConfig) {
    this.env = env;
    this.config = config;
    env.receive({
      heartbeat: (heartbeat: Heartbeat, from) => this.onHeartbeat(heartbeat, from),
      result: (result: TaskResult, from) => this.onResult(result, from),
    });
    this.checkWorkers();
  }

  collect(rdd: Rdd, done: (records: Records) => void): void {
    this.actions.set(newStage(rdd, undefined), done);
    this.scheduleSoon();
  }

  /**
   * Stores the records that a task of an action returned, unless another attempt of the same task
   * has already finished. All attempts compute the same records.
   */
  protected recordResult(stage: Stage, partition: number, records: readonly Pair[]): void {
    if (stage.missing.delete(partition)) stage.results[partition] = records;
  }

  /**
   * Marks the stage's map outputs that were stored on the worker `lost` as missing, so that they
   * are recomputed when a task needs them.
   */
  protected forgetOutputs(stage: Stage, lost: Location): void {
    for (const [partition, location] of stage.outputs.entries()) {
      if (location?.worker === lost.worker && location.incarnation === lost.incarnation) {
        stage.missing.add(partition);
      }
    }
  }

  /** Treats map outputs that a task could not fetch as lost, even if their worker is alive. */
  protected onFetchFailed(shuffle: string, source: Location): void {
    this.forgetOutputs(this.shuffles.get(shuffle)!, source);
  }

  protected makeTask({ stage, partition, parents }: ReadyTask, location: Location): Task {
    const { rdd, consumer } = stage;
    const shuffle = consumer && { id: consumer.id, partitions: consumer.partitions };
    const sources = Object.fromEntries(
      parents.map(([one, read]) => [
        one.consumer!.id,
        { partition: read, outputs: [...one.outputs] },
      ]),
    );
    return { attempt: this.nextAttempt++, location, rdd, partition, shuffle, sources };
  }

  private onHeartbeat({ incarnation, running }: Heartbeat, from: string): void {
    const known = this.workers.get(from);
    if (known !== undefined && incarnation < known.location.incarnation) return;
    if (known !== undefined && incarnation === known.location.incarnation) {
      known.heardMs = this.env.monotonic();
      for (const [attempt, { task }] of known.attempts) {
        if (!running.includes(attempt)) this.env.send(from, 'task', task);
      }
      return;
    }
    if (known !== undefined) this.removeWorker(known);
    const location = { worker: from, incarnation };
    const heardMs = this.env.monotonic();
    this.workers.set(from, { location, attempts: new Map(), cached: [], heardMs });
    this.scheduleSoon();
  }

  private checkWorkers(): void {
    const { env, config } = this;
    for (const worker of this.workers.values()) {
      if (env.monotonic() - worker.heardMs > config.timeoutMs) this.removeWorker(worker);
    }
    this.scheduleSoon();
    env.setTimer(config.timeoutMs / 4, () => this.checkWorkers());
  }

  /** Forgets a worker's tasks, its persisted partitions and its map outputs. */
  private removeWorker(worker: LiveWorker): void {
    this.workers.delete(worker.location.worker);
    for (const attempt of worker.attempts.values()) endAttempt(worker, attempt);
    this.updateCache(worker, []);
    for (const stage of this.shuffles.values()) this.forgetOutputs(stage, worker.location);
    this.env.show({ lost: worker.location });
  }

  private updateCache(worker: LiveWorker, cached: readonly string[]): void {
    for (const name of worker.cached) {
      if (this.holders.get(name) === worker) this.holders.delete(name);
    }
    for (const name of cached) this.holders.set(name, worker);
    worker.cached = cached;
  }

  private onResult({ attempt: number, outcome, cached }: TaskResult, from: string): void {
    const worker = this.workers.get(from);
    const attempt = worker?.attempts.get(number);
    if (worker === undefined || attempt === undefined) return;
    endAttempt(worker, attempt);
    this.updateCache(worker, cached);
    const { stage, task } = attempt;
    if (outcome.status === 'failed') stage.error = outcome.error;
    if (outcome.status === 'unfetched') this.onFetchFailed(outcome.shuffle, outcome.source);
    if (outcome.status === 'done') {
      if (stage.consumer === undefined) this.recordResult(stage, task.partition, outcome.records);
      else if (stage.missing.delete(task.partition)) stage.outputs[task.partition] = task.location;
    }
    this.scheduleSoon();
  }

  /** Runs the scheduler in 1 ms, so that one pass covers all events that arrive until then. */
  private scheduleSoon(): void {
    if (this.isSchedulePending || this.actions.size === 0) return;
    this.isSchedulePending = true;
    this.env.setTimer(1, () => {
      this.isSchedulePending = false;
      this.schedule();
    });
  }

  private schedule(): void {
    // Concurrent actions can need the same stage, whose tasks must be launched only once.
    const readyByStage = new Map<Stage, ReadyTask[]>();
    for (const [last, done] of [...this.actions]) {
      const error = this.findReadyTasks(last, readyByStage);
      if (error === undefined && last.missing.size > 0) continue;
      this.actions.delete(last);
      done(error === undefined ? { value: last.results.flat() } : { error });
    }
    const ready = [...readyByStage.values()].flat();
    const hasFreeCore = ({ attempts }: LiveWorker): boolean => attempts.size < this.config.cores;
    // First launch the tasks whose input is in some worker's memory. Otherwise a task that could
    // run anywhere might take that worker's last free core.
    for (const task of ready) {
      if (task.preferred !== undefined && hasFreeCore(task.preferred)) {
        this.launch(task, task.preferred);
      }
    }
    let free = [...this.workers.values()].filter(hasFreeCore);
    for (const task of ready) {
      if (free.length === 0) return;
      if (task.preferred !== undefined) continue;
      const first = task.stage.attempts.get(task.partition)?.[0]?.task.location;
      const others = free.filter(({ location }) => location !== first);
      if (others.length === 0) continue;
      this.launch(
        task,
        others.reduce((a, b) => (b.attempts.size < a.attempts.size ? b : a)),
      );
      free = free.filter(hasFreeCore);
    }
  }

  /**
   * Walks the lineage back from an action's stage through all stages with missing results, and
   * stores the tasks that can run now. Returns the error of a failed stage, if there is one.
   */
  private findReadyTasks(last: Stage, readyByStage: Map<Stage, ReadyTask[]>): string | undefined {
    const stragglerStartMs = this.env.monotonic() - this.config.stragglerMs;
    const needed = new Set([last]);
    for (const stage of needed) {
      if (stage.error !== undefined) return stage.error;
      const ready: ReadyTask[] = [];
      readyByStage.set(stage, ready);
      for (const partition of stage.missing) {
        const [first, second] = stage.attempts.get(partition) ?? [];
        if (second !== undefined || (first !== undefined && first.startMs > stragglerStartMs)) {
          continue;
        }
        const preferred = first === undefined ? this.holderOf(stage.rdd, partition) : undefined;
        const parents = this.parentStages(stage.rdd, partition, preferred);
        const incomplete = parents.filter(([{ missing }]) => missing.size > 0);
        for (const [parent] of incomplete) needed.add(parent);
        if (incomplete.length === 0) ready.push({ stage, partition, preferred, parents });
      }
    }
    return undefined;
  }

  /** Returns a worker that has the partition, or one of its narrow ancestors, in memory. */
  private holderOf(rdd: Rdd, partition: number): LiveWorker | undefined {
    const holder = rdd.isPersisted ? this.holders.get(partitionName(rdd.id, partition)) : undefined;
    if (holder !== undefined || rdd.isWide) return holder;
    return narrowInputs(rdd, partition)
      .map((input) => this.holderOf(...input))
      .find(Boolean);
  }

  /** Returns the stages whose map outputs a task on `worker` must fetch. */
  private parentStages(rdd: Rdd, partition: number, worker: LiveWorker | undefined): ParentStage[] {
    if (rdd.isPersisted && worker?.cached.includes(partitionName(rdd.id, partition))) return [];
    if (!rdd.isWide) {
      return narrowInputs(rdd, partition).flatMap((input) => this.parentStages(...input, worker));
    }
    if (!this.shuffles.has(rdd.id)) this.shuffles.set(rdd.id, newStage(rdd.parents[0]!, rdd));
    return [[this.shuffles.get(rdd.id)!, partition]];
  }

  private launch(ready: ReadyTask, worker: LiveWorker): void {
    const { stage, partition } = ready;
    const task = this.makeTask(ready, worker.location);
    const attempt = { task, stage, startMs: this.env.monotonic() };
    worker.attempts.set(task.attempt, attempt);
    stage.attempts.set(partition, [...(stage.attempts.get(partition) ?? []), attempt]);
    this.env.send(worker.location.worker, 'task', task);
  }
}

function newStage(rdd: Rdd, consumer: Rdd | undefined): Stage {
  const missing = new Set(Array.from({ length: rdd.partitions }, (_, partition) => partition));
  return {
    rdd,
    consumer,
    missing,
    outputs: [],
    results: [],
    attempts: new Map(),
    error: undefined,
  };
}

function endAttempt(worker: LiveWorker, attempt: Attempt): void {
  const { stage, task } = attempt;
  worker.attempts.delete(task.attempt);
  const others = stage.attempts.get(task.partition)!.filter((other) => other !== attempt);
  stage.attempts.set(task.partition, others);
}
