import type { Bug } from '../../framework/authoring/index.ts';
import { CentralTableWorker } from './central.ts';
import type { Future, TaskSpec } from './contract.ts';
import { forAll, type Place, References, type Result } from './messages.ts';
import { type Entry, Owner } from './owner.ts';
import type { RayLayers } from './reference.ts';
import { nodeOf } from './session.ts';
import { type Execution, Worker } from './worker.ts';

class HastyWorker extends Worker {
  protected override awaitsConfirmation(): boolean {
    return false;
  }
}

class UncountingOwner extends Owner {
  protected override holdInner(
    _inner: References,
    _all: readonly Future[],
    done: () => void,
  ): void {
    done();
  }
}

class WaitingWorker extends Worker {
  protected override onOwnerDied(): void {}
}

class ShallowOwner extends Owner {
  private isReconstructing = false;

  protected override reconstruct(entry: Entry): void {
    if (this.isReconstructing) return;
    this.isReconstructing = true;
    entry.waiters.push(() => (this.isReconstructing = false));
    super.reconstruct(entry);
  }
}

class NameOnlyOwner extends Owner {
  protected override onLost(entry: Entry, lost: Place): void {
    if (!this.isNameAlive(lost)) super.onLost(entry, lost);
  }

  protected override isLost(result: Result): boolean {
    return !('place' in result && this.isNameAlive(result.place)) && super.isLost(result);
  }

  private isNameAlive({ worker }: Place): boolean {
    return this.session.workers().map(nodeOf).includes(nodeOf(worker));
  }
}

class ForgetfulOwner extends Owner {
  protected override finish(entry: Entry, result: Result | undefined): void {
    entry.spec = { ...entry.spec, args: [] };
    super.finish(entry, result);
  }
}

class LeakingReferences extends References {
  private hasEnded = false;

  override add(future: Future): void {
    if (!this.hasEnded) super.add(future);
  }

  override release(): void {
    super.release();
    this.hasEnded = true;
  }
}

class LeakingWorker extends Worker {
  protected override makeReferences(): References {
    return new LeakingReferences(this.session);
  }
}

class ArgumentsOnlyOwner extends Owner {
  protected override inputsToHold(spec: TaskSpec): readonly Future[] {
    return spec.args;
  }
}

class ResolvingWorker extends Worker {
  protected override borrowShared(
    execution: Execution,
    all: readonly Future[],
    done: () => void,
  ): void {
    forAll(
      all,
      (future, next) => this.get(execution, future, undefined, next),
      () => super.borrowShared(execution, all, done),
    );
  }
}

function withOwner(Table: typeof Owner): Pick<RayLayers, 'makeRayWorker'> {
  return { makeRayWorker: (session, config) => new Worker(session, config, new Table(session)) };
}

export const bugs: readonly Bug<RayLayers>[] = [
  {
    id: 'RY1',
    title:
      'A task releases a future that it returns before the receiver has registered a reference',
    guarantee: 'no value is removed while a future refers to it',
    lesson:
      "A task that returns a future must keep its own reference until the future's owner has " +
      "counted the receiver's reference. Otherwise the reference count can drop to zero while " +
      'the future is in flight, and its value is freed too early.',
    scenarios: ['ray/quiet'],
    seam: 'contract',
    layers: { makeRayWorker: (...args) => new HastyWorker(...args) },
  },
  {
    id: 'RY2',
    title: "Futures nested inside a task's result are not reference-counted",
    guarantee: 'no value is removed while a future refers to it',
    lesson:
      'If a stored result contains a future, it must hold a reference to that future, even while ' +
      "no task is using the result. Otherwise the future's value is freed before a later task " +
      'reads it.',
    scenarios: ['ray/quiet'],
    seam: 'contract',
    layers: withOwner(UncountingOwner),
  },
  {
    id: 'RY3',
    class: 'liveness',
    title: 'A task keeps waiting for a future whose owner has died',
    guarantee: 'a job ends as long as the driver and one worker are running',
    lesson:
      "Only a future's owner knows where its value is and how to recompute it. If the owner " +
      'dies, a task that is waiting for the future must fail, so that its caller can run it ' +
      'again.',
    scenarios: ['ray/dead-owner'],
    seam: 'contract',
    layers: { makeRayWorker: (...args) => new WaitingWorker(...args) },
  },
  {
    id: 'RY4',
    class: 'liveness',
    title: 'An owner reconstructs a lost value, but not the lost arguments of its task',
    guarantee: 'a lost value can be computed again',
    lesson:
      "A lost value is reconstructed by running its task again. The task's arguments may have " +
      'been lost too, so they must be reconstructed first.',
    scenarios: ['ray/lost-object'],
    seam: 'contract',
    layers: withOwner(ShallowOwner),
  },
  {
    id: 'RY5',
    class: 'liveness',
    title:
      "An owner records a value's location by worker name only, and misses the worker's restart",
    guarantee: 'an owner notices that a value is lost',
    lesson:
      'A worker that restarts quickly has the same name, but has lost all stored values. A ' +
      "value's location must therefore also identify the worker's incarnation.",
    scenarios: ['ray/lost-object'],
    seam: 'contract',
    layers: withOwner(NameOnlyOwner),
  },
  {
    id: 'RY6',
    title: "The owner forgets a task's arguments when its result is ready",
    guarantee: 'a reconstructed value equals the lost one',
    lesson:
      'A task and its arguments are the lineage of its result. The owner must keep them, because ' +
      'it has to run the task again if the result is lost.',
    scenarios: ['ray/lost-object'],
    seam: 'contract',
    layers: withOwner(ForgetfulOwner),
  },
  {
    id: 'RY7',
    class: 'performance',
    title: 'The driver owns every future',
    guarantee: 'the load on a node does not grow with the number of workers',
    lesson:
      'The results are correct, but the driver becomes a bottleneck, because it handles requests ' +
      'for every task.',
    scenarios: ['ray/fan-out'],
    seam: 'contract',
    layers: { makeRayWorker: (...args) => new CentralTableWorker(...args) },
  },
  {
    id: 'RY8',
    class: 'liveness',
    title: 'A reference is leaked if its task ends while the reference is being registered',
    guarantee: 'every value is removed once nothing refers to it',
    lesson:
      "A task is cancelled when its caller dies. If the task has just asked a future's owner to " +
      'count a new reference, the owner still counts it. The worker must release that reference ' +
      "when the owner's reply arrives, or the value is never freed.",
    scenarios: ['ray/dead-caller'],
    seam: 'contract',
    layers: { makeRayWorker: (...args) => new LeakingWorker(...args) },
  },
  {
    id: 'RY9',
    title: 'A shared future is not counted until its borrower has started',
    guarantee: 'no value is removed while a future refers to it',
    lesson:
      'The caller may drop a future as soon as it has passed it to a task. Until that task has ' +
      'registered as a borrower, the pending task itself must count as a reference.',
    scenarios: ['ray/hand-off'],
    seam: 'contract',
    layers: withOwner(ArgumentsOnlyOwner),
  },
  {
    id: 'RY10',
    class: 'performance',
    title: 'A worker fetches the values of shared futures before it starts the task',
    guarantee: 'a task can pass a future on without waiting for its value',
    lesson:
      'The results are correct, but the task starts late, and a large value travels to a worker ' +
      'that may never read it.',
    scenarios: ['ray/shared-future'],
    seam: 'contract',
    layers: { makeRayWorker: (...args) => new ResolvingWorker(...args) },
  },
];
