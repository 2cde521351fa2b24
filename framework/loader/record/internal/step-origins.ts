/** Remembers the site and the event of every step, in four bytes per step. */
import { lowerBound } from '../../../common/lists.ts';

export class StepOrigins {
  private sites = new Uint32Array(1024);
  private readonly events: number[] = [];
  /** For each of `events`, the ID of its first step. */
  private readonly firstSteps: number[] = [];
  private lastId = 0;
  private lastEvent = -1;

  /** Returns the ID of a new step. */
  add(site: number, event: number): number {
    const id = ++this.lastId;
    if (id === this.sites.length) {
      const larger = new Uint32Array(2 * id);
      larger.set(this.sites);
      this.sites = larger;
    }
    this.sites[id] = site;
    if (event !== this.lastEvent) {
      this.events.push((this.lastEvent = event));
      this.firstSteps.push(id);
    }
    return id;
  }

  siteOf(step: number): number {
    return this.sites[step]!;
  }

  eventOf(step: number): number {
    return this.events[lowerBound(this.firstSteps, step + 1) - 1]!;
  }
}
