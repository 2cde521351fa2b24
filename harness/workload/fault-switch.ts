import type { FaultNow, World } from '../../sim/index.ts';

type WithoutId<F> = F extends unknown ? Omit<F, 'id'> : never;

/** Starts and ends faults for a scripted scenario, and gives each fault a unique id. */
export class FaultSwitch {
  private readonly world: World;
  private readonly name: string;
  private readonly active = new Set<string>();
  private count = 0;

  /** @param name the start of each fault's id. Two switches in one run need different names. */
  constructor(world: World, name: string = 'scripted') {
    this.world = world;
    this.name = name;
  }

  /** Starts a fault now, and returns a function that ends it. */
  begin(fault: WithoutId<FaultNow>): () => void {
    const id = `${this.name}: ${fault.kind} #${++this.count}`;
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
