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
  /**
   * True if the override stands for a fault, and is therefore ignored once the world has healed.
   * Default: false.
   */
  readonly untilHeal?: boolean | undefined;
}

/** Returns the fate to force on a message that is being sent, or undefined to leave it alone. */
export type Interceptor = (message: InterceptedMessage) => OverrideFate | undefined;

/** A message whose fate an {@link Interceptor} may change. */
export interface InterceptedMessage extends Pick<MessageOverride, 'link' | 'type' | 'n'> {
  readonly from: string;
  readonly to: string;
  readonly isReply: boolean;
  /** The latency that the network profile and the faults have given the message. */
  readonly delayUs: number;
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
  | {
      readonly delayUs: number;
      readonly and?: 'drop' | 'duplicate' | undefined;
      /** The time between the two copies of a duplicated message, in µs. Default: 0. */
      readonly copyLaterUs?: number | undefined;
    };

/** The overrides of a plan, indexed by link, message type and sequence number. */
export class Overrides {
  readonly total: number;
  isHealed = false;
  /** The IDs of the faults whose effect on a message an override may have undone. */
  readonly undoneFaults: Set<string> = new Set();
  /** True once an override has delivered a message sooner than the network can. */
  hasOutrunNetwork = false;
  private readonly lanes = new Map<string, Map<number, MessageOverride>>();
  private readonly used = new Set<string>();

  constructor(list: readonly MessageOverride[]) {
    this.total = list.length;
    for (const override of list) {
      const { link, type, n } = override;
      const lane = this.lanes.get(`${link} ${type}`) ?? new Map<number, MessageOverride>();
      lane.set(n, override);
      this.lanes.set(`${link} ${type}`, lane);
    }
  }

  forLane(link: string, type: string): ReadonlyMap<number, MessageOverride> | undefined {
    return this.lanes.get(`${link} ${type}`);
  }

  /** Changes `fate`, and marks the override as used. */
  apply({ link, type, n, untilHeal, fate: forced }: MessageOverride, fate: Fate): void {
    if (untilHeal === true && this.isHealed) return;
    this.used.add(`${link} ${type} ${n}`);
    forceFate(forced, fate);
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

/**
 * Returns true if a forced fate delivers a message without the loss, damage, copy or delay that it
 * would have had.
 * @param shaped the fate that the network and the faults gave the message
 * @param jitterUs the part of the message's latency that the network has drawn at random
 */
export function undoesFaults(forced: Fate, shaped: Fate, jitterUs: number): boolean {
  if (forced.isLost) return false;
  const isRepaired = shaped.isLost || (shaped.isDamaged && !forced.isDamaged);
  const isEarly = forced.delayUs < shaped.delayUs - jitterUs;
  return isRepaired || isEarly || forced.copies < shaped.copies;
}

/** Changes `fate` to have the latency, loss or duplication of an override. */
export function forceFate(override: OverrideFate, fate: Fate): void {
  const word = typeof override === 'string' ? override : override.and;
  fate.isLost = word === 'drop';
  fate.isDamaged = false;
  if (typeof override !== 'string') {
    fate.delayUs = Math.max(1, override.delayUs);
    fate.copies = 1;
    fate.copyLaterUs = override.copyLaterUs ?? fate.copyLaterUs;
  }
  if (word === 'duplicate') fate.copies = 2;
}
