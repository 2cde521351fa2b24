/**
 * @module The contract of Spark. An implementation exports `makeSparkDriver` and `makeSparkWorker`.
 *   Faultlab provides the programs. `faultlab init spark FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

/** A record. Its key is a non-negative integer. */
export type Pair = readonly [key: number, value: readonly number[]];

/** A resilient distributed dataset (§4). It is plain data, so a message can carry it. */
export interface Rdd {
  /** A name that is unique within the run. */
  readonly id: string;
  readonly partitions: number;
  readonly parents: readonly Rdd[];
  /**
   * If false, partition `p` depends on partition `p` of each parent. If true, there is one parent,
   * and partition `p` depends on all of the parent's records for which `key % partitions === p`.
   */
  readonly isWide: boolean;
  /** If true, a worker keeps the partitions that it computes in memory. */
  readonly isPersisted: boolean;
  /** The name of the user's function, and a copy of the variables that it captures. */
  readonly closure: { readonly name: string; readonly captured: readonly number[] };
}

/** The records of a partition or an action, or the error of a user's function. */
export type Records = { readonly value: readonly Pair[] } | { readonly error: string };

/** The settings that the driver and the workers share. */
export interface SparkConfig {
  /** The name of the driver's node. */
  readonly driver: string;
  readonly workers: readonly string[];
  /** The number of tasks that a worker may run at once. */
  readonly cores: number;
  /** The number of partitions that fit in a worker's memory. */
  readonly capacity: number;
  /** A worker that is silent for this many ms counts as lost. */
  readonly timeoutMs: number;
  /**
   * A task that has run for this many ms counts as a straggler, and may be started a second time.
   */
  readonly stragglerMs: number;
}

/** The settings of a worker. */
export interface SparkWorkerConfig extends SparkConfig {
  /**
   * Runs the user's function for one partition.
   * @param inputs one list of records per parent. For a wide dependency, the records must be in the
   *   order of the parent's partitions
   */
  compute(rdd: Rdd, partition: number, inputs: readonly (readonly Pair[])[]): Records;
  /** Returns the CPU time of one call of `compute` in ms, which the worker passes to `env.work`. */
  costMs(rdd: Rdd): number;
}

/** The scheduler. Several actions may be in progress at once. */
export interface SparkDriver {
  /** Computes all partitions, and calls `done` once with their records in partition order. */
  collect(rdd: Rdd, done: (records: Records) => void): void;
}

/** Creates the driver, which never crashes. */
export type MakeSparkDriver = (env: Env, config: SparkConfig) => SparkDriver;

/** Creates a worker with empty memory. It is called again after each crash. */
export type MakeSparkWorker = (env: Env, config: SparkWorkerConfig) => object;

/** The names that a worker may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'worker:output-written',
  'worker:kept-before-report',
];
