import type { Fate } from './fate.ts';

/** A plan entry that fixes the latency, loss or duplication of one specific message. */
export interface MessageOverride {
  /** The link's name, in the form `from>to`. */
  readonly link: string;
  /** Message type: a method for requests, `<method>.reply` for replies. */
  readonly type: string;
  /** Sequence number among the messages of this type on this link, starting at 0. */
  readonly n: number;
  readonly fate: OverrideFate;
}

/**
 * The fate that an override forces. `drop` and `duplicate` keep the randomly drawn latency. The
 * object form sets the latency in µs, and delivers the message once unless `and` is set.
 *
 * Overrides take precedence over random draws and over faults that delay, lose or duplicate
 * messages, but not over faults that cut or clog a link.
 */
export type OverrideFate =
  | 'drop'
  | 'duplicate'
  | { readonly delayUs: number; readonly and?: 'drop' | 'duplicate' | undefined };

/** The overrides of a plan, indexed by link, message type and sequence number. */
export class Overrides {
  readonly total: number;
  private readonly lanes = new Map<string, Map<number, OverrideFate>>();
  private readonly used = new Set<string>();

  constructor(list: readonly MessageOverride[]) {
    this.total = list.length;
    for (const { link, type, n, fate } of list) {
      const lane = this.lanes.get(`${link} ${type}`) ?? new Map<number, OverrideFate>();
      lane.set(n, fate);
      this.lanes.set(`${link} ${type}`, lane);
    }
  }

  forLane(link: string, type: string): ReadonlyMap<number, OverrideFate> | undefined {
    return this.lanes.get(`${link} ${type}`);
  }

  /**
   * Applies an override's latency, loss or duplication to `fate`, and marks the override as used.
   */
  apply(override: OverrideFate, fate: Fate, link: string, type: string, n: number): void {
    this.used.add(`${link} ${type} ${n}`);
    const word = typeof override === 'string' ? override : override.and;
    fate.isLost = word === 'drop';
    fate.isDamaged = false;
    if (typeof override !== 'string') {
      fate.delayUs = Math.max(1, override.delayUs);
      fate.copies = 1;
    }
    if (word === 'duplicate') fate.copies = 2;
  }

  /** Number of overrides that matched no message, usually because the code has changed. */
  get unmatched(): number {
    return this.total - this.used.size;
  }
}

/** Returns the override that reproduces a message's latency, loss and duplication. */
export function toOverride({ delayUs, isLost, copies }: Fate): OverrideFate {
  if (isLost) return { delayUs, and: 'drop' };
  return copies === 2 ? { delayUs, and: 'duplicate' } : { delayUs };
}
