import type { FaultNow, World } from '../../../sim/index.ts';

type WithoutId<F> = F extends unknown ? Omit<F, 'id'> : never;

/** Starts and ends faults for a scripted scenario, and numbers them. Use one switch per run. */
export class FaultSwitch {
  private readonly world: World;
  private readonly active = new Set<string>();
  private count = 0;

  constructor(world: World) {
    this.world = world;
  }

  /** Starts a fault now, and returns a function that ends it. */
  begin(fault: WithoutId<FaultNow>): () => void {
    const id = `${fault.kind} #${++this.count}`;
    this.world.begin({ ...fault, id });
    this.active.add(id);
    return () => this.lift(id);
  }

  /** Ends all faults that this switch has started. */
  liftAll(): void {
    for (const id of this.active) this.lift(id);
  }

  private lift(id: string): void {
    if (this.active.delete(id)) this.world.lift(id);
  }
}
