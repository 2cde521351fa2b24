import type { Random } from '../random/random.ts';

interface ActiveFault {
  readonly id: string;
  /** The buggify points that the fault enables. Undefined enables all points. */
  readonly points?: readonly string[] | undefined;
}

const CHANCE = [1, 4] as const;

/** The state of one buggify point under one fault. */
interface Place {
  /** True if the point can fire in this run. */
  readonly isActive: boolean;
  readonly streams: Map<string, Random>;
}

/** Decides whether a buggify point fires each time a node reaches it. */
export class Buggify {
  /** The IDs of the faults that have made a point fire. */
  readonly fired: Set<string> = new Set();
  private readonly inForce: ActiveFault[] = [];
  /**
   * The state of each buggify point, by fault id and then by point name. Caching the state avoids
   * building the name of its random stream on every `env.buggify` call.
   */
  private readonly places = new Map<string, Map<string, Place>>();
  private stream: (name: string) => Random = () => {
    throw new Error('buggify points were used although no buggify fault is active');
  };

  add(fault: ActiveFault, stream: (name: string) => Random): () => void {
    this.stream = stream;
    this.inForce.push(fault);
    return () => this.inForce.splice(this.inForce.indexOf(fault), 1);
  }

  fires(name: string, node: string): boolean {
    let isFiring = false;
    for (const { id, points } of this.inForce) {
      if (points?.includes(name) === false) continue;
      const { isActive, streams } = this.placeOf(id, name);
      if (!isActive) continue;
      let stream = streams.get(node);
      if (stream === undefined) {
        stream = this.stream(`fault/${id}/${name}/${node}`);
        streams.set(node, stream);
      }
      if (!stream.chance(...CHANCE)) continue;
      isFiring = true;
      this.fired.add(id);
    }
    return isFiring;
  }

  private placeOf(fault: string, point: string): Place {
    let points = this.places.get(fault);
    if (points === undefined) this.places.set(fault, (points = new Map()));
    let place = points.get(point);
    if (place === undefined) {
      const isActive = this.stream(`fault/${fault}/${point}`).chance(...CHANCE);
      points.set(point, (place = { isActive, streams: new Map() }));
    }
    return place;
  }
}
