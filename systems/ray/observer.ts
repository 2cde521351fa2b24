import { TaskMonitor, type Tester } from '../../framework/authoring/index.ts';
import type {
  MakeRayWorker,
  RayConfig,
  RayWorker,
  Session,
  TaskContext,
  Value,
} from './contract.ts';
import type { Directory } from './directory.ts';
import { jobOf, type Machine, runTask } from './programs.ts';
import { DRIVER, nodeOf } from './session.ts';

/**
 * Runs the task functions for all workers, and checks that no task runs twice without a failure.
 */
export class RayObserver extends TaskMonitor {
  /** Each node's newest RPC session and Ray worker, by node name. */
  readonly nodes: Map<string, { session: Session; worker: RayWorker }> = new Map();
  directory: Directory | undefined;
  /** The node on which each task last started, by the task's name. */
  readonly started: Map<string, string> = new Map();
  /**
   * For each job that started while all workers had the same view, the number of deaths until then.
   * No earlier death can affect such a job.
   */
  private readonly deathsBefore = new Map<string, number>();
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
        this.onStart(spec.name, env.id);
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

  private onStart(name: string, node: string): void {
    const { tester, directory } = this;
    const isMain = name.endsWith('/main');
    this.started.set(name, node);
    tester.expectWithin('tasks run on the workers', isMain || node !== nodeOf(DRIVER), () => ({
      subject: { node, task: name },
      kind: 'a task ran on the driver',
      message: `task ${name} ran on the driver, which may run only the main functions`,
    }));
    if (!isMain) return;
    const workers = directory!.session.workers();
    const isViewShared = workers.every((address) => {
      return this.nodes.get(nodeOf(address))?.session.workers().join() === workers.join();
    });
    if (isViewShared) this.deathsBefore.set(jobOf(name), directory!.deaths);
  }

  /**
   * Asserts that no task runs twice unless a worker has died during its job. Otherwise a second
   * execution means that the task's value was removed while it was in use.
   */
  private expectNecessary(name: string, { isLarge }: Value): void {
    const isRepeated = this.nodesByTask.has(name);
    if (isRepeated && isLarge) this.tester.count('rebuilt objects');
    const holds = !isRepeated || this.directory!.deaths > (this.deathsBefore.get(jobOf(name)) ?? 0);
    this.tester.expect('no value is removed while it is in use', holds, () => ({
      kind: 'a task ran twice without a failure',
      message: `task ${name} ran a second time, although no worker has died during its job`,
    }));
  }
}
