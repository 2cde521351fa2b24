/** A worker executes tasks, stores their large results, and owns the futures that they create. */
import type { Future, RayConfig, RayWorker, TaskContext, TaskSpec, Value } from './contract.ts';
import {
  type Execute,
  forAll,
  inputsOf,
  ownersOf,
  type Place,
  References,
  type Result,
  type ResultReply,
} from './messages.ts';
import { Owner, RETRY_MS } from './owner.ts';
import type { Address, Session } from './session.ts';

/**
 * A task that is running on this worker, or that has finished but whose owner has not yet confirmed
 * receipt of the result.
 */
export interface Execution {
  readonly key: string;
  readonly caller: Address;
  readonly references: References;
  readonly reply: (reply: ResultReply) => void;
  /** Cancels the task's function. */
  cancel: () => void;
}

export class Worker implements RayWorker {
  protected readonly session: Session;
  protected readonly owner: Owner;
  private readonly config: RayConfig;
  private readonly store = new Map<string, { value: Value; owner: Address; task: string }>();
  private readonly executions = new Map<string, Execution>();
  private nextId = 0;
  private mains = 0;

  constructor(session: Session, config: RayConfig, owner: Owner = new Owner(session)) {
    this.session = session;
    this.config = config;
    this.owner = owner;
    session.serve({
      execute: (request: Execute, reply, from) => this.onExecute(request, reply, from),
      fetch: ({ key }: Place, reply) => reply({ value: this.store.get(key)?.value }),
      free: ({ key }: Place, reply) => {
        this.store.delete(key);
        this.showStore();
        reply({});
      },
      confirm: ({ key }: Place, reply) => {
        this.end(key);
        reply({});
      },
    });
    // When a worker dies, cancel the tasks and delete the values that it owned. No other node
    // tracks them, so nothing else would ever free them.
    session.onChange(() => {
      for (const [key, { caller }] of this.executions) if (session.isDead(caller)) this.end(key);
      for (const [key, one] of this.store) if (session.isDead(one.owner)) this.store.delete(key);
      this.showStore();
    });
    this.showStore();
  }

  runMain(spec: TaskSpec, done: (value: Value) => void): void {
    const key = `main ${this.mains++}`;
    // A main function has no owner that would fetch, confirm or free its result.
    const reply = ({ result }: ResultReply): void => {
      const { value } = this.store.get(key) ?? (result as { value: Value });
      if (this.store.delete(key)) this.showStore();
      done(value);
      this.end(key);
    };
    this.onExecute({ key, spec, args: [] }, reply, this.session.address);
  }

  countValues(): number {
    return this.store.size + this.owner.countValues();
  }

  /** Starts a task, and returns the address of its owner. See {@link Owner.create}. */
  protected submit(id: string, spec: TaskSpec, onInputsHeld: () => void): Address {
    this.owner.create(id, spec, this.session.address, onInputsHeld);
    return this.session.address;
  }

  /** Makes a task a borrower of its shared futures, without waiting for their values. */
  protected borrowShared(execution: Execution, futures: readonly Future[], done: () => void): void {
    this.borrow(execution, futures, done);
  }

  /**
   * Fails a task because it needs a future whose owner has died. The worker that submitted the task
   * then runs it again.
   */
  protected onOwnerDied(execution: Execution): void {
    if (!this.executions.has(execution.key)) return;
    this.end(execution.key);
    execution.reply({});
  }

  /**
   * Returns true if a finished task must keep its references until its owner sends `confirm`. This
   * is needed if the result contains futures, because the owner must first register its own
   * references to them.
   */
  protected awaitsConfirmation(value: Value): boolean {
    return value.futures.length > 0;
  }

  /**
   * Creates an empty collection for the references to futures that one task execution holds. The
   * references are released when the execution ends.
   */
  protected makeReferences(): References {
    return new References(this.session);
  }

  private onExecute(
    { key, spec, args }: Execute,
    reply: Execution['reply'],
    caller: Address,
  ): void {
    const references = this.makeReferences();
    const execution: Execution = { key, caller, references, reply, cancel: () => {} };
    this.executions.set(key, execution);
    const context: TaskContext = {
      call: (child) => {
        const id = `${this.session.address}:${this.nextId++}`;
        // The task may end before the child's references to its inputs are counted. Its own
        // references must last until then, or a count could reach zero in between.
        const owner = this.submit(id, child, references.postponeRelease());
        const lineageOwners = [...new Set(inputsOf(child).flatMap(ownersOf))];
        const future = { id, owner, task: child.name, lineageOwners };
        references.add(future);
        return future;
      },
      get: (future, done) => this.get(execution, future, undefined, done),
    };
    forAll<Result, Value>(
      args,
      (result, done, i) => this.load(execution, spec.args[i]!, result, done),
      (values) => {
        const finish = (value: Value): void => this.finish(execution, spec, value);
        this.borrowShared(execution, spec.shared ?? [], () => {
          execution.cancel = this.config.execute(spec, values, context, finish);
        });
      },
    );
  }

  private finish({ key, caller, reply }: Execution, spec: TaskSpec, value: Value): void {
    if (value.isLarge) {
      this.store.set(key, { value, owner: caller, task: spec.name });
      this.showStore();
      this.session.env.point('worker:result-kept');
    }
    const place = { worker: this.session.address, key };
    reply({ result: value.isLarge ? { place, futures: value.futures } : { value } });
    if (!this.awaitsConfirmation(value)) this.end(key);
  }

  private end(key: string): void {
    const execution = this.executions.get(key);
    this.executions.delete(key);
    execution?.cancel();
    execution?.references.release();
  }

  /** Gets a future's value by asking its owner, which replies once the value exists. */
  protected get(
    execution: Execution,
    future: Future,
    lost: Place | undefined,
    done: (value: Value) => void,
  ): void {
    if (!this.executions.has(execution.key)) return;
    this.session.request<ResultReply>(future.owner, 'locate', { id: future.id, lost }, (reply) => {
      if (reply?.result === undefined) this.onOwnerDied(execution);
      else this.load(execution, future, reply.result, done);
    });
  }

  /**
   * Passes a result's value to `done`. First fetches the value from another worker if it is large,
   * and registers references to the futures nested inside it.
   */
  private load(
    execution: Execution,
    future: Future,
    result: Result,
    done: (value: Value) => void,
  ): void {
    const { session } = this;
    const borrow = (value: Value): void => this.borrow(execution, value.futures, () => done(value));
    if ('value' in result) return borrow(result.value);
    const { place } = result;
    session.request<{ value?: Value }>(place.worker, 'fetch', place, (reply) => {
      if (reply?.value !== undefined) borrow(reply.value);
      else session.setTimer(RETRY_MS, () => this.get(execution, future, place, done));
    });
  }

  private borrow(execution: Execution, futures: readonly Future[], done: () => void): void {
    execution.references.borrow(futures, (areAlive) => {
      if (!areAlive) this.onOwnerDied(execution);
      else if (this.executions.has(execution.key)) done();
    });
  }

  private showStore(): void {
    const store = [...this.store.values()].map(({ task, owner }) => ({ task, owner }));
    this.session.env.show({ store });
  }
}
