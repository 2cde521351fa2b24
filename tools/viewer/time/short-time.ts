import { lowerBound } from '../../../framework/common/lists.ts';

/** An interval in which nothing happens. */
export interface Gap {
  readonly fromUs: number;
  readonly untilUs: number;
}

/**
 * A time axis that compresses idle periods (gaps). Each gap is drawn as if it lasted `keptUs`, and
 * the rest of the axis is to scale.
 */
export class ShortTime {
  /** The idle periods that the axis compresses, in order of time. */
  readonly gaps: readonly Gap[];
  readonly keptUs: number;
  private readonly fromUs: Float64Array;
  /** The position on the axis at which each compressed idle period starts. */
  private readonly places: Float64Array;

  constructor(gaps: readonly Gap[], keptUs: number) {
    this.gaps = gaps;
    this.keptUs = keptUs;
    this.fromUs = Float64Array.from(this.gaps, ({ fromUs }) => fromUs);
    this.places = new Float64Array(this.gaps.length);
    let cut = 0;
    for (const [i, { fromUs, untilUs }] of this.gaps.entries()) {
      this.places[i] = fromUs - cut;
      cut += untilUs - fromUs - keptUs;
    }
  }

  /** Returns the position of a time on the axis. */
  placeOf(us: number): number {
    const i = lowerBound(this.fromUs, us) - 1;
    const gap = this.gaps[i];
    if (gap === undefined) return us;
    const { fromUs, untilUs } = gap;
    const place = this.places[i] as number;
    if (us >= untilUs) return place + this.keptUs + us - untilUs;
    return place + ((us - fromUs) * this.keptUs) / (untilUs - fromUs);
  }

  /** Returns the time at a position on the axis. */
  momentAt(place: number): number {
    const i = lowerBound(this.places, place) - 1;
    const gap = this.gaps[i];
    if (gap === undefined) return place;
    const { fromUs, untilUs } = gap;
    const into = place - (this.places[i] as number);
    if (into >= this.keptUs) return untilUs + into - this.keptUs;
    return fromUs + (into * (untilUs - fromUs)) / this.keptUs;
  }

  /** Returns true if a time lies within one of the idle periods that the axis compresses. */
  isIdle(us: number): boolean {
    const gap = this.gaps[lowerBound(this.fromUs, us) - 1];
    return gap !== undefined && us < gap.untilUs;
  }

  /** Returns the compressed idle periods that overlap a time interval. */
  during({ fromUs, untilUs }: Gap): readonly Gap[] {
    const first = Math.max(0, lowerBound(this.fromUs, fromUs) - 1);
    return this.gaps
      .slice(first, lowerBound(this.fromUs, untilUs))
      .filter((gap) => gap.untilUs > fromUs);
  }
}
