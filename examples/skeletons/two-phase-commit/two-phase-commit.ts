/** Your implementation of two-phase commit. README.md describes the task. */
import type { Env } from 'faultlab/sim';
import type {
  CommitCoordinatorConfig,
  CommitWorkerConfig,
  MakeCommitCoordinator,
  MakeCommitWorker,
  TransactionRequest,
} from 'faultlab/systems/two-phase-commit';

class Worker {
  readonly env: Env;
  readonly config: CommitWorkerConfig;

  constructor(env: Env, config: CommitWorkerConfig) {
    this.env = env;
    this.config = config;
    // Your code here: recover from the disk, and then serve your coordinator's RPCs with
    // env.serve({ ... }).
  }

  /** Returns the keys on which a transaction holds a lock. */
  lockedKeys(): string[] {
    // Your code here.
    return [];
  }
}

class Coordinator {
  readonly env: Env;
  readonly config: CommitCoordinatorConfig;

  constructor(env: Env, config: CommitCoordinatorConfig) {
    this.env = env;
    this.config = config;
    // Your code here: recover from the disk, and finish the transactions that have committed.
    env.serve({
      transact: (request: TransactionRequest, client) => this.transact(request, client),
    });
  }

  /**
   * Executes a client's transaction, and resolves with the value that each step read. Resolving
   * with undefined makes the client send the request again.
   */
  private async transact(
    _request: TransactionRequest,
    _client: string,
  ): Promise<readonly number[] | undefined> {
    // Your code here: execute each step at config.workerOf(step.key), and then commit.
    return undefined;
  }
}

export const makeCommitWorker: MakeCommitWorker = (env, config) => new Worker(env, config);

export const makeCommitCoordinator: MakeCommitCoordinator = (env, config) =>
  new Coordinator(env, config);
