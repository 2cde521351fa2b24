/**
 * @module The contract of Ray. An implementation exports `makeRayWorker`. Faultlab provides the
 *   programs, failure detection and reliable requests. `faultlab init ray FOLDER` writes a skeleton
 *   and a handout.
 */
import type { Address, Session } from './session.ts';

export type { Address, Session };

/** A reference to the result of a task, which may not exist yet. */
export interface Future {
  /** An ID that is unique within the run. A task that runs again creates new futures. */
  readonly id: string;
  /** The worker that called the task. */
  readonly owner: Address;
  /** The name of the task. */
  readonly task: string;
}

/** A call of a user's function. It is plain data, so a message can carry it. */
export interface TaskSpec {
  readonly name: string;
  readonly fn: string;
  readonly params: readonly number[];
  /** The futures whose values the function receives. */
  readonly args: readonly Future[];
}

/** The result of a task. The error of a user's function is a result like any other. */
export interface Value {
  readonly data: number;
  /** The futures inside the value. A task that receives the value borrows them. */
  readonly futures: readonly Future[];
  /**
   * True if the value is 100 KB or more. It then stays in the store of the worker that computed it.
   */
  readonly isLarge: boolean;
  readonly error?: string;
}

/** The operations that a running task may use. */
export interface TaskContext {
  /** Starts a task and returns its future at once. The calling worker becomes the owner. */
  call(spec: TaskSpec): Future;
  /** Passes the future's value to `done` when it is available. */
  get(future: Future, done: (value: Value) => void): void;
}

/** The settings of a worker. */
export interface RayConfig {
  /**
   * Runs a user's function, and passes its result to `done` in a later event.
   * @param args the values of `spec.args`
   * @returns a function that abandons the execution
   */
  execute(
    spec: TaskSpec,
    args: readonly Value[],
    context: TaskContext,
    done: (value: Value) => void,
  ): () => void;
}

/** A worker, or the driver. */
export interface RayWorker {
  /** Executes a job's main function on this node. It is called only on the driver. */
  runMain(spec: TaskSpec, done: (value: Value) => void): void;
  /** Returns the number of values that this node keeps, in its store and in its ownership table. */
  countValues(): number;
}

/** Creates a worker without any state. It is called once per session, also on the driver. */
export type MakeRayWorker = (session: Session, config: RayConfig) => RayWorker;

/** The names that a worker may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'worker:result-kept',
  'owner:before-send',
  'holder:entered',
];
