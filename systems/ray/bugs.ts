import type { Bug } from '../../harness/index.ts';
import { CentralTableWorker } from './central.ts';
import type { Future } from './contract.ts';
import { type Place, References, type Result } from './messages.ts';
import { type Entry, Owner } from './owner.ts';
import type { RayLayers } from './reference.ts';
import { nodeOf } from './session.ts';
import { Worker } from './worker.ts';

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

function withOwner(Table: typeof Owner): RayLayers {
  return { makeRayWorker: (session, config) => new Worker(session, config, new Table(session)) };
}

export const bugs: readonly Bug<RayLayers>[] = [
  {
    id: 'RY1',
    title: 'A task releases the futures that it returns at once',
    guarantee: 'no value is removed while a future refers to it',
    lesson:
      "The sender of a future must keep its reference until the owner has counted the receiver's " +
      'reference. Otherwise the value can be freed while the future is in flight.',
    scenarios: ['ray/quiet'],
    seam: 'contract',
    layers: { makeRayWorker: (...args) => new HastyWorker(...args) },
  },
  {
    id: 'RY2',
    title: 'Futures inside a result are not counted',
    guarantee: 'no value is removed while a future refers to it',
    lesson: 'A stored result that contains a future is a reference, even if no task is using it.',
    scenarios: ['ray/quiet'],
    seam: 'contract',
    layers: withOwner(UncountingOwner),
  },
  {
    id: 'RY3',
    class: 'liveness',
    title: 'A task keeps waiting for the future of a dead owner',
    guarantee: 'a job ends as long as the driver and one worker are running',
    lesson: 'Only the owner knew how to compute the value. The borrower must fail and run again.',
    scenarios: ['ray/dead-owner'],
    seam: 'contract',
    layers: { makeRayWorker: (...args) => new WaitingWorker(...args) },
  },
  {
    id: 'RY4',
    class: 'liveness',
    title: 'Reconstruction is not recursive',
    guarantee: 'a lost value can be computed again',
    lesson: 'The arguments of a lost value may be lost too, so they must be reconstructed first.',
    scenarios: ['ray/lost-object'],
    seam: 'contract',
    layers: withOwner(ShallowOwner),
  },
  {
    id: 'RY5',
    class: 'liveness',
    title: "A value's place is only the name of a worker",
    guarantee: 'an owner notices that a value is lost',
    lesson: 'A worker that restarts quickly has the same name, but its store is empty.',
    scenarios: ['ray/lost-object'],
    seam: 'contract',
    layers: withOwner(NameOnlyOwner),
  },
  {
    id: 'RY6',
    title: "The owner forgets a task's arguments when its result is ready",
    guarantee: 'a reconstructed value equals the lost one',
    lesson: 'The arguments are the lineage of the value. They are needed again if it is lost.',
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
    title: 'A registration that completes after its task has ended is never released',
    guarantee: 'every value is removed once nothing refers to it',
    lesson:
      'A task is abandoned when its caller dies. The owner of a future that the task was about ' +
      'to borrow still counts that reference, so the task must release it when the reply arrives.',
    scenarios: ['ray/dead-caller'],
    seam: 'contract',
    layers: { makeRayWorker: (...args) => new LeakingWorker(...args) },
  },
];
