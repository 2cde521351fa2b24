import { TaskMonitor, type Tester } from '../../harness/index.ts';
import type {
  MakeRayWorker,
  RayConfig,
  RayWorker,
  Session,
  TaskContext,
  Value,
} from './contract.ts';
import type { Directory } from './directory.ts';
import { type Machine, runTask } from './programs.ts';

/**
 * Runs the task functions for all workers, and checks that no task runs twice without a failure.
 */
export class RayObserver extends TaskMonitor {
  /** Each node's newest RPC session and Ray worker, by node name. */
  readonly nodes: Map<string, { session: Session; worker: RayWorker }> = new Map();
  directory: Directory | undefined;
  private readonly tester: Tester<unknown, unknown>;

  constructor(t: Tester<unknown, unknown>) {
    super(t);
    this.tester = t;
  }

  /** Creates and records the Ray worker for a node that has just joined the cluster. */
  start(session: Session, makeRayWorker: MakeRayWorker): RayWorker {
    const worker = makeRayWorker(session, this.configOf(session));
    this.nodes.set(session.env.id, { session, worker });
    return worker;
  }

  private configOf(session: Session): RayConfig {
    const { env } = session;
    return {
      execute: (spec, args, context, done) => {
        let isCancelled = false;
        const inputs = args.map(({ data }) => data);
        const parents = spec.args.map(({ task }) => task);
        const observed: TaskContext & Machine = {
          call: (child) => context.call(child),
          get: (future, resume) =>
            context.get(future, (value) => {
              inputs.push(value.data);
              parents.push(future.task);
              if (!isCancelled) resume(value);
            }),
          work: (ms, resume) =>
            session.setTimer(ms, () => {
              if (!isCancelled) resume();
            }),
          random: () => env.random.uint32(),
        };
        runTask(spec, args, observed, (value) => {
          this.expectNecessary(spec.name, value);
          this.record({ name: spec.name, node: env.id, parents }, inputs, value.data);
          done(value);
        });
        return () => (isCancelled = true);
      },
    };
  }

  /**
   * Asserts that no task runs twice unless a worker has died. Without a failure, a second execution
   * means that the task's value was removed while it was in use.
   */
  private expectNecessary(name: string, { isLarge }: Value): void {
    const isRepeated = this.nodesByTask.has(name);
    if (isRepeated && isLarge) this.tester.count('rebuilt objects');
    const holds = !isRepeated || this.directory!.deaths > 0;
    this.tester.expect('no value is removed while it is in use', holds, () => ({
      kind: 'a task ran twice without a failure',
      message: `task ${name} ran a second time, although no worker has died`,
    }));
  }
}
